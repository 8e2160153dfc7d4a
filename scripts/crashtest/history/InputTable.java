package scripts.crashtest.history;

import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;

/** The input records by their index, in a compact form. This class is thread-safe. */
public final class InputTable {
    /** This is above every real offset, so that the record never counts as committed. */
    public static final long NO_OFFSET = Long.MAX_VALUE;

    private final Map<TopicPartition, TopicPartition> knownPartitions = new HashMap<>();
    private TopicPartition[] partitions = new TopicPartition[0];
    private Entry.Outcome[] outcomes = new Entry.Outcome[0];
    private String[] ids = new String[0];
    private long[] offsets = new long[0];
    private long[] timestampsMs = new long[0];
    private volatile int count;

    /** The offsets of the records in the further input topics. */
    private final Map<Integer, Map<TopicPartition, Long>> joinedOffsets = new HashMap<>();

    /** Adds a record, or replaces the one with the same index. */
    public synchronized void put(Entry.Input input) {
        int index = input.index();
        if (index >= offsets.length) {
            int capacity = 2 * index + 1;
            partitions = Arrays.copyOf(partitions, capacity);
            outcomes = Arrays.copyOf(outcomes, capacity);
            ids = Arrays.copyOf(ids, capacity);
            offsets = Arrays.copyOf(offsets, capacity);
            timestampsMs = Arrays.copyOf(timestampsMs, capacity);
        }

        partitions[index] =
                knownPartitions.computeIfAbsent(new TopicPartition(input.topic(), input.partition()), same -> same);
        outcomes[index] = input.outcome();
        ids[index] = input.id();
        offsets[index] = input.offset();
        timestampsMs[index] = input.timestampMs();
        count = Math.max(count, index + 1);
    }

    public synchronized void put(Entry.Joined joined) {
        TopicPartition partition =
                knownPartitions.computeIfAbsent(new TopicPartition(joined.topic(), joined.partition()), same -> same);
        joinedOffsets.computeIfAbsent(joined.input(), unused -> new HashMap<>()).put(partition, joined.offset());
    }

    public int count() {
        return count;
    }

    /** Returns false for a record whose outcome was never recorded. The other methods can't describe such a record. */
    public synchronized boolean has(int index) {
        return index >= 0 && index < count && outcomes[index] != null;
    }

    public synchronized boolean isAcknowledged(int index) {
        return has(index) && outcomes[index] == Entry.Outcome.ACKNOWLEDGED;
    }

    public synchronized boolean isRejected(int index) {
        return has(index) && outcomes[index] == Entry.Outcome.FAILED;
    }

    public synchronized String id(int index) {
        return ids[index];
    }

    public synchronized TopicPartition partition(int index) {
        return partitions[index];
    }

    public synchronized long offset(int index) {
        return isAcknowledged(index) && offsets[index] >= 0 ? offsets[index] : NO_OFFSET;
    }

    public synchronized long timestampMs(int index) {
        return timestampsMs[index];
    }

    public boolean isCommitted(int index, Map<String, Long> committed) {
        return isCommitted(index, partition -> Optional.ofNullable(committed.get(partition.toString())));
    }

    /**
     * Returns true if the record is committed in every input topic.
     *
     * @param committed returns nothing for a further topic that the application reads without commits, as a table
     */
    public synchronized boolean isCommitted(int index, Function<TopicPartition, Optional<Long>> committed) {
        return has(index)
                && offset(index) < committed.apply(partitions[index]).orElse(0L)
                && joinedOffsets.getOrDefault(index, Map.of()).entrySet().stream()
                        .allMatch(joined -> joined.getValue()
                                < committed.apply(joined.getKey()).orElse(NO_OFFSET));
    }

    /** Returns the records whose offsets Kafka gave to later ones, which proves that it had truncated the log. */
    public synchronized BitSet truncated() {
        BitSet truncated = new BitSet();
        Map<TopicPartition, Long> lowestLaterOffsets = new HashMap<>();
        for (int index = count - 1; index >= 0; index--) {
            if (offset(index) != NO_OFFSET) {
                truncated.set(index, offsets[index] >= lowestLaterOffsets.getOrDefault(partitions[index], NO_OFFSET));
                lowestLaterOffsets.merge(partitions[index], offsets[index], Math::min);
            }
        }

        for (int index = count - 1; index >= 0; index--) {
            for (var joined : joinedOffsets.getOrDefault(index, Map.of()).entrySet()) {
                if (joined.getValue() >= lowestLaterOffsets.getOrDefault(joined.getKey(), NO_OFFSET)) {
                    truncated.set(index);
                }
                lowestLaterOffsets.merge(joined.getKey(), joined.getValue(), Math::min);
            }
        }
        return truncated;
    }
}
