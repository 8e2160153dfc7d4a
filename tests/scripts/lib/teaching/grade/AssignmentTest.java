package scripts.lib.teaching.grade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.Grade;
import scripts.lib.core.cli.Cli;
import scripts.lib.experiments.lab.PlantedSubmission;
import support.TestCluster;
import support.TestOrder;

/** Tests how grade reports the conditions of a run: its scenario, its seed and an overloaded machine. */
@Order(TestOrder.LONG)
class AssignmentTest {
    @TempDir
    Path directory;

    private Path run;

    @BeforeEach
    void writeSubmission() throws Exception {
        run = new PlantedSubmission(1, "Ann", "en").write(directory.resolve("Ann"));
    }

    private void addEvent(String fields) throws IOException {
        String line = "{\"ts\":\"2026-11-23T12:18:00.000000Z\",\"source\":\"lab\"," + fields + "}\n";
        Files.writeString(run.resolve(RunFiles.EVENTS), line, StandardOpenOption.APPEND);
        PlantedSubmission.updateChecksums(run);
    }

    private TestCluster.Run grade(String... options) {
        Stream<String> arguments = Stream.of("" + run, "--out", "" + directory.resolve("grades.html"));
        return TestCluster.run(
                Grade::run, Stream.concat(arguments, Stream.of(options)).toArray(String[]::new));
    }

    private void assertReported(TestCluster.Run graded, String remark, String result) throws IOException {
        String html = Files.readString(directory.resolve("grades.html"));
        String csv = Files.readString(directory.resolve("grades.csv"));

        assertTrue(graded.out().contains(remark), graded.out());
        assertTrue(html.contains(remark) && html.contains(result), html);
        boolean quotesTheRun = result.startsWith("the scenario was");
        assertTrue(csv.contains(quotesTheRun ? "the run didn't use the assigned scenario" : result), csv);
    }

    @Test
    void reportsOtherScenario() throws Exception {
        grade("--scenario", "classic").exits(Cli.OK);

        assertReported(
                grade("--scenario", "mystery").exits(Cli.INCOMPLETE),
                "This run used the scenario 'classic', but the assignment requires 'mystery'.",
                "the scenario was 'classic' instead of 'mystery'");
    }

    @ParameterizedTest
    @CsvSource({"work/task.txt, course/task.txt, true", "other.txt, task.txt, false", "./classic, classic, false"})
    void comparesScenarioFilesByName(String actual, String required, boolean matches) throws Exception {
        addEvent("\"type\":\"experiment\",\"nodes\":3,\"controllers\":0,\"scenario\":\"" + actual + "\"");

        Assignment assignment = new Assignment(Optional.of(required), Optional.empty(), Optional.empty());
        assertEquals(matches, assignment.check(GradedRun.read(run)).isEmpty());
    }

    @Test
    void reportsOtherSeed() throws Exception {
        addEvent("\"type\":\"mystery\",\"seed\":7,\"level\":2");

        grade("--seed", "7", "--level", "2").exits(Cli.OK);
        grade("--seed", "7").exits(Cli.INCOMPLETE);
        assertTrue(Files.readString(directory.resolve("grades.html")).contains("--level 2"));
        grade("--level", "3").exits(Cli.INCOMPLETE);
        assertReported(
                grade("--seed", "8", "--level", "2").exits(Cli.INCOMPLETE),
                "This run used seed 7, but the assignment requires seed 8.",
                "the seed was 7 instead of 8");
    }

    @Test
    void reportsRunWithoutSeedOnlyIfSeedIsRequired() throws Exception {
        grade().exits(Cli.OK);

        assertReported(
                grade("--seed", "7").exits(Cli.INCOMPLETE),
                "This run can't prove its seed",
                "the run can't prove its seed");
    }

    @Test
    void doesNotCheckSubmissionWithoutRun() throws Exception {
        Path pdf = Files.writeString(directory.resolve("report.pdf"), "%PDF");

        Grades grades =
                Grades.read(List.of(pdf), new Assignment(Optional.of("mystery"), Optional.of(7L), Optional.empty()));

        assertEquals(1, grades.entries.get(0).remarks().size());
    }

    @Test
    void warnsAboutOverloadedMachineWithoutChangingExitCode() throws Exception {
        assertFalse(grade().out().contains("overloaded"));
        addEvent("\"type\":\"busy\",\"ms\":4200");

        assertReported(
                grade().exits(Cli.OK), "The machine was overloaded for 4.2 s", "fine; the machine was overloaded");
    }

    @Test
    void aMissedSloExplainsAFailureWithoutAFailedCheck() throws Exception {
        Path verdict = run.resolve(RunFiles.VERDICT);
        String failed = Files.readString(verdict).replaceFirst("\"pass\"", "\"fail\"");
        Files.writeString(verdict, failed);
        PlantedSubmission.updateChecksums(run);
        assertTrue(grade().out().contains("but the worst check result"));

        Files.writeString(verdict, failed.replaceFirst("\\{", "{\"slo\":\"fail\","));
        PlantedSubmission.updateChecksums(run);
        assertFalse(grade().out().contains("but the worst check result"));
    }
}
