package scripts.lib.analysis.report;

import java.util.Set;
import scripts.lib.core.parsed.RunEvent;

/**
 * The state of all replicas, without the time at which it was seen.
 *
 * @param brokers empty if the event doesn't list them
 */
record IsrState(RunEvent.Replicas replicas, int listedInSync, long frozenSince, Set<Integer> brokers) {
    boolean hasBroker(long id) {
        return brokers.isEmpty() || brokers.contains((int) id);
    }

    /** Orders states from bad to good: an offline partition counts more than any number of replicas. */
    long goodness() {
        return replicas.inSync() - 1_000_000L * (replicas.partitions() - replicas.online());
    }
}
