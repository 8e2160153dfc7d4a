//DEPS org.apache.kafka:kafka-clients:4.4.0

package scripts.lib.checks.log;

import java.io.*;
import java.util.*;
import org.apache.kafka.clients.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.requests.*;
import org.apache.kafka.common.utils.Time;
import scripts.lib.core.connection.NetworkClients;

/** A connection to one node, with TLS and SASL where the cluster wants them: a consumer chooses its node itself. */
public final class NodeConnection implements Closeable {
    private final Node node;
    private final NetworkClient client;
    private final int timeoutMs;
    private IOException failure;

    /** @param properties of clients of the cluster */
    public NodeConnection(Node node, Properties properties, String clientId, int timeoutMs) {
        this.node = node;
        this.timeoutMs = timeoutMs;
        client = NetworkClients.create(properties, clientId, timeoutMs);
    }

    /** Sends a request and waits for its answer. A node that did not answer once is not asked again. */
    public AbstractResponse ask(AbstractRequest.Builder<?> request) throws IOException {
        if (failure != null) throw failure;
        try {
            return send(request);
        } catch (IOException | KafkaException e) {
            failure = new IOException(Objects.requireNonNullElse(e.getMessage(), e.toString()), e);
            throw failure;
        }
    }

    private AbstractResponse send(AbstractRequest.Builder<?> request) throws IOException {
        if (!NetworkClientUtils.awaitReady(client, node, Time.SYSTEM, timeoutMs)) {
            throw new IOException("no connection within " + timeoutMs / 1000 + " s");
        }
        ClientRequest sent = client.newClientRequest(node.idString(), request, System.currentTimeMillis(), true);
        return NetworkClientUtils.sendAndReceive(client, sent, Time.SYSTEM).responseBody();
    }

    @Override
    public void close() {
        client.close();
    }

    @Override
    public String toString() {
        return "node " + node.id() + " at " + node.host() + ":" + node.port();
    }
}
