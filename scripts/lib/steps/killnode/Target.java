package scripts.lib.steps.killnode;

import java.util.List;
import java.util.Locale;
import org.apache.kafka.common.Node;
import scripts.lib.core.kafka.ClusterState;
import scripts.lib.core.kafka.PortState;

/**
 * A node, as its runtime knows it.
 *
 * @param port the port for clients, a dedicated controller's port, or -1 if it is unknown
 * @param roles the value of process.roles, {@link #OBSERVER}, or an empty string if it is unknown
 */
public record Target(int id, String name, String host, int port, String roles, State state) {
    /** A node that follows the quorum, but is neither a voter nor a listed broker, such as a new controller. */
    public static final String OBSERVER = "observer";

    public static boolean areAllDown(List<Target> nodes) {
        return nodes.stream().allMatch(node -> node.state == State.DOWN);
    }

    public boolean isRunning() {
        return state == State.RUNNING;
    }

    /**
     * Returns true if the node may have failed, which the metadata shows only seconds later. A firewall or a load
     * balancer may hide a controller's port from this machine.
     */
    boolean isGoneIn(ClusterState cluster) {
        if (state != State.UNKNOWN) {
            return !isRunning();
        } else if (roles.equals(OBSERVER)) {
            return cluster.activeQuorum()
                    .filter(quorum -> !quorum.isFetching(id))
                    .isPresent();
        }

        PortState seen = cluster.portOf(id);
        boolean isHidden = seen == PortState.CLOSED
                ? !isBroker() && cluster.seenFetching().contains(id)
                : cluster.hiddenControllers().contains(id);
        return seen.hasFailed() && !isHidden;
    }

    /** Returns true if there is a quorum, but this node doesn't follow it. A recent fetch may predate a restart. */
    boolean isLeftOutIn(ClusterState cluster, boolean isBroker) {
        boolean isBack = isBroker
                ? cluster.brokers().stream().anyMatch(broker -> broker.id() == id && !broker.isFenced())
                : cluster.seenFetching().contains(id);
        return cluster.activeQuorum()
                .filter(quorum -> !isBack || !quorum.isRecent(quorum.replica(id).lastCaughtUpMs()))
                .isPresent();
    }

    /** Returns true if the runtime can't see the node's process, but the quorum has heard from it. */
    boolean isSeenFetchingIn(ClusterState cluster) {
        return state == State.UNKNOWN && cluster.seenFetching().contains(id);
    }

    Node toNode() {
        return new Node(id, host, port);
    }

    boolean isBroker() {
        return !roles.equals("controller") && !roles.equals(OBSERVER);
    }

    boolean isVoter() {
        return roles.contains("controller");
    }

    String label() {
        return "node " + id + " (" + name + ")";
    }

    static List<Integer> ids(List<Target> nodes) {
        return nodes.stream().map(node -> node.id).toList();
    }

    public enum State {
        RUNNING,
        STOPPING,
        DOWN,
        PAUSED,
        DISCONNECTED,
        ISOLATED,
        UNKNOWN;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
