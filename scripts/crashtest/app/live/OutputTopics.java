package scripts.crashtest.app.live;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import scripts.crashtest.app.IdleTimer;
import scripts.crashtest.app.InputStalls;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.HistoryFile;
import scripts.crashtest.input.AppRecord;
import scripts.crashtest.input.TopicChannel;
import scripts.crashtest.output.OutputRecorder;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Session;

/** Reads the output topics with read_committed while the application writes them, and again at the end. */
final class OutputTopics {
    private static final Duration POLL_TIMEOUT = Duration.ofMillis(50);
    private static final Duration IDLE_FETCH_WAIT = Duration.ofMillis(500);
    private static final int FULL_POLL = ConsumerConfig.DEFAULT_MAX_POLL_RECORDS;

    private final Session connection;
    private final OutputRecorder output;
    private final HistoryFile history;
    private final Map<TopicPartition, Long> positions = new ConcurrentHashMap<>();
    private volatile List<TopicPartition> partitions;

    OutputTopics(Session connection, List<TopicPartition> partitions, OutputRecorder output, HistoryFile history) {
        this.connection = connection;
        this.partitions = partitions;
        this.output = output;
        this.history = history;
    }

    static Consumer<byte[], byte[]> newConsumer(Session connection) {
        return newConsumer(connection, POLL_TIMEOUT);
    }

    /** @param fetchWait how long an idle fetch lasts, which also delays a seek and the close */
    private static Consumer<byte[], byte[]> newConsumer(Session connection, Duration fetchWait) {
        Properties properties = connection.client(
                "client.id",
                "crash-test-output",
                "isolation.level",
                "read_committed",
                "auto.offset.reset",
                "earliest",
                "fetch.max.wait.ms",
                (int) fetchWait.toMillis(),
                "request.timeout.ms",
                5_000,
                "enable.metrics.push",
                false);
        properties.putAll(TopicChannel.PROMPT_RETRIES);
        return new KafkaConsumer<>(properties, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }

    /** Runs until it is interrupted. */
    Void run(InputStalls stalls) throws InterruptedException {
        try (Consumer<byte[], byte[]> consumer = newConsumer(connection, IDLE_FETCH_WAIT)) {
            while (true) {
                List<TopicPartition> current = partitions;
                if (consumer.assignment().size() != current.size()) {
                    consumer.assign(current);
                }
                var records = consumer.poll(POLL_TIMEOUT);
                for (var record : records) {
                    output.add(partitionOf(record), record.offset(), contentOf(record));
                    stalls.onOutput(partitionOf(record), record.timestamp(), System.currentTimeMillis());
                }
                current.forEach(partition -> positions.put(partition, position(consumer, partition)));

                // Otherwise, each of the application's writes would cause a fetch of its own.
                Thread.sleep(records.isEmpty() || records.count() >= FULL_POLL ? 0 : POLL_TIMEOUT.toMillis());
            }
        }
    }

    private static TopicPartition partitionOf(ConsumerRecord<byte[], byte[]> record) {
        return new TopicPartition(record.topic(), record.partition());
    }

    private static AppRecord contentOf(ConsumerRecord<byte[], byte[]> record) {
        return new AppRecord(record.key(), record.value(), record.headers());
    }

    /**
     * Reads the topics from their beginning, because Kafka may have lost records that were visible earlier. A
     * transaction that a stopped application has left open ends the output of its partition.
     *
     * @param patience how long to wait for a leader or for the next record
     */
    void reread(Admin admin, Duration patience) throws InterruptedException {
        if (partitions.isEmpty()) {
            return;
        }

        refreshPartitions(admin);
        try (Consumer<byte[], byte[]> consumer = newConsumer(connection)) {
            consumer.assign(partitions);
            Map<TopicPartition, Long> ends = consumer.endOffsets(partitions, patience);
            IdleTimer idle = new IdleTimer(System::nanoTime);
            long records = 0;
            while (partitions.stream().anyMatch(partition -> position(consumer, partition) < ends.get(partition))) {
                for (var record : consumer.poll(POLL_TIMEOUT)) {
                    output.addReread(partitionOf(record), record.offset(), contentOf(record));
                    records++;
                }
                if (idle.sinceChange(records).compareTo(patience) > 0) {
                    throw unreadable();
                }
            }

            Map<String, Long> starts = new TreeMap<>();
            consumer.beginningOffsets(partitions, patience)
                    .forEach((partition, start) -> starts.put(partition.toString(), start));
            history.accept(new Entry.Reread(starts));
        } catch (TimeoutException e) {
            throw unreadable();
        }
    }

    static Cli.Exit unreadable() {
        return new Cli.Exit(
                Cli.INCOMPLETE,
                "The output couldn't be read to its end, because a transaction stayed open or a partition was"
                        + " offline.");
    }

    /** Returns 0 if the consumer doesn't know its position yet. */
    static long position(Consumer<byte[], byte[]> consumer, TopicPartition partition) {
        try {
            return consumer.position(partition, Duration.ZERO);
        } catch (TimeoutException e) {
            return 0;
        }
    }

    /** The application may have added partitions, as Spring's KafkaAdmin does for a declared topic. */
    void refreshPartitions(Admin admin) throws InterruptedException {
        List<String> topics =
                partitions.stream().map(TopicPartition::topic).distinct().toList();
        try {
            Set<TopicPartition> all = new LinkedHashSet<>(partitions);
            for (var topic : admin.describeTopics(topics).allTopicNames().get().values()) {
                topic.partitions().forEach(info -> all.add(new TopicPartition(topic.name(), info.partition())));
            }
            partitions = List.copyOf(all);
        } catch (ExecutionException e) {
            throw new Cli.Exit(Cli.INCOMPLETE, "The output topics couldn't be described: " + Cli.reason(e));
        }
    }

    List<TopicPartition> partitions() {
        return partitions;
    }

    /** An open transaction keeps the reader below the high watermark. */
    boolean hasReached(Map<TopicPartition, Long> highWatermarks) {
        return highWatermarks.entrySet().stream()
                .allMatch(end -> positions.getOrDefault(end.getKey(), 0L) >= end.getValue());
    }
}
