package scripts.lib.teaching.grade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import scripts.Grade;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.os.ChecksumFile;
import scripts.lib.experiments.lab.PlantedSubmission;
import support.Repository;
import support.TestCluster;
import support.TestOrder;
import toolkit.EventSchema;

/** Grades twenty runs in the directory layout of Moodle, and checks that only the altered runs are reported. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Order(TestOrder.LONG)
class GradeTest {
    private static final int STUDENTS = 20;
    /** Maps each student with an altered run to text that the remarks about it must contain. */
    private static final Map<String, String> EXPECTED_DISAGREEMENTS = new TreeMap<>(Map.of(
            "Student03", "a copy of Student05's run",
            "Student07", "notebook.md is missing this line from the output of step 1: Acknowledged",
            "Student11", "lost 40 / 0",
            "Student13", "ledger.jsonl and events.jsonl disagree about the acknowledgement of record 7.",
            "Student17", "so the files come from different runs",
            "Student19", "The verdict is 'pass' in report.html"));

    private Path directory;
    private Path submissions;

    private Path runOf(int student) {
        return submissions.resolve(String.format("Student%02d_%d_assignsubmission_file_/run", student, 1000 + student));
    }

    @BeforeAll
    void writeSubmissions(@TempDir Path directory) throws Exception {
        this.directory = directory;
        submissions = directory.resolve("submissions");
        for (int i = 1; i <= STUDENTS; i++) {
            PlantedSubmission run = new PlantedSubmission(i, String.format("Student%02d", i), "en");
            if (i == 11 || i == 19) {
                run.withLostRecords(40);
            }
            if (i == 9) {
                run.aborted();
            }
            run.write(runOf(i));
        }

        // Student 3 submits the run of student 5 under a new name and run ID.
        copy(runOf(5), runOf(3));
        edit(runOf(3), text -> text.replace("Student05", "Student03").replace("120000000005", "120000000003"));

        // Student 7 edits a line of output in the notebook.
        edit(runOf(7).resolve("notebook.md"), text -> text.replace("lost 0", "lost none"));

        // Student 11 hides a data loss, but misses the count in verdict.json.
        edit(runOf(11), text -> text.replace("FAIL", "PASS").replace("fail", "pass"));
        edit(runOf(11).resolve("events.jsonl"), text -> text.replace("\"lost\":40", "\"lost\":0"));

        // Student 13 changes the partition of one acknowledgement.
        edit(runOf(13).resolve("events.jsonl"), text -> text.replaceFirst("(\"seq\":7,.*?\"partition\":)\\d", "$15"));

        // Student 17 uses the verdict of another run.
        Files.copy(
                runOf(20).resolve("verdict.json"),
                runOf(17).resolve("verdict.json"),
                StandardCopyOption.REPLACE_EXISTING);
        edit(
                runOf(17).resolve("verdict.json"),
                text -> text.replaceAll("(\"tookMs\" : )\\d+(,\\s*\"waited.*\\s*\"lines)", "$17777$2"));

        // Student 19 changes the verdict only in the HTML report.
        edit(runOf(19).resolve("report.html"), text -> text.replace("verdict fail", "verdict pass"));
    }

    /** Edits one file, or every file in a directory except the checksum file. */
    private static void edit(Path path, UnaryOperator<String> change) throws IOException {
        try (Stream<Path> files = Files.walk(path)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (file.endsWith(ChecksumFile.FILE_NAME)) {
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

    /** Returns the disagreements of each inconsistent run, keyed by submission name. */
    private static Map<String, String> disagreements(Grades grades) {
        return grades.entries.stream()
                .filter(entry -> entry.has(Remark.Kind.DISAGREES))
                .collect(Collectors.toMap(
                        Grades.Entry::name,
                        entry -> String.join("\n", entry.describeRemarks(Remark.Kind.DISAGREES, Grades.messages("en"))),
                        (first, second) -> first,
                        TreeMap::new));
    }

    @Test
    void reportsExactlyTheAlteredRuns() {
        Grades grades = Graded.read(List.of(submissions));

        assertEquals(STUDENTS, grades.entries.size());
        Map<String, String> found = disagreements(grades);
        assertEquals(EXPECTED_DISAGREEMENTS.keySet(), found.keySet(), found.toString());
        EXPECTED_DISAGREEMENTS.forEach(
                (student, expected) -> assertTrue(found.get(student).contains(expected), found.get(student)));
        assertEquals(Cli.ANOMALY, grades.exitCode());

        GradedRun aborted = grades.entries.get(8).run();
        assertEquals(List.of("incomplete", 1), List.of(aborted.verdict(), aborted.unfinishedStep()));
    }

    /** Runs from earlier releases have no checksums. */
    @Test
    void reportsAlteredRunsWithoutChecksums() throws Exception {
        Map<Path, String> checksums = new HashMap<>();
        for (int i = 1; i <= STUDENTS; i++) {
            Path file = runOf(i).resolve(ChecksumFile.FILE_NAME);
            checksums.put(file, Files.readString(file));
            Files.delete(file);
        }

        Map<String, String> found = disagreements(Graded.read(List.of(submissions)));
        checksums.forEach((file, text) -> {
            try {
                Files.writeString(file, text);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });

        // Without checksums, the original can't be distinguished from its copy, so both are reported.
        String original = found.remove("Student05");
        assertTrue(original.contains("The same run was also submitted by Student03"), original);

        Map<String, String> expectations = new TreeMap<>(EXPECTED_DISAGREEMENTS);
        expectations.put("Student03", "The same run was also submitted by Student05");
        assertEquals(expectations.keySet(), found.keySet(), found.toString());
        expectations.forEach(
                (student, expected) -> assertTrue(found.get(student).contains(expected), found.get(student)));
    }

    @Test
    void acceptsRunsFromEarlierReleases() throws Exception {
        List<Path> runs;
        try (Stream<Path> releases = Files.list(Repository.ROOT.resolve("tests/released"))) {
            runs = releases.map(release -> release.resolve("run"))
                    .filter(Files::exists)
                    .toList();
        }

        assertTrue(runs.size() > 1, "" + runs);
        assertEquals(Map.of(), disagreements(Graded.read(runs)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"ledger.jsonl", "notebook.md", "report.html", "events.jsonl", "verdict.json"})
    void reportsMissingFile(String name) throws Exception {
        Path run = new PlantedSubmission(97, "Yan", "en").write(directory.resolve("without-" + name));
        Files.delete(run.resolve(name));

        Grades grades = Graded.read(List.of(run));

        List<String> missing = grades.entries.get(0).describeRemarks(Remark.Kind.MISSING, Grades.messages("en"));
        assertEquals(List.of(name + " is missing, so the checks that need it were skipped."), missing);
        assertEquals(Cli.INCOMPLETE, grades.exitCode());
    }

    /** The number of records read still reveals the loss. */
    @Test
    void detectsHiddenLossEvenIfEveryLostCountWasEdited() throws Exception {
        Path run = new PlantedSubmission(98, "Zoe", "en").withLostRecords(40).write(directory.resolve("zoe"));
        Files.delete(run.resolve(ChecksumFile.FILE_NAME));
        edit(run, text -> text.replace("FAIL", "PASS").replace("fail", "pass").replaceAll("\\b40\\b", "0"));

        String found = "" + disagreements(Graded.read(List.of(run)));
        assertTrue(found.contains("is marked as passed even though it found only"), found);
    }

    @Test
    void anUnmetExpectationExplainsAFailureWithoutAFailedCheck() throws Exception {
        Path run = new PlantedSubmission(97, "Yan", "en").withUnmetExpectation().write(directory.resolve("yan"));

        TestCluster.Run graded = TestCluster.run(
                        Grade::run, "" + run, "--json", "--out", "" + directory.resolve("yan.html"))
                .exits(0);

        assertEquals("fail", graded.events().get(0).get("verdict"));
    }

    @Test
    void producesTableReportAndJsonEvents() throws Exception {
        Path page = directory.resolve("class.html");
        TestCluster.Run run = TestCluster.run(Grade::run, "" + submissions, "--out", "" + page)
                .exits(Cli.ANOMALY);

        assertTrue(run.out().contains("20 runs were graded: 14 are consistent, 6 are inconsistent"), run.out());
        assertTrue(run.out().matches("(?s)HANDED IN AS +STUDENT +VERDICT +ANSWERS +LONGEST OUTAGE +FILES AGREE\n.*"));
        assertTrue(run.out().contains("incomplete, step 1"), run.out());
        assertTrue(run.out().endsWith(page + "\n"), run.out());

        String html = Files.readString(page);
        assertTrue(
                html.contains("With fast timeouts, this phase took ")
                        && html.contains("With default timeouts, this phase took "),
                html);
        assertFalse(html.contains("<script"), html);

        TestCluster.Run json = TestCluster.run(Grade::run, "" + submissions, "--json", "--out", "" + page);
        assertEquals(STUDENTS, json.events().size());
        assertEquals("1001", json.events().get(0).get("submitterId"));
        for (Map<String, Object> event : json.events()) {
            EventSchema.validate(event);
        }
    }

    @Test
    void bothLanguagesHaveSameKeysAndPlaceholders() throws Exception {
        assertEquals(placeholders(""), placeholders("_ru"));
    }

    /** Returns the format placeholders of each message. */
    private static Map<String, List<String>> placeholders(String languageSuffix) throws IOException {
        Properties messages = new Properties();
        Path file =
                Repository.ROOT.resolve("scripts/lib/teaching/grade/grade-messages" + languageSuffix + ".properties");
        messages.load(Files.newBufferedReader(file));

        Map<String, List<String>> placeholders = new TreeMap<>();
        messages.forEach((key, text) -> placeholders.put(
                "" + key,
                Pattern.compile("%\\d\\$")
                        .matcher("" + text)
                        .results()
                        .map(MatchResult::group)
                        .sorted()
                        .toList()));
        return placeholders;
    }

    @Test
    void refusesToOverwriteUnrelatedFile() throws Exception {
        Path other = Files.writeString(directory.resolve("other.html"), "<h1>Mine</h1>");
        TestCluster.Run run = TestCluster.run(Grade::run, "" + submissions, "--out", "" + other)
                .exits(Cli.USAGE);

        assertTrue(
                run.err().contains("is not an HTML report from the grade command, so it won't be overwritten"),
                run.err());
        assertEquals("<h1>Mine</h1>", Files.readString(other));
    }

    @Test
    void usesRussianIfAllRunsAreInRussian() throws Exception {
        Path run = new PlantedSubmission(99, "\u0410\u043d\u043d\u0430", "ru").write(directory.resolve("ru"));

        Grades grades = Graded.read(List.of(run));

        assertEquals(Map.of(), disagreements(grades));
        assertEquals("ru", grades.language());

        String page = new GradePage(grades, Grades.messages("ru")).html();
        assertTrue(
                page.contains("lang=\"ru\"")
                        && page.contains("\u041f\u0440\u043e\u0432\u0435\u0440\u0435\u043d 1"
                                + " \u0437\u0430\u043f\u0443\u0441\u043a:"),
                page);
    }
}
