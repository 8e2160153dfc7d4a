package scripts;

import static org.junit.jupiter.api.Assertions.*;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.*;
import java.nio.charset.StandardCharsets;
import java.nio.file.*;
import java.util.*;
import java.util.concurrent.Future;
import java.util.stream.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.*;
import scripts.lib.checks.delivery.Anomaly;
import scripts.lib.checks.delivery.DeliveryCheck;
import scripts.lib.checks.delivery.DeliveryVerdict;
import scripts.lib.clients.witness.Upstream;
import scripts.lib.clients.witness.WitnessLedger;
import scripts.lib.clients.witness.WitnessProxy;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Connection;
import support.ChildArchive;
import support.TestCluster;

/** Puts a witness between clients and brokers: they notice nothing, and what they were promised is judged. */
@Order(62)
@Tag("records")
class WitnessTest {
    private static final String TOPIC = "witnessed";
    private static final int RECORDS = 300;

    private static final String KAFKA_PYTHON = """
        import os
        from kafka import KafkaProducer
        producer = KafkaProducer(bootstrap_servers=os.environ['KAFKA_BOOTSTRAP'], acks='all')
        for n in range(300): producer.send('witnessed', key=b'%d' % n, value=b'kafka-python')
        producer.flush()
        """;

    private static final String CONFLUENT = """
        import os
        from confluent_kafka import Producer
        producer = Producer({'bootstrap.servers': os.environ['KAFKA_BOOTSTRAP'], 'enable.idempotence': True})
        for n in range(300): producer.produce('witnessed', key=str(n), value='confluent')
        producer.flush()
        """;

    @TempDir
    static Path folder;

    @BeforeAll
    static void cluster() throws Exception {
        TestCluster.healthy();
        TestCluster.createTopic(TOPIC, "--partitions", "3");
    }

    static Stream<List<String>> clients() throws IOException {
        Path lines = folder.resolve("lines");
        Files.write(
                lines, IntStream.range(0, RECORDS).mapToObj(n -> "kcat " + n).toList());
        return Stream.of(
                List.of("kcat", "-P", "-b", "{bootstrap}", "-t", TOPIC, "-l", lines.toString()),
                List.of("/usr/bin/python3", "-c", KAFKA_PYTHON),
                List.of("/usr/bin/python3", "-c", CONFLUENT));
    }

    @ParameterizedTest
    @MethodSource("clients")
    void aClientInAnyLanguageIsJudgedAsItIs(List<String> client) throws Exception {
        requireInstalled(client);
        Path ledger = folder.resolve("any.jsonl");
        String[] args = Stream.concat(Stream.of("--json", "--ledger", "" + ledger, "--"), client.stream())
                .toArray(String[]::new);
        TestCluster.Run run = TestCluster.run(Witness::run, args);
        assertEquals(0, run.code(), run.toString());
        assertTrue(Files.readString(ledger).contains("\"topicId\":"), "a topic made again would be taken for this one");
        Map<String, Object> verdict = TestCluster.ofType(
                        TestCluster.events(run.out().lines().toList()), "verdict")
                .get(0);
        assertEquals(List.of("pass", RECORDS), List.of(verdict.get("verdict"), verdict.get("acknowledged")));
    }

    private static void requireInstalled(List<String> client) throws Exception {
        List<String> imports = client.get(client.size() - 1)
                .lines()
                .filter(line -> line.startsWith("from "))
                .toList();
        List<String> probe =
                imports.isEmpty() ? List.of(client.get(0), "-V") : List.of(client.get(0), "-c", imports.get(0));
        try {
            Process process =
                    new ProcessBuilder(probe).redirectErrorStream(true).start();
            process.getInputStream().readAllBytes();
            assumeTrue(process.waitFor() == 0, probe + " fails: Debian's kcat, python3-kafka, python3-confluent-kafka");
        } catch (IOException e) {
            assumeTrue(false, "there is no " + client.get(0));
        }
    }

