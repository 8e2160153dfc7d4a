package scripts.lib.core.kafka;

/** How a node's port reacts to this client. */
public enum PortState {
    UNKNOWN,
    /** Kafka has responded. A connection or a TLS handshake isn't enough, because a proxy may provide those. */
    RESPONDS,
    /** The port accepts connections, and no request has been sent. */
    OPEN,
    /** The port accepts connections, but doesn't respond. The process may be paused or starting. */
    SILENT,
    /** The listener needs another protocol or other credentials, or the client rejects its certificate. */
    REJECTS,
    /** The port refuses connections, or a program other than Kafka has taken it. */
    CLOSED,
    /** The host neither accepts nor refuses connections, or its name is unknown. */
    NO_ROUTE;

    /** Only a running node can reject the credentials. */
    public boolean hasResponded() {
        return this == RESPONDS || this == REJECTS;
    }

    public boolean hasFailed() {
        return this == SILENT || this == CLOSED || this == NO_ROUTE;
    }

    public boolean acceptsConnections() {
        return this != UNKNOWN && this != CLOSED && this != NO_ROUTE;
    }
}
