package scripts;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.record.TimestampType;
import org.junit.jupiter.api.Test;
import support.PlantedBrokers;
import support.TestCluster;

/** Tests the latency table of consumer-perf with a mock consumer. */
class ConsumerPerfTableTest {
    private static final TopicPartition PARTITION = new TopicPartition("t", 0);

    @Test
    void showsNoServiceTime() throws Exception {
        ConsumerPerf perf = new ConsumerPerf() {
            @Override
            Consumer<ByteBuffer, ByteBuffer> consumer(Properties properties) {
                return consumerOfOneNewRecord();
            }
        };

        try (var brokers = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_4, 0)) {
            String[] options = {"--topic", "t", "--num-records", "1", "-b", brokers.address()};
            TestCluster.Run run = TestCluster.run((out, err, args) -> perf.common.run(perf, out, err, args), options);

            assertTrue(run.exits(0).err().contains("\ne2e "), run.err());
            assertFalse(run.err().contains("service"), run.err());
        }
    }

    private static MockConsumer<ByteBuffer, ByteBuffer> consumerOfOneNewRecord() {
        var consumer = new MockConsumer<ByteBuffer, ByteBuffer>("earliest");
        consumer.updatePartitions("t", List.of(new PartitionInfo("t", 0, null, null, null)));
        consumer.updateBeginningOffsets(Map.of(PARTITION, 0L));
        consumer.schedulePollTask(() -> {
            long nowMs = System.currentTimeMillis();
            var headers = new RecordHeaders();
            consumer.rebalance(List.of(PARTITION));
            consumer.addRecord(new ConsumerRecord<>(
                    "t", 0, 0, nowMs, TimestampType.CREATE_TIME, 0, 0, null, null, headers, Optional.empty()));
        });
        return consumer;
    }
}
