package scripts.witness;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsResult;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import scripts.Witness;
import scripts.lib.checks.delivery.Anomaly;
import scripts.lib.checks.delivery.DeliveryCheck;
import scripts.lib.checks.delivery.DeliveryVerdict;
import scripts.lib.checks.delivery.PowerLoss;
import scripts.lib.checks.stored.ResultWriter;
import scripts.lib.clients.witness.Upstream;
import scripts.lib.clients.witness.WitnessLedger;
import scripts.lib.clients.witness.WitnessProxy;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Connection;
import scripts.lib.core.connection.Endpoint;
import support.TestCluster;

/** Tests that producers work unchanged through the witness proxy, and that their acknowledged records are checked. */
@Tag("records")
class WitnessTest {
    private static final String TOPIC = "witnessed";
    private static final int RECORDS = 300;
    private static final int REPLICA_FETCH_MAX_BYTES = 1024 * 1024;

    /** This covers the batch header and the key, and leaves too little room for a second batch. */
    private static final int RECORD_OVERHEAD_BYTES = 100;

    private static final String KAFKA_PYTHON_SCRIPT = """
        import os
        from kafka import KafkaProducer
        producer = KafkaProducer(bootstrap_servers=os.environ['KAFKA_BOOTSTRAP'], acks='all')
        for n in range(300): producer.send('witnessed', key=b'%d' % n, value=b'kafka-python')
        producer.flush()
        """;

    private static final String CONFLUENT_SCRIPT = """
        import os
        from confluent_kafka import Producer
        producer = Producer({'bootstrap.servers': os.environ['KAFKA_BOOTSTRAP'], 'enable.idempotence': True})
        for n in range(300): producer.produce('witnessed', key=str(n), value='confluent')
        producer.flush()
        """;

    /** Runs one idempotent and one non-idempotent producer. */
    private static final String TWO_PRODUCERS_SCRIPT = """
        import os, threading
        from confluent_kafka import Producer
        def send(name):
            producer = Producer({'bootstrap.servers': os.environ['KAFKA_BOOTSTRAP'], 'client.id': name,
                'enable.idempotence': name == 'idempotent', 'request.timeout.ms': 1000, 'socket.timeout.ms': 1500})
            for n in range(20): producer.produce('witnessed', key=str(n), value=name)
            producer.flush()
        threads = [threading.Thread(target=send, args=(name,)) for name in ('idempotent', 'plain')]
        for thread in threads: thread.start()
        for thread in threads: thread.join()
        """;

    @TempDir
    static Path directory;

    @BeforeAll
    static void createTopic() throws Exception {
        TestCluster.healthy();
        TestCluster.createTopic(TOPIC, "--partitions", "3");
    }

    static Stream<List<String>> clients() throws IOException {
        Path lines = directory.resolve("lines");
        Files.write(
                lines, IntStream.range(0, RECORDS).mapToObj(i -> "kcat " + i).toList());

        return Stream.of(
                List.of("kcat", "-P", "-b", "{bootstrap}", "-t", TOPIC, "-l", lines.toString()),
                List.of("/usr/bin/python3", "-c", KAFKA_PYTHON_SCRIPT),
                List.of("/usr/bin/python3", "-c", CONFLUENT_SCRIPT));
    }

    @ParameterizedTest
    @MethodSource("clients")
    void checksUnmodifiedProducersInOtherLanguages(List<String> client) throws Exception {
        assumeInstalled(client);
        Path ledger = directory.resolve("any.jsonl");
        String[] args = Stream.concat(Stream.of("--json", "--ledger", "" + ledger, "--"), client.stream())
                .toArray(String[]::new);

        TestCluster.Run run = TestCluster.run(Witness::run, args);

        assertEquals(Cli.OK, run.code(), run.toString());
        assertTrue(
                Files.readString(ledger).contains("\"topicId\":"),
                "the ledger needs the topic ID to detect a recreated topic");
        Map<String, Object> verdict = TestCluster.ofType(
                        TestCluster.events(run.out().lines().toList()), "verdict")
                .get(0);
        assertEquals(List.of("pass", RECORDS), List.of(verdict.get("verdict"), verdict.get("acknowledged")));
    }

