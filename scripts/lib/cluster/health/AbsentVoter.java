package scripts.lib.cluster.health;

import java.util.List;
import scripts.lib.cluster.health.NodeProblem.Kind;

/**
 * A voter that doesn't follow the active controller. If the node is also a broker, this class keeps the problems
 * reported for its two roles consistent.
 *
 * @param controllerAddress the node's controller address, or an empty string if it is unknown
 * @param brokerAddress the node's broker address, or an empty string if it isn't a broker
 */
record AbsentVoter(int id, String controllerAddress, String brokerAddress) {
    /**
     * Adds the voter's problem to the list, and corrects the problem of its broker role if necessary.
     *
     * @param isOutOfSync whether the node hosts replicas and none of them is in sync
     */
    void addTo(List<NodeProblem> problems, boolean isOutOfSync) {
        // Prefer the broker port, because the controller port may be unreachable from here, as it is in Docker.
        boolean isAlive = PortCheck.isOpen(brokerAddress.isEmpty() ? controllerAddress : brokerAddress);
        boolean isAlreadyReported = problems.stream().anyMatch(problem -> problem.node() == id);

        // The metadata doesn't show the broker as fenced if the quorum is lost, or if this node served the metadata.
        if (!isAlive && problems.remove(new NodeProblem(Kind.SILENT_BROKER, id, brokerAddress))) {
            problems.add(new NodeProblem(Kind.DEAD_BROKER, id, brokerAddress));
        }
        if (isAlive && isOutOfSync && !isAlreadyReported) {
            problems.add(new NodeProblem(Kind.FENCED_BROKER, id, brokerAddress));
        }

        problems.add(new NodeProblem(isAlive ? Kind.ABSENT_VOTER : Kind.DEAD_VOTER, id, controllerAddress));
    }
}
