package scripts.lib.core.connection;

import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.requests.ApiVersionsRequest;

/**
 * The time that a cluster needs to respond to a trivial request. It extends the timeouts that suit a local cluster.
 */
public record RoundTrip(int ms) {
    /** A request on a new TCP connection takes two round trips. The rest is a margin. */
    private static final int PER_REQUEST = 4;

    /** With TLS and SCRAM, a client needs about nine round trips for a bootstrap server, and nine for a broker. */
    private static final int PER_NEW_CLIENT = 24;

    /** The timeouts for a local cluster already allow for this round trip. */
    private static final int LOCAL_MS = 10;

    /** The commands that time single requests need this. A single measurement may include a pause of either JVM. */
    public static RoundTrip measure(Clients clients) throws InterruptedException {
        try (Contact contact = Contact.withBroker(clients)) {
            return new RoundTrip(Math.min(responseTimeMs(contact, clients), responseTimeMs(contact, clients)));
        } catch (NodeClient.Failure | UnsupportedVersionException notMeasurable) {
            return new RoundTrip(0);
        }
    }

    private static int responseTimeMs(Contact contact, Clients clients)
            throws NodeClient.Failure, InterruptedException {
        long startNanos = System.nanoTime();
        contact.client().send(new ApiVersionsRequest.Builder(), clients.timeoutMs());
        return (int) TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
    }

    /** Returns the timeout for a request on an open connection. */
    public int forRequestMs(int localTimeoutMs) {
        return localTimeoutMs + PER_REQUEST * Math.max(0, ms - LOCAL_MS);
    }

    /** Returns the timeout for a request that has to connect and authenticate first. */
    public int forHandshakeMs(int localTimeoutMs) {
        return localTimeoutMs + PER_NEW_CLIENT * Math.max(0, ms - LOCAL_MS);
    }
}
