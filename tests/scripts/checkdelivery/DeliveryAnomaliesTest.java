package scripts.checkdelivery;

import static org.junit.jupiter.api.Assertions.*;

import com.fasterxml.jackson.jr.ob.JSON;
import java.nio.file.*;
import java.util.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.*;
import scripts.CheckDelivery;
import scripts.lib.cluster.embedded.NodeSpec;
import scripts.lib.core.cli.Cli;
import scripts.lib.steps.resilientproducer.SendSummary;
import support.TestCluster;

/** Runs check-delivery on real topics: each planted anomaly is found, and no other. */
@Tag("records")
class DeliveryAnomaliesTest extends DeliveryFixture {
    @Tag("nightly")
    @Test
    @Order(5)
    void deletedAcknowledgedRecordsAreExpiredAndNotLost() throws Exception {
        quietRun();
        long acknowledged = 0, first = -1;
        for (String line : Files.readAllLines(ledger)) {
            Map<String, Object> entry = JSON.std.mapFrom(line);
            if (!Integer.valueOf(3).equals(entry.get("partition"))) continue;
            if (first < 0) first = ((Number) entry.get("offset")).longValue();
            acknowledged++;
        }
        assertEquals(10, acknowledged, "partitions take turns");
        try (Admin admin = TestCluster.admin()) {
            admin.deleteRecords(Map.of(new TopicPartition(TOPIC, 3), RecordsToDelete.beforeOffset(first + 4)))
                    .all()
                    .get();
        }
        Map<String, Object> verdict = check(14);
        assertEquals(
                List.of("incomplete", 0, 4, 76),
                List.of(verdict.get("verdict"), verdict.get("lost"), verdict.get("expired"), verdict.get("read")),
                verdict.toString());
        TestCluster.Run text = TestCluster.run(CheckDelivery::run, ledger.toString());
        assertEquals(14, text.code());
        assertTrue(
                text.out()
                        .contains("INCOMPLETE: producer run" + runs + "/p had 80 records acknowledged in " + TOPIC
                                + "; 4 records expired before the check."),
                text.out());
    }

    /** Also if one of them is gone, or was made again: what is lost in another is found. */
    @Test
    void eachOfSeveralTopicsIsJudged() throws Exception {
        quietRun();
        String own = Files.readString(ledger);
        Path gone = Files.writeString(
                TestCluster.HOME.resolve("gone.jsonl"),
                own.replace("\"topic\":\"" + TOPIC + "\"", "\"topic\":\"gone\""));
        TestCluster.Run alone = TestCluster.run(CheckDelivery::run, gone.toString());
        assertTrue(alone.exits(Cli.INCOMPLETE).err().contains("gone"), alone.err());
        assertEquals(List.of("incomplete", "pass"), verdicts(14, gone, ledger));
        Path witnessed = Files.writeString(
                TestCluster.HOME.resolve("witnessed.jsonl"),
                witnessed(1, "gone", "")
                        + witnessed(2, TOPIC, "\"topicId\":\"of-one-before\",")
                        + witnessed(3, TOPIC, ""));
        assertEquals(List.of("incomplete", "incomplete", "fail"), verdicts(13, witnessed));

        plant(6, "run" + runs + "/p/7"); // Record 7 is in partition 6.
        Map<String, Object> verdict = check(Cli.ANOMALY);
        assertEquals(
                List.of("fail", 1, 0, 81),
                List.of(verdict.get("verdict"), verdict.get("duplicates"), verdict.get("lost"), verdict.get("read")),
                verdict.toString());
    }

    /** Returns what a witness notes of a client, one of whose records was acknowledged where another one is. */
    private static String witnessed(int by, String topic, String id) {
        return """
            {"ledger":4,"run":"w","producer":"app#%1$d","topic":"%2$s",%3$s"acks":"1","idempotent":false,"software":""}
            {"seq":1,"partition":0,"offset":0,"at":1764000000200000,"by":%1$d,"records":"AAAAAAAAAAA"}
            {"end":true,"by":%1$d,"sent":1,"acknowledged":1}
            """.formatted(by, topic, id);
    }

    private static List<Object> verdicts(int code, Path... ledgers) throws Exception {
        List<String> args = new ArrayList<>(List.of("--json"));
        for (Path ledger : ledgers) args.add(ledger.toString());
        TestCluster.Run run = TestCluster.run(CheckDelivery::run, args.toArray(String[]::new));
        assertEquals(code, run.code(), run.toString());
        return TestCluster.ofType(run.events(), "verdict").stream()
                .map(verdict -> verdict.get("verdict"))
                .toList();
    }

