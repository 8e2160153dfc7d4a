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
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import support.TestOutcome.Level;
import support.TestOutcome.Status;

/** Tests how the outcomes of lanes and retries become the output and the exit code of {@code ./jbang test}. */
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
            report.add(new TestOutcome(name, name, Level.CLASS, Status.PASSED, 0, seconds, name, ""));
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
    void aWrongVerdictInEitherAttemptFailsTheRun() {
        report.add(outcome("a", Status.FAILED).withoutRetry());
        report.add(outcome("b", Status.PASSED));

        report.addRetry(outcome("a", Status.PASSED));
        report.addRetry(outcome("b", Status.FAILED).withoutRetry());

        assertTrue(summary().containsAll(List.of("FAILED a", "FAILED b")), output.toString(UTF_8));
    }

    @Test
    void aLaneThatEndsEarlyFailsTheRun() {
        readLane(outcome("a", Status.PASSED).toLine());

        assertTrue(summary().contains("1 passed, 1 failed, 0 skipped"), output.toString(UTF_8));
        assertFalse(report.isSuccess());
    }

    @Test
    void aTestThatPassesOnRetryIsReportedAsFlaky() {
        report.add(outcome("a", Status.FAILED));
        report.addRetry(outcome("a", Status.PASSED));

        List<String> lines = summary();
        assertEquals(
                List.of("FLAKY  a failed once and passed once.", "1 passed, 0 failed, 0 skipped"),
                lines.subList(lines.size() - 2, lines.size()));
        assertTrue(report.isSuccess());
    }

    @Test
    void aRetryThatFailsOrIsSkippedLeavesTheFailure() {
        report.add(outcome("passes", Status.PASSED));
        report.add(outcome("a", Status.FAILED));
        report.add(outcome("b", Status.FAILED));

        report.addRetry(outcome("passes", Status.PASSED));
        report.addRetry(outcome("a", Status.FAILED));
        report.addRetry(outcome("b", Status.SKIPPED));

        assertTrue(summary().contains("1 passed, 2 failed, 0 skipped"), output.toString(UTF_8));
        assertFalse(report.isSuccess());
    }

    @Test
    void aClassThatFailedInOneLaneStaysFailedWhenAnotherLanePassesIt() {
        String failed = new TestOutcome("id", "ATest", Level.CLASS, Status.FAILED, 1, 0, "ATest", "setup").toLine();
        String passed = new TestOutcome("id", "ATest", Level.CLASS, Status.PASSED, 0, 0, "ATest", "").toLine();
        report.add(outcome("a", Status.PASSED));

        readLane("records", report::add, failed, TestLane.FINISHED);
        readLane("lab", report::add, passed, TestLane.FINISHED);
        readLane("lab", report::addRetry, passed, TestLane.FINISHED);

        assertFalse(report.isSuccess());
    }

    @Test
    void aSkippedTestThatFailsOnRetryFailsTheRun() {
        report.add(outcome("a", Status.PASSED));
        report.add(outcome("b", Status.SKIPPED));

        report.addRetry(outcome("b", Status.FAILED));

        assertFalse(report.isSuccess());
    }

    @Test
    void aRunWithoutTestsFails() {
        assertFalse(report.isSuccess());
    }

    private static TestOutcome outcome(String name, Status status) {
        return new TestOutcome(name, name, Level.METHOD, status, 1, 1.5, "ATest#" + name, "why\nnot");
    }

    private void readLane(String... lines) {
        readLane("lab", report::add, lines);
    }

    private void readLane(String lane, Consumer<TestOutcome> outcomes, String... lines) {
        BufferedReader reader = new BufferedReader(new StringReader(String.join("\n", lines)));
        TestLane.read(lane, reader, outcomes, report::printDetail);
    }

    private List<String> summary() {
        report.printSummary();
        return output.toString(UTF_8).lines().toList();
    }
}
