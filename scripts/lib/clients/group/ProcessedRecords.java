package scripts.lib.clients.group;

import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.core.parsed.GroupEvent;
import scripts.lib.core.util.OffsetRanges;

/** Counts the total and distinct records that a group has processed, and measures how long the processing took. */
final class ProcessedRecords {
    /** An offset identifies a record only within one leader epoch, because a truncated log reuses offsets. */
    private record LeaderEpoch(TopicPartition partition, long epoch) {}

    private final Map<LeaderEpoch, OffsetRanges> offsetsByEpoch = new HashMap<>();
    private final Map<TopicPartition, Long> positions = new HashMap<>();
    private long count;
    private long firstProcessedMicros;
    private long lastReportedMicros;

    synchronized void add(GroupEvent.Processed records) {
        GroupEvent.Offsets offsets = records.offsets();
        offsetsByEpoch
                .computeIfAbsent(new LeaderEpoch(records.partition(), offsets.epoch()), key -> new OffsetRanges())
                .add(new OffsetRanges.Range(offsets.first(), offsets.last()));
        positions.put(records.partition(), offsets.last() + 1);
        count += offsets.last() - offsets.first() + 1;

        if (firstProcessedMicros == 0) {
            firstProcessedMicros = records.timeMicros();
        }
        lastReportedMicros = records.reportedMicros();
    }

    /** Returns the offset after each partition's latest processed record. */
    synchronized Map<TopicPartition, Long> positions() {
        return Map.copyOf(positions);
    }

    /** Returns the number of processed records, including duplicates. */
    synchronized long count() {
        return count;
    }

    synchronized long distinctCount() {
        return offsetsByEpoch.values().stream().mapToLong(OffsetRanges::count).sum();
    }

    /** Returns the time between the first processed record and the last. */
    synchronized long durationMicros() {
        return lastReportedMicros - firstProcessedMicros;
    }
}
