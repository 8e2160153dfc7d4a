package scripts.witness;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import scripts.lib.checks.delivery.ConsumerAnomaly;
import scripts.lib.checks.delivery.ConsumerVerdict;
import scripts.lib.checks.delivery.DeliveryCheck;
import scripts.lib.checks.delivery.TopicFilter;
import scripts.lib.checks.stored.ResultWriter;
import scripts.lib.clients.witness.Upstream;
import scripts.lib.clients.witness.WitnessLedger;
import scripts.lib.clients.witness.WitnessProxy;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Connection;
import scripts.lib.core.connection.Endpoint;
import support.TestCluster;

/** Tests that the witness proxy finds skipped records, and reports no false positives, when a group is disrupted. */
@Tag("records")
class WitnessedGroupsTest {
    @TempDir
    static Path directory;

    @BeforeAll
    static void awaitHealthyCluster() throws Exception {
        TestCluster.healthy();
    }

    private interface Workload {
        void run(String servers) throws Exception;
    }

    /** Runs the clients through the proxy, and returns the verdict on their consumer group. */
    private static ConsumerVerdict runThroughWitness(Workload workload) throws Exception {
        Cli.Common common = Connection.of("witness", TestCluster.quiet(), event -> {}, List.of());
        Path ledgerFile = Files.createTempFile(directory, "ledger", "");
        WitnessLedger ledger = new WitnessLedger(ledgerFile, common, common);
        Upstream upstream = new Upstream(Endpoint.parse(common.options.bootstrapServer), common.client());

        try (WitnessProxy proxy = new WitnessProxy(new InetSocketAddress("localhost", 0), upstream, ledger)) {
            workload.run("localhost:" + proxy.port());
        }
        ledger.close();

        TestCluster.healthy();
        return DeliveryCheck.checkClients(
                        ResultWriter.recordingIn(common), List.of(ledgerFile.toFile()), null, TopicFilter.ALL)
                .stream()
                .filter(verdict -> verdict instanceof ConsumerVerdict)
                .map(verdict -> (ConsumerVerdict) verdict)
                .findFirst()
                .orElseThrow();
    }

    /** @param settings alternating names and values of additional consumer properties */
    private static KafkaConsumer<String, String> subscribe(String servers, String topic, String... settings) {
        Map<String, Object> config = new HashMap<>(
                Map.of("bootstrap.servers", servers, "group.id", "of-" + topic, "auto.offset.reset", "earliest"));
        // A consumer waits for its pending fetch when it closes.
        config.put("fetch.max.wait.ms", 50);
        for (int i = 0; i < settings.length; i += 2) {
            config.put(settings[i], settings[i + 1]);
        }

        var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
        consumer.subscribe(List.of(topic));
        return consumer;
    }

