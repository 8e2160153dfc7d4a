package scripts.lib.cluster.leaders;

import java.util.*;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.core.util.AwakeClock;

/** The partitions, from answers that may be stale. Reports each change. */
final class LeaderView {
    /** A state that one broker has just reported as replaced is not taken from another broker for this long. */
    private static final long LAG = 300 * LeaderLink.MS;

    /** A partition as a broker reports it; the ids are sorted, so that two with the same members are equal. */
    record Leader(int node, int epoch, List<Integer> isr, List<Integer> replicas) {
        boolean isDegraded(Set<Integer> live) {
            boolean isLate = isr.size() < replicas.size() && live.containsAll(replicas);
            return !live.contains(node) || !live.containsAll(isr) || isLate;
        }
    }

    interface Changes {
        void leader(TopicPartition partition, Leader leader);
    }

    private final Changes changes;
    private final Map<TopicPartition, Leader> known = new HashMap<>();
    private final Map<TopicPartition, Leader> replaced = new HashMap<>();
    private final Map<TopicPartition, Long> knownSince = new HashMap<>();
    private final Map<Integer, Map<TopicPartition, Leader>> views = new HashMap<>();
    private long changedAt = AwakeClock.nanoTime();

    LeaderView(Changes changes) {
        this.changes = changes;
    }

    long changedAt() {
        return changedAt;
    }

    /** Returns whether a partition has a dead leader or ISR member, or a live replica that has yet to catch up. */
    boolean isDegraded(Set<Integer> live) {
        return known.values().stream().anyMatch(leader -> leader.isDegraded(live));
    }

    /**
     * Takes a partition if the broker reports it for the first time. A state that another broker has just reported as
     * replaced is taken later, if the broker still reports it then.
     */
    void seePartition(int broker, TopicPartition partition, Leader seen) {
        Map<TopicPartition, Leader> view = views.computeIfAbsent(broker, b -> new HashMap<>());
        long now = AwakeClock.nanoTime();
        boolean isNew = isNew(partition, seen, view.get(partition));
        if (isNew && seen.equals(replaced.get(partition)) && now - knownSince.get(partition) < LAG) return;
        view.put(partition, seen);
        if (!isNew) return;
        replaced.put(partition, known.put(partition, seen));
        knownSince.put(partition, now);
        changedAt = now;
        changes.leader(partition, seen);
    }

    boolean isCurrent(TopicPartition partition, Leader seen) {
        return seen.equals(known.get(partition));
    }

    private boolean isNew(TopicPartition partition, Leader seen, Leader seenBefore) {
        Leader current = known.get(partition);
        if (current == null) return true;
        return !seen.equals(seenBefore) && seen.epoch >= current.epoch && !seen.equals(current);
    }
}
