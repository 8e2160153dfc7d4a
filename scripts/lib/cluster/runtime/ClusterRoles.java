package scripts.lib.cluster.runtime;

import java.util.*;

/** Which nodes of the experiment's cluster are brokers and which are voters of the quorum, by their ids. */
public record ClusterRoles(Set<Integer> brokers, Set<Integer> voters) {
    /** Three nodes, each of them both. */
    public static final ClusterRoles CLASSIC = new ClusterRoles(Set.of(1, 2, 3), Set.of(1, 2, 3));

    /** Returns whether each node is both: then those that are broken are voters lost. */
    public boolean isCombined() {
        return voters.equals(brokers);
    }

    /** Returns whether no node is both. */
    public boolean isDedicated() {
        return Collections.disjoint(voters, brokers);
    }

    /** Returns whether the quorum outlives the loss of a voter. */
    public boolean canLoseVoter() {
        return voters.size() > 2;
    }

    /** Returns the ids of all nodes, in order. */
    public List<Integer> nodes() {
        Set<Integer> all = new TreeSet<>(brokers);
        all.addAll(voters);
        return List.copyOf(all);
    }

    public int majority() {
        return voters.size() / 2 + 1;
    }

    /** Returns how many replicas each partition of the lab has. */
    public int replicas() {
        return Math.min(3, brokers.size());
    }

    /** Returns how many of them an acks=all write needs: min.insync.replicas, as the lab's clusters have it. */
    public int minInSync() {
        return Math.max(1, replicas() - 1);
    }

    /** Returns how many voters are left without some nodes. */
    public int votersWithout(Collection<Integer> broken) {
        return (int) voters.stream().filter(id -> !broken.contains(id)).count();
    }
}
