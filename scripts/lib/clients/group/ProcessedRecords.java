package scripts.lib.clients.group;

import java.util.*;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.core.util.OffsetRanges;

/** How many records a group has processed, how many of them are distinct, and in which time. */
final class ProcessedRecords {
    /** Records that have their offsets for themselves: after a partition has lost its end, others get those. */
    private record LeaderEpoch(TopicPartition partition, long epoch) {}

    private final Map<LeaderEpoch, OffsetRanges> distinct = new HashMap<>();
    private long count;
    private long first;
    private long latest;

    synchronized void add(GroupEvent.Processed records) {
        GroupEvent.Offsets offsets = records.offsets();
        distinct.computeIfAbsent(new LeaderEpoch(records.partition(), offsets.epoch()), e -> new OffsetRanges())
                .add(new OffsetRanges.Range(offsets.first(), offsets.last()));
        count += offsets.last() - offsets.first() + 1;
        if (first == 0) {
            first = records.at();
        }
        latest = records.reported();
    }

    /** Returns how many there are, each time that they were processed. */
    synchronized long count() {
        return count;
    }

    synchronized long distinct() {
        return distinct.values().stream().mapToLong(OffsetRanges::count).sum();
    }

    /** Returns the time from the first record to the last. */
    synchronized long micros() {
        return latest - first;
    }
}
