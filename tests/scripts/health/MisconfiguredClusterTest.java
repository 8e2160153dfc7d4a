package scripts.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import scripts.Health;
import scripts.KillNode;
import scripts.PerfTest;
import scripts.ResilientProducer;
import scripts.WatchIsr;
import scripts.lib.core.cli.Cli;
import support.PlantedBrokers;
import support.TestCluster;

/** Runs the commands on mock clusters that are up, but are misconfigured or aren't Apache Kafka. */
@Tag("slow")
class MisconfiguredClusterTest {
    private PlantedBrokers brokers;

    @BeforeEach
    void startBrokers() throws Exception {
        brokers = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_4, 0);
    }

    @AfterEach
    void stopBrokers() throws Exception {
        brokers.close();
    }

    private TestCluster.Run run(TestCluster.Script script, String... options) {
        return TestCluster.run(script, TestCluster.with(options, "-b", brokers.address()));
    }

    private static void assertSays(TestCluster.Run run, int exitCode, String... parts) {
        for (String part : parts) {
            assertTrue((run.exits(exitCode).out() + run.err()).contains(part), part + " in " + run);
        }
    }

    @Test
    void aSharedAddressIsAProblemOnlyIfItLeadsToOneBroker() {
        run(Health::run).exits(Cli.OK);

        brokers.configsError = Errors.CLUSTER_AUTHORIZATION_FAILED;
        assertSays(run(Health::run), Cli.INCOMPLETE, "the address that brokers 1, 2, 3 share");

        brokers.configsError = Errors.NONE;
        brokers.ownId = OptionalInt.of(1);
        assertSays(run(Health::run), Cli.MISSED, "Brokers 2, 3 advertise", "advertised.listeners on node 3");
    }

    @ParameterizedTest
    @CsvSource({"other, different IDs", "same, each with its own quorum"})
    void separateClustersAreNotCombined(String otherId, String expected) throws Exception {
        try (var other = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_4, 0)) {
            brokers.clusterId = "same";
            other.clusterId = otherId;
            String both = brokers.address() + "," + other.address();

            assertSays(TestCluster.run(Health::run, "-b", both), Cli.MISSED, expected, other.address());
            if (otherId.equals("other")) {
                assertSays(TestCluster.run(Health::run, "-b", both, "--restart=1"), Cli.INCOMPLETE, expected);
            }
        }
    }

    @Test
    void twoSpellingsOfAnAddressAreOneCluster() {
        TestCluster.run(Health::run, "-b", brokers.address() + ",127.0.0.1:" + brokers.port())
                .exits(Cli.OK);
    }

    @Test
    void aVoterWithANewDiskIsNamed() {
        brokers.replaced = Set.of(3);

        TestCluster.Run health = run(Health::run);
        assertSays(health, Cli.MISSED, "Voter 3 has lost its vote", "--controller-directory-id=" + Uuid.ZERO_UUID);
        assertFalse(health.out().contains("Not checked"), health.out());
        assertSays(run(WatchIsr::run, "--once"), Cli.OK, "Voter 3 doesn't follow the active controller.");
    }

    @Test
    void theLeaderCannotRestartIfAFollowersControllerPortRefuses() {
        brokers.controllerPorts.put(3, 1);

        assertSays(run(Health::run), Cli.MISSED, "Voter 3 advertises", "can't survive the loss", "localhost:1");
        assertSays(run(Health::run, "--restart=2"), Cli.REFUSED, "The quorum would be lost");
        run(Health::run, "--restart=3").exits(Cli.OK);

        brokers.controllerPorts.put(3, brokers.port());
        run(Health::run, "--restart=2").exits(Cli.REFUSED);

        brokers.controllerPorts.put(2, 2);
        assertSays(run(Health::run, "--restart=2"), Cli.OK, "voters 2, 3 can't be reached", "assumes");
    }

    @Test
    void aVotersNewAddressCountsBeforeTheQuorumHasLearnedIt() {
        brokers.newControllerPorts.put(3, brokers.controllerPort(3));
        run(Health::run).exits(Cli.OK);

        brokers.newControllerPorts.put(3, 1);
        assertSays(run(Health::run, "--restart=2"), Cli.REFUSED, "Voter 3 advertises", "localhost:1");

        // A static quorum doesn't use the advertised address.
        String voters = "1@localhost:%d,2@localhost:%d,3@localhost:%d"
                .formatted(brokers.controllerPort(1), brokers.controllerPort(2), brokers.controllerPort(3));
        brokers.settings.put("controller.quorum.voters", voters);
        run(Health::run).exits(Cli.OK);
    }

    @Test
    void anOlderBrokerHasTheVotersAddressesInItsSettings() throws Exception {
        brokers.close();
        brokers = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_3_7, 0);
        String voters = "1@localhost:%d,2@localhost:%d,3@localhost:1";
        brokers.settings.put(
                "controller.quorum.voters", voters.formatted(brokers.controllerPort(1), brokers.controllerPort(2)));

        assertSays(run(Health::run), Cli.MISSED, "Voter 3 advertises");
    }

    @Test
    void aMixOfVersionsIsOneCluster() throws Exception {
        try (var older = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_3_7, 0)) {
            older.proxyPort = OptionalInt.of(brokers.port());
            older.portOfThird = OptionalInt.of(older.port());
            brokers.portOfThird = older.portOfThird;

            run(Health::run).exits(Cli.OK);
        }
    }

    @Test
    void twoProcessesWithOneIdAreNamedButAFormerDiskIsNot() {
        brokers.twinFetchAgesMs.put(3, 60_000L);
        run(Health::run).exits(Cli.OK);

        brokers.twinFetchAgesMs.put(3, 0L);
        assertSays(run(Health::run), Cli.MISSED, "Node 3 runs twice", Uuid.ONE_UUID.toString());
        run(Health::run, "--restart=1").exits(Cli.INCOMPLETE);
    }

    @Test
    void aRefusedInterBrokerPortIsAProblemUntilAFollowerHasFetchedFromIt() {
        brokers.interBrokerPorts.put(3, 1);
        assertSays(run(Health::run), Cli.MISSED, "Broker 3 advertises an inter-broker address", "localhost:1");
        run(Health::run, "--restart=1").exits(Cli.REFUSED);
        run(Health::run, "--restart=3").exits(Cli.OK);

        brokers.endOffset = 1;
        run(Health::run).exits(Cli.OK);

        brokers.endOffset = 0;
        brokers.interBrokerPorts.put(2, 2);
        assertSays(run(Health::run), Cli.MISSED, "Brokers 2, 3 advertise inter-broker addresses");

        brokers.interBrokerPorts.put(1, 3);
        assertSays(run(Health::run), Cli.OK, "The inter-broker address of brokers 1, 2, 3 can't be checked");
    }

    /** Debian maps a machine's own name to loopback. The JVM reads its hosts file only once, so it needs a process. */
    @Test
    void aNameThatLeadsToLoopbackHereProvesNothing(@TempDir Path directory) throws Exception {
        Path hosts = Files.writeString(directory.resolve("hosts"), "127.0.0.1 localhost\n127.0.1.1 kafka3\n");
        brokers.close();
        brokers = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_3_7, 0);
        String voters = "1@localhost:%d,2@localhost:%d,3@kafka3:1";
        brokers.settings.put(
                "controller.quorum.voters", voters.formatted(brokers.controllerPort(1), brokers.controllerPort(2)));

        var environment = Map.of("JAVA_TOOL_OPTIONS", "-Djdk.net.hosts.file=" + hosts);
        TestCluster.Child health = TestCluster.child(environment, Health.class, "-b", brokers.address(), "--restart=2");

        assertEquals(Cli.OK, health.awaitExit(), health.text());
        assertTrue(health.text().contains("The controller port of voter 3 can't be reached"), health.text());
    }

    @Test
    void aLeaderThatDeniesItsPartitionsIsAProblem() {
        brokers.onlyLeader = OptionalInt.of(1);
        brokers.offsetsError = Errors.NOT_LEADER_OR_FOLLOWER;

        assertSays(run(Health::run), Cli.MISSED, "Broker 1 doesn't serve", "t-0, t-1, t-2");
    }

    @Test
    void aTopicInOneOfSeveralRacksIsNoted() {
        brokers.replicas = List.of(1, 2);
        brokers.isr = List.of(1, 2);
        brokers.racks.putAll(Map.of(1, "east", 2, "east", 3, "east"));
        assertFalse(run(Health::run).exits(Cli.OK).err().contains("rack"));

        brokers.racks.put(3, "west");
        assertSays(run(Health::run), Cli.OK, "In t, a partition has all of its replicas in one rack");

        brokers.racks.put(2, "west");
        assertFalse(run(Health::run).exits(Cli.OK).err().contains("rack"));
    }

    @ParameterizedTest
    @CsvSource({"follower, *, 3 partitions", "follower, 1:3, 1 partition", "leader, 0:1, 1 partition", "follower, 1:2,"
    })
    void aThrottleIsMentionedOnlyIfItSlowsAReplica(String side, String replicas, String count) {
        brokers.settings.put(side + ".replication.throttled.rate", "1024");
        brokers.settings.put(side + ".replication.throttled.replicas", replicas);
        brokers.isr = List.of(1, 2);

        String notes = run(Health::run).exits(Cli.MISSED).err();

        assertEquals(count != null, notes.contains("throttle"), notes);
        assertEquals(count != null, notes.contains("In " + count + ", a replica is catching up"), notes);
    }

    @Test
    void aDeadBrokersReplicasMayHaveToMove() {
        brokers.voters = List.of(2);
        brokers.isThirdDown = true;
        brokers.isr = List.of(1, 2);

        assertSays(run(Health::run), Cli.MISSED, "If broker 3 is gone for good, move its replicas");
    }

    @Test
    void aReassignmentThatOnlyRemovesAReplicaIsCounted() throws Exception {
        brokers.isr = List.of(1, 2);
        brokers.removing = List.of(2);

        assertSays(run(Health::run), Cli.MISSED, "3 partitions are being reassigned");
        assertEquals(3, run(WatchIsr::run, "--once", "--json").event("isr").get("reassignments"));
    }

    @Test
    void aFencedBrokerIsNotRunningJustBecauseAnotherRespondsAtItsAddress() {
        brokers.voters = List.of(2);
        brokers.fenced = Set.of(3);
        brokers.isr = List.of(1, 2);
        assertSays(run(WatchIsr::run, "--once"), Cli.OK, "Node 3 is running, but fenced");

        brokers.lastFetchMs.put(3, 0L);
        assertSays(run(WatchIsr::run, "--once"), Cli.OK, "Node 3 is down");
    }

    @Test
    void notesDoNotChangeTheExitCode() {
        brokers.onlyLeader = OptionalInt.of(1);
        assertEquals("", run(Health::run).exits(Cli.OK).err());

        brokers.onlyLeader = OptionalInt.of(2);
        brokers.settings.put("offsets.topic.replication.factor", "1");
        brokers.settings.put("unclean.leader.election.enable", "true");
        assertSays(
                run(Health::run),
                Cli.OK,
                "__consumer_offsets will get only one",
                "records in t.",
                "In 3 partitions, the leader");

        brokers.topics.add("__consumer_offsets");
        brokers.replicas = List.of(2);
        brokers.isr = List.of(2);
        assertSays(run(Health::run), Cli.OK, "__consumer_offsets has only one replica", "Topic t has only one");
    }

    @ParameterizedTest
    @CsvSource({"true, 1, true", "true, 3, false", "false, 1, false"})
    void theForecastsWarnOfAnUncleanElection(String setting, String node, boolean losesRecords) {
        brokers.settings.put("unclean.leader.election.enable", setting);
        brokers.isr = List.of(1);
        String loss = "Acknowledged records may be lost in t-0, t-1, t-2";

        assertEquals(
                losesRecords,
                run(KillNode::run, node, "--runtime=external", "--dry-run", "--force")
                        .exits(Cli.OK)
                        .err()
                        .contains(loss));
        assertEquals(
                losesRecords,
                run(Health::run, "--restart", node).exits(Cli.REFUSED).out().contains(loss));
    }

    @Test
    void anInternalPartitionAppearsOnceItIsUnusableButIsNotCounted() {
        brokers.topics.add("__consumer_offsets");
        brokers.isr = List.of(1, 2);
        assertFalse(run(WatchIsr::run, "--once").exits(Cli.OK).out().contains("__consumer_offsets"));

        brokers.isr = List.of(1);
        assertSays(
                run(WatchIsr::run, "--once"),
                Cli.OK,
                "3 partitions of __consumer_offsets are unusable.",
                "__consumer_offsets-0",
                "in-sync replicas 3 of 9 (t 3 of 9)");
    }

    @Test
    void theSizeOfACompactedLogGivesNoEstimate() {
        brokers.settings.put("cleanup.policy", "compact");
        brokers.isr = List.of(1, 2);
        brokers.replicaBytes = 1_000;

        assertSays(run(WatchIsr::run, "--once"), Cli.OK, "Node 3 is behind in 3 partitions.");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void metadataThatBreaksKafkasRulesHasAnUnknownState(boolean keepsDeadBrokerInSync) throws Exception {
        brokers.close();
        brokers = new PlantedBrokers(PlantedBrokers.Kind.ZOOKEEPER, 0);
        brokers.onlyLeader = OptionalInt.of(1);
        brokers.isThirdDown = true;
        if (!keepsDeadBrokerInSync) {
            brokers.replicas = List.of();
            brokers.isr = List.of();
        }

        TestCluster.Run watch = run(WatchIsr::run, "--once", "--until=in-sync");
        assertSays(watch, Cli.MISSED, "state is unknown");
        assertFalse(watch.out().contains("offline"), watch.out());
        assertSays(run(KillNode::run, "1", "--runtime=external", "--dry-run"), Cli.REFUSED, "Kafka's rules", "--force");
        assertTrue(run(Health::run).out().contains("their state is unknown"));
    }

    @Test
    void aRunWithACountEndsWithoutAProducerId() {
        brokers.isLeaderless = true;
        String options = " --topic=t --command-property delivery.timeout.ms=2000 request.timeout.ms=1500";

        TestCluster.concurrently(
                () -> assertSays(
                        run(
                                ResilientProducer::run,
                                ("--count=100000 --rate=5000" + options + " buffer.memory=65536").split(" ")),
                        Cli.ALL_FAILED,
                        "quorum"),
                () -> assertSays(
                        run(ResilientProducer::run, ("--count=1 --mode=naive --timeout=10s" + options).split(" ")),
                        Cli.ALL_FAILED,
                        "Every send failed"),
                () -> assertSays(
                        run(PerfTest::run, ("--num-records=2 --record-size=1 --throughput=-1" + options).split(" ")),
                        Cli.ALL_FAILED,
                        "quorum"));
    }
}
