package scripts.lib.cluster.network;

import java.util.Collection;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The connections that node {@code from} opens to node {@code to}, with both their requests and their responses. The
 * connections that {@code to} opens to {@code from} are a separate link.
 *
 * <p>All nodes advertise localhost, with different ports. With {@link LinkRouting#BY_ADDRESS}, each node resolves
 * localhost to a different loopback address: node 1 to 127.0.1.1, node 3 to 127.0.3.3, and so on. The destination
 * address of a connection therefore identifies the caller, and the port identifies the target. A node also binds its
 * own ports to its address.
 */
public record Link(int from, int to) implements Comparable<Link> {
    /** The value of {@code from} for clients, which resolve localhost to 127.0.0.1. */
    public static final int CLIENTS = 0;

    /** Returns the loopback address that the caller connects to. */
    public String address() {
        return from == CLIENTS ? "127.0.0.1" : nodeAddress(from);
    }

    /** Returns the loopback address that a node listens on. */
    static String nodeAddress(int nodeId) {
        return String.format(Locale.ROOT, "127.0.%d.%<d", nodeId);
    }

    /** Formats links in scenario syntax: {@code 1->3} for one direction, and {@code 1-3} for both. */
    public static String format(Set<Link> links) {
        return links.stream()
                .filter(link -> link.from < link.to || !links.contains(link.reversed()))
                .map(link -> links.contains(link.reversed()) ? link.from + "-" + link.to : link.toString())
                .collect(Collectors.joining(", "));
    }

    /** Returns the links in both directions between a node and each of its peers. */
    public static Set<Link> between(int node, Collection<Integer> peers) {
        Set<Link> links = new TreeSet<>();
        for (int peer : peers) {
            if (peer != node) {
                links.add(new Link(node, peer));
                links.add(new Link(peer, node));
            }
        }
        return links;
    }

    public Link reversed() {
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
