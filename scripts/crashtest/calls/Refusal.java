package scripts.crashtest.calls;

/** Gives one call a temporary error, by rewriting the traffic of its connection for a moment. All text is Latin-1. */
abstract class Refusal {
    /** The bytes that each side gets in place of those that have arrived. */
    record Output(String toServer, String toClient) {}

    /** Is true once the traffic needs no further changes. */
    boolean isOver;

    private final String substitute;

    /** @param substitute the bytes that the server gets in place of the call */
    Refusal(String substitute) {
        this.substitute = substitute;
    }

    /** Returns what replaces the bytes that began the call. */
    Output start() {
        return new Output(substitute, "");
    }

    Output onRequest(String bytes) {
        return new Output(bytes, "");
    }

    Output onResponse(String bytes) {
        return new Output("", bytes);
    }
}
