package scripts.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.PerfTest;
import scripts.lib.core.cli.Cli;
import support.HealthAdvice;
import support.NodeCertificates;
import support.PlainCluster;
import support.PlainCluster.Port;
import support.RestartTrial;
import support.SoundCluster;
import support.TestCluster;

/**
 * Breaks a real cluster of three nodes with a dynamic quorum, in one way at a time. Each test kills the nodes that
 * health calls safe to restart, and then follows the advice. The cluster must be healthy after each test.
 */
@Tag("shapes")
@Tag("nightly")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class HealthClaimsTest {
    private static final int[] NODES = {1, 2, 3};
    private static final List<Integer> ALL = List.of(1, 2, 3);
    private static final Port[] LISTENERS = {Port.CLIENT, Port.TLS, Port.INTERNAL, Port.CONTROLLER};

    private final Path directory = TestCluster.HOME.resolve("health-claims");
    private final String clusterId = PlainCluster.newId();
    private PlainCluster nodes;
    private SoundCluster cluster;
    private SoundCluster overTls;
    private RestartTrial trial;
    private Admin admin;

    @BeforeAll
    void startCluster() throws Exception {
        nodes = new PlainCluster(Files.createDirectories(directory));
        cluster = new SoundCluster(nodes.addresses(Port.CLIENT, NODES));
        overTls = new SoundCluster(nodes.addresses(Port.TLS, NODES), Optional.of(NodeCertificates.create(directory)));
        trial = new RestartTrial(nodes, cluster, Port.INTERNAL, NODES);

        String voters = IntStream.of(NODES)
                .mapToObj(node -> nodes.voters(node) + ":" + PlainCluster.newId())
                .collect(Collectors.joining(","));
        for (int node : NODES) {
            configure(node, LISTENERS);
            nodes.format(node, clusterId, voters);
        }
        nodes.start(NODES);
        nodes.awaitBrokers(NODES);

        admin = Admin.create(Map.of("bootstrap.servers", nodes.addresses(Port.INTERNAL, NODES)));
        NewTopic orders = new NewTopic("orders", Map.of(0, ALL, 1, List.of(2, 3, 1), 2, List.of(3, 1, 2)));
        admin.createTopics(List.of(orders.configs(Map.of("min.insync.replicas", "2"))))
                .all()
                .get();
        cluster.requireNoProblem();
    }

    @AfterEach
    void theClusterIsHealthyAgain() throws Exception {
        cluster.requireNoProblem();
    }

    @AfterAll
    void stopCluster() throws Exception {
        if (admin != null) {
            admin.close();
        }
        nodes.killAll();
    }

    @Test
    void everyNodeOfASoundClusterCanRestart() throws Exception {
        assertEquals(ALL, trial.killEachApprovedNode());
    }

    @Test
    void noOtherNodeCanRestartWhileOneIsDead() throws Exception {
        nodes.kill(3);
        assertEquals(List.of(), trial.killEachApprovedNode());

        assertEquals("start node 3", HealthAdvice.awaitFault(cluster, "dead-broker", 3));
        nodes.start(3);
        nodes.awaitBrokers(3);
    }

    @ParameterizedTest
    @CsvSource({"unreachable-voter, false", "shared-voter-address, true"})
    void theLeaderCannotRestartIfAFollowerHasAWrongControllerAddress(String fault, boolean isLeadersAddress)
            throws Exception {
        int leader = leader();
        int follower = leader % NODES.length + 1;
        String wrong = isLeadersAddress ? nodes.address(leader, Port.CONTROLLER) : nodes.address(follower, Port.UNUSED);
        advertise(follower, Port.CONTROLLER, wrong);
        awaitEndpoint(follower, wrong);

        assertEquals(ALL.stream().filter(node -> node != leader).toList(), trial.killEachApprovedNode());

        assertTrue(HealthAdvice.awaitFault(cluster, fault, follower).contains("advertised.listeners"));
        advertise(follower, Port.CONTROLLER, nodes.address(follower, Port.CONTROLLER));
        awaitEndpoint(follower, nodes.address(follower, Port.CONTROLLER));
        cluster.requireNoProblem();
        assertTrue(trial.killIfApproved(leader()));
    }

    @ParameterizedTest
    @CsvSource({"unreachable, 3, UNUSED", "wrong-address, 1, CLIENT"})
    void aWrongClientAddressIsCorrected(String fault, int owner, Port port) throws Exception {
        advertise(3, Port.CLIENT, nodes.address(owner, port));
        assertTrue(HealthAdvice.awaitFault(cluster, fault, 3).contains("advertised.listeners"));

        // The other nodes are needed, because the clients can't turn to node 3.
        assertTrue(List.of(3).containsAll(trial.killEachApprovedNode()));
        advertise(3, Port.CLIENT, nodes.address(3, Port.CLIENT));
    }

    @Test
    void aWrongInterBrokerAddressIsCorrected() throws Exception {
        String wrong =
                nodes.listeners(3, LISTENERS).replace(nodes.address(3, Port.INTERNAL), nodes.address(3, Port.UNUSED));
        nodes.restartWith(3, "advertised.listeners=" + wrong);
        assertTrue(HealthAdvice.awaitFault(cluster, "unreachable-leader", 3).contains("advertised.listeners"));

        cluster.awaitSettled();
        cluster.askForRestart(3).exits(Cli.OK);
        advertise(3, Port.INTERNAL, nodes.address(3, Port.INTERNAL));
    }

    @Test
    void aMissingListenerIsAdded() throws Exception {
        String without = nodes.listeners(3, Port.CLIENT, Port.INTERNAL, Port.CONTROLLER);
        nodes.restartWith(3, "listeners=" + without, "advertised.listeners=" + without);
        assertTrue(HealthAdvice.awaitFault(overTls, "missing-listener", 3).contains("advertised.listeners"));
        cluster.requireNoProblem();

        configure(3, LISTENERS);
        nodes.restartWith(3);
        overTls.requireNoProblem();
    }

    @Test
    void aLeftoverThrottleIsRemoved() throws Exception {
        nodes.stop(3);
        TestCluster.run(
                        PerfTest::run,
                        "--topic=orders",
                        "--num-records=20000",
                        "--record-size=1000",
                        "--throughput=-1",
                        "-b",
                        cluster.bootstrap())
                .exits(Cli.OK);

        // A starting broker fetches before it applies its own throttle, so it could catch up too early.
        String leader = admin.describeTopics(List.of("orders"))
                .allTopicNames()
                .get()
                .get("orders")
                .partitions()
                .getFirst()
                .leader()
                .idString();
        set(new ConfigResource(ConfigResource.Type.BROKER, leader), "leader.replication.throttled.rate=1");
        setOnOrders("leader.replication.throttled.replicas=*");
        nodes.start(3);
        nodes.awaitBrokers(3);

        TestCluster.await(
                "the note", () -> !HealthAdvice.notesAbout(cluster, "throttle").isEmpty());
        HealthAdvice.runCommands(HealthAdvice.notesAbout(cluster, "throttle").get(0));
    }

    @Test
    void anExpiredCertificateIsRenewed() throws Exception {
        nodes.restartWith(3, "ssl.keystore.location=" + directory.resolve("expired.p12"));
        assertTrue(HealthAdvice.awaitFault(overTls, "expired-certificate", 3).contains("ssl.keystore.location"));

        nodes.restartWith(3, "ssl.keystore.location=" + directory.resolve("valid.p12"));
        overTls.requireNoProblem();
    }

    @Test
    void aVoterWithAnEmptyDiskGetsItsVoteBack() throws Exception {
        int node = follower();
        nodes.kill(node);
        nodes.deleteLogDirectory(node);
        nodes.format(node, clusterId, "");
        nodes.start(node);
        nodes.awaitBrokers(node);

        String advice = HealthAdvice.awaitFault(cluster, "replaced-voter", node);
        for (int other : ALL.stream().filter(each -> each != node).toList()) {
            assertFalse(trial.killIfApproved(other));
        }

        // The advice says which file that name stands for.
        HealthAdvice.runCommands(
                advice.replace("--command-config server.properties", "--command-config " + nodes.settingsFile(node)));
    }

    @Test
    void aSecondProcessWithOneIdGetsItsOwnAndIsLaterRetired() throws Exception {
        // A second broker with the active controller's ID would exit at once.
        int follower = follower();
        long startedMs = System.currentTimeMillis();
        startFourthBrokerAs(follower);
        TestCluster.await("the first fetch of the second process", () -> {
            var quorum = admin.describeMetadataQuorum().quorumInfo().get();
            return quorum.observers().stream()
                    .anyMatch(observer -> observer.replicaId() == follower
                            && observer.lastFetchTimestamp().orElse(0) > startedMs);
        });

        String advice = HealthAdvice.awaitFault(cluster, "duplicate-id", follower);
        assertTrue(advice.contains("unused node.id") && advice.contains("destroys its data"), advice);
        nodes.kill(4);
        startFourthBrokerAs(4);
        nodes.awaitBrokers(4);
        cluster.requireNoProblem();

        nodes.kill(4);
        HealthAdvice.runCommands(HealthAdvice.awaitFault(overTls, "drained-broker", 4));
    }

    @Test
    void aSecondProcessWithTheActiveControllersIdExitsAndLeavesAHealthyCluster() throws Exception {
        startFourthBrokerAs(leader());

        AssertionError exit = assertThrows(AssertionError.class, () -> nodes.awaitBrokers(4));
        assertTrue(exit.getMessage().contains("inconsistent with current leader"), exit.getMessage());
        cluster.requireNoProblem();
    }

    @Test
    void aTopicWithOneReplicaKeepsItsNodeFromRestartingUntilItHasMore() throws Exception {
        admin.createTopics(List.of(new NewTopic("clicks", Map.of(0, List.of(2)))))
                .all()
                .get();
        TestCluster.await(
                "the note", () -> !HealthAdvice.notesAbout(cluster, "clicks").isEmpty());
        assertEquals(List.of(1, 3), trial.killEachApprovedNode());

        var replicas = Optional.of(new NewPartitionReassignment(List.of(2, 3, 1)));
        admin.alterPartitionReassignments(Map.of(new TopicPartition("clicks", 0), replicas))
                .all()
                .get();
        TestCluster.await(
                "no note", () -> HealthAdvice.notesAbout(cluster, "clicks").isEmpty());
    }

    @Test
    void theLeadersMoveBack() throws Exception {
        nodes.restartWith(1);
        cluster.awaitSettled();

        HealthAdvice.runCommands(HealthAdvice.notesAbout(overTls, "preferred").get(0));
        TestCluster.await(
                "no note", () -> HealthAdvice.notesAbout(cluster, "preferred").isEmpty());
    }

    @Test
    void uncleanElectionsAreTurnedOff() throws Exception {
        setOnOrders("unclean.leader.election.enable=true");
        TestCluster.await(
                "the note", () -> !HealthAdvice.notesAbout(cluster, "unclean").isEmpty());

        setOnOrders(
                HealthAdvice.setting(HealthAdvice.notesAbout(cluster, "unclean").get(0)));
        TestCluster.await(
                "no note", () -> HealthAdvice.notesAbout(cluster, "unclean").isEmpty());
    }

    private void startFourthBrokerAs(int nodeId) throws Exception {
        configure(4, Port.CLIENT, Port.TLS, Port.INTERNAL);
        nodes.set(4, "process.roles=broker", "node.id=" + nodeId);
        nodes.deleteLogDirectory(4);
        nodes.format(4, clusterId, "");
        nodes.start(4);
    }

    private void configure(int node, Port... listeners) {
        nodes.set(
                node,
                "controller.quorum.bootstrap.servers=" + nodes.addresses(Port.CONTROLLER, NODES),
                "listeners=" + nodes.listeners(node, listeners),
                "advertised.listeners=" + nodes.listeners(node, listeners),
                "ssl.keystore.location=" + directory.resolve("valid.p12"),
                "ssl.keystore.password=" + NodeCertificates.STORE_PASSWORD);
    }

    private void advertise(int node, Port listener, String address) throws Exception {
        String listeners = nodes.listeners(node, LISTENERS).replace(nodes.address(node, listener), address);
        nodes.restartWith(node, "advertised.listeners=" + listeners);
        new SoundCluster(nodes.addresses(Port.INTERNAL, NODES)).awaitSettled();
    }

    private void awaitEndpoint(int voter, String address) throws Exception {
        TestCluster.await("the address of voter " + voter, () -> {
            var quorum = admin.describeMetadataQuorum().quorumInfo().get();
            return address.endsWith(
                    ":" + quorum.nodes().get(voter).endpoints().get(0).port());
        });
    }

    private int leader() throws Exception {
        return admin.describeMetadataQuorum().quorumInfo().get().leaderId();
    }

    private int follower() throws Exception {
        return leader() % NODES.length + 1;
    }

    private void setOnOrders(String setting) throws Exception {
        set(new ConfigResource(ConfigResource.Type.TOPIC, "orders"), setting);
    }

    private void set(ConfigResource resource, String setting) throws Exception {
        String[] nameAndValue = setting.split("=");
        var change = new AlterConfigOp(new ConfigEntry(nameAndValue[0], nameAndValue[1]), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(resource, List.of(change))).all().get();
    }
}
