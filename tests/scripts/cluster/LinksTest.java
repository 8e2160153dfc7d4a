package scripts.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static support.TestCluster.cluster;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import scripts.CreateTopic;
import scripts.FindController;
import scripts.Health;
import scripts.KillNode;
import scripts.Lab;
import scripts.Nodes;
import scripts.lib.cluster.embedded.ClusterLinks;
import scripts.lib.cluster.embedded.NodeSpec;
import scripts.lib.cluster.network.Link;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Connection;
import support.OwnCluster;
import support.Ports;
import support.TestCluster;
import toolkit.EventSchema;

/** Tests network faults on a cluster that was started with {@code --links}. */
@Tag("shapes")
@EnabledOnOs(value = OS.LINUX, disabledReason = "it reads /proc/net; MacOsImitationTest covers links with one address")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LinksTest {
    private static final String TOPIC = "linked";

    private final Path dataDir = TestCluster.HOME.resolve("linked");
    private final OwnCluster cluster = new OwnCluster(dataDir);
    private final List<Map<String, Object>> events = Collections.synchronizedList(new ArrayList<>());

    private List<String> connectionsAroundTheLinks;

    @BeforeAll
    void startCluster() throws Exception {

        // The cluster is created without links, because adding them later is the harder case.
        cluster.up("--timeouts", "fast");
        cluster(dataDir, "down").exits(Cli.OK);
        cluster.up("--links", "--timeouts", "fast");

        // By now, the health check has made each broker connect to the controller to forward a request.
        connectionsAroundTheLinks = connectionsToControllersAtTheClientAddress();

        assertEquals(
                Cli.OK,
                cluster.run(CreateTopic::run, TOPIC, "--partitions", "1").code());
    }

    /** The previous test may have healed a link only a moment ago. */
    @BeforeEach
    void awaitFullIsrs() throws Exception {
        cluster.awaitInSync();
    }

    @AfterAll
    void deleteCluster() {
        cluster(dataDir, "delete").exits(Cli.OK);
        assertFalse(Files.exists(dataDir.resolve("links")), "the links directory should be deleted");
    }

    private String status() {
        return cluster(dataDir, "status").exits(Cli.OK).out();
    }

    private TopicPartitionInfo partition() throws Exception {
        try (Admin admin = cluster.admin()) {
            var topics = admin.describeTopics(List.of(TOPIC)).allTopicNames().get();
            return topics.get(TOPIC).partitions().get(0);
        }
    }

    private List<Integer> isr() throws Exception {
        return partition().isr().stream().map(org.apache.kafka.common.Node::id).toList();
    }

    private void produceRecord() throws Exception {
        Map<String, Object> settings = Map.of("bootstrap.servers", cluster.bootstrap(), "acks", "1");
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>(TOPIC, "text")).get();
        }
    }

    /** Returns the established connections to a controller's port at 127.0.0.1, where no link fault affects them. */
    private List<String> connectionsToControllersAtTheClientAddress() throws Exception {
        String ports = NodeSpec.IDS.stream()
                .map(id -> "%04X".formatted(cluster.controllerPort(id)))
                .collect(Collectors.joining("|"));
        String establishedToController = " *\\d+: \\S+ \\S*0100007F:(" + ports + ") 01 .*";

        List<String> connections = new ArrayList<>();
        for (Path table : List.of(Path.of("/proc/net/tcp"), Path.of("/proc/net/tcp6"))) {
            if (Files.exists(table)) {
                Files.readAllLines(table).stream()
                        .filter(line -> line.matches(establishedToController))
                        .forEach(connections::add);
            }
        }
        return connections;
    }

    @Test
    void votersUseTheLinksAfterLinksWereAddedToAnExistingCluster() {
        assertEquals(List.of(), connectionsAroundTheLinks);
    }

    @Test
    void followerLeavesTheIsrWhileItsLinkToTheLeaderIsCut() throws Exception {
        int leader = partition().leader().id();
        Link link = new Link(leader % 3 + 1, leader);
        Cli.Common common = Connection.of("cluster", TestCluster.quiet(), events::add, List.of(cluster.withAddress()));
        ClusterLinks links = new ClusterLinks(dataDir);

        links.change(rules -> rules.cut(List.of(link)), common);
        String cutRow = link + "  cut\n";
        assertTrue(status().endsWith(cutRow), status());
        TestCluster.Run nodes = TestCluster.run(Nodes::run, "--data-dir", dataDir.toString());
        assertTrue(nodes.out().endsWith(cutRow), nodes.out());

        // Until the follower leaves the ISR, only the link rules show that the third node is needed.
        String third = "--restart=" + (link.from() % 3 + 1);
        cluster.run(Health::run, third, "--data-dir", dataDir.toString()).exits(Cli.REFUSED);

        // A follower that has all records stays in the ISR even if it stops fetching.
        produceRecord();
        TestCluster.await("the ISR to shrink", () -> !isr().contains(link.from()));

        links.change(rules -> rules.heal(rules.faultedLinks()), common);
        TestCluster.await("a full ISR", () -> isr().size() == 3);

        TestCluster.await("both link events", () -> events.size() == 2);
        for (Map<String, Object> event : events) {
            EventSchema.validate(event);
        }
        assertEquals(
                List.of("cut", "up"),
                events.stream().map(event -> event.get("state")).toList());
    }

    /** Killing the forwarder closes all connections, so the nodes have to reconnect. */
    @Test
    void restartsTheForwarderAfterItIsKilled() throws Exception {
        long supervisorPid = Long.parseLong(
                Files.readString(dataDir.resolve("links/process")).split(" ")[0]);
        ProcessHandle killed = ProcessHandle.of(supervisorPid)
                .orElseThrow()
                .children()
                .findFirst()
                .orElseThrow();

        killed.destroyForcibly();

        TestCluster.await(
                "a new forwarder process",
                () -> ProcessHandle.of(supervisorPid)
                        .orElseThrow()
                        .children()
                        .anyMatch(child -> child.pid() != killed.pid()));
        TestCluster.await("a full ISR", () -> isr().size() == 3);
        assertEquals(Cli.OK, cluster.run(CreateTopic::run, "after-the-kill").code());
    }

    @Test
    void disconnectedNodeKeepsRunningAndCanBeRestored() throws Exception {
        String[] nodeArgs = {"2", "--data-dir", dataDir.toString()};

        TestCluster.Run fault = TestCluster.run(KillNode::run, TestCluster.with(nodeArgs, "--mode", "disconnect"));
        assertEquals("kafka02 disconnected\n", fault.out(), fault.err());
        TestCluster.await("the ISR to shrink", () -> isr().size() == 2);
        TestCluster.Run status = cluster(dataDir, "status");
        assertTrue(status.out().contains("disconnected"), status.out());

        TestCluster.Run restore =
                TestCluster.run(KillNode::run, TestCluster.with(nodeArgs, "--restore", TestCluster.PATIENT));
        assertEquals("kafka02 restored\n", restore.out(), restore.err());
        TestCluster.await("a full ISR", () -> isr().size() == 3);
    }

    /** The only connection of watch-isr goes to the isolated node, which keeps serving stale metadata. */
    @Test
    void clientsStillReachAnIsolatedNodeAndWatchIsrSeesItLeaveTheIsr() throws Exception {
        String address = "localhost:" + cluster.clientPort(2);
        String[] nodeArgs = {"2", "--data-dir", dataDir.toString()};
        TestCluster.awaitSnapshot(address, Set.of(TOPIC), state -> state.total().inSync() == 3);

        AtomicBoolean isIsolated = new AtomicBoolean();
        TestCluster.awaitSnapshot(address, Set.of(TOPIC), state -> {
            if (!isIsolated.getAndSet(true)) {
                TestCluster.Run fault = TestCluster.run(KillNode::run, TestCluster.with(nodeArgs, "--mode", "isolate"));
                assertEquals("kafka02 isolated\n", fault.out(), fault.err());
            }
            return state.total().inSync() == 2;
        });

        TestCluster.await("the ISR to shrink", () -> isr().size() == 2);
        assertTrue(Ports.answers("localhost", cluster.clientPort(2), 5000), "clients should still reach the node");
        TestCluster.Run status = cluster(dataDir, "status");
        assertTrue(status.out().contains("isolated"), status.out());

        TestCluster.Run restore =
                TestCluster.run(KillNode::run, TestCluster.with(nodeArgs, "--restore", TestCluster.PATIENT));
        assertEquals("kafka02 restored\n", restore.out(), restore.err());
        TestCluster.await("a full ISR", () -> isr().size() == 3);
    }

    /**
     * Brokers forward DescribeQuorum requests to the isolated controller and wait 30 seconds for it. On a busy machine,
     * the response may arrive too late.
     */
    @Tag("nightly")
    @Test
    void isolatedControllerIsNotReportedAsALostQuorum() throws Exception {
        cluster.requireNoProblem();
        String formerController = cluster.run(FindController::run, "--timeout=30s")
                .exits(Cli.OK)
                .out()
                .strip();

        String[] nodeArgs = {formerController, "--data-dir", dataDir.toString()};
        TestCluster.run(KillNode::run, TestCluster.with(nodeArgs, "--mode", "isolate"))
                .exits(Cli.OK);

        try {
            TestCluster.await(
                    "the former controller to be fenced", () -> !isr().contains(Integer.valueOf(formerController)));
            String health = cluster.run(Health::run).exits(Cli.MISSED).out();
            assertTrue(
                    health.startsWith("Voter " + formerController + " does not follow the active controller"), health);
        } finally {
            TestCluster.run(KillNode::run, TestCluster.with(nodeArgs, "--restore", TestCluster.PATIENT))
                    .exits(Cli.OK);
        }
        TestCluster.await("a full ISR", () -> isr().size() == 3);
    }

    @Tag("nightly")
    @Test
    void ctrlCHealsCutLinks() throws Exception {
        Path file = Files.writeString(TestCluster.HOME.resolve("cut.txt"), "cut 1-2\ncut 2->3\nwait 60s\n");
        Path out = TestCluster.HOME.resolve("cut");
        String[] args = {"--scenario", "" + file, "--records", "1000", "--out", "" + out, "--data-dir", "" + dataDir};

        TestCluster.Child child = TestCluster.child(Lab.class, args);
        TestCluster.await("the links to be cut", () -> !child.process().isAlive() || status().contains("2->3  cut\n"));

        assertEquals(Cli.INTERRUPTED, child.interrupt(), child.text());
        assertFalse(status().contains("cut"), status());
    }
}
