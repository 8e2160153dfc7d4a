package scripts.lib.faults.timeline;

import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import scripts.lib.cluster.network.Link;
import scripts.lib.faults.model.Fault;
import scripts.lib.faults.model.NetworkFault;

/**
 * A set of links between nodes that one action cut or slowed down.
 *
 * @param isolated the nodes that this fault isolated from all other nodes
 * @param delayMs the added latency, or 0 if the links were cut
 * @param startMicros the time of the action
 * @param endMicros the time when all of the links had changed their state again, or {@link #NOT_HEALED}
 */
public record LinkFault(
        SortedSet<Link> links, SortedSet<Integer> isolated, long delayMs, long startMicros, long endMicros) {
    static final long NOT_HEALED = Long.MAX_VALUE;

    Fault kind() {
        return delayMs > 0 ? NetworkFault.SLOW_LINK : NetworkFault.CUT;
    }

    /** Returns the nodes whose replicas fall behind, because they fetch over these links. */
    Set<Integer> followers() {
        if (!isolated.isEmpty()) {
            return isolated;
        }

        Set<Integer> followers = new TreeSet<>();
        links.forEach(link -> followers.add(link.from()));
        return followers;
    }

    /** Counts the affected pairs of nodes. The two directions between the same nodes count once. */
    public long countPairs() {
        return links.stream()
                .filter(link -> link.from() < link.to() || !links.contains(link.reversed()))
                .count();
    }

    /** Formats the links in scenario syntax, such as {@code 1-3, 2->1}. */
    @Override
    public String toString() {
        return Link.format(links);
    }
}