    private static void produce(String topic, int records) {
        Map<String, Object> config = Map.of("bootstrap.servers", Cli.Common.LAB_NODES);
        try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            for (int i = 0; i < records; i++) {
                producer.send(new ProducerRecord<>(topic, "" + i, ""));
            }
        }
    }

    /** Polls until the sum of the consumer's positions reaches {@code offset}. */
    private static void pollUntil(KafkaConsumer<String, String> consumer, long offset) throws Exception {
        TestCluster.await("offset " + offset, () -> {
            consumer.poll(Duration.ofMillis(100));
            return consumer.assignment().stream().mapToLong(consumer::position).sum() >= offset;
        });
    }

    /** The group's next records were deleted, so {@code auto.offset.reset} moves it to the end of the log. */
    @Test
    void outOfRangeResetSkipsTheRemainingRecords() throws Exception {
        TestCluster.createTopic("expired", "--partitions", "1");

        ConsumerVerdict verdict = runThroughWitness(servers -> {
            produce("expired", 50);
            try (var consumer = subscribe(servers, "expired")) {
                pollUntil(consumer, 50);
            }

            produce("expired", 50);
            try (Admin admin = TestCluster.admin()) {
                RecordsToDelete expiredRecords = RecordsToDelete.beforeOffset(70);
                admin.deleteRecords(Map.of(new TopicPartition("expired", 0), expiredRecords))
                        .all()
                        .get();
            }

            try (var consumer = subscribe(servers, "expired", "auto.offset.reset", "latest")) {
                pollUntil(consumer, 100);
            }
        });

        assertEquals(20, verdict.count(ConsumerAnomaly.EXPIRED), verdict.sentence());
        assertEquals(30, verdict.count(ConsumerAnomaly.SKIPPED), verdict.sentence());
        assertEquals(Cli.ANOMALY, verdict.exitCode());
    }

    /** A consumer that seeks as soon as it gets a partition never sends an OffsetFetch request. */
    @ParameterizedTest
    @ValueSource(strings = {"classic", "consumer", "manual", "transactional"})
    void ignoringCommittedOffsetSkipsRecords(String mode) throws Exception {
        String topic = "ignored-" + mode;
        TopicPartition partition = new TopicPartition(topic, 0);
        TestCluster.createTopic(topic, "--partitions", "1");
        produce(topic, 50);
        try (Admin admin = TestCluster.admin()) {
            admin.alterConsumerGroupOffsets("of-" + topic, Map.of(partition, new OffsetAndMetadata(10)))
                    .all()
                    .get();
        }

        ConsumerVerdict verdict = runThroughWitness(servers -> {
            String protocol = mode.equals("consumer") ? "consumer" : "classic";
            try (var consumer = subscribe(servers, topic, "group.protocol", protocol, "enable.auto.commit", "false")) {
                if (mode.equals("manual")) {
                    consumer.unsubscribe();
                    consumer.assign(List.of(partition));
                    consumer.seek(partition, 40);
                } else {
                    consumer.subscribe(List.of(topic), seekOnAssignment(consumer, 40));
                }
                pollUntil(consumer, 50);

                if (mode.equals("transactional")) {
                    commitInTransaction(servers, consumer, partition);
                } else {
                    consumer.commitSync();
                }
            }
        });

        assertEquals(30, verdict.count(ConsumerAnomaly.SKIPPED), verdict.sentence());
        assertEquals(Cli.ANOMALY, verdict.exitCode());
    }

    /** The proxy's lookup finds no offset, so the group may start anywhere. */
    @Test
    void newGroupMayStartAfterExistingRecords() throws Exception {
        TopicPartition partition = new TopicPartition("new-group", 0);
        TestCluster.createTopic("new-group", "--partitions", "1");
        produce("new-group", 50);

        ConsumerVerdict verdict = runThroughWitness(servers -> {
            try (var consumer = subscribe(servers, "new-group", "enable.auto.commit", "false")) {
                consumer.unsubscribe();
                consumer.assign(List.of(partition));
                consumer.seek(partition, 40);
                pollUntil(consumer, 50);
                consumer.commitSync(Map.of(partition, new OffsetAndMetadata(45)));
                consumer.commitSync();
            }
        });

        assertEquals(Cli.OK, verdict.exitCode(), verdict.sentence());
    }

    private static ConsumerRebalanceListener seekOnAssignment(KafkaConsumer<String, String> consumer, long offset) {
        return new ConsumerRebalanceListener() {
            @Override
            public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
                partitions.forEach(partition -> consumer.seek(partition, offset));
            }

            @Override
            public void onPartitionsRevoked(Collection<TopicPartition> partitions) {}
        };
    }

    private static void commitInTransaction(
            String servers, KafkaConsumer<String, String> consumer, TopicPartition partition) {
        Map<String, Object> settings = Map.of("bootstrap.servers", servers, "transactional.id", partition.topic());
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.sendOffsetsToTransaction(
                    Map.of(partition, new OffsetAndMetadata(consumer.position(partition))), consumer.groupMetadata());
            producer.commitTransaction();
        }
    }

    @Tag("nightly")
    @Test
    void rebalanceAndLeaderChangeCauseNoFalsePositives() {
        // Every node leads a partition of each topic, so both groups can share one kill.
        Runnable killLeader = () -> TestCluster.killNode("1", "--force").exits(Cli.OK);
        CyclicBarrier kill = new CyclicBarrier(2, killLeader);

        TestCluster.concurrently(() -> consumeThrough(kill, "classic"), () -> consumeThrough(kill, "consumer"));
    }

    private static void consumeThrough(CyclicBarrier kill, String protocol) throws Exception {
        String topic = "moving-" + protocol;
        TestCluster.createTopic(topic, "--partitions", "4");

        ConsumerVerdict verdict = runThroughWitness(servers -> {
            produce(topic, 1000);
            String[] settings = {"group.protocol", protocol, "max.poll.records", "10"};
            try (var first = subscribe(servers, topic, settings)) {
                pollUntil(first, 300);
                try (var second = subscribe(servers, topic, settings)) {
                    TestCluster.await("a partition for the second consumer", () -> {
                        first.poll(Duration.ofMillis(50));
                        second.poll(Duration.ofMillis(50));
                        return !second.assignment().isEmpty();
                    });

                    kill.await(TestCluster.PATIENCE.toSeconds(), TimeUnit.SECONDS);
                    produce(topic, 1000);
                    for (int i = 0; i < 20; i++) {
                        first.poll(Duration.ofMillis(50));
                        second.poll(Duration.ofMillis(50));
                    }
                }

                TestCluster.await("all partitions for the first consumer", () -> {
                    first.poll(Duration.ofMillis(50));
                    return first.assignment().size() == 4;
                });
                pollUntil(first, 2000);
            }
        });

        assertEquals(Cli.OK, verdict.exitCode(), verdict.sentence());
        assertEquals(2000, verdict.committed());
    }

    /** Consumers never receive the offsets of transaction markers, and their fetches include aborted records. */
    @Test
    void checksOffsetsCommittedInTransactions() throws Exception {
        TestCluster.createTopic("copied", "--partitions", "1");

        ConsumerVerdict verdict = runThroughWitness(servers -> {
            Map<String, Object> settings = Map.of("bootstrap.servers", servers, "transactional.id", "copy");
            try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
                    var consumer = subscribe(
                            servers, "copied", "enable.auto.commit", "false", "isolation.level", "read_committed")) {
                producer.initTransactions();
                for (int i = 0; i < 6; i++) {
                    producer.beginTransaction();
                    producer.send(new ProducerRecord<>("copied", "" + i));
                    // Without the flush, an aborted record would never be sent.
                    producer.flush();
                    if (i % 2 == 0) {
                        producer.commitTransaction();
                    } else {
                        producer.abortTransaction();
                    }
                }

                pollUntil(consumer, 12);
                producer.beginTransaction();
                OffsetAndMetadata endOffset = new OffsetAndMetadata(12);
                producer.sendOffsetsToTransaction(
                        Map.of(new TopicPartition("copied", 0), endOffset), consumer.groupMetadata());
                producer.commitTransaction();
            }
        });

        assertEquals(Cli.OK, verdict.exitCode(), verdict.sentence());
        assertEquals(12, verdict.committed());
    }
}
