package scripts.checkdelivery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.CheckDelivery;
import scripts.Witness;
import scripts.lib.core.cli.Cli;
import support.TestCluster;

/** Runs typical Python clients against a cluster, and compares the records that they report with the log. */
@Tag("records")
class ReportedRecordsClusterTest {
    private static final String TOPIC = "said";

    /** The exit code of a process that was killed with SIGKILL. */
    private static final int KILLED = 137;

    /** Reports each record when it is acknowledged, and flushes before it exits. */
    private static final String CORRECT_PRODUCER = """
        import os
        from confluent_kafka import Producer
        producer = Producer({'bootstrap.servers': os.environ['KAFKA_BOOTSTRAP']})
        def note(error, message):
            if not error: print('order', message.key().decode(), 'stored')
        for n in range(80):
            producer.produce('said', key='a%d' % n, value='an order', on_delivery=note)
            producer.poll(0)
        producer.flush()
        """;

    /** Reports each record as soon as the library has buffered it, and exits without flushing. */
    private static final String UNFLUSHED_PRODUCER = """
        import os
        from confluent_kafka import Producer
        producer = Producer({'bootstrap.servers': os.environ['KAFKA_BOOTSTRAP'], 'linger.ms': 5000})
        for n in range(20):
            producer.produce('said', key='b%d' % n, value='an order')
            print('order b%d stored' % n)
        os._exit(0)
        """;

    /** Kills itself at the 50th record, in the middle of a polled batch. COMMITS sets when it commits a batch. */
    private static final String CRASHING_CONSUMER = """
        import os, signal, time
        from confluent_kafka import Consumer
        consumer = Consumer({'bootstrap.servers': os.environ['KAFKA_BOOTSTRAP'], 'group.id': 'COMMITS',
            'auto.offset.reset': 'earliest', 'enable.auto.commit': False})
        consumer.subscribe(['said'])
        done = 0
        while True:
            records = consumer.consume(20, timeout=1)
            if 'COMMITS' == 'first' and records: consumer.commit(asynchronous=False)
            for record in records:
                done += 1
                time.sleep(0.005)
                if done == 50: os.kill(os.getpid(), signal.SIGKILL)
                print('done', record.key().decode())
            if 'COMMITS' == 'last' and records: consumer.commit(asynchronous=False)
        """;

    /** Copies 20 records without committing them. Then it starts again, and copies and commits all 80. */
    private static final String REPEATING_RELAY = """
        import os
        from confluent_kafka import Consumer, Producer
        cluster = {'bootstrap.servers': os.environ['KAFKA_BOOTSTRAP']}
        for count in 20, 80:
            producer = Producer(cluster)
            consumer = Consumer({**cluster, 'group.id': 'relay', 'auto.offset.reset': 'earliest',
                'enable.auto.commit': False})
            consumer.subscribe(['said'])
            for record in consumer.consume(count, timeout=60):
                producer.produce('said-relayed', key=record.key(), value=record.value())
                print('done', record.key().decode())
            producer.flush()
            if count == 80: consumer.commit(asynchronous=False)
            consumer.close()
        """;

    @TempDir
    static Path directory;

    @BeforeAll
    static void produceRecords() throws Exception {
        TestCluster.healthy();
        assumeTrue(
                Files.isDirectory(Path.of("/usr/lib/python3/dist-packages/confluent_kafka")),
                "python3-confluent-kafka is not installed");

        TestCluster.createTopic(TOPIC, "--partitions", "3");
        Map<String, Object> verdict = runThroughWitness(Cli.OK, "--stored", "order (\\S+) stored", CORRECT_PRODUCER);
        assertEquals(List.of("pass", 80), List.of(verdict.get("verdict"), verdict.get("said")));
    }

    private static Map<String, Object> runThroughWitness(
            int expectedExitCode, String option, String pattern, String program) throws Exception {
        String[] args = {"--json", TestCluster.PATIENT, option, pattern, "--", "/usr/bin/python3", "-c", program};
        return TestCluster.run(Witness::run, args).exits(expectedExitCode).event("said-verdict");
    }

    @Test
    void reportsRecordsThatWereNeverSent() throws Exception {
        Map<String, Object> verdict =
                runThroughWitness(Cli.ANOMALY, "--stored", "order (\\S+) stored", UNFLUSHED_PRODUCER);

        assertEquals(20, verdict.get("saidNotStored"), verdict.toString());
    }

    @Test
    void failsConsumerThatCommitsBeforeProcessing() throws Exception {
        Map<String, Object> verdict = runThroughWitness(
                Cli.ANOMALY, "--processed", "done (\\S+)", CRASHING_CONSUMER.replace("COMMITS", "first"));

        assertTrue((int) verdict.get("committedNotProcessed") > 0, verdict.toString());
    }

    @Test
    void passesConsumerThatCommitsAfterProcessing() throws Exception {
        Map<String, Object> verdict =
                runThroughWitness(KILLED, "--processed", "done (\\S+)", CRASHING_CONSUMER.replace("COMMITS", "last"));

        assertEquals("pass", verdict.get("verdict"), verdict.toString());
    }

    @Test
    void endsWithTheOverallVerdictOfARelayThatClaimsExactlyOnce() throws Exception {
        TestCluster.createTopic("said-relayed", "--partitions", "1");
        String[] args = {
            "--guarantee=exactly-once", "--processed", "done (\\S+)", "--", "/usr/bin/python3", "-c", REPEATING_RELAY
        };

        List<String> lines = TestCluster.run(Witness::run, args)
                .exits(Cli.ANOMALY)
                .out()
                .lines()
                .toList();

        assertEquals(
                "FAIL: said-relayed contains duplicates (100 acknowledged records); 20 duplicate records were found; 1"
                        + " other check failed; some traffic wasn't checked.",
                lines.get(lines.size() - 1));
        assertEquals("The program's input wasn't compared with its output.", lines.get(lines.size() - 2));
    }

    @Test
    void isIncompleteIfProgramCommitsNothing() throws Exception {
        String producer = CORRECT_PRODUCER.replace("'said'", "'said-other'").replace("range(80)", "range(1)");
        TestCluster.createTopic("said-other", "--partitions", "1");

        Map<String, Object> verdict = runThroughWitness(Cli.INCOMPLETE, "--processed", "done (\\S+)", producer);

        assertTrue(verdict.get("incomplete").toString().contains("no group committed"), verdict.toString());
    }

    @Test
    void checksLogFileAfterTheRun() throws Exception {
        Path log = Files.writeString(directory.resolve("app.log"), "order a1 stored\norder nowhere stored\n");
        String since = "--since=1970-01-01T00:00Z";
        String[] args = {"" + log, "--topic", TOPIC, "--stored", "order (\\S+) stored", since, TestCluster.PATIENT};

        TestCluster.Run run = TestCluster.run(CheckDelivery::run, args).exits(Cli.ANOMALY);

        assertTrue(
                run.out()
                        .endsWith(
                                "FAIL: the program reported 2 distinct IDs as stored; 1 reported ID isn't in said.\n"),
                run.out());
    }
}
