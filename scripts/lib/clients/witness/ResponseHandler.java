package scripts.lib.clients.witness;

import org.apache.kafka.common.protocol.ApiMessage;

/** Records the response to one request. */
public interface ResponseHandler {
    /** Returns true if the request, and all later ones on its connection, must never reach the broker. */
    default boolean holdsRequest() {
        return false;
    }

    /** Returns false if the broker won't respond, as with acks=0. */
    default boolean expectsResponse() {
        return true;
    }

    /** Receives the response that the client will see, including any injected error. */
    void onResponse(ApiMessage response);

    /** Called if the client won't receive a response, or if the proxy can't parse it. */
    default void onNoResponse() {}
}
