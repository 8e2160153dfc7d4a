package scripts.crashtest.app.live;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.core.cli.Session;

/** Checks the topics that the application both writes and reads, such as repartition topics and retry topics. */
final class IntermediateTopics {
    private static final Duration POLL_TIMEOUT = Duration.ofMillis(50);
    private static final Duration SCAN_TIMEOUT = Duration.ofSeconds(1);

    private final AppTraffic traffic;
    private final AppOffsets offsets;
    private final Session connection;

    /** Is null until it is needed. */
    private Consumer<byte[], byte[]> consumer;

    IntermediateTopics(AppTraffic traffic, AppOffsets offsets, Session connection) {
        this.traffic = traffic;
        this.offsets = offsets;
        this.connection = connection;
    }

    /** Returns the lowest committed offset of each partition. */
    Map<TopicPartition, Long> committedOffsets() {
        Map<TopicPartition, Long> committed = new HashMap<>();
        traffic.partitionsByGroup.forEach((group, partitions) -> partitions.stream()
                .filter(partition -> traffic.writtenTopics.contains(partition.topic()))
                .filter(traffic.fetchedPartitions::contains)
                .filter(partition -> !partition.topic().endsWith("-changelog"))
                .forEach(partition -> committed.merge(partition, offsets.get(group, partition), Math::min)));
        return committed;
    }

    /** Corrects the offsets of an application that commits the last record's offset instead of the next one. */
    void includeLastRecords(Map<TopicPartition, Long> committed) {
        committed.replaceAll((partition, offset) ->
                traffic.partitionsByGroup.keySet().stream().anyMatch(group -> offsets.hasCommit(group, partition))
                        ? offset + 1
                        : offset);
    }

    /** A group's lag doesn't answer this, because transaction markers and aborted records have offsets too. */
    synchronized boolean hasUnreadRecords(
            Map<TopicPartition, Long> committed, Map<TopicPartition, Long> highWatermarks) {
        List<TopicPartition> lagging = committed.keySet().stream()
                .filter(partition -> committed.get(partition) < highWatermarks.get(partition))
                .toList();
        if (lagging.isEmpty()) {
            return false;
        }

        if (consumer == null) {
            consumer = OutputTopics.newConsumer(connection);
        }
        consumer.assign(lagging);
        lagging.forEach(partition -> consumer.seek(partition, committed.get(partition)));

        long deadlineNanos = System.nanoTime() + SCAN_TIMEOUT.toNanos();
        while (System.nanoTime() - deadlineNanos < 0
                && consumer.poll(POLL_TIMEOUT).isEmpty()) {
            if (lagging.stream()
                    .allMatch(
                            partition -> OutputTopics.position(consumer, partition) >= highWatermarks.get(partition))) {
                return false;
            }
        }
        return true;
    }

    synchronized void close() {
        if (consumer != null) {
            consumer.close();
        }
    }
}
