package scripts.lib.analysis.outage;

import java.util.*;
import scripts.lib.cluster.network.Link;

/**
 * Links between nodes that were cut or slowed at one moment.
 *
 * @param isolated the nodes that no other reached from then on
 * @param delayMs by how much the links are slow
 * @param until when the last of them was changed again; NEVER if that was not seen
 */
record LinkFault(SortedSet<Link> links, SortedSet<Integer> isolated, long delayMs, long at, long until) {
    /** Returns the nodes whose replicas fall behind: they fetch over these links. */
    Set<Integer> followers() {
        Set<Integer> followers = new TreeSet<>();
        links.forEach(link -> followers.add(link.from()));
        return isolated.isEmpty() ? followers : isolated;
    }

    /** Returns whether it is a single link, in one direction or both. */
    boolean isOne() {
        return !toString().contains(",");
    }

    /** Returns the links as scenarios name them. */
    @Override
    public String toString() {
        return Link.names(links);
    }
}
