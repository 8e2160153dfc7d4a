package scripts.common.commandline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import org.apache.kafka.clients.producer.Producer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.CreateTopic;
import scripts.KillNode;
import scripts.lib.core.cli.Cli;
import scripts.lib.steps.perftest.Connector;
import scripts.lib.steps.perftest.TestLoads;
import support.KnownServer;
import support.PlantedBrokers;
import support.Terminal;
import support.TestCluster;

/** Tests that commands which change a shared cluster warn about the effect on its other users. */
class SharedClusterWarningsTest {
    private static final String BLOCKED_WRITES_WARNING = ". Writes with acks=all stop in 1 topic: t. ";

    private PlantedBrokers brokers;

    @BeforeEach
    void startBrokers() throws Exception {
        brokers = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_3_9, 0);
    }

    @AfterEach
    void stopBrokers() throws Exception {
        brokers.close();
    }

    private TestCluster.Run kill(String... args) {
        return TestCluster.run(KillNode::run, TestCluster.with(args, "-b", brokers.address()));
    }

    @Tag("slow")
    @Test
    void warnsAboutBlockedTopicsBeforeKillingNode() {
        assertFalse(
                kill("3", "--kill-command", "true", "--dry-run").err().contains("stop"),
                "two in-sync replicas are enough");

        brokers.minInSync = 3;
        for (String option : List.of("--dry-run", "--force")) {
            TestCluster.Run run = kill("3", option, "--kill-command", "true", "--timeout=3s");
            assertEquals(option.equals("--force") ? Cli.MISSED : Cli.OK, run.code(), run.toString());
            assertTrue(run.err().contains("3 fall under min ISR and 0 go offline" + BLOCKED_WRITES_WARNING), run.err());
        }
    }

    @Test
    void allowsCancellingKillInTerminal(@TempDir Path directory) throws Exception {
        brokers.minInSync = 3;
        Path killMarker = directory.resolve("harm");
        String[] args = {"3", "--kill-command", "touch " + killMarker, "-b", brokers.address()};

        try (Terminal terminal = Terminal.of(200, "A=b", "", KillNode.class, args)) {
            terminal.await("the countdown", text -> text.contains("Press Ctrl-C within 5 s"));
            terminal.keys("C-c");
            terminal.await("the exit code", text -> text.contains("EXIT 130"));
            assertTrue(
                    terminal.text().replaceAll("\\s+", " ").contains(BLOCKED_WRITES_WARNING.strip()), terminal.text());
        }

        assertFalse(Files.exists(killMarker));
    }

    /** Before Kafka 4.0, a stopped broker isn't listed at all, so it looks like a broker that never existed. */
    @Test
    void distinguishesStoppedBrokerFromUnknownNode() {
        brokers.isThirdDown = true;

        TestCluster.Run down = kill("kafka03", "--kill-command", "true");
        assertEquals(Cli.FAILED, down.code(), down.toString());
        assertTrue(
                down.err()
                        .contains("doesn't list node kafka03, although replicas are assigned to it. The node is down"),
                down.err());

        TestCluster.Run unknown = kill("33", "--kill-command", "true");
        assertEquals(Cli.USAGE, unknown.code(), unknown.toString());
        assertTrue(unknown.err().contains("There is no node '33'"), unknown.err());
    }

    private String deleteCommand(String topic) {
        return "kafka-topics.sh --bootstrap-server " + brokers.address() + " --delete --topic " + topic + "\n";
    }

    @Test
    void printsDeleteCommandOnlyForDefaultTopic() {
        brokers.takesTopics = true;
        String[] options = {"-b", brokers.address(), "--partitions", "3"};

        TestCluster.Run defaultTopic = TestCluster.run(CreateTopic::run, options);
        assertEquals(Cli.OK, defaultTopic.code(), defaultTopic.toString());
        assertTrue(defaultTopic.err().endsWith(deleteCommand("test_topic")), defaultTopic.err());

        TestCluster.Run explicitTopic = TestCluster.run(CreateTopic::run, TestCluster.with(options, "orders"));
        assertEquals(
                List.of(Cli.OK, 1L),
                List.of(explicitTopic.code(), explicitTopic.err().lines().count()),
                explicitTopic.toString());
    }

    @Test
    void warnsAboutAutoCreatedTopicAndPrintsDeleteCommand() {
        Connector perf = new Connector() {
            @Override
            public Producer<byte[], byte[]> producer(Properties properties) {
                return new KnownServer(1_000, 0);
            }
        };
        String[] loadOptions = {
            "--num-records", "10", "--record-size", "10", "--throughput", "-1", "-b", brokers.address()
        };

        TestCluster.Run run = TestCluster.run(
                (out, err, args) -> TestLoads.run(perf, out, err, args),
                TestCluster.with(loadOptions, "--topic", "ordrs"));

        assertEquals(Cli.OK, run.code(), run.toString());
        assertTrue(run.err().contains("Topic ordrs does not exist, so the brokers will create it"), run.err());
        assertTrue(run.err().contains(deleteCommand("ordrs")), run.err());
    }
}