    private static void assumeInstalled(List<String> client) throws Exception {
        List<String> imports = client.get(client.size() - 1)
                .lines()
                .filter(line -> line.startsWith("from "))
                .toList();
        List<String> checkCommand =
                imports.isEmpty() ? List.of(client.get(0), "-V") : List.of(client.get(0), "-c", imports.get(0));

        try {
            Process process =
                    new ProcessBuilder(checkCommand).redirectErrorStream(true).start();
            process.getInputStream().readAllBytes();
            assumeTrue(
                    process.waitFor() == 0,
                    checkCommand + " failed. Install Debian's kcat, python3-kafka and python3-confluent-kafka.");
        } catch (IOException e) {
            assumeTrue(false, client.get(0) + " is not installed");
        }
    }

    /** The broker has stored the records, but the client retries because it never gets the response. */
    @Test
    void lostResponseCausesDuplicatesUnlessTheProducerIsIdempotent() throws Exception {
        List<String> client = List.of("/usr/bin/python3", "-c", TWO_PRODUCERS_SCRIPT);
        assumeInstalled(client);

        Map<String, Object> verdict = runWithLostResponses(client, "client idempotent", "client plain");

        assertEquals(40, verdict.get("acknowledged"));
        assertTrue((int) verdict.get("duplicates") > 0, verdict.toString());
        assertEquals("pass", verdict.get("verdict"), "the idempotent producer must not write duplicates");
    }

    /** Runs a client, discards one Produce response for each fault target, and returns the verdict. */
    private static Map<String, Object> runWithLostResponses(List<String> client, String... targets) throws Exception {
        List<String> args = new ArrayList<>(List.of("--json"));
        for (String target : targets) {
            args.addAll(List.of("--fault", "swallow produce once " + target));
        }
        args.add("--");
        args.addAll(client);

        TestCluster.Run run = TestCluster.run(Witness::run, args.toArray(String[]::new));

        assertEquals(Cli.OK, run.code(), run.toString());
        List<Map<String, Object>> events = run.events();
        long hits = TestCluster.ofType(events, "wire-fault").stream()
                .filter(event -> event.containsKey("request"))
                .count();
        assertEquals(targets.length, hits, run.toString());
        return TestCluster.ofType(events, "verdict").get(0);
    }

    /** A run must not pass if its fault was never injected. */
    @Test
    void faultWithoutHitsMakesTheRunIncomplete() throws Exception {
        List<String> client = clients().findFirst().orElseThrow();
        assumeInstalled(client);
        String[] args = Stream.concat(Stream.of("--fault", "drop produce client other", "--"), client.stream())
                .toArray(String[]::new);

        TestCluster.Run run = TestCluster.run(Witness::run, args);

        assertEquals(Cli.INCOMPLETE, run.code(), run.toString());
        assertTrue(run.err().contains("The fault 'drop produce client other' never triggered"), run.err());
    }

