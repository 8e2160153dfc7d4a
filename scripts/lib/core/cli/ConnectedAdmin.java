//DEPS org.apache.kafka:kafka-clients:4.4.0

package scripts.lib.core.cli;

import java.time.*;
import java.util.*;
import java.util.concurrent.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/**
 * An admin client that is connected to a broker which responds. It prefers that connection, whereas a new client
 * chooses a random broker, and waits if that one is paused.
 */
public record ConnectedAdmin(Admin admin, Contact contact) implements AutoCloseable {
    private static final int FIRST_ATTEMPT_MS = 5_000;

    /** The broker may fail just after it has responded, so this starts over until the timeout. */
    public static ConnectedAdmin open(Clients clients) {
        long deadlineNanos = System.nanoTime() + clients.timeout().toNanos();
        for (int attempt = 1; ; attempt++) {
            try (Contact contact = Contact.withBroker(clients)) {
                Admin admin = create(clients, contact.node());
                try {
                    turnTo(admin, contact.node(), attempt * contact.extend(FIRST_ATTEMPT_MS));
                    return new ConnectedAdmin(admin, contact);
                } catch (InterruptedException e) {
                    admin.close(Duration.ZERO);
                    throw new InterruptException(e);
                } catch (ExecutionException e) {
                    admin.close(Duration.ZERO);
                    if (!(e.getCause() instanceof RetriableException) || System.nanoTime() - deadlineNanos > 0) {
                        throw Failures.toExit(e, clients.clusterName());
                    }
                }
            }
        }
    }

    /**
     * Each request gets the whole timeout. The properties may be a producer's, whose retries mean something else.
     */
    public static Admin create(Clients clients, Node broker) {
        Properties config = clients.propertiesWith(Map.of(
                "bootstrap.servers",
                Endpoint.address(broker),
                "default.api.timeout.ms",
                clients.timeoutMs(),
                "retries",
                Integer.MAX_VALUE,
                "metadata.recovery.strategy",
                "none"));

        // The client rejects a request timeout that exceeds the timeout of the whole call.
        config.merge(
                "request.timeout.ms",
                clients.timeoutMs(),
                (own, whole) -> Math.min(Integer.parseInt(own.toString().strip()), clients.timeoutMs()));
        return Clients.create(Admin::create, config);
    }

    /** Makes the client connect to this broker. If all brokers are fenced, the client knows no ID to connect to. */
    public static void turnTo(Admin admin, Node broker, int timeoutMs) throws ExecutionException, InterruptedException {
        try {
            if (broker.id() >= 0) {
                admin.describeFeatures(new DescribeFeaturesOptions()
                                .nodeId(broker.id())
                                .timeoutMs(timeoutMs))
                        .featureMetadata()
                        .get();
            }
        } catch (ExecutionException e) {
            // The client has connected even if the server doesn't know the request.
            if (!(e.getCause() instanceof UnsupportedVersionException)) {
                throw e;
            }
        }
    }

    /** This doesn't wait for the nodes that don't respond. */
    @Override
    public void close() {
        admin.close(Duration.ZERO);
    }
}
