package scripts.lib.steps.killnode;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.FindController;
import scripts.Health;
import scripts.KillNode;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.util.Daemons;
import support.PlantedBrokers;
import support.Ports;
import support.TestCluster;

/** Checks that kill-node and start-node agree with health. Node 2 is the active controller. */
class RestartAgreementTest {
    private PlantedBrokers brokers;

    private void start(PlantedBrokers.Kind kind) throws Exception {
        brokers = new PlantedBrokers(kind, 0);
    }

    @AfterEach
    void stopBrokers() throws Exception {
        brokers.close();
    }

    private TestCluster.Run run(TestCluster.Script script, String line) {
        return TestCluster.run(script, (line + " -b " + brokers.address()).split(" "));
    }

    private TestCluster.Run forecast(int node, boolean isRefused) throws Exception {
        TestCluster.Run run = run(KillNode::run, node + " --runtime external --dry-run --json");
        assertTrue(run.event("forecast").get("refused").equals(isRefused), run.toString());
        return run.exits(isRefused ? Cli.REFUSED : Cli.OK);
    }

    @ParameterizedTest
    @CsvSource({
        "1 2 --kill-command=true,            12",
        "1 --kill-command=true --mode=pause, 2",
        "1 --kill-command=true --for=1s,     2",
        "1 --start-command=true,             2",
        "1 --kill-command=true --restore,    2"
    })
    void aDryRunFailsAsTheRealCommandDoes(String line, int exitCode) throws Exception {
        start(PlantedBrokers.Kind.KAFKA_4);

        run(KillNode::run, line).exits(exitCode);
        run(KillNode::run, line + " --dry-run").exits(exitCode);
    }

    @Test
    void aNodeThatCouldNotBeRestoredIsNotKilled() throws Exception {
        start(PlantedBrokers.Kind.PART_LISTENER);
        brokers.voters = List.of(1, 2);

        var run = run(KillNode::run, "3 --force --for=1s --kill-command=false --start-command={host}");

        assertTrue(run.exits(Cli.REFUSED).err().contains("no usable address"), run.toString());
        assertFalse(run.err().contains("About to"), run.toString());
    }

    @Test
    void aBrokerThatIsNotListedHasAnUnknownImpact() throws Exception {
        start(PlantedBrokers.Kind.PART_LISTENER);
        brokers.voters = List.of(1, 2);
        brokers.replicas = List.of(3);
        brokers.isr = List.of(3);

        assertTrue(forecast(3, true).err().contains("lacks the listener"));
    }

    @Test
    void theOnlyReplicaMayBeServingAlthoughItsBrokerHasStoppedFetchingMetadata() throws Exception {
        start(PlantedBrokers.Kind.KAFKA_4);
        brokers.replicas = List.of(3);
        brokers.isr = List.of(3);
        brokers.lastFetchMs.put(3, 1L);

        assertTrue(forecast(3, true).err().contains("may go offline"));
    }

    @Test
    void aForcedDryRunSucceeds() throws Exception {
        start(PlantedBrokers.Kind.KAFKA_4);

        run(KillNode::run, "1 2 --kill-command=true --force --dry-run").exits(Cli.OK);
    }

    @Test
    void aFaultWithoutEffectIsNotRestored() throws Exception {
        start(PlantedBrokers.Kind.KAFKA_4);

        String messages = run(KillNode::run, "1 --kill-command=true --start-command=true --for=300ms")
                .exits(Cli.MISSED)
                .err();

        assertTrue(messages.contains("Ran the start command for node 1"), messages);
        assertFalse(messages.contains("Restored"), messages);
    }

    @Test
    void aControllerWithoutAVoteIsANode() throws Exception {
        start(PlantedBrokers.Kind.PART_LISTENER);
        brokers.voters = List.of(1, 2);
        brokers.replicas = List.of(1, 2);
        brokers.isr = List.of(1, 2);

        assertTrue(run(Health::run, "--restart 3").exits(Cli.OK).out().startsWith("Yes: node 3 can restart safely."));
        assertTrue(forecast(3, false).err().contains("2 of 2 voters remain"));
        run(Health::run, "--restart 4").exits(Cli.USAGE);
        run(KillNode::run, "4 --runtime external --dry-run").exits(Cli.USAGE);
    }

    @ParameterizedTest
    @CsvSource({"'1 3'", "'1,3'", "kafka01 --restart 3"})
    void severalNodesAreJudgedTogether(String nodes) throws Exception {
        start(PlantedBrokers.Kind.KAFKA_4);
        brokers.voters = List.of(2);

        String result =
                run(Health::run, "--restart " + nodes).exits(Cli.REFUSED).out();

        assertTrue(result.startsWith("No: nodes 1, 3 can't restart safely together."), result);
    }

    @Test
    void aPartitionThatRejectsWritesAlreadyIsNamedByBoth() throws Exception {
        start(PlantedBrokers.Kind.KAFKA_4);
        brokers.isr = List.of(1);

        run(Health::run, "--restart 3").exits(Cli.REFUSED);
        assertTrue(forecast(3, false).err().contains("already fail in 3 partitions of t"));
    }

