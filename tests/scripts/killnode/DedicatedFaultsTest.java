package scripts.killnode;

import static org.junit.jupiter.api.Assertions.*;

import java.io.*;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.*;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.*;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.*;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.metadata.storage.Formatter;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import scripts.KillNode;
import scripts.Nodes;
import scripts.ResilientProducer;
import scripts.lib.cluster.embedded.KafkaJvm;
import scripts.lib.core.util.Daemons;
import support.Ports;
import support.TestCluster;
import support.TestOrder;
import support.TestRun;

/**
 * Runs kill-node, start-node and nodes with hooks on the smallest cluster with a dedicated controller (3000) and a
 * broker (101).
 */
@Tag("records")
@Tag("nightly")
@Order(TestOrder.BEFORE_SHARED_CLUSTER)
class DedicatedFaultsTest {
    private static Path temp;
    private static String bootstrap, quorum, start, kill;

    @BeforeAll
    static void start() throws Exception {
        temp = Files.createDirectories(TestCluster.HOME.resolve("dedicated"));
        TestRun.needs("cluster");
        int broker = Ports.reserve();
        int controller = Ports.reserve();
        bootstrap = "localhost:" + broker;
        quorum = "127.0.0.1:" + controller;
        start = "sh " + temp + "/start {id}";
        kill = "kill -9 $(cat " + temp + "/{id}.pid)";
        String cluster = Uuid.randomUuid().toString();
        format(cluster, 3000, "process.roles=controller\nlisteners=CONTROLLER://" + quorum + "\n");
        format(
                cluster,
                101,
                "process.roles=broker\nlisteners=PLAINTEXT://127.0.0.1:" + broker
                        + "\nadvertised.listeners=PLAINTEXT://" + bootstrap + "\n");
        String kafka = "'" + String.join("' '", KafkaJvm.command()) + "' ";
        Files.writeString(
                temp.resolve("start"),
                kafka + temp + "/$1.properties > " + temp + "/$1.log 2>&1 < /dev/null & echo $! > " + temp
                        + "/$1.pid\n");
        for (int id : List.of(3000, 101))
            assertEquals(
                    0,
                    new ProcessBuilder("sh", temp + "/start", "" + id).start().waitFor());
        TestCluster.await("the broker", () -> Ports.answers("localhost", broker, 1000));
        try (Admin admin = admin()) {
            TestCluster.await("a topic", () -> isCreated(admin));
        }
    }

    private static void format(String cluster, int id, String more) throws Exception {
        Path data = Files.createDirectories(temp.resolve("data" + id));
        Files.writeString(
                temp.resolve(id + ".properties"),
                more + "node.id=" + id + "\ncontroller.quorum.voters=3000@" + quorum
                        + "\ncontroller.listener.names=CONTROLLER\nlog.dirs=" + data
                        + "\n"
                        + "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT\n"
                        + "offsets.topic.replication.factor=1\n");
        new Formatter()
                .setPrintStream(new PrintStream(OutputStream.nullOutputStream()))
                .setClusterId(cluster)
                .setNodeId(id)
                .setControllerListenerName("CONTROLLER")
                .setMetadataLogDirectory(data.toString())
                .addDirectory(data.toString())
                .run();
    }

    private static boolean isCreated(Admin admin) throws Exception {
        try {
            admin.createTopics(List.of(new NewTopic("led", 2, (short) 1))).all().get();
            return true;
        } catch (ExecutionException notYet) {
            return false;
        }
    }

    private static Admin admin() {
        return Admin.create(Map.of(
                "bootstrap.servers", (Object) bootstrap, "request.timeout.ms", 2000, "default.api.timeout.ms", 5000));
    }

    @AfterAll
    static void end() throws Exception {
        for (int id : List.of(101, 3000)) process(id).ifPresent(ProcessHandle::destroyForcibly);
        for (int id : List.of(101, 3000))
            TestCluster.await(
                    "the end of " + id, () -> process(id).map(p -> !p.isAlive()).orElse(true));
    }

    private static Optional<ProcessHandle> process(int id) throws IOException {
        Path pid = temp.resolve(id + ".pid");
        if (Files.notExists(pid)) return Optional.empty();
        return ProcessHandle.of(Long.parseLong(Files.readString(pid).trim()));
    }

    private static TestCluster.Run killNode(String... args) {
        return TestCluster.run(KillNode::run, TestCluster.with(args, "-b", bootstrap, "--kill-command", kill));
    }

    private static TestCluster.Run startNode(String... args) {
        return TestCluster.run(
                KillNode::run,
                TestCluster.with(args, "--restore", TestCluster.PATIENT, "-b", bootstrap, "--start-command", start));
    }

