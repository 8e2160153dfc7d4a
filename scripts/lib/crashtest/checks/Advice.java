package scripts.lib.crashtest.checks;

import java.util.Optional;
import scripts.lib.crashtest.history.Entry;
import scripts.lib.crashtest.history.Evidence;
import scripts.lib.crashtest.history.History;

/** The advice that the table of calls and the other rows have in common, and the facts on which it depends. */
public final class Advice {
    private Advice() {}

    /** Returns true if the application fetches records from a dependency, as the poller of an outbox does. */
    public static boolean hasPoller(History history) {
        return history.all(Evidence.UsualCall.class).stream().anyMatch(Evidence.UsualCall::background);
    }

    /** Returns the end of a sentence, which begins with the topic. */
    public static String describeDiversion(History history, String topic) {
        return history.roles.isRead(topic)
                ? topic + ", which it also reads. From there, the record never reached " + history.roles.describeEnds()
                        + "."
                : topic + ", and not to its output. If that is intended, add --output " + topic + ".";
    }

    /** Returns the advice for an early commit, if the application commits on a timer. */
    public static Optional<String> onCommitTimer(History history) {
        return CommitTimer.find(history)
                .filter(interval -> !history.hasHttpInput())
                .map(interval -> "It commits automatically, about every " + Math.round(interval.toMillis() / 1e3)
                        + " s, and those commits include unfinished records. Turn them off (enable.auto.commit=false),"
                        + " or let them cover only the records whose work is done. docs/results/frameworks.md lists"
                        + " safe settings for common frameworks.");
    }

    /** Returns the advice for an application that never fetched an unfinished record again. */
    public static String onResuming(History history) {
        return hasCommits(history)
                ? "Make it resume from its committed offsets."
                : "It commits no offsets to Kafka. Make it store its position after its work, and resume there.";
    }

    public static String onDuplicates(History history) {
        return history.header.sink()
                ? "Make the write idempotent, for example with a unique key."
                : "Commit the offsets in the same transaction as the output.";
    }

    static boolean hasCommits(History history) {
        return history.all(Entry.PeriodEnd.class).stream()
                .anyMatch(end -> end.committed().values().stream().anyMatch(offset -> offset > 0));
    }
}