    /** With the value withheld, the default GSSAPI would make every follower look unable to log in. */
    @Test
    void aWithheldSettingIsUnknownAndNotTheDefault() throws Exception {
        start(PlantedBrokers.Kind.KAFKA_4);
        brokers.settings.put("listener.security.protocol.map", "INTERNAL:SASL_PLAINTEXT");
        brokers.settings.put("sasl.mechanism.inter.broker.protocol", "PLAIN");
        brokers.settings.put("sasl.enabled.mechanisms", "GSSAPI");
        for (String id : List.of("1", "2", "3")) {
            brokers.settingsByBroker.put(id, Map.of("listener.name.internal.sasl.enabled.mechanisms", "withheld"));
        }

        assertTrue(forecast(1, false).err().contains("0 fall under min ISR"));
        brokers.minInSync = 3;
        assertTrue(forecast(1, false).err().contains("3 fall under min ISR"));
    }

    @Test
    void aSuspectedMismatchDoesNotHideTheHarmToAPartitionThatIsInSync() throws Exception {
        start(PlantedBrokers.Kind.KAFKA_4);
        brokers.minInSync = 3;
        brokers.settingsByBroker.put("3", Map.of("listener.security.protocol.map", "INTERNAL:SSL"));

        assertTrue(forecast(1, false).err().contains("3 fall under min ISR"));
    }

    @Test
    void aWrongVoterAddressPreventsOnlyTheKillOfTheLeader() throws Exception {
        start(PlantedBrokers.Kind.KAFKA_4);
        brokers.controllerPorts.put(3, Ports.reserve(1).get(0));

        run(Health::run, "--restart 2").exits(Cli.REFUSED);
        forecast(2, true);
        forecast(1, false);
    }

    @Test
    void aNextLeaderWithoutTheClientsListenerPreventsAKill() throws Exception {
        start(PlantedBrokers.Kind.PART_LISTENER);
        brokers.onlyLeader = OptionalInt.of(1);
        brokers.replicas = List.of(1, 3, 2);

        assertTrue(forecast(1, true).err().contains("can't reach the next leader of t-0"));
        forecast(2, false);

        brokers.onlyLeader = OptionalInt.of(3);
        run(Health::run, "--restart 2").exits(Cli.REFUSED);
        forecast(2, true);
    }

    @Test
    void aVoterThatFetchesCountsAlthoughItsPortRefuses() throws Exception {
        start(PlantedBrokers.Kind.KAFKA_4);
        brokers.portOfThird = OptionalInt.of(Ports.reserve(1).get(0));

        assertTrue(forecast(1, false).err().contains("2 of 3 voters remain"));
    }

    @ParameterizedTest
    @CsvSource({"false, 0", "true, 15"})
    void startNodeWaitsForTheVoter(boolean hasLostItsVote, int exitCode) throws Exception {
        start(PlantedBrokers.Kind.KAFKA_4);
        brokers.replaced = hasLostItsVote ? Set.of(3) : Set.of();

        var run = run(KillNode::run, "3 --restore --start-command true --timeout 3s");

        assertTrue(run.exits(exitCode).err().contains("hasn't rejoined") == hasLostItsVote, run.toString());
    }

    @Test
    void startNodeAcceptsAFetchingControllerWhosePortRefuses() throws Exception {
        start(PlantedBrokers.Kind.PART_LISTENER);
        brokers.replicas = List.of(1, 2);
        brokers.isr = List.of(1, 2);
        brokers.controllerPorts.put(3, Ports.reserve(1).get(0));

        run(KillNode::run, "3 --restore --start-command true").exits(Cli.OK);
    }

    @Test
    void startNodeWaitsUntilTheBrokerIsUnfenced() throws Exception {
        start(PlantedBrokers.Kind.KAFKA_4);
        brokers.fenced = Set.of(3);
        var start = CompletableFuture.supplyAsync(
                () -> run(KillNode::run, "3 --restore --start-command true"), Daemons.NEW_THREAD);

        TestCluster.await(
                "repeated requests",
                () -> start.isDone() || Collections.frequency(List.copyOf(brokers.asked), ApiKeys.DESCRIBE_QUORUM) > 5);
        assertFalse(start.isDone());
        brokers.fenced = Set.of();

        start.get().exits(Cli.OK);
    }

    /** The two servers list the same node IDs. Only the quorums show whether they are listeners of one cluster. */
    @ParameterizedTest
    @CsvSource({"true, 0, 0", "false, 0, 12", "true, 7, 12"})
    void copiesOfAClusterAreRefused(boolean haveSameVoters, long highWatermark, int exitCode) throws Exception {
        start(PlantedBrokers.Kind.KAFKA_4);
        try (var copy = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_4, 0)) {
            copy.quorumHighWatermark = highWatermark;
            copy.handshakeDelayMs = 800;
            if (haveSameVoters) {
                brokers.voters.forEach(id -> copy.controllerPorts.put(id, brokers.controllerPort(id)));
            }
            String both = brokers.address() + "," + copy.address();

            TestCluster.run(FindController::run, "-b", both).exits(exitCode);
        }
    }

    @ParameterizedTest
    @CsvSource({"5, 14", "1, 0"})
    void unreadableDefaultsMatterOnlyIfATopicInheritsItsMinIsr(byte configSource, int exitCode) throws Exception {
        start(PlantedBrokers.Kind.KAFKA_4);
        brokers.brokersWithDeniedSettings = Set.of("3");
        brokers.configSource = configSource;

        String result = run(Health::run, "--restart 1").exits(exitCode).out();

        assertTrue(result.contains("the default min ISR") == (exitCode != Cli.OK), result);
    }
}
