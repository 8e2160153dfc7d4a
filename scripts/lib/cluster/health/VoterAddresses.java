package scripts.lib.cluster.health;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.Node;
import scripts.lib.cluster.health.NodeProblem.Kind;
import scripts.lib.core.connection.Endpoint;
import scripts.lib.core.connection.LabCluster;
import scripts.lib.core.kafka.PortState;

/**
 * Checks whether the running voters could elect a new leader. A follower needs only the leader's address, so its own
 * can be wrong for months. Without it, the follower can neither be asked for its vote nor be followed.
 *
 * @param ports how each of the voters' controller endpoints reacted to a connection
 */
record VoterAddresses(QuorumHealth quorum, Map<Node, PortState> ports) {

    /** A refusal or an unknown name counts only if the leader's port shows that the controllers are within reach. */
    List<NodeProblem> problems() {
        List<NodeProblem> problems = new ArrayList<>();
        for (int voter : quorum.liveVoters()) {
            if (voter != quorum.controller() && !quorum.isLost()) {
                diagnoseFollower(voter).ifPresent(problems::add);
            }
        }
        return problems;
    }

    /** States the assumption about the voters whose ports couldn't be checked. */
    Optional<String> assumption() {
        List<Integer> diagnosed = problems().stream().map(NodeProblem::node).toList();
        List<Integer> unproven = quorum.liveVoters().stream()
                .filter(voter -> !accepts(voter) && !diagnosed.contains(voter))
                .toList();
        if (unproven.isEmpty() || quorum.voters().size() == 1 || quorum.isLost()) {
            return Optional.empty();
        }

        boolean areUnknown =
                unproven.stream().allMatch(voter -> endpointsOf(voter).isEmpty());
        String reason = areUnknown ? "is unknown" : "can't be reached from here, which is normal behind a firewall";
        return Optional.of("The controller port of " + HealthText.nodes("voter", unproven) + " " + reason
                + ". The result assumes that the voters can reach each other.");
    }

    private Optional<NodeProblem> diagnoseFollower(int voter) {
        for (Node endpoint : endpointsOf(voter)) {
            boolean isWrong = ports.get(endpoint) == PortState.CLOSED || ports.get(endpoint) == PortState.UNKNOWN;
            if (isWrong && accepts(quorum.controller()) && !LoopbackNames.explainsRefusal(endpoint, ports)) {
                return Optional.of(new NodeProblem(Kind.UNREACHABLE_VOTER, voter, Endpoint.address(endpoint)));
            } else if (!votersAt(endpoint).equals(Set.of(voter))) {
                return Optional.of(new NodeProblem(Kind.SHARED_VOTER_ADDRESS, voter, Endpoint.address(endpoint)));
            }
        }
        return Optional.empty();
    }

    private Set<Integer> votersAt(Node endpoint) {
        return ports.keySet().stream()
                .filter(other -> LabCluster.leadsTo(Endpoint.address(other), Endpoint.address(endpoint)))
                .map(Node::id)
                .collect(Collectors.toSet());
    }

    private boolean accepts(int voter) {
        List<Node> endpoints = endpointsOf(voter);
        return !endpoints.isEmpty() && endpoints.stream().allMatch(endpoint -> ports.get(endpoint) == PortState.OPEN);
    }

    /** The voters use only one listener. A second listener with a common address, such as localhost, is ignored. */
    private List<Node> endpointsOf(int voter) {
        List<Node> all = ports.keySet().stream()
                .filter(endpoint -> endpoint.id() == voter)
                .toList();
        List<Node> own = all.stream()
                .filter(endpoint -> !votersAt(endpoint).containsAll(quorum.voters()))
                .toList();
        return own.isEmpty() ? all : own;
    }
}