    private static void says(TestCluster.Run run, int code, String sentence) {
        assertEquals(code, run.code(), run.toString());
        assertTrue(run.err().contains(sentence), sentence + " expected: " + run.err());
    }

    @Test
    @Order(1)
    void nodesHaveTheirRoles() throws Exception {
        TestCluster.Run run = TestCluster.run(Nodes::run, "-b", bootstrap, "--kill-command", kill);
        assertEquals(0, run.code(), run.toString());
        List<String> rows =
                run.out().lines().skip(1).map(l -> l.replaceAll(" +", " ")).toList();
        assertEquals(
                List.of(
                        "101 kafka101 " + bootstrap + " broker unknown",
                        "3000 kafka3000 " + quorum + " controller unknown"),
                rows);
        run = TestCluster.run(Nodes::run, "--json", "-b", bootstrap, "--kill-command", kill);
        assertEquals(
                List.of("broker", "controller"),
                run.events().stream().map(e -> e.get("roles")).toList());
    }

    @Test
    @Order(2)
    void aBrokerIsNoVoter() throws Exception {
        says(
                killNode("101", "--dry-run"),
                12,
                "Would kill node 101 (kafka101).\nWith this fault, 1 of 1 voters remains, so the quorum holds."
                        + " The links between the remaining nodes can't be checked."
                        + " Of 2 partitions, 0 fall under min ISR and 2 go offline."
                        + " Writes with acks=all stop in 1 topic: ");
        says(
                killNode("controller", "--dry-run"),
                12,
                "Would kill node 3000 (kafka3000), the active controller.\n"
                    + "With this fault, 0 of 1 voters remain, so the quorum is lost. Of 2 partitions, 0 fall under min"
                    + " ISR and 0 go offline.\n"
                    + "This fault requires --force. Nothing was done.\n");
    }

    @Test
    @Order(3)
    void aDedicatedControllerIsKilledAndStarted() throws Exception {
        says(
                killNode("3000"),
                12,
                "Refused to kill node 3000 (kafka3000), the active controller. With this fault, 0 of 1 voters remain,"
                        + " so the quorum is lost. Of 2 partitions");
        TestCluster.Run run = killNode("controller", "--force");
        assertEquals("kafka3000 killed\n", run.out(), run.toString());
        TestCluster.await("its end", () -> process(3000).map(p -> !p.isAlive()).orElse(true));

        // Without a quorum, voters come from the broker's configuration and partitions from its metadata.
        says(
                killNode("101", "--timeout", "2s"),
                12,
                "Refused to kill node 101 (kafka101). No active controller was found. With this fault, 0 of 1 voters"
                        + " remain. Of 2 partitions, 0 fall under min ISR and 2 go offline, according to the last"
                        + " known metadata.");
        assertTrue(process(101).orElseThrow().isAlive());

        run = startNode("3000");
        assertEquals(0, run.code(), run.toString());
        assertEquals("kafka3000 restored\n", run.out());
        try (Admin admin = admin()) {
            assertEquals(
                    3000,
                    admin.describeMetadataQuorum().quorumInfo().get().leaderId(),
                    "it came back when the controller was");
        }
    }

    /** A client replaces the brokers that it knows by those that are up, and may be left with one that dies. */
    @Test
    @Order(4)
    void aProducerFindsABrokerThatItsMetadataDoesNotName() throws Exception {
        int other = Ports.reserve();
        Path events = temp.resolve("found.jsonl");
        String both = bootstrap + ",localhost:" + other;
        CompletableFuture<TestCluster.Run> producing = CompletableFuture.supplyAsync(
                () -> TestCluster.run(
                        ResilientProducer::run,
                        TestCluster.with(
                                new String[] {"-b", both, "--topic", "led", "--rate", "50", "--count", "500"},
                                "--events",
                                events.toString(),
                                "--command-property",
                                "delivery.timeout.ms=40000",
                                "request.timeout.ms=10000",
                                "linger.ms=0")),
                Daemons.NEW_THREAD);
        TestCluster.await(
                "an acknowledgement",
                () -> Files.exists(events) && Files.readString(events).contains("\"type\":\"ack\""));
        ProcessHandle broker = process(101).orElseThrow();
        broker.destroyForcibly();
        broker.onExit().join();
        Path properties = temp.resolve("101.properties");
        String port = bootstrap.substring(bootstrap.indexOf(':'));
        Files.writeString(properties, Files.readString(properties).replace(port + "\n", ":" + other + "\n"));
        assertEquals(0, new ProcessBuilder("sh", temp + "/start", "101").start().waitFor());
        TestCluster.Run run = producing.get(2, TimeUnit.MINUTES).exits(0);
        assertTrue(run.err().contains(": 500 acknowledged, 0 failed, 0 indeterminate."), run.err());
        bootstrap = "localhost:" + other;
    }
}
