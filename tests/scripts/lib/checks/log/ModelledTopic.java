package scripts.lib.checks.log;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeConfigsResult;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.internals.KafkaFutureImpl;
import org.apache.kafka.common.record.TimestampType;

/** An immutable in-memory topic that gives a check the same callbacks as a topic on a cluster. */
public record ModelledTopic(String name, String id, List<Log> logs) implements TopicSource {
    /** The entry at one offset. A null value denotes a transaction marker, which consumers don't receive. */
    public record Row(long timestamp, String key, String value, boolean isCommitted, int leaderEpoch) {
        public Row(long timestamp, String key, String value, boolean isCommitted) {
            this(timestamp, key, value, isCommitted, 0);
        }
    }

    /** One partition. The rows begin at offset 0, but those before the log start offset count as deleted. */
    public record Log(int start, List<Row> rows) {}

    /** Returns an admin client that describes the topic's cleanup policy, or denies access if the policy is null. */
    public static Admin admin(String topic, String cleanupPolicy) {
        KafkaFutureImpl<Config> config = new KafkaFutureImpl<>();
        if (cleanupPolicy == null) {
            config.completeExceptionally(new TopicAuthorizationException(Set.of(topic)));
        } else {
            config.complete(new Config(List.of(new ConfigEntry("cleanup.policy", cleanupPolicy))));
        }

        Map<ConfigResource, KafkaFuture<Config>> configs =
                Map.of(new ConfigResource(ConfigResource.Type.TOPIC, topic), config);
        Object result = new DescribeConfigsResult(configs) {};
        return (Admin) Proxy.newProxyInstance(
                Admin.class.getClassLoader(), new Class<?>[] {Admin.class}, (proxy, method, args) -> {
                    assertEquals("describeConfigs", method.getName());
                    return result;
                });
    }

    @Override
    public Admin admin() {
        return admin(name, "delete");
    }

    @Override
    public Offsets offsets() {
        Map<TopicPartition, Long> starts = new HashMap<>();
        Map<TopicPartition, Long> ends = new HashMap<>();
        for (int partition = 0; partition < logs.size(); partition++) {
            starts.put(new TopicPartition(name, partition), (long) logs.get(partition).start);
            ends.put(new TopicPartition(name, partition), (long)
                    logs.get(partition).rows.size());
        }
        return new Offsets(Set.copyOf(starts.keySet()), starts, ends, new HashMap<>(ends));
    }

    @Override
    public void read(LogCheck check, Map<TopicPartition, Long> starts, Map<TopicPartition, Long> ends) {
        ends.forEach((partition, end) -> readPartition(check, partition.partition(), starts.get(partition), end));
    }

    private void readPartition(LogCheck check, int partition, long logStart, long end) {
        List<Row> rows = logs.get(partition).rows;
        long first = Math.max(logStart, Math.min(end, check.startOf(partition)));
        long target = Math.max(check.endOf(partition, end), check.highestOf(partition) + 1);

        check.expired(partition, 0, logStart);
        check.reached(partition, first);
        if (first >= target) {
            return;
        }

        long readableEnd = Math.min(target, rows.size());
        for (long offset = first; offset < readableEnd; offset++) {
            Row row = rows.get((int) offset);
            boolean isVisible = row.isCommitted || check.isolation().equals("read_uncommitted");
            if (isVisible && row.value != null) {
                check.record(toRecord(partition, offset, row, check));
            }
        }

        check.reached(partition, readableEnd);
        if (target > rows.size()) {
            check.endsAt(partition, rows.size());
        }
    }

    private ConsumerRecord<byte[], Long> toRecord(int partition, long offset, Row row, LogCheck check) {
        return new ConsumerRecord<>(
                name,
                partition,
                offset,
                row.timestamp,
                TimestampType.CREATE_TIME,
                0,
                0,
                row.key == null ? null : row.key.getBytes(StandardCharsets.UTF_8),
                check.valueOf(ByteBuffer.wrap(row.value.getBytes(StandardCharsets.UTF_8))),
                new RecordHeaders(),
                Optional.of(row.leaderEpoch));
    }
}
