package scripts.lib.core.connection;

import static scripts.lib.core.util.ExitCodes.*;

import java.io.*;
import java.net.*;
import java.util.*;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.utils.Utils;
import scripts.lib.core.kafka.PortState;

/** Parses addresses, and explains why Kafka's client has failed at one. The client only reports a disconnect. */
public final class Endpoint {
    public record Problem(PortState state, String text) {}

    public static final Problem CONTROLLER =
            new Problem(PortState.REJECTS, "the port belongs to a controller. Specify a broker's port instead");
    public static final Problem SILENT = new Problem(
            PortState.SILENT, "there is no response. Run './jbang find-controller' to see which nodes are down");
    public static final Problem CLOSED = new Problem(PortState.CLOSED, "nothing is listening there");
    public static final Problem NO_ROUTE =
            new Problem(PortState.NO_ROUTE, "the host doesn't respond. Check the address and any firewall");

    private static final int PROBE_TIMEOUT_MS = 2_000;
    private static final int TLS_ALERT = 0x15;

    /** This is an ApiVersions request in version 0, which every Kafka server accepts. */
    private static final byte[] VERSIONS_REQUEST = {0, 0, 0, 10, 0, 18, 0, 0, 0, 0, 0, 1, 0, 0};

    /** Parses HOST:PORT,... into nodes with the IDs -1, -2 and so on. */
    public static List<Node> parse(String addresses) {
        List<Node> nodes = new ArrayList<>();
        for (String address : addresses.strip().split("\\s*,\\s*")) {
            Integer port = Utils.getPort(address);
            if (port == null || port > 65_535) {
                String advice = "Use HOST:PORT, as in localhost:9092.";
                throw new Exit(USAGE, "'" + address + "' is not a broker address. " + advice);
            }
            nodes.add(new Node(-1 - nodes.size(), Utils.getHost(address), port));
        }
        return nodes;
    }

    public static String address(Node node) {
        return Utils.formatAddress(node.host(), node.port());
    }

    /** Only opens a connection, which no broker counts as a failed authentication. */
    public static PortState knock(Node node) {
        try {
            connect(node).close();
            return PortState.OPEN;
        } catch (IOException | IllegalArgumentException e) {
            return e instanceof ConnectException ? PortState.CLOSED : PortState.NO_ROUTE;
        }
    }

    /**
     * Explains a disconnect. If the client uses TLS, this sends nothing, because its settings may well be right.
     */
    static Problem explain(Node node, String protocol) {
        PortState port = knock(node);
        if (port != PortState.OPEN) {
            return port == PortState.CLOSED ? CLOSED : NO_ROUTE;
        }

        int firstByte = protocol.endsWith("SSL") ? -1 : firstResponseByte(node);
        if (firstByte == TLS_ALERT) {
            return needsProtocol("the listener requires TLS", protocol.replace("PLAINTEXT", "SSL"));
        }
        return firstByte > 0
                ? new Problem(PortState.CLOSED, "the server on that port isn't Kafka, or requires TLS")
                : SILENT;
    }

    static Problem needsProtocol(String problem, String protocol) {
        return new Problem(
                PortState.REJECTS, problem + ". Set security.protocol=" + protocol + " in the --command-config file");
    }

    /** Kafka's response begins with its size, whose first byte is 0. */
    public static boolean respondsInPlaintext(Node node) {
        return firstResponseByte(node) == 0;
    }

    private static int firstResponseByte(Node node) {
        try (Socket socket = connect(node)) {
            socket.getOutputStream().write(VERSIONS_REQUEST);
            return socket.getInputStream().read();
        } catch (IOException e) {
            return -1;
        }
    }

    /** Connects as Kafka's clients do, to the first address of a node's name that accepts it, and without SOCKS. */
    private static Socket connect(Node node) throws IOException {
        IOException failure = new NoRouteToHostException(node.host() + " is unreachable");
        for (InetAddress address : InetAddress.getAllByName(node.host())) {
            Socket socket = new Socket(Proxy.NO_PROXY);
            try {
                socket.connect(new InetSocketAddress(address, node.port()), PROBE_TIMEOUT_MS);
                socket.setSoTimeout(PROBE_TIMEOUT_MS);
                return socket;
            } catch (IOException e) {
                socket.close();
                // A refusal proves that the host is up, so it outweighs an address without a route.
                failure = e instanceof ConnectException ? e : failure;
            }
        }
        throw failure;
    }
}
