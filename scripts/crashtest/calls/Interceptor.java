package scripts.crashtest.calls;

/** Sees each call to Kafka or to a dependency before the server does. Several proxies' threads may call it at once. */
public interface Interceptor {
    Treatment treat(Call call);

    /**
     * Sees a dependency's response, possibly in several pieces.
     *
     * @param connection is that of the call
     * @param bytes are Latin-1 text, and must never be shown or stored
     */
    default void onResponse(Object connection, String bytes) {}

    /** Sees a request that gets no treatment of its own, because it joins the open call or waits behind it. */
    default void onJoined(Object connection, String label) {}

    /** The client has closed the connection of a held call to a dependency, or has cancelled that call. */
    default void onAbandoned(Object connection) {}
}
