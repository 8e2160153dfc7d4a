package scripts.lib.experiments.explore;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import scripts.lib.checks.stored.ResultReader;
import scripts.lib.checks.verdict.Result;
import scripts.lib.core.events.Event;

/**
 * The result of one run with one schedule.
 *
 * @param result empty if the schedule was skipped
 * @param text the run's last line
 * @param evidence the paragraphs that explain a failure beyond that line
 * @param acknowledged the number of records that had to survive
 * @param reasons the checks that failed and the causes of the lost records, as verdict.json names them
 * @param skippedLines the line numbers of the scenario's faults that didn't apply to the application
 * @param hasRecovered true if the cluster is known to be healthy again
 */
public record TrialResult(
        Optional<Result> result,
        int exitCode,
        String text,
        List<String> evidence,
        long acknowledged,
        long lost,
        Set<String> reasons,
        Set<Long> skippedLines,
        boolean hasRecovered,
        Duration took) {
    /** None of the schedule's faults applied to the application. */
    public static final String SKIPPED = "skipped";

    /** A smaller schedule may lose this many times fewer or more records, and still count as the same failure. */
    private static final int MAX_LOSS_RATIO = 4;

    static TrialResult ofLab(Event json, int exitCode, Duration took) {
        Stream<String> failedChecks =
                json.fields().keySet().stream().filter(field -> hasFailedCheck(json.value(field)));
        Stream<String> causes = Stream.concat(json.objects("topics").stream(), json.object("load").stream())
                .flatMap(check -> check.objects("reasons").stream())
                .filter(reason -> reason.text("of").equals("lost"))
                .map(reason -> reason.text("cause"));
        Result result = ResultReader.verdictOf(json).orElseThrow();
        boolean hasRecovered = result != Result.INCOMPLETE
                && json.objects("steps").stream().noneMatch(step -> step.denies("complete"));

        return new TrialResult(
                Optional.of(result),
                exitCode,
                String.valueOf(json.value("text")),
                List.of(),
                json.whole("acknowledged", 0),
                json.whole("totalLost", 0),
                Stream.concat(failedChecks, causes).collect(Collectors.toSet()),
                Set.of(),
                hasRecovered,
                took);
    }

    private static boolean hasFailedCheck(Object value) {
        if (value instanceof List<?> checks) {
            return checks.stream().anyMatch(TrialResult::hasFailedCheck);
        }
        return value instanceof Map<?, ?> check && Result.FAIL.word().equals(check.get("verdict"));
    }

    public String verdict() {
        return result.map(Result::word).orElse(SKIPPED);
    }

    public boolean hasFailed() {
        return result.equals(Optional.of(Result.FAIL));
    }

    /** Returns true if the check of the transactions failed. */
    boolean hasFailedTransactions() {
        return reasons.contains("transactions");
    }

    boolean hasPassed() {
        return result.equals(Optional.of(Result.PASS));
    }

    /** Returns true if this trial failed in the same way: it lost a similar number of records, for the same reason. */
    boolean reproduces(TrialResult original) {
        boolean isSimilarLoss = lost * MAX_LOSS_RATIO >= original.lost && lost <= original.lost * MAX_LOSS_RATIO;
        return hasFailed() && exitCode == original.exitCode && reasons.equals(original.reasons) && isSimilarLoss;
    }
}
