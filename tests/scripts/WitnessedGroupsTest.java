package scripts;

import static org.junit.jupiter.api.Assertions.*;

import java.net.InetSocketAddress;
import java.nio.file.*;
import java.time.Duration;
import java.util.*;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.*;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import scripts.lib.checks.delivery.ConsumerAnomaly;
import scripts.lib.checks.delivery.ConsumerVerdict;
import scripts.lib.checks.delivery.DeliveryCheck;
import scripts.lib.checks.delivery.TopicFilter;
import scripts.lib.clients.witness.Upstream;
import scripts.lib.clients.witness.WitnessLedger;
import scripts.lib.clients.witness.WitnessProxy;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Connection;
import support.TestCluster;

/** Consumer groups in trouble, seen by a witness: who is right is not accused, and what is skipped is found. */
@Order(63)
@Tag("records")
@Tag("soak")
class WitnessedGroupsTest {
    @TempDir
    static Path folder;

    @BeforeAll
    static void cluster() throws Exception {
        TestCluster.healthy();
    }

    private interface Clients {
        void run(String servers) throws Exception;
    }

    /** Returns what is found of the group of clients that connect to a witness. */
    private static ConsumerVerdict verdict(Clients clients) throws Exception {
        Cli.Common common = Connection.of("witness", TestCluster.quiet(), event -> {}, List.of());
        Path file = Files.createTempFile(folder, "ledger", "");
        WitnessLedger ledger = new WitnessLedger(file, common);
        Upstream cluster = new Upstream(Cli.Common.nodes(common.bootstrapServer), common.client());
        try (WitnessProxy proxy = new WitnessProxy(new InetSocketAddress("localhost", 0), cluster, ledger)) {
            clients.run("localhost:" + proxy.port());
        }
        ledger.close();
        TestCluster.healthy();
        return DeliveryCheck.checkClients(common, List.of(file.toFile()), null, new TopicFilter()).stream()
                .filter(verdict -> verdict instanceof ConsumerVerdict)
                .map(verdict -> (ConsumerVerdict) verdict)
                .findFirst()
                .orElseThrow();
    }

    private static KafkaConsumer<String, String> consumer(String servers, String topic, String... settings) {
        Map<String, Object> all = new HashMap<>(
                Map.of("bootstrap.servers", servers, "group.id", "of-" + topic, "auto.offset.reset", "earliest"));
        for (int i = 0; i < settings.length; i += 2) {
            all.put(settings[i], settings[i + 1]);
        }
        var consumer = new KafkaConsumer<>(all, new StringDeserializer(), new StringDeserializer());
        consumer.subscribe(List.of(topic));
        return consumer;
    }

    private static void produce(String topic, int records) {
        Map<String, Object> servers = Map.of("bootstrap.servers", Cli.Common.LAB_NODES);
        try (var producer = new KafkaProducer<>(servers, new StringSerializer(), new StringSerializer())) {
            for (int n = 0; n < records; n++) {
                producer.send(new ProducerRecord<>(topic, "" + n, ""));
            }
        }
    }

    /** Polls until the consumer is there. */
    private static void readTo(KafkaConsumer<String, String> consumer, long offset) throws Exception {
        TestCluster.await("offset " + offset, () -> {
            consumer.poll(Duration.ofMillis(100));
            return consumer.assignment().stream().mapToLong(consumer::position).sum() >= offset;
        });
    }

    /** Its group was away for so long that its next records are gone: it goes on at the log's end, as configured. */
    @Test
    void aPositionOutOfRangeSkipsWhatIsLeft() throws Exception {
        TestCluster.createTopic("expired", "--partitions", "1");
        ConsumerVerdict verdict = verdict(servers -> {
            produce("expired", 50);
            try (var consumer = consumer(servers, "expired")) {
                readTo(consumer, 50);
            }
            produce("expired", 50);
            try (Admin admin = TestCluster.admin()) {
                RecordsToDelete first = RecordsToDelete.beforeOffset(70);
                admin.deleteRecords(Map.of(new TopicPartition("expired", 0), first))
                        .all()
                        .get();
            }
            try (var consumer = consumer(servers, "expired", "auto.offset.reset", "latest")) {
                readTo(consumer, 100);
            }
        });
        assertEquals(20, verdict.count(ConsumerAnomaly.EXPIRED), verdict.sentence());
        assertEquals(30, verdict.count(ConsumerAnomaly.SKIPPED), verdict.sentence());
        assertEquals(13, verdict.exitCode());
    }

    @ParameterizedTest
    @ValueSource(strings = {"classic", "consumer"})
    void aGroupIsNotAccusedForARebalanceOrAnotherLeader(String protocol) throws Exception {
        String topic = "moving-" + protocol;
        TestCluster.createTopic(topic, "--partitions", "4");
        ConsumerVerdict verdict = verdict(servers -> {
            produce(topic, 1000);
            String[] settings = {"group.protocol", protocol, "max.poll.records", "10"};
            try (var first = consumer(servers, topic, settings)) {
                readTo(first, 300);
                try (var second = consumer(servers, topic, settings)) {
                    TestCluster.await("a partition for the second consumer", () -> {
                        first.poll(Duration.ofMillis(50));
                        second.poll(Duration.ofMillis(50));
                        return !second.assignment().isEmpty();
                    });
                    int leader = first.partitionsFor(topic).get(0).leader().id();
                    TestCluster.killNode("" + leader, "--force");
                    produce(topic, 1000);
                    for (int n = 0; n < 20; n++) {
                        first.poll(Duration.ofMillis(50));
                        second.poll(Duration.ofMillis(50));
                    }
                }
                TestCluster.await("all partitions for the first consumer", () -> {
                    first.poll(Duration.ofMillis(50));
                    return first.assignment().size() == 4;
                });
                readTo(first, 2000);
            }
        });
        assertEquals(0, verdict.exitCode(), verdict.sentence());
        assertEquals(2000, verdict.committed());
    }

    /** A transaction's marker has an offset that no consumer is ever given, and what was aborted is fetched as well. */
    @Test
    void offsetsCommittedInTransactionsAreJudged() throws Exception {
        TestCluster.createTopic("copied", "--partitions", "1");
        ConsumerVerdict verdict = verdict(servers -> {
            Map<String, Object> settings = Map.of("bootstrap.servers", servers, "transactional.id", "copy");
            try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
                    var consumer = consumer(
                            servers, "copied", "enable.auto.commit", "false", "isolation.level", "read_committed")) {
                producer.initTransactions();
                for (int n = 0; n < 6; n++) {
                    producer.beginTransaction();
                    producer.send(new ProducerRecord<>("copied", "" + n));
                    producer.flush(); // else what is aborted is never sent
                    if (n % 2 == 0) {
                        producer.commitTransaction();
                    } else {
                        producer.abortTransaction();
                    }
                }
                readTo(consumer, 12);
                producer.beginTransaction();
                OffsetAndMetadata end = new OffsetAndMetadata(12);
                producer.sendOffsetsToTransaction(
                        Map.of(new TopicPartition("copied", 0), end), consumer.groupMetadata());
                producer.commitTransaction();
            }
        });
        assertEquals(0, verdict.exitCode(), verdict.sentence());
        assertEquals(12, verdict.committed());
    }
}
