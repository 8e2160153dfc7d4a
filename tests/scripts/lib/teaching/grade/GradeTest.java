package scripts.lib.teaching.grade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.*;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import scripts.Grade;
import scripts.lib.core.os.ChecksumFile;
import scripts.lib.experiments.lab.PlantedSubmission;
import support.Repository;
import support.TestCluster;
import toolkit.EventSchema;

/** Tests that of thirty runs, handed in as Moodle gives them, those are named whose files were changed. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class GradeTest {
    private static final int STUDENTS = 30;
    /** Who has done what, and a part of what is said of it. */
    private static final Map<String, String> GUILTY = new TreeMap<>(Map.of(
            "Student03", "the same run as that of Student05",
            "Student07", "notebook.md lacks a line that step 1 printed: Acknowledged",
            "Student11", "lost 40 / 0",
            "Student13", "Message 7 was acknowledged otherwise in ledger.jsonl",
            "Student17", "they are not of one run",
            "Student19", "report.html shows the verdict 'pass'"));

    private Path folder;
    private Path submissions;

    private Path of(int student) {
        return submissions.resolve(String.format("Student%02d_%d_assignsubmission_file_/run", student, 1000 + student));
    }

    @BeforeAll
    void handIn(@TempDir Path folder) throws Exception {
        this.folder = folder;
        submissions = folder.resolve("submissions");
        for (int i = 1; i <= STUDENTS; i++) {
            PlantedSubmission run = new PlantedSubmission(i, String.format("Student%02d", i), "en");
            if (i == 11 || i == 19) {
                run.lost(40);
            }
            if (i == 9) {
                run.brokenOff();
            }
            run.write(of(i));
        }
        copy(of(5), of(3));
        edit(of(3), text -> text.replace("Student05", "Student03").replace("120000000005", "120000000003"));
        edit(of(7).resolve("notebook.md"), text -> text.replace("lost 0", "lost none"));
        edit(of(11), text -> text.replace("FAIL", "PASS").replace("fail", "pass"));
        edit(of(11).resolve("events.jsonl"), text -> text.replace("\"lost\":40", "\"lost\":0"));
        edit(of(13).resolve("events.jsonl"), text -> text.replaceFirst("(\"seq\":7,.*?\"partition\":)\\d", "$15"));
        Files.copy(of(20).resolve("verdict.json"), of(17).resolve("verdict.json"), StandardCopyOption.REPLACE_EXISTING);
        edit(
                of(17).resolve("verdict.json"),
                text -> text.replaceAll("(\"tookMs\" : )\\d+(,\\s*\"waited.*\\s*\"lines)", "$17777$2"));
        edit(of(19).resolve("report.html"), text -> text.replace("verdict fail", "verdict pass"));
    }

    /** Edits a file, or all of a run but the checksums, as sed does. */
    private static void edit(Path path, UnaryOperator<String> change) throws IOException {
        try (Stream<Path> files = Files.walk(path)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (file.endsWith(ChecksumFile.NAME)) {
                    continue;
                }
                Files.writeString(file, change.apply(Files.readString(file)));
            }
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.list(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(file.getFileName()), StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }

    /** Returns what is said of each run that has something wrong. */
    private static Map<String, String> disagreements(Grades grades) {
        return grades.entries.stream()
                .filter(entry -> entry.has(Remark.Kind.DISAGREES))
                .collect(Collectors.toMap(
                        Grades.Entry::name,
                        entry -> String.join("\n", Grades.texts(entry, Remark.Kind.DISAGREES, Grades.messages("en"))),
                        (a, b) -> a,
                        TreeMap::new));
    }

    @Test
    void eachIsNamedAndNobodyElse() {
        Grades grades = Grades.read(List.of(submissions));
        assertEquals(STUDENTS, grades.entries.size());
        Map<String, String> found = disagreements(grades);
        assertEquals(GUILTY.keySet(), found.keySet(), found.toString());
        GUILTY.forEach((student, words) -> assertTrue(found.get(student).contains(words), found.get(student)));
        assertEquals(13, grades.exitCode());
        GradedRun brokenOff = grades.entries.get(8).run();
        assertEquals(List.of("incomplete", 1), List.of(brokenOff.verdict(), brokenOff.openStep()));
    }

    /** Runs of earlier releases have none. */
    @Test
    void theSameIsFoundWithoutChecksums() throws Exception {
        Map<Path, String> sums = new HashMap<>();
        for (int i = 1; i <= STUDENTS; i++) {
            Path file = of(i).resolve(ChecksumFile.NAME);
            sums.put(file, Files.readString(file));
            Files.delete(file);
        }
        Map<String, String> found = disagreements(Grades.read(List.of(submissions)));
        sums.forEach((file, text) -> {
            try {
                Files.writeString(file, text);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        String copied = found.remove("Student05"); // which of two is the copy, only the checksums show
        assertTrue(copied.contains("the same run as that of Student03"), copied);
        assertEquals(GUILTY.keySet(), found.keySet(), found.toString());
        GUILTY.forEach((student, words) -> assertTrue(found.get(student).contains(words), found.get(student)));
    }

    @Test
    void runsOfEarlierReleasesAgree() throws Exception {
        List<Path> runs;
        try (Stream<Path> releases = Files.list(Repository.ROOT.resolve("tests/released"))) {
            runs = releases.map(release -> release.resolve("run")).toList();
        }
        assertTrue(runs.size() > 1, "" + runs);
        assertEquals(Map.of(), disagreements(Grades.read(runs)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"ledger.jsonl", "notebook.md", "report.html", "events.jsonl", "verdict.json"})
    void aMissingFileIsNamed(String name) throws Exception {
        Path run = new PlantedSubmission(97, "Yan", "en").write(folder.resolve("without-" + name));
        Files.delete(run.resolve(name));
        Grades grades = Grades.read(List.of(run));
        List<String> missing = Grades.texts(grades.entries.get(0), Remark.Kind.MISSING, Grades.messages("en"));
        assertEquals(List.of(name + " is missing, so nothing can be compared with it."), missing);
        assertEquals(14, grades.exitCode());
    }

    /** The records that were read are counted, too. */
    @Test
    void aLossIsFoundWhereEachNumberOfItWasChanged() throws Exception {
        Path run = new PlantedSubmission(98, "Zoe", "en").lost(40).write(folder.resolve("zoe"));
        Files.delete(run.resolve(ChecksumFile.NAME));
        edit(run, text -> text.replace("FAIL", "PASS").replace("fail", "pass").replaceAll("\\b40\\b", "0"));
        String found = "" + disagreements(Grades.read(List.of(run)));
        assertTrue(found.contains("passes in events.jsonl, and found"), found);
    }

    @Test
    void aTableAPageAndEvents() throws Exception {
        Path page = folder.resolve("class.html");
        TestCluster.Run run = TestCluster.run(Grade::run, "" + submissions, "--out", "" + page)
                .exits(13);
        assertTrue(run.out().contains("Runs: 30. Files agree: 24; do not agree: 6"), run.out());
        assertTrue(run.out().contains("incomplete, step 1"), run.out());
        assertTrue(run.out().endsWith(page + "\n"), run.out());
        String html = Files.readString(page);
        assertTrue(html.contains("With fast timeouts: ") && html.contains("With default timeouts: "), html);
        assertFalse(html.contains("<script"), html);
        TestCluster.Run json = TestCluster.run(Grade::run, "" + submissions, "--json", "--out", "" + page);
        assertEquals(STUDENTS, json.events().size());
        for (Map<String, Object> event : json.events()) {
            EventSchema.validate(event);
        }
    }

    @Test
    void bothLanguagesHaveTheSameTexts() throws Exception {
        Map<String, List<String>> english = places(""), russian = places("_ru");
        assertEquals(english, russian);
    }

    /** Returns what is filled in to each text. */
    private static Map<String, List<String>> places(String language) throws IOException {
        Properties texts = new Properties();
        Path file = Repository.ROOT.resolve("scripts/lib/teaching/grade/grade-messages" + language + ".properties");
        texts.load(Files.newBufferedReader(file));
        Map<String, List<String>> places = new TreeMap<>();
        texts.forEach((key, text) -> places.put(
                "" + key,
                Pattern.compile("%\\d\\$")
                        .matcher("" + text)
                        .results()
                        .map(MatchResult::group)
                        .sorted()
                        .toList()));
        return places;
    }

    @Test
    void aPageOfSomebodyElseStays() throws Exception {
        Path other = Files.writeString(folder.resolve("other.html"), "<h1>Mine</h1>");
        TestCluster.Run run = TestCluster.run(Grade::run, "" + submissions, "--out", "" + other)
                .exits(2);
        assertTrue(run.err().contains("is not a page of grade, and stays as it is"), run.err());
        assertEquals("<h1>Mine</h1>", Files.readString(other));
    }

    @Test
    void aRussianClassIsReadInRussian() throws Exception {
        Path run = new PlantedSubmission(99, "\u0410\u043d\u043d\u0430", "ru").write(folder.resolve("ru"));
        Grades grades = Grades.read(List.of(run));
        assertEquals(Map.of(), disagreements(grades));
        assertEquals("ru", grades.language());
        String page = new GradePage(grades, Grades.messages("ru")).html();
        assertTrue(
                page.contains("lang=\"ru\"") && page.contains("\u041f\u0440\u043e\u0433\u043e\u043d\u043e\u0432: 1"),
                page);
    }
}
