package scripts.lib.cluster.health;

import java.util.List;

/**
 * The metadata quorum.
 *
 * @param controller the active one, or -1
 * @param voters all, by id
 * @param alive those that follow the active controller, or without one those that answer
 * @param loss what find-controller says of a lost quorum; empty while there is an active controller, or where the
 *     quorum is not known
 */
public record QuorumHealth(int controller, List<Integer> voters, List<Integer> alive, String loss) {
    /** Of a cluster with ZooKeeper, or a principal that may not see the quorum: it is taken to be well. */
    static final QuorumHealth UNKNOWN = new QuorumHealth(-1, List.of(), List.of(), "");

    boolean isLost() {
        return !loss.isEmpty();
    }

    boolean isKnown() {
        return !voters.isEmpty();
    }

    List<Integer> dead() {
        return voters.stream().filter(id -> !alive.contains(id)).toList();
    }

    /** Returns how many more voters may die before the quorum is lost. */
    int spare() {
        return alive.size() - voters.size() / 2 - 1;
    }

    /** Returns whether leaders are elected while a node is down. */
    boolean holdsWithout(int node) {
        return !isLost() && (!alive.contains(node) || spare() > 0);
    }
}
