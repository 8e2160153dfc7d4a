//DEPS org.apache.kafka:kafka-clients:4.4.0

package scripts.lib.core.cli;

import java.time.*;
import java.util.*;
import java.util.concurrent.*;
import java.util.function.*;
import org.apache.kafka.clients.admin.*;

/**
 * An admin client to which a broker has already responded. The client prefers that connection, so the timeout of a
 * request doesn't have to cover a handshake.
 */
public record ConnectedAdmin(Admin admin) implements AutoCloseable {
    private static final int NEXT_CLIENT_AFTER_MS = 1_000;
    private static final int MAX_CLIENTS = 4;

    /**
     * A client chooses a random broker, and a paused broker looks just like a slow handshake. So instead of
     * aborting a late client, this starts another one beside it, and keeps the first that gets a response.
     *
     * @throws ExecutionException if the authentication fails, or if the first client reaches its own timeout
     */
    public static ConnectedAdmin race(Supplier<Admin> newClient, RoundTrip roundTrip)
            throws ExecutionException, InterruptedException {
        Deque<Admin> racing = new ConcurrentLinkedDeque<>();
        BlockingQueue<Map.Entry<Admin, Future<?>>> finished = new LinkedBlockingQueue<>();
        try {
            while (true) {
                // The oldest clients stay, because a slow handshake needs all of its time.
                if (racing.size() == MAX_CLIENTS) {
                    racing.removeLast().close(Duration.ZERO);
                }

                Admin client = newClient.get();
                racing.add(client);
                var response = client.describeCluster().nodes();
                response.whenComplete((nodes, error) -> {
                    if (racing.contains(client)) {
                        finished.add(Map.entry(client, response));
                    }
                });

                var first = finished.poll(roundTrip.forHandshakeMs(NEXT_CLIENT_AFTER_MS), TimeUnit.MILLISECONDS);
                if (first != null && racing.contains(first.getKey())) {
                    first.getValue().get();
                    racing.remove(first.getKey());
                    return new ConnectedAdmin(first.getKey());
                }
            }
        } finally {
            racing.forEach(loser -> loser.close(Duration.ZERO));
        }
    }

    /** This doesn't wait for the nodes that don't respond. */
    @Override
    public void close() {
        admin.close(Duration.ZERO);
    }
}
