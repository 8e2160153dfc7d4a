package scripts.lib.steps.killnode;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Collections;
import java.util.List;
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
        return run;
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
}
