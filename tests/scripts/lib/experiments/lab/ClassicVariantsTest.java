package scripts.lib.experiments.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import scripts.lib.cluster.runtime.ClusterRoles;
import scripts.lib.experiments.scenario.LabScenario;

/** The classic scenario has a separate file for each shape of cluster. */
class ClassicVariantsTest {
    /** No producer would notice the loss of the controllers alone. */
    @Test
    void dedicatedControllersAlsoLoseABroker() {
        assertEquals(
                List.of("kill controller", "kill majority", "kill leader:critical_data-0", "start first", "start all"),
                killsAndStarts(Set.of(1, 2, 3), Set.of(11, 12, 13)));
    }

    @Test
    void aLargeQuorumGetsItsMajorityBackFirst() {
        Set<Integer> nodes = Set.of(1, 2, 3, 4, 5);

        assertEquals(
                List.of("kill controller", "kill majority", "start others", "start first"),
                killsAndStarts(nodes, nodes));
    }

    @Test
    void aSingleVoterIsKilledOnlyOnce() {
        assertEquals(List.of("kill controller", "start only"), killsAndStarts(Set.of(1), Set.of(1)));
    }

    private static List<String> killsAndStarts(Set<Integer> brokers, Set<Integer> voters) {
        LabScenario scenario = LabScenario.of("classic", LabRun.messages("en"), new ClusterRoles(brokers, voters));
        return scenario.actions.stream()
                .filter(action -> Set.of("kill", "start").contains(action.keyword()))
                .map(action -> action.keyword() + " " + action.target())
                .toList();
    }
}
