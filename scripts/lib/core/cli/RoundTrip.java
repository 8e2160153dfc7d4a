package scripts.lib.core.cli;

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

    /** Returns the timeout for a probe of a port, or for a request on an open connection. */
    public int forRequestMs(int localTimeoutMs) {
        return localTimeoutMs + PER_REQUEST * Math.max(0, ms - LOCAL_MS);
    }

    /** Returns the timeout for a request that has to connect and authenticate first. */
    public int forHandshakeMs(int localTimeoutMs) {
        return localTimeoutMs + PER_NEW_CLIENT * Math.max(0, ms - LOCAL_MS);
    }
}
