package scripts.lib.core.cli;

import static java.util.stream.Collectors.*;
import static scripts.lib.core.cli.ExitCodes.*;

import java.io.*;
import java.net.*;
import java.nio.ByteBuffer;
import java.security.NoSuchAlgorithmException;
import java.util.*;
import java.util.concurrent.*;
import java.util.function.*;
import javax.net.ssl.*;
import org.apache.kafka.clients.admin.EndpointType;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.*;
import org.apache.kafka.common.utils.Utils;

/** Probes a node's port to find out why a client can't use it. A Kafka client would only report a timeout. */
public final class Endpoint {
    public record State(String problem) {}

    public static final State USABLE = new State("");
    public static final State CONTROLLER =
            new State("the port belongs to a controller. Specify a broker's port instead");
    public static final State SILENT =
            new State("there is no response. Run './jbang find-controller' to see which nodes are down");
    public static final State CLOSED = new State("nothing is listening there. Start a cluster with"
            + " './jbang cluster up', or specify your own with --bootstrap-server");

    /** In place of a security.protocol, this asks only whether Kafka responds. */
    public static final String ANY = "any";

    /** The first version of the DescribeCluster request that can include fenced brokers. */
    private static final short LISTS_FENCED_BROKERS = 2;

    private static final int TLS_ALERT = 0x15;
    private static final int TLS_HANDSHAKE = 0x16;

    /** A broker may take this many times as long to respond as the bootstrap server did. */
    private static final int SLOWDOWN_TOLERATED = 4;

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

    /** Returns true if Kafka responds on the port. A TLS proxy in front of it isn't recognized. */
    public static boolean answers(String host, int port, int timeoutMs) {
        return answers(host, port, timeoutMs, ANY);
    }

    public static boolean answers(String host, int port, int timeoutMs, String protocol) {
        return responds(new Node(-1, host, port), timeoutMs, protocol);
    }

    /** Returns true if Kafka responds. A connection isn't enough, because a paused process accepts it. */
    public static boolean responds(Node node, int timeoutMs, String protocol) {
        try {
            askVersions(node, timeoutMs, protocol);
            return true;
        } catch (IOException | RuntimeException e) {
            return e instanceof SSLException;
        }
    }

    static boolean anyResponds(Collection<Node> nodes, int timeoutMs) {
        return probeAll(nodes, timeoutMs, ANY).containsKey(USABLE);
    }

