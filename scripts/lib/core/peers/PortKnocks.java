package scripts.lib.core.peers;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Node;
import scripts.lib.core.connection.Endpoint;
import scripts.lib.core.kafka.PortState;
import scripts.lib.core.util.AwakeClock;
import scripts.lib.core.util.Daemons;

/** Tries ports in parallel and in the background. It doesn't send a request, so no login can fail. */
public final class PortKnocks {
    /** A firewall often drops the attempt, and that must not delay the result noticeably. */
    private static final Duration PATIENCE = Duration.ofMillis(800);

    private final Map<Node, Knock> knocks = new HashMap<>();

    private record Knock(CompletableFuture<PortState> result, long deadlineNanos) {}

    /** Starts an attempt for each endpoint that hasn't had one. */
    public PortKnocks start(Collection<Node> endpoints) {
        for (Node endpoint : endpoints) {
            knocks.computeIfAbsent(
                    endpoint,
                    node -> new Knock(
                            CompletableFuture.supplyAsync(() -> knock(node), Daemons.NEW_THREAD),
                            AwakeClock.nanoTime() + PATIENCE.toNanos()));
        }
        return this;
    }

    /** Waits for the result of an attempt that has been started. It is UNKNOWN if the host's name doesn't exist. */
    public PortState stateOf(Node endpoint) {
        Knock knock = knocks.get(endpoint);
        long remainingNanos = knock.deadlineNanos - AwakeClock.nanoTime();
        return knock.result
                .completeOnTimeout(PortState.NO_ROUTE, remainingNanos, TimeUnit.NANOSECONDS)
                .join();
    }

    private static PortState knock(Node endpoint) {
        boolean isNameUnknown = new InetSocketAddress(endpoint.host(), endpoint.port()).isUnresolved();
        return isNameUnknown ? PortState.UNKNOWN : Endpoint.knock(endpoint);
    }
}
