package scripts.lib.cluster.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import scripts.lib.cluster.health.NodeProblem.Kind;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.kafka.ImpactModel.LinkFaults;
import scripts.lib.core.kafka.PartitionReplicas;

/** Tests that a restart's explanation, exit code and "harmless" field agree with the state of the cluster. */
class RestartExplanationTest {
    private static final List<Integer> NODES = List.of(1, 2, 3);
    private static final String LOSS = "No active controller was found";
    private static final Unchecked UNCHECKED_QUORUM = Unchecked.of("the quorum", "denied");

    private final List<NodeProblem> problems = new ArrayList<>();
    private final List<PartitionReplicas> partitions = new ArrayList<>();
    private final List<Unchecked> unchecked = new ArrayList<>();
    private QuorumHealth quorum = new QuorumHealth(1, NODES, NODES, List.of(), "");
    private LinkFaults links = LinkFaults.NONE;

    private RestartVerdict forecast(int node) {
        var health = new ClusterHealth(
                quorum,
                NODES,
                problems,
                Set.of(),
                partitions,
                Replication.UNOBSERVED,
                List.of(),
                unchecked,
                Optional.of(links),
                List.of(),
                Set.of(),
                List.of());
        return RestartVerdict.of(health, List.of(node));
    }

    private void addProblem(Kind kind, int node) {
        problems.add(new NodeProblem(kind, node, "localhost:1"));
    }

    private void addPartitionsThatNeedEveryNode(String... topics) {
        for (String topic : topics) {
            var partition = new TopicPartition(topic, partitions.size());
            partitions.add(
                    new PartitionReplicas(partition, 1, NODES, NODES, NODES, NODES.size(), List.of(), List.of()));
        }
    }

    private void assertForecast(int node, int exitCode, String explanation) {
        RestartVerdict forecast = forecast(node);

        assertEquals(explanation, forecast.describe());
        assertEquals(exitCode, forecast.exitCode());
        if (!forecast.isDown()) {
            assertEquals(exitCode == Cli.OK, forecast.isHarmless());
        }
    }

    private void assertNotFound(int node, int exitCode, String message) {
        Cli.Exit exit = assertThrows(Cli.Exit.class, () -> forecast(node));

        assertEquals(message, exit.getMessage());
        assertEquals(exitCode, exit.code);
    }

    @Test
    void aSafeRestartMentionsTheQuorumUnlessTheClusterUsesZooKeeper() {
        String safe = "Yes: node 1 can restart safely. Writes with acks=all would continue.";
        assertForecast(1, Cli.OK, safe + " The quorum would survive, with 2 of 3 voters left.");

        quorum = QuorumHealth.UNKNOWN;
        assertForecast(1, Cli.OK, safe);
    }

    @Test
    void theLossOfTheQuorumComesBeforeTheFailedWrites() {
        quorum = new QuorumHealth(1, NODES, List.of(1, 2), List.of(3), "");
        String refusal = "No: node 1 can't restart safely. The quorum would be lost, with 1 of 3 voters left.";
        assertForecast(1, Cli.REFUSED, refusal);

        addPartitionsThatNeedEveryNode("t");
        assertForecast(1, Cli.REFUSED, refusal + " Writes with acks=all would fail for 1 partition in t (1).");
    }

    @Test
    void saysThatTheRemainingVotersAreDisconnected() {
        links = LinkFaults.parse(List.of("cut 2 3", "cut 3 2"));

        assertForecast(
                1,
                Cli.REFUSED,
                "No: node 1 can't restart safely. The quorum would be lost, with 1 of 3 voters left"
                        + " that can reach each other.");
    }

    @Test
    void listsTheEightMostAffectedTopics() {
        quorum = QuorumHealth.UNKNOWN;
        String refusal = "No: node 1 can't restart safely. Writes with acks=all would fail for ";
        String topics = "z (2), a (1), b (1), c (1), d (1), e (1), f (1), g (1)";

        addPartitionsThatNeedEveryNode("g", "f", "e", "d", "z", "z", "c", "b", "a");
        assertForecast(1, Cli.REFUSED, refusal + "9 partitions in " + topics + ".");

        addPartitionsThatNeedEveryNode("h");
        assertForecast(1, Cli.REFUSED, refusal + "10 partitions in " + topics + " and 1 more topic.");
    }

    @Test
    void aStartingBrokerMustNotBeRestarted() {
        addProblem(Kind.STARTING_BROKER, 2);

        assertForecast(2, Cli.REFUSED, "No: node 2 is still starting, and a restart would abort its log recovery.");
    }

    @Test
    void aDeadBrokerMayStillBeVotingIfTheQuorumIsUnchecked() {
        quorum = QuorumHealth.UNKNOWN;
        addProblem(Kind.DEAD_BROKER, 2);
        assertForecast(2, Cli.OK, "Yes, start node 2. It is already down, so starting it won't interrupt anything.");

        unchecked.add(UNCHECKED_QUORUM);
        assertForecast(
                2, Cli.INCOMPLETE, "Unknown: restarting node 2 may be unsafe. Not checked: the quorum (denied).");
    }

    @Test
    void aPausedBrokerNeedsARestartInsteadOfAStart() {
        quorum = QuorumHealth.UNKNOWN;
        addProblem(Kind.SILENT_BROKER, 2);

        assertForecast(2, Cli.OK, "Yes: node 2 is already out of service, so restarting it won't interrupt anything.");
    }

    @Test
    void aLostQuorumNeedsItsDeadVotersButNotADeadBroker() {
        quorum = new QuorumHealth(QuorumHealth.NO_CONTROLLER_ID, List.of(11, 12), List.of(11), List.of(12), LOSS);
        addProblem(Kind.DEAD_BROKER, 2);

        assertForecast(12, Cli.OK, "Yes, start node 12. It is down, and the quorum needs it.");
        assertForecast(2, Cli.OK, "Yes, start node 2. It is already down, so starting it won't interrupt anything.");
    }

    @Test
    void withoutAQuorumNeitherARunningNorASilentNodeIsSafeToRestart() {
        quorum = QuorumHealth.lost(List.of(11, 12, 13), List.of(11), Map.of(), LOSS);
        String refusal = "No, don't restart a running node. It can't rejoin the cluster while the quorum is lost.";

        assertForecast(1, Cli.REFUSED, refusal);
        assertForecast(11, Cli.REFUSED, refusal);
        assertForecast(
                12,
                Cli.INCOMPLETE,
                "Unknown: node 12 isn't responding, but it may still be running. Start it only if it is down.");
    }

    @Test
    void aMissingNodeIsAUsageErrorIfAllNodesAreKnown() {
        String message = "The cluster has no node 9. Choose from 1,2,3.";
        quorum = QuorumHealth.UNKNOWN;
        assertNotFound(9, Cli.USAGE, message);

        quorum = QuorumHealth.lost(NODES, List.of(1), Map.of(), LOSS);
        unchecked.add(Unchecked.of("the topics", "denied"));
        assertNotFound(9, Cli.USAGE, message);
    }

    @Test
    void aMissingNodeMayBeAControllerIfTheVotersAreUnknown() {
        quorum = QuorumHealth.lost(List.of(), List.of(), Map.of(), LOSS);
        assertNotFound(9, Cli.INCOMPLETE, "Node 9 wasn't found. No active controller was found.");

        quorum = QuorumHealth.UNKNOWN;
        unchecked.add(UNCHECKED_QUORUM);
        assertNotFound(9, Cli.INCOMPLETE, "Node 9 wasn't found. Not checked: the quorum (denied).");
    }
}