    /** A run of a plain producer whose ledger is written here: record, outcome and truth are set one by one. */
    private final class Planted implements AutoCloseable {
        final KafkaProducer<String, String> plain = new KafkaProducer<>(
                Map.<String, Object>of("bootstrap.servers", Cli.Common.LAB_NODES),
                new StringSerializer(),
                new StringSerializer());
        final List<String> lines = new ArrayList<>();
        long sent;

        long send(int partition, Object number) throws Exception {
            return plain.send(new ProducerRecord<>(TOPIC, partition, "run" + runs + "/p/" + number, "planted"))
                    .get()
                    .offset();
        }

        void acknowledged(int seq, int partition, long offset) {
            lines.add("{\"seq\":" + seq + ",\"partition\":" + partition + ",\"offset\":" + offset + ",\"at\":"
                    + System.currentTimeMillis() * 1000 + ",\"latencyUs\":1}");
            sent++;
        }

        void outcome(int seq, String outcome) {
            lines.add("{\"seq\":" + seq + ",\"attempt\":1,\"outcome\":\"" + outcome + "\",\"error\":\"planted\"}");
            sent++;
        }

        @Override
        public void close() throws Exception {
            lines.add(
                    0,
                    "{\"ledger\":2,\"run\":\"run" + runs + "\",\"producer\":\"p\",\"topic\":\"" + TOPIC
                            + "\",\"idempotent\":true}");
            lines.add("{\"end\":true,\"sent\":" + sent + "}");
            Files.write(ledger, lines);
            plain.close();
        }
    }

    @Test
    @Order(10)
    void everyKindOfAnomalyInOneRealTopicIsFoundAndNoMore() throws Exception {
        Path events = TestCluster.HOME.resolve("planted-events.jsonl");
        Files.writeString(
                events,
                "{\"ts\":\"" + Cli.timestamp()
                        + "\",\"source\":\"kill-node\",\"type\":\"fault\",\"node\":2,\"mode\":\"kill\"}\n");
        plantEveryKind();
        Path findings = TestCluster.HOME.resolve("findings.jsonl");
        String options = TestCluster.PATIENT + " --events-from " + events + " --events " + findings;
        TestCluster.Run run =
                TestCluster.run(CheckDelivery::run, TestCluster.with(options.split(" "), ledger.toString()));
        assertEquals(13, run.code(), run.toString());
        Map<String, Object> verdict =
                TestCluster.events(Files.readAllLines(findings)).get(0);
        Map<String, Object> wanted = new LinkedHashMap<>();
        for (Object[] w : new Object[][] {
            {"verdict", "fail"},
            {"acknowledged", 46},
            {"lost", 2},
            {"unseen", 0},
            {"expired", 5},
            {"duplicates", 5}, // each further copy
            {"reordered", 3},
            {"inconsistent", 2},
            {"abortedReads", 3},
            {"phantoms", 2},
            {"indeterminateLanded", 2},
            {"indeterminateAbsent", 1},
            {"failed", 4}
        }) wanted.put((String) w[0], w[1]);
        Map<String, Object> found = new LinkedHashMap<>(verdict);
        found.keySet().retainAll(wanted.keySet());
        assertEquals(wanted, found, run.toString());

        assertPartitions(verdict);
        assertExamples(verdict);
        assertTrue(
                run.out()
                        .lines()
                        .anyMatch(l -> l.matches(
                                "expired +7 +\\d+ +- +\\d{4}-\\S+ +kill 2 \\+\\d+\\.\\d\\d s" + " +run\\d+/p/1")),
                run.out());
        assertTrue(run.out().lines().anyMatch(l -> l.matches(" *7 +6 +\\d+ .*\\b5\\b.*")), run.out());
    }

    private static void assertPartitions(Map<String, Object> verdict) {
        List<?> partitions = (List<?>) verdict.get("partitions");
        assertEquals(
                List.of(6, 5),
                List.of(
                        ((Map<?, ?>) partitions.get(7)).get("acknowledged"),
                        ((Map<?, ?>) partitions.get(7)).get("expired")),
                partitions.toString());
        assertEquals(
                List.of(3, 2, 3),
                List.of(
                        ((Map<?, ?>) partitions.get(6)).get("reordered"),
                        ((Map<?, ?>) partitions.get(6)).get("phantoms"),
                        ((Map<?, ?>) partitions.get(6)).get("abortedReads")));
    }

