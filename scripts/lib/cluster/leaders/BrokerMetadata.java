//DEPS org.apache.kafka:kafka-clients:4.4.0

package scripts.lib.cluster.leaders;

import java.util.Collection;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import scripts.lib.core.connection.Clients;
import scripts.lib.core.connection.Contact;
import scripts.lib.core.connection.NodeClient;
import scripts.lib.core.kafka.NodeView;
import scripts.lib.core.util.AwakeClock;

/**
 * The metadata of one broker. An active controller adds a record to the metadata log twice a second, so an unfenced
 * broker whose offset in that log advances has current metadata.
 *
 * @param offset the broker's position in the metadata log, or -1 if it reports none
 */
record BrokerMetadata(Node broker, long offset, boolean isCurrent, MetadataResponse response) {
    private static final int RESPONSE_TIMEOUT_MS = 3_000;
    private static final long ADVANCE_TIMEOUT_MS = 2_000;
    private static final long POLL_MS = 100;

    /** The metadata of a large cluster exceeds the usual limit for one response. */
    private static final int MAX_RESPONSE_BYTES = 1 << 28;

    /** Another program or another cluster may have taken the broker's port. */
    static final class WrongBroker extends Exception {}

    /** @param topics empty for all topics */
    static BrokerMetadata read(Clients clients, Contact contact, Node broker, Collection<String> topics)
            throws NodeClient.Failure, InterruptedException, WrongBroker {
        int timeoutMs = contact.extend(RESPONSE_TIMEOUT_MS);
        try (NodeClient client = new NodeClient(clients, broker, MAX_RESPONSE_BYTES)) {
            NodeView first = client.describe(timeoutMs);
            if (first.isController() || first.isOtherCluster(contact.view())) {
                throw new WrongBroker();
            }

            NodeView last = first;
            long deadlineNanos = AwakeClock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(ADVANCE_TIMEOUT_MS);
            while (first.offset() >= 0
                    && last.offset() == first.offset()
                    && AwakeClock.nanoTime() - deadlineNanos < 0) {
                TimeUnit.MILLISECONDS.sleep(POLL_MS);
                last = client.describe(timeoutMs);
            }

            // A broker that is still catching up advances too, but it stays fenced until it is done.
            boolean isUnfenced = last.nodes().stream().anyMatch(node -> node.id() == broker.id() && !node.isFenced());
            var request = new MetadataRequest.Builder(topics.isEmpty() ? null : List.copyOf(topics), false);
            var response = (MetadataResponse) client.send(
                    request, (int) Math.min(Integer.MAX_VALUE, clients.timeout().toMillis()));
            return new BrokerMetadata(broker, last.offset(), isUnfenced && last.offset() > first.offset(), response);
        }
    }
}
