package scripts.lib.crashtest.calls;

/** Gives one call a temporary error, by rewriting the traffic of its connection for a moment. All text is Latin-1. */
interface Refusal {
    /** The bytes that each side gets in place of those that have arrived. */
    record Output(String toServer, String toClient) {}

    /** Returns what replaces the bytes that began the call. */
    Output start();

    default Output onRequest(String bytes) {
        return new Output(bytes, "");
    }

    default Output onResponse(String bytes) {
        return new Output("", bytes);
    }

    /** Returns true once the traffic needs no further changes. */
    boolean isOver();
}
