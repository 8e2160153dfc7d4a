package scripts.lib.cluster.health;

import java.util.List;
import scripts.lib.cluster.health.NodeProblem.Kind;

/**
 * A voter that does not follow the active controller. Where it is a broker, too, one thing is said of both.
 *
 * @param address of the controller; empty: unknown
 * @param broker its address as a broker; empty if it is none
 */
record AbsentVoter(int id, String address, String broker) {
    /** @param isOutOfSync whether it has replicas, and none is in sync */
    void addTo(List<NodeProblem> faults, boolean isOutOfSync) {
        // A controller's own port may not be reachable from here, as in Docker.
        boolean isAlive = PortCheck.listens(broker.isEmpty() ? address : broker);
        boolean isKnown = faults.stream().anyMatch(fault -> fault.node() == id);
        // The metadata does not say so without a quorum, nor if this very node was asked for it.
        if (!isAlive && faults.remove(new NodeProblem(Kind.SILENT_BROKER, id, broker))) {
            faults.add(new NodeProblem(Kind.DEAD_BROKER, id, broker));
        }
        if (isAlive && isOutOfSync && !isKnown) {
            faults.add(new NodeProblem(Kind.FENCED_BROKER, id, broker));
        }
        faults.add(new NodeProblem(isAlive ? Kind.ABSENT_VOTER : Kind.DEAD_VOTER, id, address));
    }
}
