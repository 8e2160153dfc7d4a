package scripts.common.commandline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static scripts.lib.core.cli.Cli.MISSED;
import static scripts.lib.core.cli.Cli.UNREACHABLE;
import static scripts.lib.core.cli.Cli.USAGE;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import scripts.CreateTopic;
import scripts.FindController;
import scripts.KillNode;
import scripts.PerfTest;
import scripts.ResilientProducer;
import scripts.WatchIsr;
import scripts.common.connection.ReachTest;
import support.Inconclusive;
import support.PlantedBrokers;
import support.TestCluster;
import support.TestCluster.Run;

/**
 * Pins the command lines that the standalone scripts accept and reject. It calls only {@code run(out, err, args)}, so
 * it doesn't depend on their design.
 *
 * <p>Unless a line has an address, it gets that of a server that isn't Kafka. A valid line therefore exits with 10.
 */
@Timeout(120)
class StandaloneCommandLineTest {
    private static final Map<String, TestCluster.Script> SCRIPTS = Map.of(
            "create-topic", CreateTopic::run,
            "perf", PerfTest::run,
            "find-controller", FindController::run,
            "kill-node", KillNode::run,
            "watch-isr", WatchIsr::run,
            "resilient-producer", ResilientProducer::run);

    private static final String PERF = "perf --topic t --num-records 10 --throughput -1 --record-size 10";
    private static final String LOG_LEVEL = "org.slf4j.simpleLogger.defaultLogLevel";

    @TempDir
    static Path directory;

    private static ReachTest.Planted notKafka;
    private static PlantedBrokers brokers;

    @BeforeAll
    static void createServersAndFiles() throws Exception {
        notKafka = new ReachTest.Planted(ReachTest.Kind.STRANGE);
        brokers = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_4, 0);
        brokers.takesTopics = true;

