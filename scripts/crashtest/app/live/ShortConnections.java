package scripts.crashtest.app.live;

import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import scripts.lib.core.os.TcpSockets.TcpSocket;

/**
 * Finds the connections that closed before any poll could see them. Linux lists them for another minute, but without
 * their process. They may therefore be the application's, unless another program evidently uses the same server. One
 * thread must make all calls.
 */
final class ShortConnections {
    /** A desktop has many connections for SSH, DNS and HTTPS, whose handshakes last long enough for a poll. */
    private static final Set<Integer> IGNORED_PORTS = Set.of(22, 53, 443);

    private static final int HTTP_PORT = 80;
    private static final int CONNECTIONS_TO_HTTP_PORT = 4;
    private static final int CONNECTIONS_TO_OTHER_PORTS = 2;

    private final Set<InetSocketAddress> usedByOthers = new HashSet<>();

    /** These connections began while no record could reach them. Each is identified by its two ends. */
    private final Set<List<InetSocketAddress>> harmless = new HashSet<>();

    private Set<List<InetSocketAddress>> previouslyOpen = Set.of();

    /** @param table all sockets before the application starts */
    ShortConnections(List<TcpSocket> table) {
        for (TcpSocket socket : outgoing(table)) {
            harmless.add(socket.ends());
            // A closed connection may be left from the previous run of the same application.
            if (!socket.isClosed() && !socket.remote().getAddress().isLoopbackAddress()) {
                usedByOthers.add(socket.remote());
            }
        }
    }

    /**
     * Returns the servers that may have got records.
     *
     * @param isHarmless accepts the servers that can't have got a record since the previous call
     * @param isOwn accepts the servers to which the application is known to have connected
     */
    List<InetSocketAddress> poll(
            List<TcpSocket> table, Predicate<InetSocketAddress> isHarmless, Predicate<InetSocketAddress> isOwn) {
        Set<List<InetSocketAddress>> open = new HashSet<>();
        Map<InetSocketAddress, Integer> closedCounts = new HashMap<>();
        for (TcpSocket socket : outgoing(table)) {
            InetSocketAddress server = socket.remote();
            if (isHarmless.test(server)) {
                harmless.add(socket.ends());
            }

            if (!socket.isClosed()) {
                open.add(socket.ends());
                // The guard would have seen such a long connection among the application's.
                if (previouslyOpen.contains(socket.ends()) && !isOwn.test(server)) {
                    usedByOthers.add(server);
                }
            } else if (!harmless.contains(socket.ends())) {
                closedCounts.merge(server, 1, Integer::sum);
            }
        }
        previouslyOpen = open;

        return closedCounts.keySet().stream()
                .filter(server -> !usedByOthers.contains(server) && !IGNORED_PORTS.contains(server.getPort()))
                .filter(server -> closedCounts.get(server) >= neededConnections(server.getPort()))
                .toList();
    }

    /** Other programs are likelier to contact a server now and then if it isn't a database. */
    private static int neededConnections(int port) {
        if (MentionedServers.DATABASE_PORTS.contains(port)) {
            return 1;
        }
        return port == HTTP_PORT ? CONNECTIONS_TO_HTTP_PORT : CONNECTIONS_TO_OTHER_PORTS;
    }

    /** A cloud's agents poll its link-local metadata service. */
    private static List<TcpSocket> outgoing(List<TcpSocket> table) {
        Set<Integer> listeningPorts = table.stream()
                .filter(TcpSocket::isListening)
                .map(socket -> socket.local().getPort())
                .collect(Collectors.toSet());
        return table.stream()
                .filter(socket -> !listeningPorts.contains(socket.local().getPort()))
                .filter(socket -> !socket.remote().getAddress().isLinkLocalAddress())
                .filter(socket -> !socket.remote().getAddress().isLoopbackAddress()
                        || listeningPorts.contains(socket.remote().getPort()))
                .toList();
    }
}
