package scripts.lib.core.peers;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Node;
import scripts.lib.core.connection.Endpoint;
import scripts.lib.core.connection.LabCluster;
import scripts.lib.core.kafka.PortState;

/**
 * One list of the voters' addresses. Only the leader's is in use, so the others can be wrong for months.
 *
 * @param ports how each address in the list reacted to a connection
 */
public record VoterPorts(int leader, Collection<Integer> voters, Map<Node, PortState> ports) {
    public Optional<Node> wrongAddressOf(int voter) {
        return addressesOf(voter).stream()
                .filter(address -> fails(address) || !votersAt(address).equals(List.of(voter)))
                .findFirst();
    }

    /** A refusal or an unknown name counts only if the leader's port shows that the controllers are within reach. */
    public boolean fails(Node address) {
        boolean isWrong = ports.get(address) == PortState.CLOSED || ports.get(address) == PortState.UNKNOWN;
        return isWrong && accepts(leader) && !LoopbackNames.explainsRefusal(address, ports);
    }

    public boolean accepts(int voter) {
        List<Node> addresses = addressesOf(voter);
        return !addresses.isEmpty() && addresses.stream().allMatch(address -> ports.get(address) == PortState.OPEN);
    }

    List<Integer> votersAt(Node address) {
        return ports.keySet().stream()
                .filter(other -> LabCluster.leadsTo(Endpoint.address(other), Endpoint.address(address)))
                .map(Node::id)
                .distinct()
                .toList();
    }

    /** The voters use only one listener. A second listener with a common address, such as localhost, is ignored. */
    public List<Node> addressesOf(int voter) {
        List<Node> all =
                ports.keySet().stream().filter(address -> address.id() == voter).toList();
        List<Node> own = all.stream()
                .filter(address -> !votersAt(address).containsAll(voters))
                .toList();
        return own.isEmpty() ? all : own;
    }
}
