package scripts.lib.cluster.runtime;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Predicate;
import scripts.lib.steps.watchisr.Snapshot;

/**
 * Keeps the latest snapshots of a cluster. A condition may become true while a scenario still waits for another one,
 * and its time must not include the rest of that wait. This class is thread-safe.
 */
public final class SnapshotHistory {
    /** This covers about a minute of polls. */
    private static final int CAPACITY = 600;

    /** The first of an unbroken series of snapshots that meet a condition. */
    public record Onset(Snapshot snapshot, long nanoTime) {
        public Duration age() {
            return Duration.ofNanos(System.nanoTime() - nanoTime);
        }
    }

    private final Deque<Onset> newestFirst = new ArrayDeque<>();

    synchronized void add(Snapshot snapshot) {
        newestFirst.addFirst(new Onset(snapshot, System.nanoTime()));
        if (newestFirst.size() > CAPACITY) {
            newestFirst.removeLast();
        }
    }

    /** @param met is a snapshot that has just met the condition */
    synchronized Onset findOnset(Snapshot met, long earliestNanos, Predicate<Snapshot> condition) {
        return newestFirst.stream()
                .takeWhile(seen -> seen.nanoTime - earliestNanos > 0 && condition.test(seen.snapshot))
                .reduce((later, earlier) -> earlier)
                .orElseGet(() -> new Onset(met, System.nanoTime()));
    }
}
