package scripts.lib.clients.group;

import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.core.writes.Stall;

/** Finds the stalls that a group never ended, by reading the oldest record that it left in each partition. */
final class WaitingRecords {
    private static final Duration POLL_TIMEOUT = Duration.ofMillis(20);

    private WaitingRecords() {}

    /**
     * Reads only the partitions whose stall could be the longest, and reports their records to the meter.
     *
     * @param positions the offset of each partition's next record, if the partition has a lag
     * @param newConsumer creates a consumer outside the group
     */
    static void report(
            ConsumerStallMeter meter,
            Map<TopicPartition, Long> positions,
            long stoppedMicros,
            Supplier<Consumer<byte[], byte[]>> newConsumer,
            Duration timeout) {
        long longestMicros = Math.max(meter.longestMicros(), Stall.MIN_MS * 1_000);
        Set<TopicPartition> unread = positions.keySet().stream()
                .filter(partition -> stoppedMicros - meter.earliestStart(partition) > longestMicros)
                .collect(Collectors.toCollection(HashSet::new));
        if (unread.isEmpty()) {
            return;
        }

        try (var consumer = newConsumer.get()) {
            consumer.assign(unread);
            unread.forEach(partition -> consumer.seek(partition, positions.get(partition)));
            long deadlineNanos = System.nanoTime() + timeout.toNanos();
            while (!unread.isEmpty() && System.nanoTime() - deadlineNanos < 0) {
                for (var record : consumer.poll(POLL_TIMEOUT)) {
                    TopicPartition partition = new TopicPartition(record.topic(), record.partition());
                    if (unread.remove(partition)) {
                        meter.waiting(partition, record.timestamp() * 1_000, stoppedMicros);
                        consumer.pause(Set.of(partition));
                    }
                }
                // The lag may consist of a transaction's marker.
                unread.removeIf(partition -> consumer.currentLag(partition).orElse(1) == 0);
            }
        }
    }
}
