package scripts.lib.core.kafka;

/** The state of a broker, from its registration, its port, and its fetches from the active controller. */
public enum BrokerState {
    SERVING,
    /** Only this client can't reach the broker, or it has been restarted within its session. */
    UNREACHABLE,
    /** The broker fetches metadata, but is fenced and doesn't respond yet. */
    STARTING,
    /** The broker responds to clients, although it is fenced. */
    FENCED,
    /** Silence doesn't prove that a broker is dead, because it may be paused, or the network may be at fault. */
    SILENT,
    DEAD;

    /** Whether a node fetches the metadata log. Only an active controller can tell. */
    public enum Fetching {
        YES,
        NO,
        UNKNOWN
    }

    /** A dead broker is fenced only after its session has expired, and not at all without a quorum. */
    public static BrokerState of(boolean isFenced, PortState port, Fetching fetching) {
        if (port == PortState.RESPONDS) {
            return isFenced ? FENCED : SERVING;
        } else if (fetching == Fetching.YES) {
            return isFenced ? STARTING : UNREACHABLE;
        }
        return !port.acceptsConnections() && (isFenced || fetching == Fetching.NO) ? DEAD : SILENT;
    }
}
