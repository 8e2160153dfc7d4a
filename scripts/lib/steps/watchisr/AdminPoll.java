package scripts.lib.steps.watchisr;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.AuthorizationException;
import scripts.lib.core.connection.Clients;
import scripts.lib.core.connection.ConnectedAdmin;
import scripts.lib.core.connection.Contact;
import scripts.lib.core.kafka.ClusterState;
import scripts.lib.core.kafka.PortState;
import scripts.lib.core.util.Daemons;
import scripts.lib.core.util.ExitCodes.Exit;

/** A repeated request on its own thread. Its admin client is replaced whenever a broker stops being usable. */
final class AdminPoll<T> implements AutoCloseable {
    /** While a broker is silent, the client may turn to it, so an attempt is short. Each failure extends it. */
    private static final int CAUTIOUS_TIMEOUT_MS = 2_000;

    interface Request<T> {
        T send(Admin admin, int timeoutMs) throws Exception;
    }

    private final Clients clients;
    private final Contact contact;
    private final ExecutorService thread = Executors.newSingleThreadExecutor(Daemons.named("admin-poll"));
    private List<Node> usable = List.of();
    private Node broker;
    private Admin admin;
    private Future<T> running;
    private int failures;
    T latest;

    AdminPoll(Clients clients, Contact contact) {
        this.clients = clients;
        this.contact = contact;
    }

    void start(ClusterState state, Request<T> request) {
        // The first request doesn't wait for the observer.
        List<Node> candidates =
                latest == null && state.usableBrokers().isEmpty() ? List.of(contact.node()) : state.usableBrokers();
        if (usable.stream()
                .anyMatch(node -> !candidates.contains(node) && state.portOf(node.id()) != PortState.UNKNOWN)) {
            reset();
        }
        if (running != null || candidates.isEmpty()) {
            return;
        }

        if (admin == null) {
            broker = candidates.get(failures % candidates.size());
            admin = ConnectedAdmin.create(clients, broker);
        }
        usable = Stream.concat(Stream.of(broker), candidates.stream()).toList();

        long cautiousMs = (failures + 1L) * contact.extend(CAUTIOUS_TIMEOUT_MS);
        int timeoutMs = (int)
                (state.ports().containsValue(PortState.SILENT)
                        ? cautiousMs
                        : Math.max(cautiousMs, clients.timeoutMs()));
        Admin client = admin;
        Node target = broker;
        running = thread.submit(() -> {
            ConnectedAdmin.turnTo(client, target, timeoutMs);
            return request.send(client, timeoutMs);
        });
    }

    /** Returns the error if the request has failed. A denial doesn't cost the connection. */
    Optional<Throwable> collect(long deadlineNanos) throws InterruptedException {
        try {
            if (running != null) {
                latest = running.get(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
                running = null;
                failures = 0;
            }
            return Optional.empty();
        } catch (java.util.concurrent.TimeoutException stillRunning) {
            return Optional.empty();
        } catch (ExecutionException e) {
            Throwable error = e.getCause() instanceof ExecutionException inner ? inner.getCause() : e.getCause();
            running = null;
            if (!(error instanceof AuthorizationException || error instanceof Exit)) {
                failures++;
                reset();
            }
            return Optional.of(error);
        }
    }

    void reset() {
        if (running != null) {
            running.cancel(true);
        }
        if (admin != null) {
            admin.close(Duration.ZERO);
        }
        running = null;
        admin = null;
        usable = List.of();
    }

    @Override
    public void close() {
        reset();
        thread.shutdownNow();
    }
}
