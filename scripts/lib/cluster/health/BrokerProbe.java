package scripts.lib.cluster.health;

import java.io.IOException;
import java.net.ConnectException;
import java.net.ProtocolException;
import java.net.SocketTimeoutException;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.clients.NetworkClient;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.utils.Time;
import scripts.lib.core.cli.Clients;
import scripts.lib.core.cli.Endpoint;
import scripts.lib.core.cli.NetworkClients;

/**
 * Tests whether one node responds. The probe uses TLS and SASL like any other client, so a proxy in front of the node
 * passes the request on, and only the node itself can respond.
 */
final class BrokerProbe {
    /** The result of a probe. */
    enum Response {
        RESPONDS,
        /** The port accepts connections, as it does if the process is paused or still starting. */
        SILENT,
        /** The host neither accepts nor refuses connections, or its name is unknown. */
        NO_ROUTE,
        /** The port refuses connections, or another program or cluster has taken it. */
        CLOSED,
        /** The TLS handshake or the authentication failed. */
        REJECTS
    }

    private static final String CLIENT_ID = "health";
    private static final int POLL_MS = 100;

    private final Properties properties = new Properties();
    private final int timeoutMs;

    BrokerProbe(Properties clientProperties, int timeoutMs) {
        this.timeoutMs = timeoutMs;
        properties.putAll(clientProperties);
        properties.put("socket.connection.setup.timeout.ms", String.valueOf(timeoutMs));
        properties.put("socket.connection.setup.timeout.max.ms", String.valueOf(timeoutMs));
    }

    /** @param clusterId the ID of the broker's cluster, or an empty string if it is unknown */
    Response check(Node broker, String clusterId) throws InterruptedException {
        Response port = connect(broker);
        if (port != Response.SILENT) {
            return port;
        }

        try {
            String reportedId = requestClusterId(broker);
            boolean isOtherCluster = !clusterId.isEmpty() && !reportedId.isEmpty() && !reportedId.equals(clusterId);
            return isOtherCluster ? Response.CLOSED : Response.RESPONDS;
        } catch (AuthenticationException e) {
            return Response.REJECTS;
        } catch (ProtocolException e) {
            return Response.CLOSED;
        } catch (IOException e) {
            return Response.SILENT;
        }
    }

    /** Only opens a connection. No request is sent, so an open port is {@link Response#SILENT}. */
    Response connect(Node node) {
        try {
            Endpoint.connect(node, timeoutMs).close();
            return Response.SILENT;
        } catch (IOException e) {
            return e instanceof ConnectException ? Response.CLOSED : Response.NO_ROUTE;
        }
    }

    /** Returns the cluster ID that the broker reports, or an empty string if it reports none. */
    String requestClusterId(Node broker) throws IOException, InterruptedException {
        Node node = new Node(0, broker.host(), broker.port());
        try (NetworkClient client = Clients.create(p -> NetworkClients.create(p, CLIENT_ID, timeoutMs), properties)) {
            long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
            while (!client.ready(node, Time.SYSTEM.milliseconds())) {
                poll(client, node, deadlineNanos);
            }

            long nowMs = Time.SYSTEM.milliseconds();
            var withoutTopics = new MetadataRequest.Builder(List.of(), true);
            client.send(client.newClientRequest(node.idString(), withoutTopics, nowMs, true), nowMs);

            while (true) {
                for (ClientResponse response : poll(client, node, deadlineNanos)) {
                    if (response.responseBody() instanceof MetadataResponse metadata) {
                        return Objects.requireNonNullElse(metadata.clusterId(), "");
                    }
                }
            }
        }
    }

    /** Kafka's own helper for this wait ignores interrupts, and an abandoned probe must end. */
    private static List<ClientResponse> poll(NetworkClient client, Node node, long deadlineNanos)
            throws IOException, InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        if (System.nanoTime() - deadlineNanos > 0) {
            throw new SocketTimeoutException("The broker didn't respond in time.");
        }

        List<ClientResponse> responses;
        try {
            responses = client.poll(POLL_MS, Time.SYSTEM.milliseconds());
        } catch (RuntimeException e) {
            throw new ProtocolException("The response is invalid: " + e.getMessage());
        }

        if (client.authenticationException(node) != null) {
            throw client.authenticationException(node);
        }
        if (client.connectionFailed(node)) {
            throw new IOException("The connection failed.");
        }
        return responses;
    }
}
