package scripts.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeConfigsResponse;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.FindController;
import scripts.Health;
import scripts.KillNode;
import scripts.WatchIsr;
import scripts.common.connection.ReachTest;
import scripts.lib.core.cli.Cli;
import support.PlantedBrokers;
import support.Ports;
import support.TestCluster;
import support.TlsProxy;

/** Checks against mock brokers that health gives a definite answer only if it has the evidence for it. */
@Tag("slow")
class HealthEvidenceTest {
    private static final short METADATA_VERSION_OF_3_6 = 14;

    private PlantedBrokers brokers;

    @BeforeEach
    void startBrokers() throws Exception {
        brokers = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_4, 0);
    }

    @AfterEach
    void stopBrokers() throws Exception {
        brokers.close();
    }

    private TestCluster.Run health(String... options) {
        return TestCluster.run(Health::run, TestCluster.with(options, "-b", brokers.address()));
    }

    private static void assertOutput(int exitCode, String text, TestCluster.Run run) {
        assertEquals(exitCode, run.code(), run.toString());
        assertTrue(run.out().contains(text), run.toString());
    }

    private void closeThirdPort() throws Exception {
        brokers.portOfThird = OptionalInt.of(Ports.reserve());
    }

    private void fenceThirdBroker() throws Exception {
        closeThirdPort();
        brokers.fenced = Set.of(3);
        brokers.isr = List.of(1, 2);
    }

    @Test
    void refusesToRestartAHalfStartedNodeThatTheQuorumNeeds() throws Exception {
        fenceThirdBroker();
        brokers.lastFetchMs.put(1, 0L);

        assertOutput(Cli.REFUSED, "The quorum would be lost, with 1 of 3 voters left", health("--restart=3"));
    }

    @Test
    void refusesToInterruptABrokerThatIsStarting() throws Exception {
        fenceThirdBroker();

        assertOutput(Cli.REFUSED, "No: node 3 is still starting", health("--restart=3"));
    }

    @Test
    void doesNotCountAVoterThatHasJustDied() {
        brokers.minInSync = 1;
        brokers.lastFetchMs.put(3, System.currentTimeMillis());

        assertOutput(Cli.REFUSED, "The quorum would be lost, with 1 of 3 voters left", health("--restart=1"));
    }

    /** A node that is restarted within its session stays unfenced and in the ISR, although it serves nothing. */
    @Test
    void doesNotRelyOnAnUnreachableBroker() throws Exception {
        closeThirdPort();

        TestCluster.Run run = health("--restart=1", "--json").exits(Cli.INCOMPLETE);

        Map<?, ?> restart = (Map<?, ?>) run.event("health").get("restart");
        assertEquals(false, restart.get("harmless"), run.toString());
        assertTrue(restart.get("reason").toString().contains("the state of broker 3"), run.toString());
    }

    @Test
    void reportsABrokerThatHasStoppedFetchingMetadata() {
        brokers.voters = List.of(2);
        brokers.lastFetchMs.put(3, 0L);

        assertOutput(Cli.MISSED, "Broker 3 does not follow the active controller", health());
        assertOutput(Cli.INCOMPLETE, "broker 3 may have sent outdated metadata", health("--restart=1"));
    }

    @Test
    void doesNotTakeControllersBehindAFirewallForDead() throws Exception {
        int port = Ports.reserve();
        brokers.isLeaderless = true;
        brokers.settings.put(
                "controller.quorum.voters", "11@localhost:%d,12@localhost:%<d,13@localhost:%<d".formatted(port));

        assertOutput(Cli.INCOMPLETE, "node 12 isn't responding, but it may still be running", health("--restart=12"));
    }

    @Test
    void reportsABrokerAsDeadIfAnotherProgramHasTakenItsPort() throws Exception {
        fenceThirdBroker();
        brokers.voters = List.of(2);
        brokers.lastFetchMs.put(3, 0L);

        try (ReachTest.Planted other = new ReachTest.Planted(ReachTest.Kind.LOST)) {
            brokers.portOfThird = OptionalInt.of(other.server.getLocalPort());
            assertOutput(Cli.MISSED, "Broker 3 is dead", health());
        }
    }

    @Test
    void usesTheHighestDefaultMinIsrOfAllBrokers() {
        brokers.minInSyncByBroker.put("3", 3);

        assertOutput(Cli.REFUSED, "Writes with acks=all would fail for 3 partitions", health("--restart=1"));
    }

    @Test
    void aBrokersOwnMinIsrOutranksTheClusterWideValue() {
        brokers.configSource = DescribeConfigsResponse.ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG.id();
        brokers.minInSyncByBroker.put("3", 3);

        assertOutput(Cli.REFUSED, "Writes with acks=all would fail for 3 partitions", health("--restart=1"));
        assertTrue(forecastOfKill(Cli.OK).contains("3 fall under min ISR"), forecastOfKill(Cli.OK));
    }

    @Test
    void killNodeDoesNotCountALaggingVoter() {
        brokers.lagging = Set.of(3);

        assertTrue(
                forecastOfKill(Cli.REFUSED).contains("1 of 3 voters remains, so the quorum is lost"),
                forecastOfKill(Cli.REFUSED));
    }

    @Test
    void killNodeRefusesIfATopicMayBeHidden() {
        String forecast = forecastOfKill(Cli.OK);
        assertTrue(forecast.contains("links between the remaining nodes can't be checked"), forecast);
        assertFalse(forecast.contains("--force"), forecast);

        brokers.hidesTopics = true;
        forecast = forecastOfKill(Cli.REFUSED);
        assertTrue(forecast.contains("The impact on 1 topic is unknown") && forecast.contains("--force"), forecast);

        brokers.storedTopic = Optional.empty();
        forecast = forecastOfKill(Cli.REFUSED);
        assertTrue(forecast.contains("The impact on partitions is unknown") && forecast.contains("--force"), forecast);
    }

    /** A tenth of this timeout isn't enough to connect and describe the quorum, so the limit must grow. */
    @Tag("nightly")
    @Test
    void waitsForADistantCluster() {
        brokers.responseDelayMs = 400;

        assertOutput(Cli.OK, "The cluster is healthy", health("--timeout=12s"));
    }

    @Tag("nightly")
    @Test
    void findControllerWaitsForADistantCluster() {
        brokers.responseDelayMs = 600;

        assertOutput(Cli.OK, "2", TestCluster.run(FindController::run, "-b", brokers.address(), "--timeout=40s"));
    }

    @Test
    void reportsAPausedBrokerWithoutPermissionToDescribeTheQuorum() throws Exception {
        brokers.quorumError = Errors.CLUSTER_AUTHORIZATION_FAILED;

        try (ServerSocket paused = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            brokers.portOfThird = OptionalInt.of(paused.getLocalPort());
            TestCluster.Run run = health();

            assertOutput(Cli.MISSED, "Broker 3 isn't responding", run);
            assertOutput(Cli.MISSED, "Not checked: the quorum (the principal needs DESCRIBE on the cluster)", run);
        }
    }

    @Test
    void doesNotAssumeThatADownBrokerIsNoVoterIfTheQuorumIsHidden() throws Exception {
        fenceThirdBroker();
        brokers.quorumError = Errors.CLUSTER_AUTHORIZATION_FAILED;

        assertOutput(Cli.INCOMPLETE, "Unknown: restarting node 3 may be unsafe", health("--restart=3"));
        health("--restart=3000").exits(Cli.INCOMPLETE);
    }

    @Test
    void reportsFailedRequests() {
        brokers.logDirsError = Errors.UNKNOWN_SERVER_ERROR;
        assertOutput(Cli.INCOMPLETE, "Not checked: the disks of brokers 1, 2, 3 (the request failed", health());

        brokers.logDirsError = Errors.NONE;
        brokers.quorumError = Errors.UNKNOWN_SERVER_ERROR;
        assertOutput(Cli.INCOMPLETE, "Not checked: the quorum (the request failed", health());
    }

    @Test
    void reportsAMissingMinIsr() {
        brokers.hidesSettings = true;

        assertOutput(Cli.INCOMPLETE, "the min ISR of 1 topic (the broker doesn't report it)", health("--restart=1"));
    }

    @Test
    void recognizesAReassignment() {
        brokers.isr = List.of(1, 2);
        health().exits(Cli.MISSED);

        brokers.adding = List.of(3);
        assertOutput(Cli.OK, "3 partitions are being reassigned", health());
        assertOutput(Cli.REFUSED, "Writes with acks=all would fail for 3 partitions", health("--restart=1"));
    }

    @Test
    void recognizesADrainedBroker() throws Exception {
        fenceThirdBroker();
        brokers.voters = List.of(2);
        brokers.lastFetchMs.put(3, 0L);
        assertOutput(Cli.MISSED, "Broker 3 is dead", health());

        brokers.replicas = List.of(1, 2);
        assertOutput(Cli.MISSED, "kafka-cluster.sh unregister --id 3", health());
    }

    @Test
    void reportsThatAnInternalTopicCannotBeCreated() {
        brokers.settings.put("transaction.state.log.replication.factor", "4");

        TestCluster.Run run = health();

        assertOutput(Cli.MISSED, "Transactions can't work, because __transaction_state needs 4 brokers", run);
        assertOutput(Cli.MISSED, "set transaction.state.log.replication.factor=3", run);
        health("--restart=1").exits(Cli.OK);
    }

    @Test
    void reachesBrokersBehindATlsProxy(@TempDir Path directory) throws Exception {
        try (TlsProxy proxy = new TlsProxy(Utils.getPort(brokers.address()), directory)) {
            brokers.proxyPort = OptionalInt.of(proxy.port());
            String[] options = {"-b", "localhost:" + proxy.port(), "--command-config=" + proxy.clientConfig()};

            assertOutput(Cli.OK, "The cluster is healthy", TestCluster.run(Health::run, options));
            TestCluster.run(WatchIsr::run, TestCluster.with(options, "--until=in-sync"))
                    .exits(Cli.OK);
        }
    }

    @Test
    void capsMinIsrOnlySinceKafka37() {
        brokers.minInSync = 4;
        assertOutput(Cli.OK, "The cluster is healthy", health());
        assertTrue(forecastOfKill(Cli.OK).contains("3 fall under min ISR"));

        brokers.metadataVersion = METADATA_VERSION_OF_3_6;
        assertOutput(Cli.MISSED, "lower min.insync.replicas", health());
        assertTrue(forecastOfKill(Cli.OK).contains("already fail in 3 partitions"));
    }

    @Test
    void findsTheVersionOfAZooKeeperClusterInItsSettings() throws Exception {
        brokers.close();
        brokers = new PlantedBrokers(PlantedBrokers.Kind.ZOOKEEPER, 0);
        brokers.minInSync = 4;
        assertOutput(Cli.OK, "The cluster is healthy", health());

        brokers.settings.remove("telemetry.max.bytes");
        assertOutput(Cli.MISSED, "3 partitions are under min ISR", health());
    }

    @Test
    void killNodeReportsAMissingMinIsr() {
        brokers.hidesSettings = true;

        assertTrue(forecastOfKill(Cli.REFUSED).contains("The impact on partitions is unknown"));
    }

    private String forecastOfKill(int exitCode) {
        return TestCluster.run(KillNode::run, "1", "--dry-run", "--runtime=external", "-b", brokers.address())
                .exits(exitCode)
                .err();
    }
}