        Files.writeString(directory.resolve("empty"), "");
        Files.writeString(directory.resolve("notes"), "This file belongs to the user.\n");
        Files.writeString(directory.resolve("invalid"), "send.buffer.bytes=many\n");
        Files.writeString(directory.resolve("sasl"), "security.protocol=SASL_PLAINTEXT\n");
    }

    @AfterAll
    static void stopServers() throws Exception {
        notKafka.close();
        brokers.close();
    }

    static List<String> validLines() {
        return List.of(
                "create-topic",
                PERF,
                "find-controller",
                "kill-node 1 --runtime external --dry-run",
                "watch-isr --once",
                "resilient-producer");
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
        create-topic                    | --partitions=1 --replication-factor=1 --replica-assignment=1
        create-topic                    | --if-not-exists --create
        find-controller                 | --long --watch
        kill-node 1 --runtime=external  | --mode=stop --for=1s --restore --no-wait --dry-run --force
        kill-node 1 --runtime=external  | --kill-command=true --start-command=true --data-dir={dir}
        kill-node 1 --kill-command=true | --runtime=external
        watch-isr                       | --once --until=in-sync --internal --interval=1s
        resilient-producer              | --topic=t --rate=1 --count=1 --duration=1s --producers=1
        resilient-producer              | --acks=1 --mode=naive
        resilient-producer              | --send-timeout=1s --ledger={dir}/new --run-id=a --producer-id=a
        """)
    void aRepeatedOptionIsRejected(String line, String options) {
        String common = " --json --events={dir}/new --timeout=1s --command-config={dir}/empty"
                + " --bootstrap-server={not-kafka}";

        for (String option : (options + common).split(" ")) {
            assertRejected(line + " " + option + " " + option, option.split("=")[0]);
        }
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "--topic=, --topic=t",
        "--num-records=0, --num-records=1",
        "--throughput=0, --throughput=1",
        "--producers=0, --producers=1",
        "--keys=-1, --keys=1",
        "--reporting-interval=0, --reporting-interval=1",
        "--transaction-duration-ms=0, --transaction-duration-ms=1",
        "--ledger={dir}, --ledger={dir}/new",
        "--timeout=0, --timeout=1m"
    })
    void theLastValueWinsInPerf(String invalid, String valid) {
        assertAccepted(PERF + " " + invalid + " --e2e " + valid + " --e2e");
        assertRejected(PERF + " " + valid + " --e2e " + invalid, invalid.split("=")[0]);
    }

    @Test
    void onlyPerfAcceptsAbbreviations() {
        assertAccepted("perf --top t --num 10 --thr -1 --record-s 10");
        assertRejected(PERF + " --warm 10", "--warmup-records");
        assertRejected(PERF + " --payload x", "--payload-file --payload-delimiter");

        assertRejected("create-topic --part 1", "--part");
        assertRejected("find-controller --lon", "--lon");
        assertRejected("kill-node 1 --runtime external --dry", "--dry");
        assertRejected("watch-isr --onc", "--onc");
        assertRejected("resilient-producer --cou 1", "--cou");
    }

    /** The warm-up must be shorter than the run, which reveals the parsed value. */
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
        1,000     | 1000
        1_000_000 | 1000000
        1'000     | 1000
        2k        | 2000
        1.5K      | 1500
        1M        | 1000000
        1e6       | 1000000
        010       | 10
        """)
    void aNumberHasSeveralNotations(String notation, long value) {
        String line = PERF + " --num-records " + notation + " --warmup-records ";

        assertAccepted(line + (value - 1));
        assertRejected(line + value, "--warmup-records");
    }

    @ParameterizedTest(name = "{0}")
    @ValueSource(
            strings = {
                "create-topic --partitions 1k",
                "create-topic a --topic a,b --config x=1 b --json --topic c --config y=2 c",
                "find-controller --timeout 90",
                "find-controller --timeout 1h30m",
                "find-controller --timeout 1.5min",
                "kill-node 1 --mode PAUSE 2 --runtime External --for 500ms 3 --dry-run",
                "watch-isr --topic a,b --once --topic c --until UNDER-REPLICATED",
                "resilient-producer --count 1M --rate 1.5k --producers 1e1 --mode NAIVE",
                "resilient-producer --command-property linger.ms=1 retries=1 --rate 1 --command-property batch.size=1",
                PERF + " --throughput 1,000 --keys 1k --warmup-records 1e0 --record-size 16KiB",
                PERF + " --record-key-range 1k --record-size 100-2000:9,10KiB:1 --key-distribution RANGE",
                PERF + " --slo p99=1s,throughput=1 --slo max=1s"
            })
    void aValidLineIsAccepted(String line) {
        assertAccepted(line);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
        perf                                                  | --topic --throughput
        perf --num-records 1 --throughput 1 --record-size 1   | --topic
        perf --topic t --num-records 1 --record-size 1        | --throughput
        perf --topic t --throughput 1 --record-size 1         | --num-records --duration
        perf --topic t --throughput 1 --num-records 1         | --record-size --payload-file --payload-monotonic
        kill-node 1 --runtime external -b {brokers}           | --kill-command
        kill-node 1 --restore --runtime external -b {brokers} | --start-command
        kill-node 1 --kill-command true --for 1s -b {brokers} | --for --start-command
        """)
    void aMissingOptionIsNamed(String line, String names) {
        assertRejected(line, names);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
        create-topic --describe                                                 | --describe
        create-topic --list                                                     | --list
        create-topic --delete                                                   | --delete
        create-topic --alter                                                    | --alter
        create-topic a --topic b                                                | --topic
        create-topic --replica-assignment 1:2 --partitions 8                    | --replica-assignment --partitions
        create-topic --replica-assignment 1:2 --replication-factor 3            | --replication-factor
        create-topic --replica-assignment 1:x                                   | 1:x
        create-topic --partitions 1.000                                         | --partitions
        create-topic --partitions 3000M                                         | --partitions
        create-topic --replication-factor many                                  | --replication-factor
        create-topic --config retention.ms                                      | --config
        find-controller surplus                                                 | surplus
        kill-node 1 --runtime external --mode melt                              | --mode
        kill-node 1 --runtime external --for ever                               | --for
        kill-node 1 --kill-command true --runtime cloud                         | --runtime
        kill-node 1 --kill-command true --mode pause -b {brokers}               | --mode --kill-command
        kill-node --kill-command true -b {brokers}                              | controller
        kill-node node99 --kill-command true -b {brokers}                       | node99
        kill-node owner:t --kill-command true -b {brokers}                      | owner:t
        kill-node leader:absent-0 --kill-command true -b {brokers}              | absent-0
        kill-node leader:t-9 --kill-command true -b {brokers}                   | t-9
        watch-isr --until never                                                 | --until
        watch-isr --interval often                                              | --interval
        resilient-producer --rate 0                                             | --rate
        resilient-producer --rate fast                                          | --rate
        resilient-producer --count 1.5                                          | --count
        resilient-producer --producers 0                                        | --producers
        resilient-producer --mode careful                                       | --mode
        resilient-producer --run-id a/b                                         | --run-id
        resilient-producer --run-id=                                            | --run-id
        resilient-producer --producer-id a/b                                    | --producer-id
        resilient-producer --producer-id=                                       | --producer-id
        resilient-producer --command-property linger.ms                         | linger.ms
        resilient-producer --topic t --acks 7 -b {brokers}                      | acks
        resilient-producer --topic t --acks 1 --ledger {dir}/notes -b {brokers} | --ledger
        """)
    void anInvalidLineIsRejected(String line, String names) {
        assertRejected(line, names);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
        --duration 1s                                              | --num-records --duration
        --num-records 100.000                                      | --num-records
        --warmup-records -1                                        | --warmup-records
        --payload-monotonic                                        | --record-size --payload-monotonic
        --payload-file {dir}/notes                                 | --record-size --payload-file
        --record-size 0                                            | --record-size
        --record-size 9-1                                          | --record-size
        --record-size big                                          | --record-size
        --record-key-range 5                                       | --key-distribution --record-key-range
        --key-distribution range                                   | --key-distribution --record-key-range
        --key-distribution range --record-key-range 0              | --record-key-range
        --key-distribution range --record-key-range 5 --keys 5     | --keys --key-distribution
        --start-at 2000-01-01T00:00Z                               | --start-at
        --start-at noon                                            | --start-at
        --topic a,b --ledger {dir}/new                             | --ledger --topic
        --slo fast                                                 | --slo
        --slo e2e-max=1s --slo max=1s                              | --slo --e2e
        --slo response-p99=1s                                      | --slo --throughput
        --producer-props acks=1 --command-property acks=1          | --producer-props --command-property
        --command-property linger.ms --command-property acks=1     | linger.ms
        --producer.config {dir}/absent                             | absent
        --hdr-log {dir}/notes                                      | --hdr-log
        --ledger {dir}/notes                                       | --ledger
        """)
    void perfRejectsInvalidOptions(String options, String names) {
        assertRejected(PERF + " " + options, names);
    }

    @ParameterizedTest
    @ValueSource(strings = {"absent", "empty"})
    void perfRejectsAnUnusablePayloadFile(String name) {
        assertRejected(
                "perf --topic t --num-records 1 --throughput 1 -b {brokers} --payload-file {dir}/" + name,
                "--payload-file");
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("validLines")
    void theConnectionOptionsAreValidated(String line) {
        assertRejected(line + " --timeout soon", "--timeout");
        assertRejected(line + " --timeout", "--timeout");
        assertRejected(line + " --bootstrap-server localhost:99999", "localhost:99999");
        assertRejected(line + " --command-config {dir}/absent", "absent");
        assertRejected(line + " --command-config {dir}/invalid -b {brokers}", "send.buffer.bytes");
        assertRejected(line + " --command-config {dir}/sasl -b {brokers}", "sasl.jaas.config");
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("validLines")
    void verboseAddsAStackTrace(String line) {
        Pattern stackFrame = Pattern.compile("at scripts\\.");
        assertFalse(stackFrame.matcher(run(line).exits(UNREACHABLE).err()).find());

        try {
            for (String option : List.of("-v", "--verbose")) {
                Run run = run(line + " " + option).exits(UNREACHABLE);
                assertTrue(stackFrame.matcher(run.err()).find(), run.toString());
            }
        } finally {
            // The option changes the log level of the whole JVM.
            System.setProperty(LOG_LEVEL, "off");
        }
    }

    @Tag("slow")
    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "create-topic new --partitions 3, topic, 0",
        "find-controller, controller, 0",
        "kill-node 1 --kill-command true --force --timeout 3s, fault, 15",
        "kill-node 1 --restore --start-command true --no-wait, restored, 0"
    })
    void eventsAreWrittenToAFile(String line, String type, int exitCode) throws Exception {
        run(line + " -b {brokers} --events {dir}/" + type).exits(exitCode);

        var events = TestCluster.events(Files.readAllLines(directory.resolve(type)));
        assertEquals(1, TestCluster.ofType(events, type).size(), events.toString());
    }

    @Test
    void createTopicFailsIfTheReplicasDoNotCatchUp() throws Exception {
        try (PlantedBrokers lagging = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_4, 0)) {
            lagging.takesTopics = true;
            lagging.isr = List.of(1, 2);
            String line = "create-topic new --partitions 3 --if-not-exists -b " + lagging.address();

            Run run = Inconclusive.ask("lagging replicas", Duration.ofSeconds(1), timeout -> {
                Run answer = run(line + " --timeout " + timeout.toMillis() + "ms");
                Inconclusive.throwIf(answer.code() == UNREACHABLE, "the timeout expired before the first response");
                return answer;
            });

            run.exits(MISSED);
        }
    }

    private static void assertAccepted(String line) {
        Run run = run(line);
        assertEquals(UNREACHABLE, run.code(), line + "\n" + run);
    }

    /** @param names the options or values that the error must mention, separated by spaces */
    private static void assertRejected(String line, String names) {
        Run run = run(line);

        assertEquals(USAGE, run.code(), line + "\n" + run);
        assertEquals("", run.out(), line);
        for (String name : names.split(" ")) {
            assertTrue(run.err().contains(name), "The error doesn't mention " + name + ": " + line + "\n" + run);
        }
    }

    private static Run run(String line) {
        List<String> words = new ArrayList<>(List.of(line.split(" ")));
        TestCluster.Script script = SCRIPTS.get(words.remove(0));
        if (!words.contains("-b") && !line.contains("--bootstrap-server")) {
            words.addAll(0, List.of("-b", "{not-kafka}"));
        }

        words.replaceAll(word -> word.replace("{not-kafka}", notKafka.address())
                .replace("{brokers}", brokers.address())
                .replace("{dir}", directory.toString()));
        return TestCluster.run(script, words.toArray(String[]::new));
    }
}
