package scripts.crashtest.checks;

import java.math.BigDecimal;
import java.util.List;
import java.util.stream.IntStream;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.History;

/** A run can't tell output that never comes from output that comes after its end, so it says how long it waited. */
final class LateOutput {
    /** A history without a feed entry comes from a run that waited this long. */
    private static final long FORMER_DELAY_MS = 6_000;

    private LateOutput() {}

    /** A later record's output shows that the application has had the time for this one. */
    static boolean isPossible(History history, IdCopies copies, int missingInput) {
        return IntStream.range(missingInput + 1, history.drainedInputs()).noneMatch(index -> copies.copies(index) > 0);
    }

    /** Without IDs, only the output that is missing from the last period can be late. */
    static List<Finding> hintForLastPeriod(History history, Differences differences, Differences.Kind kind) {
        return differences.count(history.periods().size() - 1, kind) > 0 ? List.of(hint(history)) : List.of();
    }

    static Finding hint(History history) {
        long delayMs =
                history.last(Entry.Feed.class).map(Entry.Feed::outputDelayMs).orElse(FORMER_DELAY_MS);
        return new Finding.Guess(
                "If output can follow its " + (history.hasHttpInput() ? "response" : "commit") + " by more than "
                        + BigDecimal.valueOf(delayMs, 3).stripTrailingZeros().toPlainString()
                        + " s, as with an outbox that is polled rarely, increase --output-delay.");
    }
}
