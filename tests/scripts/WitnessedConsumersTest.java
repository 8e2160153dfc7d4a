package scripts;

import static org.junit.jupiter.api.Assertions.*;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.*;
import java.util.*;
import java.util.stream.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import scripts.lib.core.cli.Cli;
import support.TestCluster;

/** Consumers in any language, as they are, read through a witness: what their group skipped is found, and only that. */
@Order(63)
@Tag("records")
class WitnessedConsumersTest {
    private static final int RECORDS = 300;

    private static final String KAFKA_PYTHON = """
        import os
        from kafka import KafkaConsumer
        consumer = KafkaConsumer('delivered', bootstrap_servers=os.environ['KAFKA_BOOTSTRAP'], group_id='kafka-python',
                                 auto_offset_reset='earliest')
        for n, record in enumerate(consumer, 1):
            if n == 300: break
        consumer.close()
        """;

    /** Begins at the log's end when it comes back, and not where its group was. */
    private static final String CONFLUENT = """
        import os
        from confluent_kafka import Consumer, OFFSET_END, Producer
        servers = {'bootstrap.servers': os.environ['KAFKA_BOOTSTRAP']}

        def consumer(**subscription):
            consumer = Consumer({**servers, 'group.id': 'confluent', 'auto.offset.reset': 'earliest'})
            consumer.subscribe(['reset'], **subscription)
            return consumer

        def go_to_end(consumer, partitions):
            for partition in partitions: partition.offset = OFFSET_END
            consumer.assign(partitions)

        producer = Producer(servers)
        def produce(records):
            for n in range(records): producer.produce('reset', value=str(n))
            producer.flush()

        produce(100)
        first = consumer()
        while first.poll(60).offset() < 99: pass
        first.close()
        produce(50)
        second = consumer(on_assign=go_to_end)
        while not second.poll(0.5): produce(1)
        second.close()
        """;

    private static final String KAFKAJS = """
        const { Kafka, logLevel } = require('kafkajs');
        const kafka = new Kafka({ brokers: [process.env.KAFKA_BOOTSTRAP], logLevel: logLevel.NOTHING });
        const consumer = kafka.consumer({ groupId: 'kafkajs' });
        let read = 0;
        async function main() {
          const producer = kafka.producer();
          await producer.connect();
          const messages = Array.from({ length: 300 }, (none, n) => ({ value: `${n}` }));
          await producer.send({ topic: 'of-kafkajs', messages });
          await producer.disconnect();
          await consumer.connect();
          await consumer.subscribe({ topic: 'of-kafkajs', fromBeginning: true });
          await consumer.run({ eachMessage: async () => { if (++read === 300) setTimeout(end, 0); } });
        }
        async function end() {
          await consumer.stop();
          await consumer.disconnect();
        }
        main();
        """;

    @TempDir
    static Path folder;

    @BeforeAll
    static void records() throws Exception {
        TestCluster.healthy();
        TestCluster.createTopic("delivered", "--partitions", "3");
        TestCluster.createTopic("reset", "--partitions", "1");
        Map<String, Object> servers = Map.of("bootstrap.servers", Cli.Common.LAB_NODES);
        try (var producer = new KafkaProducer<>(servers, new StringSerializer(), new StringSerializer())) {
            for (int n = 0; n < RECORDS; n++) {
                producer.send(new ProducerRecord<>("delivered", n % 3, null, "" + n));
            }
        }
    }

    static Stream<List<String>> consumers() {
        String kcat = "kcat -C -b {bootstrap} -e -X auto.offset.reset=earliest -G kcat delivered";
        return Stream.of(List.of(kcat.split(" ")), List.of("/usr/bin/python3", "-c", KAFKA_PYTHON));
    }

    @ParameterizedTest
    @MethodSource("consumers")
    void aConsumerThatWasDeliveredWhatItCommittedPasses(List<String> consumer) throws Exception {
        requireInstalled(consumer);
        Map<String, Object> verdict = verdict(0, consumer);
        assertEquals(List.of("pass", RECORDS, 0), values(verdict, "verdict", "committed", "deliveredTwice"));
    }

    @Test
    void whatAResetOfThePositionSkippedIsFoundByOffset() throws Exception {
        List<String> program = List.of("/usr/bin/python3", "-c", CONFLUENT);
        requireInstalled(program);
        Map<String, Object> verdict = verdict(13, program);
        int committed = (int) verdict.get("committed");
        assertTrue(committed > 150, verdict.toString());
        // All but the first hundred, and the last record, which it was delivered and then committed.
        assertEquals(List.of("fail", committed - 101, 0), values(verdict, "verdict", "skipped", "ahead"));
        List<?> examples = (List<?>) verdict.get("examples");
        assertEquals(100, ((Map<?, ?>) examples.get(0)).get("offset"));
    }

    @Tag("soak")
    @Test
    void kafkajsIsJudgedAsItIs() throws Exception {
        TestCluster.createTopic("of-kafkajs", "--partitions", "3");
        String[] install = {"npm", "install", "--prefer-offline", "--no-audit", "--prefix", "" + folder, "kafkajs"};
        assumeTrue(succeeds(install), "npm cannot install kafkajs");
        Path program = Files.writeString(folder.resolve("app.js"), KAFKAJS);
        Map<String, Object> verdict = verdict(0, List.of("node", "" + program));
        assertEquals(List.of("pass", RECORDS), values(verdict, "verdict", "committed"));
    }

    private static List<Object> values(Map<String, Object> verdict, String... names) {
        return Stream.of(names).map(verdict::get).toList();
    }

    /** Runs a program through a witness, and returns what is said of its consumers. */
    private static Map<String, Object> verdict(int code, List<String> program) throws Exception {
        String[] args =
                Stream.concat(Stream.of("--json", "--"), program.stream()).toArray(String[]::new);
        TestCluster.Run run = TestCluster.run(Witness::run, args);
        assertEquals(code, run.code(), run.toString());
        return TestCluster.ofType(run.events(), "consumer-verdict").get(0);
    }

    private static void requireInstalled(List<String> program) throws Exception {
        List<String> probe = new ArrayList<>(List.of(program.get(0), "-V"));
        Optional<String> needed = program.get(program.size() - 1)
                .lines()
                .filter(line -> line.startsWith("from "))
                .findFirst();
        needed.ifPresent(line -> probe.replaceAll(word -> word.equals("-V") ? "-c" + line : word));
        assumeTrue(
                succeeds(probe.toArray(String[]::new)),
                probe + " fails: Debian's kcat, python3-kafka, python3-confluent-kafka");
    }

    private static boolean succeeds(String... command) throws Exception {
        try {
            Process process =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            process.getInputStream().readAllBytes();
            return process.waitFor() == 0;
        } catch (IOException notThere) {
            return false;
        }
    }
}
