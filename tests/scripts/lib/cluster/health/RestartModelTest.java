package scripts.lib.cluster.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import scripts.lib.cluster.health.SimulatedCluster.State;
import scripts.lib.cluster.health.SimulatedCluster.View;
import scripts.lib.core.cli.Cli;
import support.TestOrder;

/** Compares the answer of health --restart with the simulated effect of the restart, on seeded random clusters. */
@Order(TestOrder.LONG)
class RestartModelTest {
    private static final int TRIALS = Integer.parseInt(System.getenv().getOrDefault("KRAFT_LAB_TRIALS", "400"));
    private static final int SLOW_TRIALS = 5_000;

    /** If all nodes are in these states, the evidence is enough for a definite answer. */
    private static final Set<State> UNAMBIGUOUS =
            EnumSet.of(State.HEALTHY, State.LONG_DEAD, State.JUST_DIED, State.JUST_PAUSED);

    @ParameterizedTest
    @EnumSource
    void neverApprovesAHarmfulRestart(View view) {
        checkApprovals(view, TRIALS);
    }

    @Tag("slow")
    @Tag("simulation")
    @ParameterizedTest
    @EnumSource
    void neverApprovesAHarmfulRestartInThousandsOfClusters(View view) {
        checkApprovals(view, SLOW_TRIALS);
    }

    private static void checkApprovals(View view, int seeds) {
        Map<Integer, Integer> countsByExitCode = new TreeMap<>();
        for (int seed = 0; seed < seeds; seed++) {
            SimulatedCluster cluster = new SimulatedCluster(seed);
            ClusterHealth health = cluster.check(view);

            for (int node : health.nodes()) {
                int exitCode = RestartVerdict.of(health, List.of(node)).exitCode();
                countsByExitCode.merge(exitCode, 1, Integer::sum);
                assertTrue(exitCode != Cli.OK || !isHarmful(cluster, node), describe(seed, node, cluster));
            }
        }

        assertTrue(countsByExitCode.keySet().containsAll(Set.of(Cli.REFUSED, Cli.INCOMPLETE)), "" + countsByExitCode);
        assertEquals(view != View.QUORUM_HIDDEN, countsByExitCode.containsKey(Cli.OK), "" + countsByExitCode);
    }

    @Test
    void givesTheRightDefiniteAnswerIfTheEvidenceAllowsIt() {
        int seeds = Integer.parseInt(System.getenv().getOrDefault("KRAFT_LAB_TRIALS", "" + SLOW_TRIALS));
        int answerCount = 0;
        for (int seed = 0; seed < seeds; seed++) {
            SimulatedCluster cluster = new SimulatedCluster(seed);
            if (!UNAMBIGUOUS.containsAll(cluster.states.values())) {
                continue;
            }

            ClusterHealth health = cluster.check(View.FULL);
            for (int node : cluster.states.keySet()) {
                boolean isSafe = cluster.states.get(node) != State.HEALTHY || worksWithout(cluster, node);
                int expected = isSafe ? Cli.OK : Cli.REFUSED;
                assertEquals(
                        expected, RestartVerdict.of(health, List.of(node)).exitCode(), describe(seed, node, cluster));
                answerCount++;
            }
        }

        assertTrue(answerCount > seeds, answerCount + " answers were compared");
    }

    /** Returns true if something works now, and stops working while the node is down. */
    private static boolean isHarmful(SimulatedCluster cluster, int node) {
        boolean losesQuorum = cluster.hasQuorumWithout(Set.of()) && !cluster.hasQuorumWithout(Set.of(node));
        return losesQuorum
                || cluster.partitions.stream()
                        .anyMatch(partition -> cluster.isWritableWithout(partition, Set.of())
                                && !cluster.isWritableWithout(partition, Set.of(node)));
    }

    /** Returns true if the quorum and all of the node's partitions work while it is down. */
    private static boolean worksWithout(SimulatedCluster cluster, int node) {
        return cluster.hasQuorumWithout(Set.of(node))
                && cluster.partitions.stream()
                        .filter(partition -> partition.replicas().contains(node))
                        .allMatch(partition -> cluster.isWritableWithout(partition, Set.of(node)));
    }

    private static Supplier<String> describe(int seed, int node, SimulatedCluster cluster) {
        return () -> "seed " + seed + ", restart of node " + node + ": " + cluster;
    }
}
