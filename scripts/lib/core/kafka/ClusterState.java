package scripts.lib.core.kafka;

import java.util.*;
import java.util.function.*;
import org.apache.kafka.common.Node;

/**
 * The judged state of the nodes and the quorum at one moment.
 *
 * @param unansweredMs how long the quorum has failed to name its leader
 * @param sample the latest description of a working quorum. It is current only if the status is ACTIVE.
 * @param voters the known voters at their controller ports. An unknown address is empty.
 * @param ports the ports of the brokers, and of the dedicated controllers whose addresses are known
 * @param hiddenControllers the dedicated controllers that follow the leader, but that this client has never reached
 * @param running the nodes that count as alive, even if this client can't reach them
 * @param seenFetching the nodes that have provably fetched metadata since the observation began
 * @param usableBrokers the unfenced brokers that respond with current metadata
 */
public record ClusterState(
        QuorumStatus status,
        long unansweredMs,
        Optional<QuorumSample> sample,
        List<Node> brokers,
        List<Node> voters,
        Map<Integer, PortState> ports,
        Set<Integer> hiddenControllers,
        Set<Integer> running,
        Set<Integer> seenFetching,
        List<Node> usableBrokers) {

    /** Explains the status NOT_SHOWN. A broker keeps the controller's address until a request to it has failed. */
    public static final String HIDDEN_LEADER = "There is an active controller, because the metadata advances, but no"
            + " broker names it. If the previous one fell silent, the brokers keep waiting for that one for 30 s.";

    /** By this time, the controllers would have responded if this client could ask them directly. */
    private static final long HIDDEN_AFTER_MS = 6_000;

    public boolean isLeaderHidden() {
        return status == QuorumStatus.NOT_SHOWN && unansweredMs > HIDDEN_AFTER_MS;
    }

    public Optional<QuorumSample> activeQuorum() {
        return sample.filter(any -> status == QuorumStatus.ACTIVE);
    }

    public PortState portOf(int id) {
        return ports.getOrDefault(id, PortState.UNKNOWN);
    }

    public boolean hasTriedAllPorts() {
        return !ports.containsValue(PortState.UNKNOWN);
    }

    /** Returns true if the quorum has replied or is lost. Otherwise, it is worth waiting for its leader. */
    public boolean isConclusive() {
        return switch (status) {
            case UNKNOWN, NO_LEADER, NOT_SHOWN -> false;
            case LOST -> hasTriedAllPorts();
            case ACTIVE, DENIED, FAILED, UNSUPPORTED -> true;
        };
    }

    /** A command whose time is up can't wait for the stall that confirms a loss, so closed ports are enough. */
    public boolean isLostAtTimeout() {
        int closed = votersWhosePort(port -> port == PortState.CLOSED).size();
        return status == QuorumStatus.LOST || (status.isLeaderless() && closed > 0 && closed * 2 >= voters.size());
    }

    /** Returns the voters whose ports match. A combined node has its client port, as only that may be reachable. */
    public List<Node> votersWhosePort(Predicate<PortState> condition) {
        return voters.stream()
                .filter(voter -> condition.test(portOf(voter.id())))
                .map(voter -> brokers.stream()
                        .filter(broker -> broker.id() == voter.id())
                        .findAny()
                        .orElse(voter))
                .toList();
    }
}
