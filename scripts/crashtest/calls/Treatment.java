package scripts.crashtest.calls;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** What a proxy does with one call. */
public sealed interface Treatment {
    enum Plain implements Treatment {
        FORWARD,
        /** The server never gets the call. A dependency's connection is reset, and Kafka's falls silent. */
        DISCARD
    }

    /**
     * The server handles the call, and the connection is reset.
     *
     * @param onLoss doesn't run if the call has no response
     */
    record LoseResponse(Runnable onLoss) implements Treatment {}

    /**
     * The call gets a temporary error, and the connection stays open.
     *
     * @param otherwise is asked only if the proxy can't give this call an error
     */
    record Fail(Supplier<Plain> otherwise) implements Treatment {}

    /** The call, and everything behind it on its connection, is forwarded only after the release. */
    record Hold(CompletableFuture<Void> release) implements Treatment {}
}
