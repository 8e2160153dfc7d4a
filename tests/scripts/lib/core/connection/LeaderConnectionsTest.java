package scripts.lib.core.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import scripts.lib.core.cli.Cli;
import scripts.lib.steps.perftest.Connector;
import scripts.lib.steps.perftest.TestLoads;
import support.TestCluster;

/** This test also notices if a new version of Kafka's client has renamed the private fields that the class reads. */
@Tag("records")
class LeaderConnectionsTest {
    @Test
    void connectsToEveryLeaderWithoutSendingARecord() throws Exception {
        TestCluster.healthy();
        TestCluster.createTopic("connected", "--partitions", "3");
        Map<String, Object> config = Map.of("bootstrap.servers", Cli.Common.LAB_NODES);

        try (var producer = new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer())) {
            new LeaderConnections(producer, List.of("connected")).await();

            Set<String> leaders = producer.partitionsFor("connected").stream()
                    .map(partition -> "node-" + partition.leader().id())
                    .collect(Collectors.toSet());
            Set<String> connected = producer.metrics().values().stream()
                    .filter(metric ->
                            metric.metricName().name().equals("response-total") && (Double) metric.metricValue() > 0)
                    .map(metric -> metric.metricName().tags().getOrDefault("node-id", ""))
                    .filter(leaders::contains)
                    .collect(Collectors.toSet());
            double sent = producer.metrics().values().stream()
                    .filter(metric -> metric.metricName().name().equals("record-send-total"))
                    .mapToDouble(metric -> (Double) metric.metricValue())
                    .sum();
            assertEquals(3, leaders.size());
            assertEquals(leaders, connected);
            assertEquals(0, sent);
        }
    }

    @Test
    void perfHasConnectedBeforeItsFirstRecord() throws Exception {
        TestCluster.healthy();
        TestCluster.createTopic("awaited", "--partitions", "3");
        AtomicLong responding = new AtomicLong(-1);
        Connector connector = new Connector() {
            @Override
            public Producer<byte[], byte[]> producer(Properties config) {
                return new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer()) {
                    @Override
                    public Future<RecordMetadata> send(ProducerRecord<byte[], byte[]> record, Callback callback) {
                        responding.set(metrics().values().stream()
                                .filter(metric -> metric.metricName()
                                        .tags()
                                        .getOrDefault("node-id", "")
                                        .matches("node-\\d"))
                                .filter(metric -> metric.metricName().name().equals("response-total")
                                        && (Double) metric.metricValue() > 0)
                                .count());
                        return super.send(record, callback);
                    }
                };
            }
        };

        TestLoads.measure(
                connector,
                "--topic awaited --num-records 1 --throughput -1 --record-size 9 -b " + Cli.Common.LAB_NODES);

        assertEquals(3, responding.get());
    }
}
