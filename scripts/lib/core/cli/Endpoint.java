package scripts.lib.core.cli;

import static java.util.concurrent.CompletableFuture.supplyAsync;
import static java.util.stream.Collectors.*;

import java.io.*;
import java.net.*;
import java.nio.ByteBuffer;
import java.util.*;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.*;
import org.apache.kafka.common.utils.Utils;

/** Finds out why a client cannot use a node: clients do not say that, they only time out. */
public final class Endpoint {
    static final String CONTROLLER = "it is a controller's port: name a broker's";
    static final String MUTE = "it does not answer (find-controller says who is missing)";
    static final String NOBODY =
            "nothing listens there (name yours with --bootstrap-server, or run './jbang cluster up')";
    static final String ANY = "any"; // security.protocol: the question is only whether Kafka answers

    /** Whether the Kafka process behind a port is alive: a stopped one still accepts connections. */
    public static boolean answers(String host, int port, int timeoutMs) {
        return obstacle(new Node(-1, host, port), timeoutMs, ANY).isEmpty();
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
            var api = (ApiVersionsResponse) ask(node, new ApiVersionsRequest.Builder().build((short) 0), timeoutMs);
            if (protocol.endsWith("SSL")) return "it uses no TLS, but security.protocol asks for it";
            if (!isPlain) return "";
            if (api.apiVersion(ApiKeys.METADATA.id) == null) return CONTROLLER;
            hangUp = "it wants a login (security.protocol=SASL_PLAINTEXT in --command-config)";
            var all = new MetadataRequest.Builder(List.of(), true).build((short) 1);
            Collection<Node> brokers = ((MetadataResponse) ask(node, all, timeoutMs)).brokers();
            // Clients go on to the addresses that it names.
            if (brokers.isEmpty() || obstacles(brokers, 1_500, ANY).containsKey("")) return "";
            Node broker = brokers.iterator().next();
            return "it advertises " + broker.host() + ":" + broker.port() + ", unreachable (advertised.listeners)";
        } catch (SSLException e) {
            return isPlain ? "it wants TLS (security.protocol=SSL in --command-config)" : "";
        } catch (UnknownHostException e) {
            return "no such host";
        } catch (ConnectException | NoRouteToHostException e) {
            return NOBODY;
        } catch (ProtocolException e) {
            return "it is not Kafka";
        } catch (IOException | RuntimeException e) {
            return e instanceof SocketTimeoutException ? MUTE : hangUp;
        }
    }

    /** Returns a node's answer, without a client. Throws SSLException if it speaks TLS. */
    static AbstractResponse ask(Node node, AbstractRequest request, int timeoutMs) throws IOException {
        RequestHeader header = new RequestHeader(request.apiKey(), request.version(), "", 1);
        return AbstractResponse.parseResponse(ask(node, request.serializeWithHeader(header), timeoutMs), header);
    }

    /** Returns the same as it goes over the wire, with its header. */
    static ByteBuffer ask(Node node, ByteBuffer question, int timeoutMs) throws IOException {
        try (Socket socket = connect(node, timeoutMs)) {
            DataOutputStream out = new DataOutputStream(socket.getOutputStream());
            out.writeInt(question.remaining());
            out.write(question.array(), 0, question.remaining());
            DataInputStream in = new DataInputStream(socket.getInputStream());
            int size = in.readInt();
            if (size >>> 24 == 0x15) throw new SSLException("it speaks TLS");
            if (size >>> 24 != 0) throw new ProtocolException("it is not Kafka");
            return ByteBuffer.wrap(in.readNBytes(size));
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
