package scripts.lib.checks.verdict;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.lib.checks.delivery.Anomaly;

class RunResultTest {
    @ParameterizedTest
    @CsvSource({
        "PASS PASS, nothing, PASS, 0, false",
        "PASS INCOMPLETE, nothing, INCOMPLETE, 14, false",
        "INCOMPLETE FAIL PASS, nothing, FAIL, 13, true",
        "'', nothing, INCOMPLETE, 14, false",
        "PASS, missing check, INCOMPLETE, 14, false",
        "PASS, unfinished, INCOMPLETE, 14, false",
        "FAIL, unfinished, FAIL, 13, true",
        "INCOMPLETE, unmet expectation, FAIL, 13, true",
        "PASS, failed program, FAIL, 15, false",
        "INCOMPLETE, failed program, INCOMPLETE, 14, false"
    })
    void combinesTheChecksWithTheRestOfTheRun(
            String checks, String problem, Result expected, int exitCode, boolean isProved) {
        RunResult run = new RunResult(
                "classic",
                Stream.of(checks.split(" "))
                        .filter(name -> !name.isEmpty())
                        .map(name -> result(Check.LOAD, Result.valueOf(name), 0))
                        .toList(),
                problem.equals("missing check") ? Set.of(Check.DELIVERY) : Set.of(),
                Map.of("met", true, "other", !problem.equals("unmet expectation")),
                List.of("Some traffic wasn't checked."),
                problem.equals("unfinished"),
                problem.equals("failed program") ? 15 : 0);

        assertEquals(expected, run.result());
        assertEquals(exitCode, run.exitCode());
        assertEquals(isProved, run.hasFailed());
    }

    @Test
    void listsTheWorstResultFirst() {
        CheckResult newer = result(Check.DELIVERY, Result.PASS, 1);
        CheckResult failed = result(Check.LOAD, Result.FAIL, 2);
        CheckResult older = result(Check.DELIVERY, Result.PASS, 3);
        CheckResult other = result(Check.TOPIC, Result.FAIL, 4);
        RunResult run =
                new RunResult("", List.of(newer, failed, older, other), Set.of(), Map.of(), List.of(), false, 0);

        assertEquals(List.of(failed, newer, older), run.of(Check.DELIVERY, Check.LOAD));
        assertEquals(List.of(newer, older), run.with(Result.PASS, Check.DELIVERY, Check.LOAD));
    }

    @Test
    void addsUpCountsAndFindings() {
        List<CheckResult> results = List.of(result(Check.LOAD, Result.FAIL, 2), result(Check.LOAD, Result.FAIL, 5));

        assertEquals(70, CheckResult.sum(results, Count.READ, Count.GAPS));
        assertEquals(7, CheckResult.sum(results, Anomaly.LOST, Anomaly.PHANTOM));
    }

    @ParameterizedTest
    @CsvSource({"PASS, , false", "INCOMPLETE, , true", "FAIL, , false", "FAIL, no leader, true"})
    void aFailedCheckCanHaveADoubtToo(Result result, String reason, boolean hasDoubt) {
        var outcome = new Verdict.Outcome<>(
                result,
                new Findings<>(Set.of(Anomaly.LOST)),
                Set.of(),
                Stream.ofNullable(reason).toList(),
                false);

        assertEquals(hasDoubt, outcome.toResult(Check.LOAD, subject(), Map.of()).hasDoubt());
    }

    private static CheckResult result(Check check, Result result, long lost) {
        return new CheckResult(
                check,
                result,
                subject(),
                Map.of(Count.READ, 10 * lost),
                Map.of(Anomaly.LOST, lost),
                Set.of(),
                List.of(),
                Optional.empty());
    }

    private static CheckResult.Subject subject() {
        return CheckResult.Subject.ofTopic("t", List.of());
    }
}
