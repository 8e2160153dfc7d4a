package scripts.crashtest.checks;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.History;
import scripts.crashtest.history.Period;

/** Reports the restarts and evictions that no fault asked for. */
final class RestartCheck implements HistoryCheck {
    @Override
    public List<Finding> check(History history) {
        List<Finding> findings = new ArrayList<>();
        long restarts = 0;
        for (Period period : history.periods()) {
            long needed = period.all(Entry.Instance.class).stream()
                    .filter(change -> change.state().equals(Entry.Instance.UNRESPONSIVE))
                    .count();
            restarts += needed;
            if (needed > 0) {
                findings.add(new Finding.RowNote(period.number, "needed a restart"));
            }
            describeEvictions(period.all(Entry.Eviction.class)).ifPresent(text -> {
                findings.add(new Finding.RowNote(period.number, "evicted from its group"));
                findings.add(new Finding.Cause(period.number, text));
            });
        }

        if (restarts > 0) {
            findings.add(new Finding.Field("restarts", restarts));
            String sentence = "The application stopped working without exiting, and needed "
                    + (restarts == 1 ? "a restart." : restarts + " restarts.");
            findings.add(
                    history.header.unattended()
                            ? new Finding.Doubt(sentence + " Make it exit or recover by itself. If a liveness probe"
                                    + " restarts it in production, add --allow-rescue.")
                            : new Finding.Caveat(sentence));
            findings.add(new Finding.Untested(
                    "Recovery without a liveness probe that restarts the application. Use --max-stall 30s."));
        }
        return findings;
    }

    static Optional<String> describeEvictions(List<Entry.Eviction> evictions) {
        return evictions.stream()
                .findFirst()
                .map(first -> "The group evicted the application "
                        + (evictions.size() == 1 ? "once" : evictions.size() + " times")
                        + ", because it didn't poll within"
                        + " max.poll.interval.ms (" + first.maxPollIntervalMs()
                        + "). Kafka then delivers its uncommitted records"
                        + " again. Handle fewer records between two polls, or increase that setting.");
    }
}
