package scripts.lib.cluster.embedded;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import scripts.lib.cluster.network.LinkRouting;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.os.PortOwner;
import scripts.lib.core.util.Await;
import scripts.lib.core.util.Notices;

/**
 * Checks whether a cluster's ports are free on this machine, and finds alternatives if they aren't. All ports of a
 * cluster are derived from its port base, which is the first port of kafka01.
 */
public final class NodePorts {
    /** Advice for a new cluster whose requested ports are in use. */
    static final String NEW_CLUSTER_ADVICE = "To use other ports, run './jbang cluster up --port-base %d'";

    /** Advice for a cluster that must keep its data. It can't move, because the quorum stores the voters' ports. */
    static final String KEEP_DATA_ADVICE =
            "The port must be free, because an existing cluster can't change its ports. To create a second cluster"
                    + " instead, set KRAFT_LAB_HOME to another directory";

    private static final int MIN_PORT_BASE = 10_000;
    private static final int PORT_BASE_STEP = 1_000;
    private static final int PRIVATE_BASE_DISTANCE = 5 * PORT_BASE_STEP;
    private static final int PORTS_PER_NODE = 3;

    /** The claim port is the first port after the ports of kafka01. */
    private static final int CLAIM_PORT_OFFSET = PORTS_PER_NODE;

    /** A run listens on this port for as long as it uses its cluster. */
    private static final int RUN_PORT_OFFSET = CLAIM_PORT_OFFSET + 1;

    /** Another process binds a port for a moment when it checks whether the port is free. */
    private static final Duration RUN_PORT_PATIENCE = Duration.ofMillis(100);

    private NodePorts() {}

    /**
     * Keeps new clusters off a cluster's ports until the socket is closed. Without this, the ports look free while a
     * fault has killed the nodes.
     *
     * @return empty if another run already keeps them
     */
    public static Optional<ServerSocket> keep(ClusterShape shape) throws IOException, InterruptedException {
        int port = shape.portBase() + RUN_PORT_OFFSET;
        Await.within(RUN_PORT_PATIENCE, () -> isFree(port));
        return bind(port);
    }

    /** Returns true if a run uses the ports at this base, even if its nodes are dead. */
    static boolean isKept(int portBase) {
        return !isFree(portBase + RUN_PORT_OFFSET);
    }

    /**
     * Reserves a port base by binding its claim port. Nodes take seconds to bind their ports, so keep the socket open
     * until they have started.
     *
     * @return empty if another cluster has claimed this port base
     */
    static Optional<ServerSocket> claim(int portBase) throws IOException {
        return bind(portBase + CLAIM_PORT_OFFSET);
    }

    private static Optional<ServerSocket> bind(int port) throws IOException {
        ServerSocket socket = new ServerSocket();
        try {
            socket.bind(loopback(port));
            return Optional.of(socket);
        } catch (BindException inUse) {
            socket.close();
            return Optional.empty();
        }
    }

    /**
     * Throws if a port of these nodes is in use.
     *
     * @param advice the end of the error message, in which {@code %d} is replaced with a free port base
     */
    static void requireFree(Collection<NodeSpec> nodes, String advice) {
        requireNoConflict(describeConflict(nodes), nodes, advice);
    }

    /** Does the same as {@link #requireFree} for the additional ports that nodes need if they share one address. */
    static void requireFreeBehindLinks(LocalCluster cluster, Collection<NodeSpec> nodes, String advice)
            throws IOException {
        if (cluster.links().routesByClientId()) {
            Stream<Integer> ports = nodes.stream()
                    .flatMap(node -> node.linkedPorts().stream().map(port -> portBehindLinks(node.id(), port)));
            requireNoConflict(describeConflict(ports), nodes, advice);
        }
    }

    private static int portBehindLinks(int nodeId, int advertisedPort) {
        return LinkRouting.BY_CLIENT_ID.nodeAddress(nodeId, advertisedPort).getPort();
    }

