package scripts.lib.clients.witness;

import org.apache.kafka.common.protocol.ApiKeys;
import scripts.lib.faults.wire.RequestAction;

/**
 * A request that awaits its response.
 *
 * @param api the request type, or null if the request couldn't be parsed
 * @param handler records the response, or is null if the response doesn't affect the ledger
 * @param action the effect of an injected fault on the request
 */
record PendingRequest(ApiKeys api, short version, int correlationId, ResponseHandler handler, RequestAction action) {
    static PendingRequest unparsable(int correlationId) {
        return new PendingRequest(null, (short) 0, correlationId, null, RequestAction.NONE);
    }

    boolean expectsResponse() {
        return handler == null || handler.expectsResponse();
    }

    /** Records that the client won't receive a response, or that the proxy can't parse it. */
    void abandon() {
        if (handler != null) {
            handler.onNoResponse();
        }
    }
}
