package support;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.io.StringReader;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import support.TestOutcome.Level;
import support.TestOutcome.Status;

/** Tests how the outcomes of lanes become the output and the exit code of {@code ./jbang test}. */
class TestReportTest {
    private final ByteArrayOutputStream output = new ByteArrayOutputStream();
    private final TestReport report = new TestReport(new PrintStream(output, true, UTF_8), false, 3);

    @Test
    void addsUpTheLanesAndPrintsOnlyFailuresAndSkips() {
        readLane(outcome("a", Status.PASSED).toLine(), "output of a test", TestLane.FINISHED);
        readLane(
                outcome("b", Status.FAILED).toLine(),
                outcome("c", Status.SKIPPED).toLine(),
                TestLane.FINISHED);

        assertEquals(
                List.of(
                        "FAIL     1.5 s  b",
                        "why",
                        "not",
                        "SKIP     1.5 s  c: why",
                        "not",
                        "FAILED b",
                        "1 passed, 1 failed, 1 skipped"),
                summary());
        assertFalse(report.isSuccess());
    }

    @Test
    void countsTheInconclusiveAnswersOfAllLanes() {
        String repetition = Inconclusive.MARK + "health (too slow)";
        readLane(repetition, outcome("a", Status.PASSED).toLine(), TestLane.FINISHED);
        readLane(repetition, TestLane.FINISHED);

        assertEquals(
                List.of(repetition, repetition, "Inconclusive answers: 2", "1 passed, 0 failed, 0 skipped"), summary());
    }

    @Test
    void aLaterOutcomeWithTheSameIdDoesNotHideAFailure() {
        report.add(outcome("engine", Status.FAILED));
        report.add(outcome("engine", Status.PASSED));

        assertFalse(report.isSuccess());
    }

    @Test
    void aMethodWithoutAnOutcomeFailsTheRunUnlessItsClassWasSkipped() {
        report.add(outcome("A/ran", Status.PASSED).inLane("lane"));
        report.add(outcome("A", Status.PASSED).inLane("lane"));
        report.add(outcome("B", Status.SKIPPED).inLane("lane"));

        report.requireOutcomes(Set.of("A/ran", "B/skipped"));
        assertTrue(report.isSuccess());

        report.requireOutcomes(Set.of("A/ran", "A/forgotten"));
        assertFalse(report.isSuccess());
        assertTrue(output.toString(UTF_8).contains("A/forgotten"));
    }

    @Test
    void namesTheTenSlowestClassesEvenWithoutTheVerboseOption() {
        for (int seconds = 1; seconds <= 11; seconds++) {
            String name = "Class" + seconds;
            report.add(new TestOutcome(name, name, Level.CLASS, Status.PASSED, 0, seconds, ""));
        }

        List<String> lines = summary();
        assertEquals(List.of("The slowest classes:", "   11.0 s  Class11"), lines.subList(0, 2));
        assertEquals(List.of("    2.0 s  Class2", "0 passed, 0 failed, 0 skipped"), lines.subList(10, lines.size()));
    }

    @Test
    void aSkipCanBeTurnedIntoAFailure() {
        report.add(outcome("a", Status.PASSED).withSkipAsFailure());
        report.add(outcome("b", Status.SKIPPED).withSkipAsFailure());

        assertTrue(summary().containsAll(List.of("FAILED b", "1 passed, 1 failed, 0 skipped")), output.toString(UTF_8));
        assertFalse(report.isSuccess());
    }

    @Test
    void aLaneThatEndsEarlyFailsTheRun() {
        readLane(outcome("a", Status.PASSED).toLine());

        assertTrue(summary().contains("1 passed, 1 failed, 0 skipped"), output.toString(UTF_8));
        assertFalse(report.isSuccess());
    }

    @Test
    void aClassThatFailedInOneLaneStaysFailedWhenAnotherLanePassesIt() {
        String failed = new TestOutcome("id", "ATest", Level.CLASS, Status.FAILED, 1, 0, "setup").toLine();
        String passed = new TestOutcome("id", "ATest", Level.CLASS, Status.PASSED, 0, 0, "").toLine();
        report.add(outcome("a", Status.PASSED));

        readNamedLane("records", failed, TestLane.FINISHED);
        readNamedLane("lab", passed, TestLane.FINISHED);

        assertFalse(report.isSuccess());
    }

    @Test
    void aRunWithoutTestsFails() {
        assertFalse(report.isSuccess());
    }

    private static TestOutcome outcome(String name, Status status) {
        return new TestOutcome(name, name, Level.METHOD, status, 1, 1.5, "why\nnot");
    }

    private void readLane(String... lines) {
        readNamedLane("lab", lines);
    }

    private void readNamedLane(String lane, String... lines) {
        BufferedReader reader = new BufferedReader(new StringReader(String.join("\n", lines)));
        TestLane.read(lane, reader, report::add, report::printDetail);
    }

    private List<String> summary() {
        report.printSummary();
        return output.toString(UTF_8).lines().toList();
    }
}
