package scripts.lib.cluster.health;

import java.util.List;
import java.util.Map;
import java.util.Set;
import scripts.lib.core.kafka.PortState;

/**
 * The state of the metadata quorum.
 *
 * @param controller the active controller's ID, or {@link #NO_CONTROLLER_ID}
 * @param voters the IDs of all voters
 * @param liveVoters the voters that are alive and caught up or, if the quorum is lost, the voters that respond
 * @param downVoters the voters that are provably not voting
 * @param observers the nodes that the quorum lists without a vote, which are brokers or controllers
 * @param lossMessage a description of the lost quorum, or an empty string if the quorum is healthy or unknown
 */
public record QuorumHealth(
        int controller,
        List<Integer> voters,
        List<Integer> liveVoters,
        List<Integer> downVoters,
        Set<Integer> observers,
        String lossMessage) {
    static final int NO_CONTROLLER_ID = -1;

    /** The cluster uses ZooKeeper, or the quorum couldn't be checked. */
    static final QuorumHealth UNKNOWN = new QuorumHealth(NO_CONTROLLER_ID, List.of(), List.of(), List.of(), "");

    /** Describes a quorum whose observers are unknown. */
    QuorumHealth(
            int controller,
            List<Integer> voters,
            List<Integer> liveVoters,
            List<Integer> downVoters,
            String lossMessage) {
        this(controller, voters, liveVoters, downVoters, Set.of(), lossMessage);
    }

    /**
     * Describes a quorum in which no active controller was found. Silence doesn't prove that a voter is down, because a
     * firewall often hides the controller ports, and an election may be running. A refused connection proves it only if
     * the controller port of another voter is open.
     *
     * @param controllerPorts the result of a connection attempt to each voter whose controller port is known
     */
    static QuorumHealth lost(
            List<Integer> voters, List<Integer> responsive, Map<Integer, PortState> controllerPorts, String message) {
        boolean canReachControllers = controllerPorts.containsValue(PortState.OPEN);
        List<Integer> downVoters = voters.stream()
                .filter(id -> canReachControllers && controllerPorts.get(id) == PortState.CLOSED)
                .toList();
        return new QuorumHealth(NO_CONTROLLER_ID, voters, responsive, downVoters, message);
    }

    boolean isLost() {
        return !lossMessage.isEmpty();
    }

    boolean isKnown() {
        return !voters.isEmpty();
    }

    List<Integer> absentVoters() {
        return voters.stream().filter(id -> !liveVoters.contains(id)).toList();
    }

    /** Returns how many more voters can fail. The result is negative if a majority isn't caught up. */
    int spareVoters() {
        int majority = voters.size() / 2 + 1;
        return liveVoters.size() - majority;
    }
}
