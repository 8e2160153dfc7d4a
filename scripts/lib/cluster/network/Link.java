package scripts.lib.cluster.network;

import java.util.*;
import java.util.stream.Collectors;

/**
 * What one node opens to another: the requests that it sends there, and their answers. What the other opens is a link
 * of its own.
 *
 * <p>All are known as localhost, and each by ports of its own. To every node, that name means another address, which
 * tells who calls: 127.0.1.1 for node 1, and 127.0.3.3 for node 3. A node listens there itself, at its own ports.
 */
public record Link(int from, int to) implements Comparable<Link> {
    /** Stands for the clients, to which localhost is 127.0.0.1. */
    public static final int CLIENTS = 0;

    /** Returns the address at which the one finds the other. */
    public String address() {
        return from == CLIENTS ? "127.0.0.1" : String.format(Locale.ROOT, "127.0.%d.%<d", from);
    }

    /** Returns links as scenarios name them: 1-3 for both directions. */
    public static String names(Set<Link> links) {
        return links.stream()
                .filter(link -> link.from < link.to || !links.contains(link.back()))
                .map(link -> links.contains(link.back()) ? link.from + "-" + link.to : link.toString())
                .collect(Collectors.joining(", "));
    }

    private Link back() {
        return new Link(to, from);
    }

    @Override
    public int compareTo(Link other) {
        return from == other.from ? Integer.compare(to, other.to) : Integer.compare(from, other.from);
    }

    @Override
    public String toString() {
        return from + "->" + to;
    }
}