    /** Returns true if Kafka responds on the node's port and, as far as can be determined, is that node. */
    public static boolean respondsAs(Node node, int timeoutMs, String protocol) {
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
            boolean listsFenced = describeCluster != null && describeCluster.maxVersion() >= LISTS_FENCED_BROKERS;
            var brokers =
                    listsFenced ? registeredNodes(node, EndpointType.BROKER, timeoutMs) : liveBrokers(node, timeoutMs);
            return !brokers.isEmpty() && !brokers.containsKey(node.id());
        } catch (IOException | RuntimeException e) {
            // Kafka has responded once, and nothing proves that it is another node.
            return false;
        }
    }

    /** Lists the controllers, or the brokers including the fenced ones. */
    static Map<Integer, Node> registeredNodes(Node node, EndpointType type, int timeoutMs) throws IOException {
        boolean isBroker = type == EndpointType.BROKER;
        var data = new DescribeClusterRequestData().setEndpointType(type.id()).setIncludeFencedBrokers(isBroker);
        var request = new DescribeClusterRequest.Builder(data).build(isBroker ? LISTS_FENCED_BROKERS : 1);
        return ((DescribeClusterResponse) ask(node, request, timeoutMs)).nodes();
    }

    private static Map<Integer, Node> liveBrokers(Node node, int timeoutMs) throws IOException {
        var request = new MetadataRequest.Builder(List.of(), true).build((short) 1);
        return ((MetadataResponse) ask(node, request, timeoutMs)).brokersById();
    }

    /** Groups the nodes' addresses by state. Each probe has a thread, so that a dead host delays no other. */
    public static Map<State, String> probeAll(Collection<Node> nodes, int timeoutMs, String protocol) {
        Executor newThread = task -> new Thread(task).start();
        Map<String, CompletableFuture<State>> states = new LinkedHashMap<>();
        for (Node node : nodes) {
            Supplier<State> probe = () -> probe(node, timeoutMs, protocol);
            states.computeIfAbsent(address(node), address -> CompletableFuture.supplyAsync(probe, newThread));
        }
        Function<String, State> awaitState = address -> states.get(address).join();
        return states.keySet().stream().collect(groupingBy(awaitState, LinkedHashMap::new, joining(",")));
    }

    private static State probe(Node node, int timeoutMs, String protocol) {
        State afterDisconnect = SILENT;
        try {
            long startNanos = System.nanoTime();
            ApiVersionsResponse apis = askVersions(node, timeoutMs, protocol);
            long responseMs = (System.nanoTime() - startNanos) / 1_000_000;
            if (protocol.endsWith("SSL")) {
                return new State("security.protocol requires TLS, but the listener doesn't use it");
            } else if (!protocol.equals("PLAINTEXT")) {
                return USABLE;
            } else if (apis.apiVersion(ApiKeys.METADATA.id) == null) {
                return CONTROLLER;
            }

            // A client continues with the addresses in the metadata, so one of those must work too.
            afterDisconnect = needsProtocol("the broker requires authentication", "SASL_PLAINTEXT");
            List<Node> brokers = List.copyOf(liveBrokers(node, timeoutMs).values());
            int brokerTimeoutMs = (int) Math.max(timeoutMs, SLOWDOWN_TOLERATED * responseMs);
            if (brokers.isEmpty() || anyResponds(brokers, brokerTimeoutMs)) {
                return USABLE;
            }
            return new State("the cluster advertises the address " + address(brokers.get(0))
                    + ", which is unreachable. Check advertised.listeners on the brokers");
        } catch (SSLException e) {
            return protocol.equals("PLAINTEXT") ? needsProtocol("the listener requires TLS", "SSL") : USABLE;
        } catch (UnknownHostException e) {
            return new State("the host name is unknown");
        } catch (ConnectException | NoRouteToHostException e) {
            return CLOSED;
        } catch (ProtocolException e) {
            return new State("the server on that port isn't Kafka");
        } catch (IOException | RuntimeException e) {
            return e instanceof SocketTimeoutException ? SILENT : afterDisconnect;
        }
    }

    private static State needsProtocol(String problem, String protocol) {
        return new State(problem + ". Set security.protocol=" + protocol + " in the --command-config file");
    }

    /**
     * Sends a plaintext ApiVersions request. Kafka's TLS listener responds with an alert, but a TLS proxy ignores
     * the request or closes the connection. So if the client uses TLS, this also tries the start of a handshake.
     *
     * @throws SSLException if the listener uses TLS
     */
    private static ApiVersionsResponse askVersions(Node node, int timeoutMs, String protocol) throws IOException {
        try {
            return (ApiVersionsResponse) ask(node, versionsRequest(), timeoutMs);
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
            socket.getOutputStream().write(tlsHello(node));
            int recordType = socket.getInputStream().read();
            return recordType == TLS_HANDSHAKE || recordType == TLS_ALERT;
        } catch (IOException | NoSuchAlgorithmException e) {
            return false;
        }
    }

    /** The hello includes the host name, by which a proxy may choose the broker. */
    private static byte[] tlsHello(Node node) throws IOException, NoSuchAlgorithmException {
        SSLEngine engine = SSLContext.getDefault().createSSLEngine(node.host(), node.port());
        engine.setUseClientMode(true);
        ByteBuffer hello = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
        engine.wrap(ByteBuffer.allocate(0), hello);
        return Arrays.copyOf(hello.array(), hello.position());
    }

    /** Returns the round trip to the node that responds first. The result is empty if none of them responds. */
    static Optional<RoundTrip> fastestRoundTrip(List<Node> nodes, int timeoutMs, String protocol)
            throws InterruptedException {
        List<Callable<RoundTrip>> measurements = new ArrayList<>();
        for (Node node : nodes) {
            measurements.add(() -> {
                byte[] greeting = protocol.endsWith("SSL") ? tlsHello(node) : frame(versionsRequest());
                // A single measurement may include a pause of either JVM.
                int firstMs = responseTimeMs(node, greeting, timeoutMs);
                return new RoundTrip(Math.min(firstMs, responseTimeMs(node, greeting, timeoutMs)));
            });
        }

        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            return Optional.of(threads.invokeAny(measurements));
        } catch (ExecutionException noResponse) {
            return Optional.empty();
        } finally {
            threads.shutdown();
        }
    }

    private static int responseTimeMs(Node node, byte[] greeting, int timeoutMs) throws IOException {
        try (Socket socket = connect(node, timeoutMs)) {
            socket.getOutputStream().write(greeting);
            long sentNanos = System.nanoTime();
            if (socket.getInputStream().read() < 0) {
                throw new EOFException();
            }
            return (int) TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - sentNanos);
        }
    }

    private static AbstractRequest versionsRequest() {
        return new ApiVersionsRequest.Builder().build((short) 0);
    }

    private static RequestHeader headerOf(AbstractRequest request) {
        return new RequestHeader(request.apiKey(), request.version(), "", 1);
    }

    /** If the size were written separately, Nagle's algorithm would hold back the rest for a round trip. */
    private static byte[] frame(AbstractRequest request) {
        ByteBuffer body = request.serializeWithHeader(headerOf(request));
        return ByteBuffer.allocate(Integer.BYTES + body.remaining())
                .putInt(body.remaining())
                .put(body)
                .array();
    }

    /** Sends one request without a client. Throws SSLException if the listener uses TLS. */
    static AbstractResponse ask(Node node, AbstractRequest request, int timeoutMs) throws IOException {
        try (Socket socket = connect(node, timeoutMs)) {
            socket.getOutputStream().write(frame(request));
            DataInputStream in = new DataInputStream(socket.getInputStream());
            int size = in.readInt();
            int firstByte = size >>> 24;
            if (firstByte != 0) {
                throw firstByte == TLS_ALERT ? new SSLException("the listener uses TLS") : new ProtocolException();
            }
            return AbstractResponse.parseResponse(ByteBuffer.wrap(in.readNBytes(size)), headerOf(request));
        }
    }

    /** Connects to the first address of a node's name that accepts it, as clients do. */
    public static Socket connect(Node node, int timeoutMs) throws IOException {
        IOException failure = new NoRouteToHostException(node.host() + " is unreachable");
        for (InetAddress address : InetAddress.getAllByName(node.host())) {
            Socket socket = new Socket();
            try {
                socket.connect(new InetSocketAddress(address, node.port()), timeoutMs);
                socket.setSoTimeout(timeoutMs);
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
