package scripts.lib.cluster.health;

import java.util.List;

/**
 * The state of the metadata quorum.
 *
 * @param controller the active controller's ID, or {@link #NO_CONTROLLER_ID}
 * @param voters the IDs of all voters
 * @param liveVoters the voters that are alive and caught up or, if the quorum is lost, the voters that respond
 * @param lossMessage a description of the lost quorum, or an empty string if the quorum is healthy or unknown
 */
public record QuorumHealth(int controller, List<Integer> voters, List<Integer> liveVoters, String lossMessage) {
    static final int NO_CONTROLLER_ID = -1;

    /** The cluster uses ZooKeeper, or the quorum couldn't be checked. */
    static final QuorumHealth UNKNOWN = new QuorumHealth(NO_CONTROLLER_ID, List.of(), List.of(), "");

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

    /** Returns true if the cluster can still elect partition leaders while the given node is down. */
    boolean holdsWithout(int node) {
        int needed = liveVoters.contains(node) ? 1 : 0;
        return !isLost() && (!isKnown() || spareVoters() >= needed);
    }
}