    private static void assertExamples(Map<String, Object> verdict) {
        List<?> examples = (List<?>) verdict.get("examples");
        assertEquals(22, examples.size());
        for (Object o : examples) {
            Map<?, ?> x = (Map<?, ?>) o;
            assertEquals(
                    !List.of("lost", "expired").contains(x.get("anomaly")),
                    x.get("leaderEpoch") != null,
                    x + " is in the log and has an epoch");
            assertTrue(
                    x.get("timestamp") instanceof String
                            && ((Map<?, ?>) x.get("fault")).get("node").equals(2),
                    x.toString());
        }
        assertEquals(
                22,
                ((Map<?, ?>) ((List<?>) verdict.get("faults")).get(0)).get("anomalies"),
                verdict.get("faults").toString());
    }

    private void plantEveryKind() throws Exception {
        try (Planted run = new Planted()) {
            for (int seq = 1; seq <= 5; seq++) run.acknowledged(seq, 7, run.send(7, seq));
            try (Admin admin = TestCluster.admin()) { // expired: 1 to 5
                long end = run.send(7, 6);
                run.acknowledged(6, 7, end);
                admin.deleteRecords(Map.of(new TopicPartition(TOPIC, 7), RecordsToDelete.beforeOffset(end)))
                        .all()
                        .get();
            }
            for (int seq = 100; seq < 130; seq++) run.acknowledged(seq, seq % 6, run.send(seq % 6, seq));
            for (int seq = 100; seq < 104; seq++) run.send(seq % 6, seq); // duplicates, two of the same
            run.send(100 % 6, 100);
            for (int seq : List.of(412, 411, 414, 413, 416, 415))
                run.acknowledged(seq, 6, run.send(6, seq)); // three reordered
            long a = run.send(6, 420), b = run.send(6, 421);
            run.acknowledged(420, 6, b); // two at each other's offsets
            run.acknowledged(421, 6, a);
            for (int seq = 430; seq < 433; seq++) { // aborted reads
                run.send(6, seq);
                run.outcome(seq, "failed");
            }
            for (int seq = 440; seq < 442; seq++) { // legal, and in the log
                run.send(6, seq);
                run.outcome(seq, "indeterminate");
            }
            run.outcome(442, "indeterminate"); // legal, and not in the log
            run.outcome(443, "failed"); // legal
            run.send(6, 9001); // two phantoms, with the next one
            plant(6, "run" + runs + "/nobody/1");
            for (int seq = 450; seq < 452; seq++)
                run.acknowledged(seq, 5, 1_000_000 + seq); // lost: beyond the log end, with all replicas in sync
        }
    }

    /**
     * With acks=1 and both followers dead, records that the leader acknowledged are above the high watermark and cannot
     * be read until the followers are back.
     */
    @Tag("nightly")
    @Test
    @Order(11)
    void acknowledgedAboveTheHighWatermarkIsUnseenUntilTheFollowersAreBack() throws Exception {
        Path config = Files.writeString(
                TestCluster.HOME.resolve("impatient.properties"),
                "delivery.timeout.ms=4000\nrequest.timeout.ms=2000\n");
        int survivor = leaderOfPartition0(); // after earlier tests not every node leads a partition
        for (int id : NodeSpec.IDS)
            if (id != survivor)
                assertEquals(0, TestCluster.killNode("" + id, "--force").code());
        SendSummary sent = producer(
                        "--acks",
                        "1",
                        "--count",
                        "80",
                        "--rate",
                        "200",
                        "--timeout",
                        "3s",
                        "--command-config",
                        config.toString())
                .produce();
        assertTrue(sent.acknowledged() > 0, sent.toString());
        TestCluster.Run run = TestCluster.run(CheckDelivery::run, ledger.toString(), "--json", "--timeout", "5s");
        assertEquals(14, run.code(), run.toString());
        Map<String, Object> verdict = run.event("verdict");
        assertEquals(List.of("incomplete", 0), List.of(verdict.get("verdict"), verdict.get("lost")), run.toString());
        assertTrue((int) verdict.get("unseen") > 0, run.toString());
        TestCluster.healthy();
        TestCluster.Run again = TestCluster.run(CheckDelivery::run, ledger.toString(), "--json");
        assertEquals(0, again.event("verdict").get("unseen"), again.toString());
    }

    private static int leaderOfPartition0() throws Exception {
        try (Admin admin = TestCluster.admin()) {
            return admin.describeTopics(List.of(TOPIC))
                    .allTopicNames()
                    .get()
                    .get(TOPIC)
                    .partitions()
                    .get(0)
                    .leader()
                    .id();
        }
    }
}
