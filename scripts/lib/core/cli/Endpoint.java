package scripts.lib.core.cli;

import static java.util.concurrent.CompletableFuture.supplyAsync;
import static java.util.stream.Collectors.*;

import java.io.*;
import java.net.*;
import java.nio.ByteBuffer;
import java.security.NoSuchAlgorithmException;
import java.util.*;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.*;
import org.apache.kafka.common.utils.Utils;

/** Finds out why a client cannot use a node: clients do not say that, they only time out. */
public final class Endpoint {
    static final String CONTROLLER = "the port belongs to a controller. Specify a broker's port instead";
    public static final String MUTE = "there is no response. Run './jbang find-controller' to see which nodes are down";
    static final String NOBODY = "nothing is listening there. Start a cluster with './jbang cluster up', or"
            + " specify your own with --bootstrap-server";
    static final String ANY = "any"; // security.protocol: the question is only whether Kafka answers

    /** The first version of the DescribeCluster request that can include fenced brokers. */
    private static final short LISTS_FENCED_BROKERS = 2;

    private static final int TLS_ALERT = 0x15;
    private static final int TLS_HANDSHAKE = 0x16;

    /** A broker may take this many times as long to respond as the bootstrap server did. */
    private static final int SLOWDOWN_TOLERATED = 4;

    /** Whether the Kafka process behind a port is alive: a stopped one still accepts connections. */
    public static boolean answers(String host, int port, int timeoutMs) {
        return obstacle(new Node(-1, host, port), timeoutMs, ANY).isEmpty();
    }

    /** Like the other overload, but also recognizes a TLS proxy if the client's security.protocol uses TLS. */
    public static boolean answers(String host, int port, int timeoutMs, String protocol) {
        return answersAs(new Node(-1, host, port), timeoutMs, protocol);
    }

    /** Returns true if Kafka responds on the node's port and, as far as can be determined, is that node. */
    public static boolean answersAs(Node node, int timeoutMs, String protocol) {
        try {
            return !isAnotherNode(node, timeoutMs, protocol);
        } catch (IOException | RuntimeException e) {
            return e instanceof SSLException;
        }
    }

    /**
     * Returns true if the Kafka on the node's port doesn't list the node's ID among its brokers. Only a
     * plaintext broker listener can be queried without a client, so any other listener counts as the node.
     *
     * @throws IOException if Kafka doesn't respond at all; an SSLException if the listener uses TLS
     */
    public static boolean isAnotherNode(Node node, int timeoutMs, String protocol) throws IOException {
        ApiVersionsResponse apis = askVersions(node, timeoutMs, protocol);
        if (node.id() < 0 || !protocol.equals("PLAINTEXT") || apis.apiVersion(ApiKeys.METADATA.id) == null) {
            return false;
        }

        try {
            // A fenced broker is missing from its own metadata. Since Kafka 4.0, DescribeCluster can list it.
            var describeCluster = apis.apiVersion(ApiKeys.DESCRIBE_CLUSTER.id);
            Map<Integer, Node> brokers;
            if (describeCluster != null && describeCluster.maxVersion() >= LISTS_FENCED_BROKERS) {
                var withFenced = new DescribeClusterRequestData().setIncludeFencedBrokers(true);
                var request = new DescribeClusterRequest.Builder(withFenced).build(LISTS_FENCED_BROKERS);
                brokers = ((DescribeClusterResponse) ask(node, request, timeoutMs)).nodes();
            } else {
                var request = new MetadataRequest.Builder(List.of(), true).build((short) 1);
                brokers = ((MetadataResponse) ask(node, request, timeoutMs)).brokersById();
            }
            return !brokers.isEmpty() && !brokers.containsKey(node.id());
        } catch (IOException | RuntimeException e) {
            // Kafka has responded once, and nothing proves that it is another node.
            return false;
        }
    }

    /** Returns addresses by obstacle. Each has a thread: one that waits for a dead host delays no other. */
    static Map<String, String> obstacles(Collection<Node> nodes, int timeoutMs, String protocol) {
        Map<String, CompletableFuture<String>> why = new LinkedHashMap<>();
        for (Node node : nodes)
            why.computeIfAbsent(
                    Utils.formatAddress(node.host(), node.port()),
                    at -> supplyAsync(() -> obstacle(node, timeoutMs, protocol), task -> new Thread(task).start()));
        return why.keySet().stream().collect(groupingBy(at -> why.get(at).join(), TreeMap::new, joining(",")));
    }

