//DEPS org.apache.kafka:kafka-clients:4.4.0

package scripts.lib.core.connection;

import java.time.*;
import java.util.*;
import java.util.concurrent.*;
import java.util.function.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import scripts.lib.core.kafka.PortState;

/**
 * An admin client that is connected to a broker which responds. It prefers that connection, whereas a new client
 * chooses a random broker, and waits if that one is paused.
 */
public record ConnectedAdmin(Admin admin, Contact contact) implements AutoCloseable {
    private static final int FIRST_ATTEMPT_MS = 5_000;
    private static final int PROBE_TIMEOUT_MS = 1_000;

    public static ConnectedAdmin open(Clients clients) {
        return open(clients, contact -> create(clients, contact.node()));
    }

    /** If this client loses every broker that it knows, it returns to all addresses that have responded now. */
    public static ConnectedAdmin openLasting(Clients clients) {
        return open(clients, contact -> {
            List<Node> known = new ArrayList<>(Endpoint.parse(clients.addresses()));
            var ports = NodeClient.checkAll(clients, known, contact.extend(PROBE_TIMEOUT_MS));
            known.removeIf(node -> ports.get(node) != PortState.RESPONDS);
            known.add(contact.node());
            String addresses = String.join(
                    ",", known.stream().map(Endpoint::address).distinct().toList());
            return create(clients.with(Map.of("bootstrap.servers", addresses)));
        });
    }

    /** The broker may fail just after it has responded, so this starts over until the timeout. */
    private static ConnectedAdmin open(Clients clients, Function<Contact, Admin> factory) {
        long deadlineNanos = System.nanoTime() + clients.timeout().toNanos();
        for (int attempt = 1; ; attempt++) {
            try (Contact contact = Contact.withBroker(clients)) {
                Admin admin = factory.apply(contact);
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

    public static Admin create(Clients clients, Node broker) {
        return create(clients.with(
                Map.of("bootstrap.servers", Endpoint.address(broker), "metadata.recovery.strategy", "none")));
    }

    /** Each request gets the whole timeout. A producer's setting for the retries must not apply here. */
    private static Admin create(Clients clients) {
        Properties config = clients.propertiesWith(
                Map.of("default.api.timeout.ms", clients.timeoutMs(), "retries", Integer.MAX_VALUE));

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
