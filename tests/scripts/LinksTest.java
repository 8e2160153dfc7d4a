package scripts;

import static org.junit.jupiter.api.Assertions.*;
import static support.TestCluster.cluster;

import java.nio.file.*;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.condition.*;
import scripts.lib.cluster.embedded.ClusterLinks;
import scripts.lib.cluster.network.Link;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Connection;
import scripts.lib.core.cli.Endpoint;
import scripts.lib.faults.node.LinkFaultInjector;
import support.TestCluster;
import toolkit.EventSchema;

/** Tests a cluster whose nodes reach each other by links. */
@Tag("shapes")
@EnabledOnOs(value = OS.LINUX, disabledReason = "links work on Linux only")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LinksTest {
    private static final String TOPIC = "linked";

    private final Path data = TestCluster.HOME.resolve("linked");
    private final List<Map<String, Object>> events = Collections.synchronizedList(new ArrayList<>());

    @BeforeAll
    void up() throws Exception {
        TestCluster.down();
        cluster(data, "up", "--links", "--timeouts", "fast").exits(0);
        assertEquals(
                0, TestCluster.run(CreateTopic::run, TOPIC, "--partitions", "1").code());
    }

    @AfterAll
    void end() {
        cluster(data, "delete").exits(0);
        assertFalse(Files.exists(data.resolve("links")), "nothing is left of them");
    }

    private String status() {
        return cluster(data, "status").exits(0).out();
    }

    private static TopicPartitionInfo partition() throws Exception {
        try (Admin admin = TestCluster.admin()) {
            var topics = admin.describeTopics(List.of(TOPIC)).allTopicNames().get();
            return topics.get(TOPIC).partitions().get(0);
        }
    }

    private static List<Integer> isr() throws Exception {
        return partition().isr().stream().map(org.apache.kafka.common.Node::id).toList();
    }

    private static void write() throws Exception {
        Map<String, Object> settings = Map.of("bootstrap.servers", Cli.Common.LAB_NODES, "acks", "1");
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>(TOPIC, "text")).get();
        }
    }

    @Test
    void aFollowerThatIsCutFromItsLeaderLeavesTheIsrUntilTheLinkIsWhole() throws Exception {
        int leader = partition().leader().id();
        Link link = new Link(leader % 3 + 1, leader);
        Cli.Common common = Connection.of("cluster", TestCluster.quiet(), events::add, List.of());
        ClusterLinks links = new ClusterLinks(data);
        links.change(rules -> rules.cut(List.of(link)), common);
        String cut = link + "  cut\n";
        assertTrue(status().endsWith(cut), status());
        TestCluster.Run nodes = TestCluster.run(Nodes::run, "--data-dir", data.toString());
        assertTrue(nodes.out().endsWith(cut), nodes.out());
        write(); // a follower that has everything stays in sync, however long it has been silent
        TestCluster.await("a smaller ISR", () -> !isr().contains(link.from()));
        links.change(rules -> rules.heal(rules.broken()), common);
        TestCluster.await("all in sync", () -> isr().size() == 3);
        TestCluster.await("both events", () -> events.size() == 2);
        for (Map<String, Object> event : events) {
            EventSchema.validate(event);
        }
        assertEquals(
                List.of("cut", "up"),
                events.stream().map(event -> event.get("state")).toList());
    }

    /** All connections end then, and the nodes have to find each other again. */
    @Tag("soak")
    @Test
    void theProcessOfTheLinksIsStartedAgainWhenItIsKilled() throws Exception {
        long shell =
                Long.parseLong(Files.readString(data.resolve("links/process")).split(" ")[0]);
        ProcessHandle before =
                ProcessHandle.of(shell).orElseThrow().children().findFirst().orElseThrow();
        before.destroyForcibly();
        TestCluster.await(
                "another process",
                () -> ProcessHandle.of(shell).orElseThrow().children().anyMatch(child -> child.pid() != before.pid()));
        TestCluster.await("the cluster", () -> isr().size() == 3);
        assertEquals(0, TestCluster.run(CreateTopic::run, "after-the-kill").code());
    }

    @Tag("soak")
    @Test
    void aDisconnectedNodeGoesOnAndIsConnectedAgain() throws Exception {
        String[] node = {"2", "--data-dir", data.toString()};
        TestCluster.Run cut = TestCluster.run(KillNode::run, TestCluster.with(node, "--mode", "disconnect"));
        assertEquals("kafka02 disconnected\n", cut.out(), cut.err());
        TestCluster.await("a smaller ISR", () -> isr().size() == 2);
        TestCluster.Run status = cluster(data, "status");
        assertTrue(status.out().contains("disconnected"), status.out());
        TestCluster.Run back = TestCluster.run(KillNode::run, TestCluster.with(node, "--restore", TestCluster.PATIENT));
        assertEquals("kafka02 restored\n", back.out(), back.err());
        TestCluster.await("all in sync", () -> isr().size() == 3);
    }

    @Test
    void clientsStillReachAnIsolatedNode() throws Exception {
        String[] node = {"2", "--data-dir", data.toString()};
        TestCluster.Run cut = TestCluster.run(KillNode::run, TestCluster.with(node, "--mode", "isolate"));
        assertEquals("kafka02 isolated\n", cut.out(), cut.err());
        TestCluster.await("a smaller ISR", () -> isr().size() == 2);
        assertTrue(Endpoint.answers("localhost", 29292, 5000), "as clients do");
        TestCluster.Run status = cluster(data, "status");
        assertTrue(status.out().contains("isolated"), status.out());
        TestCluster.Run back = TestCluster.run(KillNode::run, TestCluster.with(node, "--restore", TestCluster.PATIENT));
        assertEquals("kafka02 restored\n", back.out(), back.err());
        TestCluster.await("all in sync", () -> isr().size() == 3);
    }

    /** Brokers pass the question for the quorum on to it, and wait for 30 s. A busy machine may answer too late. */
    @Tag("soak")
    @Test
    void anIsolatedControllerIsNoLostQuorum() throws Exception {
        TestCluster.await("all is well", () -> TestCluster.run(Health::run).code() == 0);
        String former = TestCluster.run(FindController::run, "--timeout=30s")
                .exits(0)
                .out()
                .strip();
        String[] node = {former, "--data-dir", data.toString()};
        TestCluster.run(KillNode::run, TestCluster.with(node, "--mode", "isolate"))
                .exits(0);
        try {
            TestCluster.await("it is fenced", () -> !isr().contains(Integer.valueOf(former)));
            String health = TestCluster.run(Health::run).exits(15).out();
            assertTrue(health.startsWith("Voter " + former + " does not follow the active controller"), health);
        } finally {
            TestCluster.run(KillNode::run, TestCluster.with(node, "--restore", TestCluster.PATIENT))
                    .exits(0);
        }
        TestCluster.await("all in sync", () -> isr().size() == 3);
    }

    /** It has one connection, to a node that clients still reach, and that goes on with what it knew. */
    @Tag("soak")
    @Test
    void watchIsrSeesWhatTheOthersKnowOfAnIsolatedNode() throws Exception {
        Cli.Common common = Connection.of("cluster", TestCluster.quiet(), events::add, List.of());
        ClusterLinks links = new ClusterLinks(data);
        WatchIsr watch = new WatchIsr();
        watch.common.configure(
                watch, TestCluster.quiet(), event -> {}, List.of("-b", "localhost:29292", "--topic", TOPIC));
        try {
            watch.await(state -> state.total().inSync() == 3, Duration.ofMinutes(1));
            AtomicBoolean isCut = new AtomicBoolean();
            watch.await(
                    state -> {
                        if (!isCut.getAndSet(true)) {
                            assertDoesNotThrow(() -> isolate(links, common));
                        }
                        return state.total().inSync() == 2;
                    },
                    Duration.ofMinutes(1));
        } finally {
            links.change(rules -> rules.heal(rules.broken()), common);
            events.clear();
        }
        TestCluster.await("all in sync", () -> isr().size() == 3);
    }

    private static void isolate(ClusterLinks links, Cli.Common common) throws Exception {
        links.change(rules -> rules.cut(LinkFaultInjector.between(2, List.of(1, 3))), common);
    }

    @Tag("soak")
    @Test
    void ctrlCWhileALinkIsCutLeavesItWhole() throws Exception {
        Path file = Files.writeString(TestCluster.HOME.resolve("cut.txt"), "cut 1-2\ncut 2->3\nwait 60s\n");
        Path out = TestCluster.HOME.resolve("cut");
        String[] args = {"--scenario", "" + file, "--records", "1000", "--out", "" + out, "--data-dir", "" + data};
        TestCluster.Child child = TestCluster.child(Lab.class, args);
        TestCluster.await("the cuts", () -> !child.process().isAlive() || status().contains("2->3  cut\n"));
        assertEquals(130, child.interrupt(), child.text());
        assertFalse(status().contains("cut"), status());
    }

    @Tag("soak")
    @Test
    void anIsolatedLeaderIsReplacedAndComesBack() throws Exception {
        Path out = TestCluster.HOME.resolve("isolated");
        TestCluster.Run run = TestCluster.run(
                Lab::run,
                "--scenario",
                "isolated-leader",
                "--records",
                "1000",
                "--out",
                "" + out,
                "--data-dir",
                "" + data);
        assertEquals(0, run.code(), run.toString());
        assertTrue(run.out().contains("   Links whole again at "), run.out());
    }
}
