package scripts.lib.core.observer;

import java.util.*;
import java.util.concurrent.*;
import java.util.function.*;
import org.apache.kafka.common.Node;
import scripts.lib.core.connection.Clients;
import scripts.lib.core.connection.Contact;
import scripts.lib.core.connection.NodeClient;
import scripts.lib.core.kafka.PortState;
import scripts.lib.core.util.AwakeClock;
import scripts.lib.core.util.Daemons;

/** Sends one request at a time to a node, on its own thread, so that a silent node delays no other. */
public final class NodeLine {
    /**
     * The first request gets the whole timeout. Later, a network fault can leave the connection dead for good, so
     * it is replaced after twice the time of the previous request, and this much more.
     */
    private static final int EXTRA_TIMEOUT_MS = 10_000;

    private static final long BACKOFF_AFTER_FAILURE_NANOS = 200_000_000;
    private static final long BACKOFF_AFTER_REJECTION_NANOS = 5_000_000_000L;

    /** Returns the action that records its result. */
    interface Request {
        Runnable send(NodeClient client, int timeoutMs) throws NodeClient.Failure, InterruptedException;
    }

    private final Node node;
    private final ExecutorService thread = Executors.newSingleThreadExecutor(Daemons.named("node-line"));

    /**
     * A controller's listener often has no security, even if the brokers' listener has. The first entry is in use.
     */
    private final List<Clients> settings = new ArrayList<>();

    private final int extraTimeoutMs;
    private final int maxTimeoutMs;
    private volatile NodeClient client;
    private int timeoutMs;
    private boolean isBusy;
    private volatile long freeFromNanos = AwakeClock.nanoTime();

    NodeLine(Clients clients, Node node, boolean isController, Contact contact) {
        this.node = node;
        extraTimeoutMs = contact.extend(EXTRA_TIMEOUT_MS);
        maxTimeoutMs = Math.max(extraTimeoutMs, clients.timeoutMs());
        timeoutMs = maxTimeoutMs;
        settings.add(clients);
        if (isController && !clients.protocol().equals("PLAINTEXT")) {
            settings.add(clients.with(Map.of("security.protocol", "PLAINTEXT")));
        }
    }

    void adopt(NodeClient connected) {
        client = connected;
    }

    boolean isFree() {
        return !isBusy && AwakeClock.nanoTime() - freeFromNanos >= 0;
    }

    /**
     * The line is busy until the caller has run the resulting action. That does nothing once the line is closed.
     */
    CompletableFuture<Runnable> start(Request request, Function<PortState, Runnable> onFailure) {
        isBusy = true;
        return CompletableFuture.supplyAsync(() -> send(request, onFailure), thread)
                .thenApply(result -> () -> {
                    isBusy = false;
                    if (!thread.isShutdown()) {
                        result.run();
                    }
                });
    }

    private Runnable send(Request request, Function<PortState, Runnable> onFailure) {
        PortState state = PortState.SILENT;
        for (int attempt = 0; attempt < settings.size(); attempt++) {
            long startNanos = AwakeClock.nanoTime();
            boolean hasTimedOut;
            try {
                client = client == null ? new NodeClient(settings.get(0), node) : client;
                return request.send(client, timeoutMs);
            } catch (NodeClient.Failure e) {
                state = state == PortState.REJECTS ? state : e.problem.state();
            } catch (InterruptedException | RuntimeException closedOrInvalid) {
                break;
            } finally {
                long elapsedMs = TimeUnit.NANOSECONDS.toMillis(AwakeClock.nanoTime() - startNanos);
                hasTimedOut = elapsedMs >= timeoutMs;
                timeoutMs = (int) Math.min(2 * elapsedMs + extraTimeoutMs, maxTimeoutMs);
            }

            if (hasTimedOut || !state.acceptsConnections() || settings.size() == 1 || client.wasServed) {
                break;
            }
            closeClient();
            Collections.rotate(settings, 1);
        }

        freeFromNanos = AwakeClock.nanoTime()
                + (state == PortState.REJECTS ? BACKOFF_AFTER_REJECTION_NANOS : BACKOFF_AFTER_FAILURE_NANOS);
        return onFailure.apply(state);
    }

    boolean takeDisconnect() {
        NodeClient current = client;
        boolean wasDisconnected = current != null && current.wasDisconnected;
        if (wasDisconnected) {
            current.wasDisconnected = false;
        }
        return wasDisconnected;
    }

    private void closeClient() {
        if (client != null) {
            client.close();
            client = null;
        }
    }

    /** A pending request ends in the background, because a broker may log a broken handshake as a failed login. */
    void close() {
        thread.execute(this::closeClient);
        thread.shutdown();
    }
}
