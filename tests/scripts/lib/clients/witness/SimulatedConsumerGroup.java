package scripts.lib.clients.witness;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;

/** Holds a consumer group's coordinator state, and tracks which records the group really skipped. */
final class SimulatedConsumerGroup {
    private static final long NO_OFFSET = -1;

    /** The group's state for one partition. */
    static final class Progress {
        int generation;
        long committedOffset = NO_OFFSET;

        /** The offset of the first fetch. Earlier records don't count as skipped, because the proxy can't see that. */
        private long startOffset = NO_OFFSET;

        /** The group's position, ignoring any reset that the coordinator didn't confirm. */
        private long knownOffset;

        /** The offsets that members have committed past. */
        private final Set<Long> passed = new HashSet<>();

        /** The offsets that members passed without the proxy being sure of it, as after an unconfirmed reset. */
        private final Set<Long> possiblyPassed = new HashSet<>();

        private final Set<Long> delivered = new HashSet<>();

        boolean hasStarted() {
            return startOffset >= 0;
        }

        void markDelivered(long fromOffset, long endOffset) {
            LongStream.range(fromOffset, endOffset).forEach(delivered::add);
        }

        /** Applies a member's commit. */
        void commit(long newOffset) {
            long previousOffset = committedOffset < 0 ? startOffset : committedOffset;
            if (previousOffset >= 0) {
                for (long offset = previousOffset; offset < newOffset; offset++) {
                    Set<Long> target = offset < knownOffset ? possiblyPassed : passed;
                    target.add(offset);
                }
            }

            committedOffset = newOffset;
            knownOffset = newOffset;
        }

        /** Applies an operator's reset, which takes effect even if the response doesn't confirm it. */
        void reset(long newOffset, boolean isConfirmed) {
            committedOffset = newOffset;
            if (isConfirmed) {
                knownOffset = newOffset;
            }
        }
    }

    final String name;
    private final Map<TopicIdPartition, Progress> progressByPartition = new HashMap<>();

    /** The partition count of each topic when the group first fetched from it. */
    private final Map<Uuid, Integer> initialPartitionCounts = new HashMap<>();

    SimulatedConsumerGroup(String name) {
        this.name = name;
    }

    Progress progress(TopicIdPartition partition) {
        return progressByPartition.computeIfAbsent(partition, unused -> new Progress());
    }

    void onFetch(TopicIdPartition partition, long offset, int partitionCount) {
        int initialCount = initialPartitionCounts.computeIfAbsent(partition.topicId(), unused -> partitionCount);
        Progress progress = progress(partition);
        if (progress.hasStarted()) {
            return;
        }
        progress.startOffset = offset;
        progress.knownOffset = offset;

        // If another member committed before this first fetch, it is unclear where the group really started.
        LongStream.range(offset, progress.committedOffset).forEach(progress.possiblyPassed::add);

        // The group should receive every record of a partition that was added while it was reading the topic.
        boolean wasAddedLater = partition.partition() >= initialCount;
        if (wasAddedLater && progress.committedOffset < 0) {
            LongStream.range(0, offset).forEach(progress.passed::add);
        }
    }

    /** Counts the records that the group committed past although no member received them. */
    long countSkipped(SimulatedLog log, boolean includeUncertain) {
        Progress progress = progress(log.partition);
        if (!progress.hasStarted()) {
            // The proxy saw no fetch, so it has to assume that the members bypass it.
            return 0;
        }

        return LongStream.range(0, log.entries.size())
                .filter(offset -> progress.passed.contains(offset)
                        || (includeUncertain && progress.possiblyPassed.contains(offset)))
                .filter(offset -> !progress.delivered.contains(offset))
                .mapToObj(offset -> log.entries.get((int) offset))
                .filter(entry -> entry.record() != null && entry.isCommitted())
                .count();
    }
}
