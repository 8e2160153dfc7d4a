package scripts.lib.cluster.health;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import org.apache.kafka.clients.admin.QuorumInfo;

/**
 * The active controller's view of the metadata quorum at one moment. All times are from that controller's clock.
 *
 * @param voters the IDs of the voters, in ascending order
 * @param replicas the voters and the observers, by ID. Every broker that isn't a voter is an observer.
 */
record QuorumSample(int leader, long epoch, List<Integer> voters, Map<Integer, Replica> replicas) {
    static final long NEVER = -1;

    /** A node's copy of the metadata log. */
    record Replica(long logEndOffset, long lastFetchMs, long lastCaughtUpMs) {
        static final Replica NEVER_SEEN = new Replica(NEVER, NEVER, NEVER);
    }

    static QuorumSample of(QuorumInfo quorum) {
        // A node whose disk was replaced is listed twice. If one entry is a voter, only that entry counts for the
        // quorum.
        Map<Integer, Replica> replicas = byId(quorum.observers());
        Map<Integer, Replica> voters = byId(quorum.voters());
        replicas.putAll(voters);

        return new QuorumSample(quorum.leaderId(), quorum.leaderEpoch(), List.copyOf(voters.keySet()), replicas);
    }

    private static Map<Integer, Replica> byId(List<QuorumInfo.ReplicaState> states) {
        BinaryOperator<Replica> mostRecent = BinaryOperator.maxBy(Comparator.comparingLong(Replica::lastFetchMs));

        Map<Integer, Replica> replicas = new TreeMap<>();
        for (QuorumInfo.ReplicaState state : states) {
            Replica replica = new Replica(
                    state.logEndOffset(),
                    state.lastFetchTimestamp().orElse(NEVER),
                    state.lastCaughtUpTimestamp().orElse(NEVER));
            replicas.merge(state.replicaId(), replica, mostRecent);
        }
        return replicas;
    }

    Replica replica(int id) {
        return replicas.getOrDefault(id, Replica.NEVER_SEEN);
    }

    /** The active controller reports the current time as its own last fetch. */
    long timeMs() {
        return replica(leader).lastFetchMs();
    }

    boolean hasSameLeaderAs(QuorumSample other) {
        return leader == other.leader && epoch == other.epoch;
    }
}