    /** One producer is idempotent, the other is not. */
    private static final String TWO = """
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

    /** The broker has the records and the client does not know, so it sends them again. */
    @Test
    void aLostAnswerIsADuplicateUnlessTheProducerIsIdempotent() throws Exception {
        List<String> client = List.of("/usr/bin/python3", "-c", TWO);
        requireInstalled(client);
        Map<String, Object> verdict = swallowing(client, "client idempotent", "client plain");
        assertEquals(40, verdict.get("acknowledged"));
        assertTrue((int) verdict.get("duplicates") > 0, verdict.toString());
        assertEquals("pass", verdict.get("verdict"), "it would fail if the idempotent producer had written twice");
    }

    @Test
    void aJavaProducerThatIsNotIdempotentWritesTwice() throws Exception {
        assertNotEquals(0, duplicatesOfJava(false));
    }

    @Tag("soak")
    @Test
    void anIdempotentJavaProducerDoesNot() throws Exception {
        assertEquals(0, duplicatesOfJava(true));
    }

    private static Object duplicatesOfJava(boolean isIdempotent) throws Exception {
        List<String> client = new ArrayList<>(ChildArchive.java());
        client.addAll(List.of(ResilientProducer.class.getName(), "--topic", TOPIC, "--count", "20", "--rate", "100"));
        client.addAll(List.of("--command-property", "enable.idempotence=" + isIdempotent, "request.timeout.ms=1000"));
        Map<String, Object> verdict = swallowing(client, "");
        assertEquals(20, verdict.get("acknowledged"));
        return verdict.get("duplicates");
    }

    /** Runs a client of which one answer to produce is swallowed for each target. Returns the verdict. */
    private static Map<String, Object> swallowing(List<String> client, String... targets) throws Exception {
        List<String> args = new ArrayList<>(List.of("--json"));
        for (String target : targets) {
            args.addAll(List.of("--fault", "swallow produce once " + target));
        }
        args.add("--");
        args.addAll(client);
        TestCluster.Run run = TestCluster.run(Witness::run, args.toArray(String[]::new));
        assertEquals(0, run.code(), run.toString());
        List<Map<String, Object>> events = run.events();
        long hits = TestCluster.ofType(events, "wire-fault").stream()
                .filter(event -> event.containsKey("request"))
                .count();
        assertEquals(targets.length, hits, run.toString());
        return TestCluster.ofType(events, "verdict").get(0);
    }

    /** A fault that hits nothing does not make a passed test. */
    @Test
    void aFaultThatNeverHitIsNamed() throws Exception {
        List<String> client = clients().findFirst().orElseThrow();
        requireInstalled(client);
        String[] args = Stream.concat(Stream.of("--fault", "drop produce client other", "--"), client.stream())
                .toArray(String[]::new);
        TestCluster.Run run = TestCluster.run(Witness::run, args);
        assertEquals(Cli.INCOMPLETE, run.code(), run.toString());
        assertTrue(run.err().contains("The fault 'drop produce client other' hit nothing"), run.err());
    }

    /**
     * Followers that fetch nothing for a moment are still in the ISR. If the leader dies then, what it alone has
     * acknowledged is lost, and nothing else.
     */
    @Tag("soak")
    @ParameterizedTest
    @ValueSource(strings = {"1", "all"})
    void whatOnlyTheLeaderHadIsLostWithAcks1(String acks) throws Exception {
        TestCluster.healthy();
        String topic = "witnessed-" + acks;
        TestCluster.createTopic(topic, "--partitions", "1");
        Path file = folder.resolve(topic);
        Cli.Common common = Connection.of("witness", TestCluster.quiet(), event -> {}, List.of());
        WitnessLedger ledger = new WitnessLedger(file, common);
        Upstream cluster = new Upstream(Cli.Common.nodes(common.bootstrapServer), common.client());
        try (WitnessProxy proxy = new WitnessProxy(new InetSocketAddress("localhost", 0), cluster, ledger);
                Producer<String, String> producer = producer(proxy.port(), acks)) {
            for (int n = 0; n < 50; n++) {
                producer.send(new ProducerRecord<>(topic, "before" + n, "")).get();
            }
            int leader = producer.partitionsFor(topic).get(0).leader().id();
            signal("STOP", leader);
            // A fetch that was under way takes the first batch: let that be one record.
            Future<RecordMetadata> first = producer.send(new ProducerRecord<>(topic, "alone", ""));
            if (acks.equals("1")) {
                first.get();
            }
            List<Future<RecordMetadata>> sent = IntStream.range(1, 70)
                    .mapToObj(n -> producer.send(new ProducerRecord<>(topic, "alone" + n, "")))
                    .toList();
            if (acks.equals("1")) {
                for (Future<RecordMetadata> record : sent) {
                    record.get();
                }
            }
            TestCluster.killNode("" + leader, "--force");
            signal("CONT", leader);
            for (int n = 0; n < 30; n++) {
                producer.send(new ProducerRecord<>(topic, "after" + n, "")).get();
            }
        }
        ledger.close();
        TestCluster.healthy();
        DeliveryVerdict verdict = DeliveryCheck.checkWitnessed(common, List.of(file.toFile()), false)
                .get(0);
        Map<String, Object> found = verdict.fields().asMap();
        assertEquals(150, verdict.acknowledged());
        // A fetch that was under way takes the first record that comes, before its follower stops.
        long lost = verdict.count(Anomaly.LOST);
        assertTrue(acks.equals("1") ? lost >= 69 && lost <= 70 : lost == 0, found.toString());
        assertEquals(150 - lost, found.get("read"), "exactly the records that are missing are lost");
    }

    private static Producer<String, String> producer(int port, String acks) {
        Map<String, Object> settings = Map.of("bootstrap.servers", "localhost:" + port, "acks", acks, "linger.ms", 0);
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }

    private static void signal(String name, int allBut) throws Exception {
        for (Map.Entry<Integer, Object> node : TestCluster.pids().entrySet()) {
            if (node.getKey() == allBut) {
                continue;
            }
            assertEquals(
                    0,
                    new ProcessBuilder("kill", "-" + name, "" + node.getValue())
                            .start()
                            .waitFor());
        }
    }

    /** Anything may connect to an open port: it hurts only itself. */
    @Test
    void whoDoesNotSpeakKafkaIsDisconnected() throws Exception {
        Cli.Common common = Connection.of("witness", TestCluster.quiet(), event -> {}, List.of());
        WitnessLedger ledger = new WitnessLedger(folder.resolve("rubbish"), common);
        Upstream cluster = new Upstream(Cli.Common.nodes(common.bootstrapServer), common.client());
        try (WitnessProxy proxy = new WitnessProxy(new InetSocketAddress("localhost", 0), cluster, ledger);
                Producer<String, String> producer = producer(proxy.port(), "all")) {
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
