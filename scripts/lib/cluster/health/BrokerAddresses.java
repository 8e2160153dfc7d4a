package scripts.lib.cluster.health;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.Node;
import scripts.lib.core.connection.Endpoint;
import scripts.lib.core.kafka.PortState;
import scripts.lib.core.peers.LoopbackNames;

/**
 * Judges the addresses of one listener from which the brokers fetch. A follower needs only its leader's address, so a
 * broker's own can be wrong until it leads a partition.
 *
 * @param running the brokers that respond to this client and aren't fenced
 * @param ports how each known address reacted to a connection
 * @param fetchedFrom the brokers whose followers were seen to fetch, which outweighs what this machine can reach
 */
record BrokerAddresses(List<Integer> running, Map<Node, PortState> ports, Set<Integer> fetchedFrom) {

    List<NodeProblem> problems() {
        return ports.keySet().stream()
                .filter(address -> isProvablyClosed(address) && !fetchedFrom.contains(address.id()))
                .map(address ->
                        new NodeProblem(NodeProblem.Kind.UNREACHABLE_LEADER, address.id(), Endpoint.address(address)))
                .toList();
    }

    /** States the assumption about the brokers whose addresses couldn't be checked. */
    Optional<String> assumption() {
        List<Integer> diagnosed = problems().stream().map(NodeProblem::node).toList();
        List<Integer> unproven = running.stream()
                .filter(broker -> !isProven(broker) && !diagnosed.contains(broker))
                .toList();

        String note = "The inter-broker address of " + HealthText.nodes("broker", unproven)
                + " can't be checked from here. The result assumes that the brokers can reach each other.";
        return unproven.isEmpty() || running.size() == 1 ? Optional.empty() : Optional.of(note);
    }

    /** A refusal counts only if a peer's port shows that this listener is within this machine's reach. */
    private boolean isProvablyClosed(Node address) {
        return ports.get(address) == PortState.CLOSED
                && !mayLeadElsewhere(address)
                && ports.keySet().stream()
                        .filter(peer -> ports.get(peer) == PortState.OPEN && !mayLeadElsewhere(peer))
                        .anyMatch(peer ->
                                !LoopbackNames.isLoopback(peer.host()) || LoopbackNames.isLoopback(address.host()));
    }

    boolean isProven(int broker) {
        return fetchedFrom.contains(broker)
                || ports.keySet().stream()
                        .filter(address -> address.id() == broker && ports.get(address) == PortState.OPEN)
                        .anyMatch(address -> !mayLeadElsewhere(address) && !isLoneLoopback(address));
    }

    private boolean mayLeadElsewhere(Node address) {
        boolean isShared = ports.keySet().stream()
                .filter(other -> other.id() != address.id() && other.port() == address.port())
                .anyMatch(other ->
                        other.host().equalsIgnoreCase(address.host()) || (isLocalhost(other) && isLocalhost(address)));
        return isShared || LoopbackNames.explainsRefusal(address, ports);
    }

    private static boolean isLocalhost(Node address) {
        return Set.of("localhost", "127.0.0.1", "::1").contains(address.host());
    }

    /** This machine reaches its own broker on loopback, but brokers on other machines don't. */
    private boolean isLoneLoopback(Node address) {
        return LoopbackNames.isLoopback(address.host())
                && ports.keySet().stream()
                        .anyMatch(
                                other -> ports.get(other) == PortState.OPEN && !LoopbackNames.isLoopback(other.host()));
    }
}
