//DEPS org.apache.kafka:kafka-clients:4.4.0

package scripts.lib.checks.replicas;

import java.io.IOException;
import java.io.InterruptedIOException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.network.NetworkReceive;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import scripts.lib.core.connection.Clients;
import scripts.lib.core.connection.NodeClient;
import scripts.lib.core.kafka.PortState;

/** A broker that serves its own replicas. After one failure, it isn't asked for any further replica. */
final class ReplicaBroker implements AutoCloseable {
    private static final int TIMEOUT_MS = 30_000;

    private final NodeClient client;
    private IOException failure;

    /** A response holds at least one whole batch, and a topic may allow batches of any size. */
    ReplicaBroker(Clients clients, Node node) {
        client = new NodeClient(clients, node, NetworkReceive.UNLIMITED);
    }

    FetchResponse fetch(FetchRequest.Builder request) throws IOException {
        if (failure != null) {
            throw failure;
        }

        try {
            return (FetchResponse) client.send(request, TIMEOUT_MS);
        } catch (NodeClient.Failure e) {
            // The reason becomes a part of a finding, where the advice for a silent node would be out of place.
            failure = new IOException(e.problem.state() == PortState.SILENT ? "no response" : e.getMessage(), e);
        } catch (UnsupportedVersionException e) {
            failure = new IOException(e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            failure = new InterruptedIOException("interrupted");
        }
        throw failure;
    }

    @Override
    public void close() {
        client.close();
    }

    @Override
    public String toString() {
        return "node " + client.node.id() + " at " + client.node.host() + ":" + client.node.port();
    }
}
