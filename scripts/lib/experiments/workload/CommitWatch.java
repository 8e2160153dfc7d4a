package scripts.lib.experiments.workload;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.clients.group.GroupOffsets;

/**
 * Measures the stalls of a consumer group that doesn't report its own progress. A partition is stalled while it has lag
 * and its committed offset doesn't change.
 */
final class CommitWatch {
    private static final long POLL_INTERVAL_MS = 100;

    private final GroupOffsets offsets;
    private final Map<TopicPartition, Long> lastCommitted = new HashMap<>();

    /** Holds the {@link System#nanoTime()} at which each current stall started. */
    private final Map<TopicPartition, Long> stallStartNanos = new HashMap<>();

    private long longestStallNanos;

    CommitWatch(GroupOffsets offsets) {
        this.offsets = offsets;
    }

    /** Polls the offsets until the thread is interrupted. */
    Void run() throws Exception {
        while (true) {
            try {
                onOffsets(offsets.committed(), offsets.ends(OffsetSpec.latest()), System.nanoTime());
            } catch (ExecutionException e) {
                // While the cluster doesn't respond, the group can't commit either, so the stalls continue.
            }
            Thread.sleep(POLL_INTERVAL_MS);
        }
    }

    synchronized void onOffsets(
            Map<TopicPartition, Long> committedOffsets, Map<TopicPartition, Long> endOffsets, long nowNanos) {
        endOffsets.forEach((partition, endOffset) -> {
            Long startNanos = stallStartNanos.get(partition);
            if (startNanos != null) {
                longestStallNanos = Math.max(longestStallNanos, nowNanos - startNanos);
            }

            long committed = committedOffsets.getOrDefault(partition, 0L);
            Long previous = lastCommitted.put(partition, committed);
            boolean isUnchanged = previous != null && previous == committed;
            if (committed >= endOffset) {
                stallStartNanos.remove(partition);
            } else if (startNanos == null || !isUnchanged) {
                stallStartNanos.put(partition, nowNanos);
            }
        });
    }

    /** Returns the longest stall of any partition so far. */
    synchronized Duration longestStall() {
        return Duration.ofNanos(longestStallNanos);
    }
}
