package scripts.lib.cluster.health;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Node;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.lib.core.forecast.Progress;
import scripts.lib.core.kafka.PortState;

class NodeDiagnosisTest {
    @ParameterizedTest
    @CsvSource({"RESPONDS, true", "CLOSED, false"})
    void aClosedControllerPortShowsThatABrokerIsDownOnlyIfItDoesNotRespond(PortState port, boolean isDoubtful) {
        Map<Integer, PortState> controllerPorts = Map.of(1, PortState.OPEN, 2, PortState.CLOSED);
        QuorumHealth quorum = QuorumHealth.lost(List.of(1, 2, 3), List.of(1), controllerPorts, "No active controller");
        var fenced = new BrokerStatus(new Node(2, "host", 2, null, true), port);

        var nodes = new NodeDiagnosis(new NodeDiagnosis.Evidence(
                quorum, _ -> Progress.UNKNOWN, List.of(fenced), Map.of(), List.of(), Set.of(), true));

        assertEquals(isDoubtful, nodes.uncertainBrokers().contains(2));
    }
}