    /** Returns the format string of the advice for a user who has already asked to delete the data. */
    static String deleteDataAdvice(Path dataDir) {
        String command = DataDirs.quotedCommand(dataDir, "up", "--fresh", "--port-base", "N");
        return "To delete this cluster and create a new one on other ports, run "
                + command.replace("%", "%%").replaceFirst("--port-base N", "--port-base %d");
    }

    private static void requireNoConflict(Optional<String> conflict, Collection<NodeSpec> nodes, String advice) {
        if (conflict.isPresent()) {
            String remedy = String.format(Locale.ROOT, advice, findFreeBaseFor(nodes));
            throw new Cli.Exit(Cli.FAILED, conflict.get() + ". " + remedy + ".");
        }
    }

    /** Names the first port of these nodes that is in use, and the process that uses it. */
    private static Optional<String> describeConflict(Collection<NodeSpec> nodes) {
        return describeConflict(nodes.stream().flatMap(node -> node.ports().stream()));
    }

    private static Optional<String> describeConflict(Stream<Integer> ports) {
        return ports.filter(port -> !isFree(port))
                .findFirst()
                .map(port -> "Port " + port + " is in use by " + PortOwner.describe(port));
    }

    /**
     * Chooses another port base for a new cluster if the default ports are in use, and logs the reason.
     *
     * @return empty if the default ports are free, or if no other port base is free either
     */
    static Optional<Integer> chooseAlternativeBase(Collection<NodeSpec> nodes, Notices notices) {
        boolean isClaimed = !isFree(NodeSpec.PORT_BASE + CLAIM_PORT_OFFSET);
        Optional<String> conflict =
                isClaimed ? Optional.of("Another cluster is starting on the default ports") : describeConflict(nodes);
        if (conflict.isEmpty() && isKept(NodeSpec.PORT_BASE)) {
            conflict = Optional.of("A run is using the default ports");
        }
        int portBase = findFreeBaseFor(nodes);
        if (conflict.isEmpty() || portBase == NodeSpec.PORT_BASE) {
            return Optional.empty();
        }

        // The conflict may continue with advice on how to free the port, which the user doesn't need here.
        String reason = conflict.get().split("\\. ", 2)[0];
        notices.say("%s. The new cluster will use ports starting at %d instead.", reason, portBase);
        return Optional.of(portBase);
    }

    /**
     * Returns a port base at which all ports of these nodes are free, or the default if there is none. The search goes
     * down from the default, because the operating system may assign higher ports to outgoing connections.
     */
    public static int findFreeBaseFor(Collection<NodeSpec> nodes) {
        return findFreeBase(nodes, NodeSpec.PORT_BASE);
    }

    static int findFreeBaseBelowDefault(Collection<NodeSpec> nodes) {
        // The default cluster's dedicated controllers and links use ports above its base, never below.
        return findFreeBase(nodes, NodeSpec.PORT_BASE - PRIVATE_BASE_DISTANCE);
    }

    private static int findFreeBase(Collection<NodeSpec> nodes, int highestBase) {
        return IntStream.iterate(highestBase, base -> base > MIN_PORT_BASE, base -> base - PORT_BASE_STEP)
                .filter(base -> isFree(base + CLAIM_PORT_OFFSET) && !isKept(base))
                .filter(base -> nodes.stream().allMatch(node -> areNodePortsFree(node.id(), base)))
                .findFirst()
                .orElse(NodeSpec.PORT_BASE);
    }

    private static boolean areNodePortsFree(int nodeId, int portBase) {
        int firstPort = NodeSpec.firstPort(portBase, nodeId);
        boolean sharesAddress = ClusterLinks.detectRouting() == LinkRouting.BY_CLIENT_ID;
        return isRangeFree(firstPort) && (!sharesAddress || isRangeFree(portBehindLinks(nodeId, firstPort)));
    }

    private static boolean isRangeFree(int firstPort) {
        return IntStream.range(firstPort, firstPort + PORTS_PER_NODE).allMatch(NodePorts::isFree);
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.setReuseAddress(true);
            socket.bind(loopback(port));
            return true;
        } catch (IOException inUse) {
            return false;
        }
    }

    private static InetSocketAddress loopback(int port) throws UnknownHostException {
        return new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), port);
    }
}
