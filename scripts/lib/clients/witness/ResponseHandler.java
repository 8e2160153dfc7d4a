package scripts.lib.clients.witness;

import org.apache.kafka.common.protocol.ApiMessage;

/** A request that matters together with its answer. */
interface ResponseHandler {
    /** Returns whether the client waits for an answer. */
    default boolean isAnswered() {
        return true;
    }

    /** Notes what the client is told. */
    void answered(ApiMessage answer);

    /** Notes that the client will not hear an answer, or that it cannot be read. */
    default void unanswered() {}
}