    /** Returns why a client of this security.protocol cannot use a node, or "". */
    private static String obstacle(Node node, int timeoutMs, String protocol) {
        boolean isPlain = protocol.equals("PLAINTEXT");
        String hangUp = MUTE;
        try {
            long startNanos = System.nanoTime();
            ApiVersionsResponse api = askVersions(node, timeoutMs, protocol);
            long responseMs = (System.nanoTime() - startNanos) / 1_000_000;
            if (protocol.endsWith("SSL")) return "security.protocol requires TLS, but the listener doesn't use it";
            if (!isPlain) return "";
            if (api.apiVersion(ApiKeys.METADATA.id) == null) return CONTROLLER;
            hangUp = "the broker requires authentication. Set security.protocol=SASL_PLAINTEXT in the"
                    + " --command-config file";
            var all = new MetadataRequest.Builder(List.of(), true).build((short) 1);
            Collection<Node> brokers = ((MetadataResponse) ask(node, all, timeoutMs)).brokers();
            // Clients go on to the addresses that it names.
            int brokerTimeoutMs = (int) Math.max(timeoutMs, SLOWDOWN_TOLERATED * responseMs);
            if (brokers.isEmpty() || obstacles(brokers, brokerTimeoutMs, ANY).containsKey("")) return "";
            Node broker = brokers.iterator().next();
            return "the cluster advertises the address " + broker.host() + ":" + broker.port()
                    + ", which is unreachable. Check advertised.listeners on the brokers";
        } catch (SSLException e) {
            String advice = "Set security.protocol=SSL in the --command-config file";
            return isPlain ? "the listener requires TLS. " + advice : "";
        } catch (UnknownHostException e) {
            return "the host name is unknown";
        } catch (ConnectException | NoRouteToHostException e) {
            return NOBODY;
        } catch (ProtocolException e) {
            return "the server on that port isn't Kafka";
        } catch (IOException | RuntimeException e) {
            return e instanceof SocketTimeoutException ? MUTE : hangUp;
        }
    }

    /**
     * Sends a plaintext ApiVersions request. Kafka's TLS listener responds with an alert, but a TLS proxy ignores
     * the request or closes the connection. So if the client uses TLS, this also tries the start of a handshake.
     *
     * @throws SSLException if the listener uses TLS
     */
    private static ApiVersionsResponse askVersions(Node node, int timeoutMs, String protocol) throws IOException {
        try {
            return (ApiVersionsResponse) ask(node, new ApiVersionsRequest.Builder().build((short) 0), timeoutMs);
        } catch (ConnectException | NoRouteToHostException e) {
            throw e;
        } catch (SocketTimeoutException | SocketException | EOFException e) {
            if (protocol.endsWith("SSL") && respondsToTlsHello(node, timeoutMs)) {
                throw new SSLException("the listener uses TLS");
            }
            throw e;
        }
    }

    private static boolean respondsToTlsHello(Node node, int timeoutMs) {
        try (Socket socket = connect(node, timeoutMs)) {
            // The hello includes the host name, by which a proxy may choose the broker.
            SSLEngine engine = SSLContext.getDefault().createSSLEngine(node.host(), node.port());
            engine.setUseClientMode(true);
            ByteBuffer hello = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
            engine.wrap(ByteBuffer.allocate(0), hello);
            socket.getOutputStream().write(hello.array(), 0, hello.position());

            int recordType = socket.getInputStream().read();
            return recordType == TLS_HANDSHAKE || recordType == TLS_ALERT;
        } catch (IOException | NoSuchAlgorithmException e) {
            return false;
        }
    }

    /** Returns a node's answer, without a client. Throws SSLException if it speaks TLS. */
    static AbstractResponse ask(Node node, AbstractRequest request, int timeoutMs) throws IOException {
        RequestHeader header = new RequestHeader(request.apiKey(), request.version(), "", 1);
        ByteBuffer question = request.serializeWithHeader(header);
        try (Socket socket = connect(node, timeoutMs)) {
            DataOutputStream out = new DataOutputStream(socket.getOutputStream());
            out.writeInt(question.remaining());
            out.write(question.array(), 0, question.remaining());
            DataInputStream in = new DataInputStream(socket.getInputStream());
            int size = in.readInt();
            if (size >>> 24 == TLS_ALERT) throw new SSLException("the listener uses TLS");
            if (size >>> 24 != 0) throw new ProtocolException("the server on that port isn't Kafka");
            return AbstractResponse.parseResponse(ByteBuffer.wrap(in.readNBytes(size)), header);
        }
    }

    /** Connects to the first address of a node's name that accepts it, as clients do. */
    public static Socket connect(Node node, int timeoutMs) throws IOException {
        IOException refusal = null;
        for (InetAddress address : InetAddress.getAllByName(node.host())) {
            Socket socket = new Socket();
            try {
                socket.connect(new InetSocketAddress(address, node.port()), timeoutMs);
                socket.setSoTimeout(timeoutMs);
                return socket;
            } catch (IOException e) {
                socket.close();
                refusal = e instanceof ConnectException ? e : new NoRouteToHostException(e.getMessage());
            }
        }
        throw refusal;
    }
}
