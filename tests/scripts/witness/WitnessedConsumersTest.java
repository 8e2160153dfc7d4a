package scripts.witness;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import scripts.Witness;
import scripts.lib.core.cli.Cli;
import support.TestCluster;
import support.ThirdPartyClients;

/** Tests that the witness proxy finds exactly the records that unmodified consumers in other languages skip. */
@Tag("records")
class WitnessedConsumersTest {
    private static final int RECORDS = 300;

    private static final String KAFKA_PYTHON_SCRIPT = """
        import os
        from kafka import KafkaConsumer
        consumer = KafkaConsumer('delivered', bootstrap_servers=os.environ['KAFKA_BOOTSTRAP'], group_id='kafka-python',
                                 auto_offset_reset='earliest')
        for n, record in enumerate(consumer, 1):
            if n == 300: break
        consumer.close()
        """;

    /** The second consumer seeks to the end of the log instead of resuming at the committed offset. */
    private static final String SEEK_TO_END_SCRIPT = """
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

    private static final String KAFKAJS_SCRIPT = """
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
    static Path directory;

    @BeforeAll
    static void createTopicsAndRecords() throws Exception {
        TestCluster.healthy();
        TestCluster.createTopic("delivered", "--partitions", "3");
        TestCluster.createTopic("reset", "--partitions", "1");
        TestCluster.createTopic("restored", "--partitions", "1");

        Map<String, Object> config = Map.of("bootstrap.servers", Cli.Common.LAB_NODES);
        try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            for (int i = 0; i < RECORDS; i++) {
                producer.send(new ProducerRecord<>("delivered", i % 3, null, "" + i));
            }
        }
    }

    static Stream<List<String>> consumers() {
        String kcat = "kcat -C -b {bootstrap} -e -X auto.offset.reset=earliest -G kcat delivered";
        return Stream.of(List.of(kcat.split(" ")), List.of("/usr/bin/python3", "-c", KAFKA_PYTHON_SCRIPT));
    }

    @ParameterizedTest
    @MethodSource("consumers")
    void consumerThatCommitsOnlyDeliveredRecordsPasses(List<String> consumer) throws Exception {
        assumeInstalled(consumer);

        Map<String, Object> verdict = runThroughWitness(Cli.OK, consumer);

        assertEquals(List.of("pass", RECORDS, 0), fieldValues(verdict, "verdict", "committed", "deliveredTwice"));
    }

    @ParameterizedTest
    @CsvSource({"true, 0", "false, 14"})
    void readsWithoutACommitPassOnlyBesideCheckedWrites(boolean writes, int exitCode) throws Exception {
        assumeInstalled(List.of("kcat", "-V"));
        String reads = "kcat -C -b {bootstrap} -e -q -t delivered -c 1";
        String program = reads + (writes ? " | kcat -P -b {bootstrap} -t restored" : "");

        TestCluster.Run run = TestCluster.run(Witness::run, "--json", "--", "sh", "-c", program);

        assertEquals(exitCode, run.code(), run.toString());
        assertEquals(
                "reads",
                TestCluster.ofType(run.events(), "unchecked").getFirst().get("kind"));
    }

    @Test
    void reportsTheOffsetsThatASeekSkipped() throws Exception {
        List<String> program = List.of("/usr/bin/python3", "-c", SEEK_TO_END_SCRIPT);
        assumeInstalled(program);

        Map<String, Object> verdict = runThroughWitness(Cli.ANOMALY, program);

        int committed = (int) verdict.get("committed");
        assertTrue(committed > 150, verdict.toString());

        // The group received only the first 100 records and the last one.
        assertEquals(List.of("fail", committed - 101, 0), fieldValues(verdict, "verdict", "skipped", "ahead"));
        List<?> examples = (List<?>) verdict.get("examples");
        assertEquals(100, ((Map<?, ?>) examples.get(0)).get("offset"));
    }

    @Tag("soak") // Repeats the check of kcat and kafka-python with a client from npm.
    @Test
    void checksAnUnmodifiedKafkaJsConsumer() throws Exception {
        TestCluster.createTopic("of-kafkajs", "--partitions", "3");
        ThirdPartyClients.installKafkaJs(directory);
        Path program = Files.writeString(directory.resolve("app.js"), KAFKAJS_SCRIPT);

        Map<String, Object> verdict = runThroughWitness(Cli.OK, List.of("node", "" + program));

        assertEquals(List.of("pass", RECORDS), fieldValues(verdict, "verdict", "committed"));
    }

    private static List<Object> fieldValues(Map<String, Object> verdict, String... names) {
        return Stream.of(names).map(verdict::get).toList();
    }

    /** Runs a program through the proxy, and returns the verdict on its consumers. */
    private static Map<String, Object> runThroughWitness(int expectedExitCode, List<String> program) throws Exception {
        String[] args =
                Stream.concat(Stream.of("--json", "--"), program.stream()).toArray(String[]::new);
        TestCluster.Run run = TestCluster.run(Witness::run, args);
        assertEquals(expectedExitCode, run.code(), run.toString());
        return TestCluster.ofType(run.events(), "consumer-verdict").get(0);
    }

    private static void assumeInstalled(List<String> program) throws Exception {
        Optional<String> pythonImport = program.get(program.size() - 1)
                .lines()
                .filter(line -> line.startsWith("from "))
                .findFirst();
        String argument = pythonImport.map(line -> "-c" + line).orElse("-V");
        List<String> checkCommand = List.of(program.get(0), argument);

        assumeTrue(
                succeeds(checkCommand.toArray(String[]::new)),
                checkCommand + " failed. Install Debian's kcat, python3-kafka and python3-confluent-kafka.");
    }

    private static boolean succeeds(String... command) throws Exception {
        try {
            Process process =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            process.getInputStream().readAllBytes();
            return process.waitFor() == 0;
        } catch (IOException notInstalled) {
            return false;
        }
    }
}
