package scripts.lib.clients.witness;

import org.apache.kafka.common.protocol.ApiKeys;
import scripts.lib.faults.wire.RequestAction;

/**
 * A request without an answer yet.
 *
 * @param api null: one that cannot be read
 * @param exchange null: its answer does not matter
 */
record PendingRequest(ApiKeys api, short version, int correlation, ResponseHandler exchange, RequestAction fate) {
    boolean isAnswered() {
        return exchange == null || exchange.isAnswered();
    }

    /** The client hears no answer that could be read. */
    void end() {
        if (exchange != null) {
            exchange.unanswered();
        }
    }
}
