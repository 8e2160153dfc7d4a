package scripts.common.commandline;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.CreateTopic;
import scripts.KillNode;
import scripts.ResilientProducer;
import scripts.WatchIsr;
import scripts.Witness;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.events.Event;
import scripts.lib.steps.perftest.PayloadFile;
import support.PlantedBrokers;
import support.TestCluster;

/** Tests how the scripts treat mistakes and dry runs. The mock brokers start with the topic "t". */
@Isolated("It replaces System.in.")
class MistakenCommandTest {
    private PlantedBrokers brokers;

    @BeforeEach
    void startBrokers() throws Exception {
        brokers = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_4, 0);
        brokers.takesTopics = true;
    }

    @AfterEach
    void stopBrokers() throws Exception {
        brokers.close();
    }

    private TestCluster.Run run(TestCluster.Script script, String arguments) {
        return TestCluster.run(script, TestCluster.with(arguments.split(" ", -1), "-b", brokers.address()));
    }

    private static void assertSays(String expected, TestCluster.Run run) {
        assertTrue(run.err().contains(expected), run.toString());
    }

    @ParameterizedTest
    @CsvSource({
        "a --config retention.ms=1 cleanup.policy=compact, Repeat --config",
        "a @no-such-file, no-such-file can't be read",
        "a \u2013partitions 3, typographic dash",
        "a --partitions 0, --partitions must be at least 1",
        "a --replication-factor -2, --replication-factor must be at least 1",
        "a --replication-factor 0, --replication-factor must be at least 1",
        "a --partitons 3, Did you mean --partitions?"
    })
    void aMistakeCreatesNoTopic(String arguments, String advice) {
        assertSays(advice, run(CreateTopic::run, arguments).exits(Cli.USAGE));
        assertEquals(Set.of("t"), brokers.topics);
    }

    @Test
    void aRepeatedTopicKeepsItsColumn() {
        String table = run(CreateTopic::run, "a a --partitions 3").exits(Cli.OK).out();

        assertTrue(table.startsWith("TOPIC  PARTITION"), table);
    }

    @Test
    void anEmptyListOfTopicsIsNotTheDefaultTopic(@TempDir Path directory) throws Exception {
        Path empty = Files.writeString(directory.resolve("topics"), "# none\n");

        TestCluster.run(CreateTopic::run, "@" + empty, "-b", brokers.address()).exits(Cli.USAGE);
        assertEquals(
                Cli.USAGE,
                TestCluster.child(CreateTopic.class, "-", "-b", brokers.address())
                        .awaitExit());
        assertEquals(Set.of("t"), brokers.topics);
    }

    @Test
    void aDashReadsTheTopicsFromStdin() {
        InputStream stdin = System.in;
        System.setIn(new ByteArrayInputStream("a\nb\n".getBytes(UTF_8)));
        try {
            run(CreateTopic::run, "- --partitions 3").exits(Cli.OK);
        } finally {
            System.setIn(stdin);
        }

        assertEquals(Set.of("t", "a", "b"), brokers.topics);
    }

    @Test
    void theWitnessReportsAFailedProgramAndAnUnusedFaultToJUnit(@TempDir Path directory) throws Exception {
        Path junit = directory.resolve("junit.xml");

        TestCluster.run(
                Witness::run,
                "-b",
                brokers.address(),
                "--fault=swallow produce each 10th",
                "--junit=" + junit,
                "--",
                "false");

        String xml = Files.readString(junit);
        assertTrue(xml.contains("the program exited with code 1"), xml);
        assertTrue(xml.contains("never triggered"), xml);
    }

    @Test
    void aDryRunShowsTheBrokersDefaultsAndCreatesNothing() throws Exception {
        var plan = run(CreateTopic::run, "a --partitions -1 --replication-factor -1 --dry-run --json")
                .exits(Cli.OK)
                .event("topic-plan");

        assertEquals(
                List.of(3, 1, false),
                List.of(plan.get("partitions"), plan.get("replicationFactor"), plan.get("exists")));
        assertSays("already exists", run(CreateTopic::run, "t --dry-run").exits(Cli.FAILED));
        assertEquals(Set.of("t"), brokers.topics);
    }

    @ParameterizedTest
    @CsvSource({
        "POLICY_VIOLATION, 3, 'topics a, b: Its reason.'",
        "INVALID_REPLICATION_FACTOR, 3, topic a: Its reason.",
        "INVALID_REPLICATION_FACTOR, 4, Use --replication-factor 3"
    })
    void aRefusalKeepsKafkasReason(Errors error, int factor, String expected) {
        brokers.takesTopics = false;
        brokers.creationError = new ApiError(error, "Its reason.");

        assertSays(
                expected,
                run(CreateTopic::run, "a b --replication-factor " + factor).exits(Cli.FAILED));
    }

    @Tag("slow")
    @Test
    void aTimeoutHidesNoRejection() {
        brokers.isr = List.of(1, 2);

        TestCluster.Run run = run(CreateTopic::run, "a bad/name --timeout 4s").exits(Cli.MISSED);

        assertSays("Topic a still isn't in sync", run);
        assertSays("bad/name", run);
    }

    @Test
    void adviceKeepsTheConnection(@TempDir Path directory) throws Exception {
        String file = Files.createFile(directory.resolve("client.properties")).toString();
        String advice = "create-topic -b " + brokers.address() + " --command-config " + file + " typo";

        assertSays(advice, run(ResilientProducer::run, "--topic typo --command-config " + file));
        assertSays(
                advice,
                TestCluster.run(
                        ResilientProducer::run,
                        "--topic=typo",
                        "--command-config=" + file,
                        "--command-property",
                        "bootstrap.servers=" + brokers.address()));
    }

    @Test
    void choicesAreListedAsUsersTypeThem() {
        assertSays(
                "[resilient, naive]",
                run(ResilientProducer::run, "--mode clever").exits(Cli.USAGE));
        assertSays(
                "[in-sync, under-replicated, offline, no-quorum]",
                run(WatchIsr::run, "--until noon").exits(Cli.USAGE));
    }

    @Test
    void aNegativeCountIsRejected() {
        assertSays(
                "--count", run(ResilientProducer::run, "--topic t --count -1").exits(Cli.USAGE));
    }

    @Test
    void aDryRunOfAKillPrintsItsForecastAsJson() throws Exception {
        Event forecast = new Event(run(KillNode::run, "1 2 --runtime external --dry-run --json")
                .exits(Cli.REFUSED)
                .event("forecast"));

        assertEquals(true, forecast.value("refused"));
        assertEquals(
                List.of("no-leader", "no-leader", "under-min-isr"),
                forecast.objects("partitionFaults").stream()
                        .map(fault -> fault.text("state"))
                        .toList());
    }

    @Tag("slow")
    @Test
    void aKillCommandWithoutAnEffectIsNoticed() {
        assertSays(
                "Nothing shows that the kill command has affected node 3 (kafka03)",
                run(KillNode::run, "3 --kill-command true --timeout 3s").exits(Cli.MISSED));
    }

    @ParameterizedTest
    @CsvSource({"aRbRcR, 3", "aRNbRN, 2", "aRbNcN, 2"})
    void aPayloadFileMayHaveAnyLineEnding(String text, int records, @TempDir Path directory) throws Exception {
        Path file = Files.writeString(
                directory.resolve("payloads"), text.replace("R", "\r").replace("N", "\n"));

        assertEquals(records, PayloadFile.readPayloads(file, PayloadFile.LINE_BREAK).length);
    }
}
