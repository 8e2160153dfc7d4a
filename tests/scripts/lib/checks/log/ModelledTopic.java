package scripts.lib.checks.log;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.internals.KafkaFutureImpl;
import org.apache.kafka.common.record.TimestampType;

/** A topic whose contents are known. It is read as one of a cluster is, and nothing of it changes meanwhile. */
public record ModelledTopic(String name, String id, List<Log> logs) implements TopicSource {
    /** What is at an offset. @param value null: a marker, which is no record */
    public record Row(long timestamp, String key, String value, boolean isCommitted) {}

    /** A partition. @param start the first offset that is not deleted */
    public record Log(int start, List<Row> rows) {}

    /** Returns an admin client that knows how a topic is cleaned up; null: it may not know. */
    public static Admin admin(String topic, String cleanupPolicy) {
        KafkaFutureImpl<Config> answer = new KafkaFutureImpl<>();
        if (cleanupPolicy == null) {
            answer.completeExceptionally(new org.apache.kafka.common.errors.TopicAuthorizationException(Set.of(topic)));
        } else {
            answer.complete(new Config(List.of(new ConfigEntry("cleanup.policy", cleanupPolicy))));
        }
        Map<ConfigResource, KafkaFuture<Config>> answers =
                Map.of(new ConfigResource(ConfigResource.Type.TOPIC, topic), answer);
        Object result = new DescribeConfigsResult(answers) {};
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
        for (int p = 0; p < logs.size(); p++) {
            starts.put(new TopicPartition(name, p), (long) logs.get(p).start);
            ends.put(new TopicPartition(name, p), (long) logs.get(p).rows.size());
        }
        return new Offsets(Set.copyOf(starts.keySet()), starts, ends, new HashMap<>(ends));
    }

    @Override
    public void read(LogCheck view, Map<TopicPartition, Long> starts, Map<TopicPartition, Long> to) {
        to.forEach((partition, end) -> {
            int p = partition.partition();
            List<Row> rows = logs.get(p).rows;
            long first = Math.max(starts.get(partition), Math.min(end, view.startOf(p)));
            long target = Math.max(view.endOf(p, end), view.highestOf(p) + 1);
            view.expired(p, 0, starts.get(partition));
            view.reached(p, first);
            if (first >= target) {
                return;
            }
            for (long o = first; o < Math.min(target, rows.size()); o++) {
                Row row = rows.get((int) o);
                boolean isSeen = row.isCommitted || view.isolation().equals("read_uncommitted");
                if (isSeen && row.value != null) {
                    view.record(record(p, o, row, view));
                }
            }
            view.reached(p, Math.min(target, rows.size()));
            if (target > rows.size()) {
                view.endsAt(p, rows.size());
            }
        });
    }

    private ConsumerRecord<byte[], Long> record(int partition, long offset, Row row, LogCheck view) {
        return new ConsumerRecord<>(
                name,
                partition,
                offset,
                row.timestamp,
                TimestampType.CREATE_TIME,
                0,
                0,
                row.key == null ? null : row.key.getBytes(StandardCharsets.UTF_8),
                view.valueOf(ByteBuffer.wrap(row.value.getBytes(StandardCharsets.UTF_8))),
                new RecordHeaders(),
                Optional.of(0));
    }
}
