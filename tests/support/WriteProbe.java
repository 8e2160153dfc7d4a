package support;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.NotEnoughReplicasAfterAppendException;
import org.apache.kafka.common.errors.NotEnoughReplicasException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Writes with acks=all through Kafka's own producer, as an application would. It waits for a new leader, but a lack of
 * in-sync replicas is a failure at once, because retries would hide a follower that keeps leaving the ISR.
 */
public final class WriteProbe implements AutoCloseable {
    /** This covers an election of the controller, followed by the end of a dead broker's session. */
    private static final Duration FAILOVER_LIMIT = Duration.ofSeconds(35);

    /** A patient request would wait until a slow follower is back in the ISR, and miss that others were rejected. */
    private static final int REQUEST_TIMEOUT_MS = 2_000;

    private static final int METADATA_TIMEOUT_MS = 5_000;
    private static final long ROUND_INTERVAL_MS = 200;

    private final KafkaProducer<String, String> producer;

    public WriteProbe(Properties connection) {
        Properties settings = new Properties();
        settings.putAll(connection);
        settings.putAll(Map.of(
                "acks",
                "all",
                "enable.idempotence",
                false,
                "retries",
                0,
                "linger.ms",
                0,
                "max.block.ms",
                METADATA_TIMEOUT_MS,
                "request.timeout.ms",
                REQUEST_TIMEOUT_MS,
                "delivery.timeout.ms",
                REQUEST_TIMEOUT_MS));
        producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }

    /** Writes a record to each partition, and returns the reason for each failure. */
    public Map<TopicPartition, String> writeOnce(Set<TopicPartition> partitions) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + FAILOVER_LIMIT.toNanos();
        Map<TopicPartition, String> failures = new HashMap<>();
        Set<TopicPartition> remaining = new HashSet<>(partitions);

        while (!remaining.isEmpty()) {
            for (var send : send(remaining).entrySet()) {
                try {
                    send.getValue().get();
                    remaining.remove(send.getKey());
                } catch (ExecutionException e) {
                    if (!mayEndWithFailover(e.getCause()) || System.nanoTime() - deadlineNanos > 0) {
                        failures.put(send.getKey(), e.getCause().toString());
                        remaining.remove(send.getKey());
                    }
                }
            }
            Thread.sleep(ROUND_INTERVAL_MS);
        }
        return failures;
    }

    /** Keeps writing for this long after every partition has taken a record, and returns the first failures. */
    public Map<TopicPartition, String> keepWriting(Set<TopicPartition> partitions, Duration duration)
            throws InterruptedException {
        Map<TopicPartition, String> failures = writeOnce(partitions);
        long endNanos = System.nanoTime() + duration.toNanos();
        while (failures.isEmpty() && !partitions.isEmpty() && System.nanoTime() - endNanos < 0) {
            failures = writeOnce(partitions);
        }
        return failures;
    }

    private Map<TopicPartition, Future<?>> send(Set<TopicPartition> partitions) {
        Map<TopicPartition, Future<?>> sends = new HashMap<>();
        for (TopicPartition each : partitions) {
            sends.put(each, producer.send(new ProducerRecord<>(each.topic(), each.partition(), "key", "value")));
        }
        return sends;
    }

    private static boolean mayEndWithFailover(Throwable error) {
        return error instanceof RetriableException
                && !(error instanceof NotEnoughReplicasException)
                && !(error instanceof NotEnoughReplicasAfterAppendException);
    }

    @Override
    public void close() {
        producer.close(Duration.ZERO);
    }
}
