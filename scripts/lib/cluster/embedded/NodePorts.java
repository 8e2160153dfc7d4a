package scripts.lib.cluster.embedded;

import java.io.IOException;
import java.net.*;
import java.util.*;
import java.util.stream.IntStream;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.os.LocalProcess;

/** Finds out whether the ports of nodes are free on this machine, and which others are. */
public final class NodePorts {
    /** What to do where a new cluster finds the ports taken that it was given. */
    static final String OTHERS = "'./jbang cluster up --port-base %d' uses other ports";

    /** What to do where there is data, which is to stay: its quorum knows the controllers by their ports. */
    static final String SAME_WITH_DATA = "this cluster cannot move to other ports with its data: free that port, or set"
            + " KRAFT_LAB_HOME to another folder for a second cluster";

    /** What to do where the data is to be deleted anyway. */
    static final String OTHERS_WITHOUT_DATA =
            "'./jbang cluster up --fresh --port-base %d' deletes this cluster and makes another on other ports";

    private static final int LOWEST_BASE = 10_000;

    /** Beside the ports of kafka01: whoever starts nodes holds it until they have theirs, which takes seconds. */
    private static final int CLAIM = 3;

    private NodePorts() {}

    /** Claims the ports of a cluster that is about to start. Returns nothing if another one has done so. */
    static Optional<ServerSocket> claim(int base) throws IOException {
        ServerSocket claim = new ServerSocket();
        try {
            claim.bind(local(base + CLAIM));
            return Optional.of(claim);
        } catch (BindException taken) {
            claim.close();
            return Optional.empty();
        }
    }

    /** Refuses nodes whose ports are taken. @param remedy what to do; free ports stand where %d is */
    static void requireFree(Collection<NodeSpec> nodes, String remedy) {
        whoHas(nodes).ifPresent(why -> {
            throw new Cli.Exit(1, why + "; " + String.format(Locale.ROOT, remedy, freeBase(ids(nodes))) + ".");
        });
    }

    /** Returns who has a port of these nodes, if somebody does. */
    private static Optional<String> whoHas(Collection<NodeSpec> nodes) {
        return nodes.stream()
                .flatMap(node -> node.ports().stream())
                .filter(port -> !isFree(port))
                .findFirst()
                .map(port -> "Port " + port + " is in use by " + LocalProcess.portOwner(port));
    }

    private static List<Integer> ids(Collection<NodeSpec> nodes) {
        return nodes.stream().map(NodeSpec::id).toList();
    }

    /** Returns the port of kafka01 for a new cluster, if the usual ones are taken, and says by whom they are. */
    static Optional<Integer> chooseOthers(Collection<NodeSpec> nodes, Cli.Common common) {
        boolean isClaimed = !isFree(NodeSpec.PORT_BASE + CLAIM);
        Optional<String> why = isClaimed ? Optional.of("Another cluster is being started") : whoHas(nodes);
        int base = freeBase(ids(nodes));
        if (why.isEmpty() || base == NodeSpec.PORT_BASE) {
            return Optional.empty();
        }
        common.say("%s. This cluster has other ports, from %d on.", why.get(), base);
        return Optional.of(base);
    }

    /**
     * Returns a port of kafka01 with which three nodes find all their ports free: the usual one or a lower one, since
     * those above may be given to clients.
     */
    public static int freeBase() {
        return freeBase(NodeSpec.IDS);
    }

    private static int freeBase(Collection<Integer> ids) {
        return IntStream.iterate(NodeSpec.PORT_BASE, base -> base > LOWEST_BASE, base -> base - 1000)
                .filter(base -> isFree(base + CLAIM))
                .filter(base -> ids.stream().allMatch(id -> hasFreePorts(NodeSpec.firstPort(base, id))))
                .findFirst()
                .orElse(NodeSpec.PORT_BASE);
    }

    private static boolean hasFreePorts(int first) {
        return isFree(first) && isFree(first + 1) && isFree(first + 2);
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.setReuseAddress(true);
            socket.bind(local(port));
            return true;
        } catch (IOException taken) {
            return false;
        }
    }

    private static InetSocketAddress local(int port) throws UnknownHostException {
        return new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), port);
    }
}