    /**
     * Briefly paused followers stay in the ISR. If the leader dies during the pause, exactly the records that it
     * acknowledged without replicating them are lost.
     */
    @Tag("nightly")
    @Test
    void unreplicatedRecordsAreLostWithAcks1() throws Exception {
        TestCluster.healthy();
        String topic = "witnessed-acks-1";
        TestCluster.createTopic(topic, "--partitions", "1");
        Path ledgerFile = directory.resolve(topic);

        Cli.Common common = Connection.of("witness", TestCluster.quiet(), event -> {}, List.of());
        WitnessLedger ledger = new WitnessLedger(ledgerFile, common, common);
        Upstream upstream = new Upstream(Endpoint.parse(common.options.bootstrapServer), common.client());

        try (WitnessProxy proxy = new WitnessProxy(new InetSocketAddress("localhost", 0), upstream, ledger);
                Producer<String, String> producer = newProducer(proxy.port(), "1")) {
            for (int i = 0; i < 50; i++) {
                producer.send(new ProducerRecord<>(topic, "before" + i, "")).get();
            }

            awaitHighWatermark(topic, 50);
            int leader = producer.partitionsFor(topic).get(0).leader().id();
            signalFollowers("STOP", leader);

            // A fetch that is already pending still gets a response. The first record fills that response.
            String large = "x".repeat(REPLICA_FETCH_MAX_BYTES - RECORD_OVERHEAD_BYTES);
            producer.send(new ProducerRecord<>(topic, "alone", large)).get();
            List<Future<RecordMetadata>> sent = IntStream.range(1, 70)
                    .mapToObj(i -> producer.send(new ProducerRecord<>(topic, "alone" + i, "")))
                    .toList();
            for (Future<RecordMetadata> record : sent) {
                record.get();
            }

            TestCluster.killNode("" + leader, "--force");
            signalFollowers("CONT", leader);
            for (int i = 0; i < 30; i++) {
                producer.send(new ProducerRecord<>(topic, "after" + i, "")).get();
            }
        }
        ledger.close();

        TestCluster.healthy();
        DeliveryVerdict verdict = DeliveryCheck.checkWitnessed(
                        ResultWriter.recordingIn(common), List.of(ledgerFile.toFile()), PowerLoss.HARMLESS)
                .get(0);
        Map<String, Object> fields = verdict.storedFields().asMap();

        assertEquals(150, verdict.acknowledged());
        // A pending fetch may have replicated the first of the 70 records.
        long lost = verdict.count(Anomaly.LOST);
        assertTrue(lost >= 69 && lost <= 70, fields.toString());
        assertEquals(150 - lost, fields.get("read"), "only the missing records should count as lost");
    }

    /** With acks=1, an acknowledgement doesn't prove that the followers have the record. */
    private static void awaitHighWatermark(String topic, long offset) throws Exception {
        TopicPartition partition = new TopicPartition(topic, 0);
        try (Admin admin = TestCluster.admin()) {
            TestCluster.await("the followers have " + offset + " records", () -> {
                ListOffsetsResult latest = admin.listOffsets(Map.of(partition, OffsetSpec.latest()));
                return latest.partitionResult(partition).get().offset() == offset;
            });
        }
    }

    private static Producer<String, String> newProducer(int port, String acks) {
        Map<String, Object> settings = Map.of("bootstrap.servers", "localhost:" + port, "acks", acks, "linger.ms", 0);
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }

    private static void signalFollowers(String signalName, int leaderId) throws Exception {
        for (Map.Entry<Integer, Object> node : TestCluster.pids().entrySet()) {
            if (node.getKey() == leaderId) {
                continue;
            }

            Process kill = new ProcessBuilder("kill", "-" + signalName, "" + node.getValue()).start();
            assertEquals(0, kill.waitFor());
        }
    }

    /** Any program can connect to the port, and that must not affect the Kafka clients. */
    @Test
    void disconnectsAClientThatUsesAnotherProtocol() throws Exception {
        Cli.Common common = Connection.of("witness", TestCluster.quiet(), event -> {}, List.of());
        WitnessLedger ledger = new WitnessLedger(directory.resolve("rubbish"), common, common);
        Upstream upstream = new Upstream(Endpoint.parse(common.options.bootstrapServer), common.client());

        try (WitnessProxy proxy = new WitnessProxy(new InetSocketAddress("localhost", 0), upstream, ledger);
                Producer<String, String> producer = newProducer(proxy.port(), "all")) {
            producer.send(new ProducerRecord<>(TOPIC, "before")).get();

            try (Socket socket = new Socket("localhost", proxy.port())) {
                socket.getOutputStream().write("GET / HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
                assertEquals(-1, socket.getInputStream().read());
            }

            producer.send(new ProducerRecord<>(TOPIC, "after")).get();
        }
        ledger.close();
    }
}
