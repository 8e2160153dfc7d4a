package scripts.lib.teaching.grade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.jr.ob.JSON;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import scripts.Grade;
import scripts.Report;
import scripts.lib.core.cli.Cli;
import scripts.lib.experiments.lab.PlantedSubmission;
import scripts.lib.teaching.mystery.MysteryAnswers;
import support.PlantedRun;
import support.TestCluster;
import support.TestOrder;

/** Tests the output destinations of the grade report, and its summary of answers. */
@Order(TestOrder.LONG)
class GradePageTest {
    private static final String FILE_HEADER = "<!DOCTYPE html>\n<!-- kraft-lab grade -->";

    @TempDir
    Path directory;

    private Path run;

    @BeforeEach
    void writeSubmission() throws Exception {
        run = new PlantedSubmission(1, "Ann", "en").write(directory.resolve("run"));
    }

    private void gradeTo(Path page) {
        TestCluster.run(Grade::run, "" + run, "--out", "" + page).exits(Cli.OK);
    }

    /** The default value of --out also has no parent directory. */
    @Test
    void writesToWorkingDirectory() throws Exception {
        Path page = Path.of("grades-" + UUID.randomUUID() + ".html");
        try {
            gradeTo(page);
            assertTrue(Files.readString(page).startsWith(FILE_HEADER));
        } finally {
            Files.deleteIfExists(page);
            Files.deleteIfExists(GradeFiles.defaultCsv(page).orElseThrow());
        }
    }

    /** If the command replaced special files, running it as root could destroy a system device. */
    @Test
    @DisabledOnOs(OS.WINDOWS)
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void writesToPipeWithoutReplacingIt() throws Exception {
        Path pipe = directory.resolve("pipe");
        Path copy = directory.resolve("copy");
        assertEquals(0, new ProcessBuilder("mkfifo", "" + pipe).start().waitFor());
        Process reader = new ProcessBuilder("cat", "" + pipe)
                .redirectOutput(copy.toFile())
                .start();

        try {
            gradeTo(pipe);
            assertFalse(Files.isRegularFile(pipe));
            assertTrue(reader.waitFor(60, TimeUnit.SECONDS));
        } finally {
            reader.destroy();
        }
        assertTrue(Files.readString(copy).startsWith(FILE_HEADER));
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void writesThroughSymbolicLinkWithoutReplacingIt() throws Exception {
        Path page = directory.resolve("page.html");
        Path link = Files.createSymbolicLink(directory.resolve("link.html"), page);

        for (int attempt = 1; attempt <= 2; attempt++) {
            gradeTo(link);
        }

        assertTrue(Files.isSymbolicLink(link));
        assertTrue(Files.readString(page).startsWith(FILE_HEADER));
    }

    @Test
    void groupsAnswersToSameQuestionAcrossLanguages() throws Exception {
        Path russianRun = new PlantedSubmission(2, "Boris", "ru").write(directory.resolve("russian"));
        addAnswer(run, "en", true);
        addAnswer(russianRun, "ru", false);
        Path page = directory.resolve("grades.html");

        TestCluster.run(Grade::run, "" + run, "" + russianRun, "--out", "" + page);

        String html = Files.readString(page);
        assertTrue(html.matches("(?s).*<h3>[^<]+\\? 1 \\S+ 2</h3>.*"), html);
    }

    @Test
    void groupsOutagesOfSameFaultAcrossLanguages() throws Exception {
        Path russianRun = new PlantedSubmission(2, "Boris", "ru").write(directory.resolve("russian"));
        for (Path submission : List.of(run, russianRun)) {
            String language = submission.equals(run) ? "en" : "ru";
            Path events = submission.resolve("events.jsonl");
            String step = "{\"ts\":\"2026-11-23T12:00:00.000000Z\",\"type\":\"phase\",\"state\":\"start\","
                    + "\"phase\":\"Title in " + language + "\"}\n";
            Files.writeString(events, step + Files.readString(events));
        }

        List<FaultComparison> comparisons = FaultComparison.compare(Graded.read(List.of(run, russianRun)).entries);

        assertEquals(1, comparisons.size());
        assertEquals(2, comparisons.get(0).costs().size());
        assertEquals("Title in en", comparisons.get(0).heading(Grades.messages("en")));
    }

    @Test
    void leavesUngradedAnswersOutOfTheTotals() throws Exception {
        Path verdictFile = run.resolve("verdict.json");
        Map<String, Object> verdict = JSON.std.mapFrom(verdictFile.toFile());
        verdict.put(
                "answers",
                List.of(
                        new MysteryAnswers.GradedAnswer("Which node?", "2", true, "2", "").fields(),
                        new MysteryAnswers.GradedAnswer("When?", "12:00:00", false, "12:05:00", "").fields(),
                        new MysteryAnswers.GradedAnswer("Lost?", "No", false, "", "").fields()));
        JSON.std.write(verdict, verdictFile.toFile());
        PlantedSubmission.updateChecksums(run);

        Grades grades = Graded.read(List.of(run));
        String table = new GradeTable(grades, Grades.messages("en")).format();
        String csv = new Gradebook(grades, Grades.messages("en")).csv();
        String html = new GradePage(grades, Grades.messages("en")).html();

        assertTrue(table.contains("1 of 2"), table);
        assertTrue(csv.contains("1 of 2 answers right"), csv);
        assertTrue(html.contains("<h3>When? 0 of 1</h3>"), html);
        assertTrue(html.contains("<h3>Lost?</h3>"), html);
        assertTrue(html.contains("Not graded: Lost? You answered 'No'."), html);
    }

    private static void addAnswer(Path run, String language, boolean isRight) throws Exception {
        String question = Grades.messages(language).text("ask.what");
        Map<String, Object> verdict =
                JSON.std.mapFrom(run.resolve("verdict.json").toFile());
        verdict.put(
                "answers", List.of(new MysteryAnswers.GradedAnswer(question, "this", isRight, "that", "").fields()));
        JSON.std.write(verdict, run.resolve("verdict.json").toFile());
    }

    @Test
    void showsStallThatNeverEndedAsLowerBound() throws Exception {
        Path stalled = Files.createDirectory(directory.resolve("student-b"));
        new PlantedRun()
                .producer(0, "start", "p1")
                .ack(0, 0.99, 1)
                .with("seq", 0, "producer", "p1")
                .fault(2, 1, "kill")
                .event(32, "resilient-producer", "send-error", "partition", 0, "seq", 1, "producer", "p1")
                .with("topic", "critical_data", "latencyUs", 30_000_000, "outcome", "indeterminate")
                .producer(32, "end", "p1")
                .write(stalled);

        Grades grades = Graded.read(List.of(stalled));
        String table = new GradeTable(grades, Grades.messages("en")).format();
        String html = new GradePage(grades, Grades.messages("en")).html();

        assertTrue(table.contains("at least 30.00 s"), table);
        assertTrue(html.contains("<span class=\"of\">at least 30.00 s"), html);
        assertTrue(html.contains("ended while writes were still stalled: student-b."), html);
        grades.emitTo(fields -> assertEquals(false, fields.asMap().get("stallsEnded")));
    }

    @Test
    void reportCommandRefusesToOverwriteGradeReport() throws Exception {
        Path page = directory.resolve("grades.html");
        gradeTo(page);

        TestCluster.run(Report::run, "" + run, "--out", "" + page).exits(Cli.REFUSED);
        assertTrue(Files.readString(page).startsWith(FILE_HEADER));
    }
}
