package scripts.common.commandline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.CreateTopic;
import scripts.PerfTest;
import scripts.lib.core.cli.Cli;
import support.ChildArchive;
import support.PlantedBrokers;
import support.TestCluster;

/** Tests commands that are pasted from a lab that uses Apache Kafka's tools inside Docker. */
class PastedCommandsTest {
    private static final String DOCKER_NODES = "kafka01:9092,kafka02:9092,kafka03:9092";
    private static final String UNKNOWN_HOSTS =
            "Cannot connect to Kafka at " + DOCKER_NODES + ": the host name is unknown.\n";

    @TempDir
    Path home;

    @Test
    void createTopicAcceptsTheOptionsOfKafkaTopics() throws Exception {
        try (PlantedBrokers brokers = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_4, 0)) {
            brokers.takesTopics = true;
            String options = "--create --topic pasted --partitions 3 --replication-factor 3 --if-not-exists"
                    + " --config min.insync.replicas=2";

            TestCluster.Run run = createTopic(brokers, options).exits(Cli.OK);

            assertTrue(run.err().contains("Created topic pasted"), run.err());
        }
    }

    @Test
    void invalidOptionsAreExplainedBeforeAnyTopicIsCreated() throws Exception {
        Map<String, String> explanations = Map.of(
                "--describe --topic t", "./jbang watch-leaders",
                "--list", "./jbang watch-leaders",
                "--delete --topic t", "For --delete and --alter, use Apache Kafka's kafka-topics.sh.",
                "--alter --topic t --partitions 9", "For --delete and --alter",
                "--replica-assignment 1:2,", "is not a replica assignment",
                "--replica-assignment 1:2 --partitions 1", "can't be combined");
        try (PlantedBrokers brokers = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_4, 0)) {
            brokers.asked.clear();
            explanations.forEach((options, explanation) -> {
                TestCluster.Run run = createTopic(brokers, options).exits(Cli.USAGE);
                assertTrue(run.err().contains(explanation), run.err());
            });

            assertEquals(List.of(), brokers.asked);
        }
    }

    @Tag("slow")
    @Test
    void dockerHostNamesAreExplainedIfTheLabIsRunning() throws Exception {
        try (PlantedBrokers brokers = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_4, 0)) {
            Path node = Files.createDirectories(home.resolve("cluster/kafka01"));
            Files.writeString(
                    node.resolve("node.json"),
                    "{\"pid\":" + ProcessHandle.current().pid() + "}");
            Files.writeString(node.resolveSibling("client.properties"), "bootstrap.servers=" + brokers.address());
            String load = "--topic t --num-records 1 --throughput -1 --record-size 1 --producer-props acks=1"
                    + " bootstrap.servers=";

            String perf = runUnreachable(PerfTest.class, load + DOCKER_NODES);
            assertTrue(perf.contains("the host name is unknown.\nThese host names work only inside Docker."), perf);
            assertTrue(perf.endsWith("\n  ./jbang perf " + load + brokers.address() + "\n"), perf);

            String secret = runUnreachable(PerfTest.class, load + DOCKER_NODES + " ssl.key.password=sesame");
            assertTrue(secret.endsWith(" ssl.key.password=***\n"), secret);

            Path file = Files.writeString(home.resolve("docker.properties"), "bootstrap.servers=" + DOCKER_NODES);
            String fromFile = runUnreachable(CreateTopic.class, "--command-config " + file);
            assertTrue(fromFile.contains("create-topic --bootstrap-server " + brokers.address() + " --"), fromFile);

            String other = runUnreachable(CreateTopic.class, "-b elsewhere.invalid:9092");
            assertEquals("Cannot connect to Kafka at elsewhere.invalid:9092: the host name is unknown.\n", other);
        }
    }

    @Test
    void dockerHostNamesGetNoAdviceIfTheLabIsDown() throws Exception {
        assertEquals(UNKNOWN_HOSTS, runUnreachable(CreateTopic.class, "--create --bootstrap-server " + DOCKER_NODES));
    }

    private static TestCluster.Run createTopic(PlantedBrokers brokers, String options) {
        String[] args = TestCluster.with(options.split(" "), "-b", brokers.address(), TestCluster.PATIENT);
        return TestCluster.run(CreateTopic::run, args);
    }

    /** Runs a script in a JVM that resolves host names from a file, so that no name server is queried. */
    private String runUnreachable(Class<?> script, String options) throws Exception {
        Path hosts = Files.writeString(home.resolve("hosts"), "127.0.0.1 localhost\n");
        List<String> command = new ArrayList<>(ChildArchive.java());
        command.addAll(List.of("-Djdk.net.hosts.file=" + hosts, script.getName()));
        command.addAll(List.of(options.split(" ")));

        Path output = home.resolve("output");
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile());
        builder.environment().put("KRAFT_LAB_HOME", home.toString());
        builder.environment().put("KRAFT_LAB_LAUNCHER", "./jbang");

        int exitCode = builder.start().waitFor();
        assertEquals(Cli.UNREACHABLE, exitCode, Files.readString(output));
        return Files.readString(output);
    }
}
