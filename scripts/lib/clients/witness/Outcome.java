package scripts.lib.clients.witness;

import java.util.Set;
import org.apache.kafka.common.protocol.Errors;

/**
 * What a client was told of a batch.
 *
 * @param offset of the first record; -1: not told
 */
record Outcome(Kind kind, Errors error, long offset) {
    /** What is known of the records then; docs/verifier.md defines the words. */
    enum Kind {
        ACKNOWLEDGED,
        FAILED,
        INDETERMINATE
    }

    /** No answer came, or none was asked for. */
    static final Outcome NONE = new Outcome(Kind.INDETERMINATE, Errors.NONE, -1);

    /** The witness ended first: an answer may have come later. */
    static final Outcome NOT_SEEN = new Outcome(Kind.INDETERMINATE, Errors.NONE, -1);

    static final Outcome ABORTED = new Outcome(Kind.FAILED, Errors.TRANSACTION_ABORTABLE, -1);

    /** Errors with which a broker refuses a batch before it appends it. Others may come when it is in the log. */
    private static final Set<Errors> BEFORE_APPENDING = Set.of(
            Errors.MESSAGE_TOO_LARGE,
            Errors.RECORD_LIST_TOO_LARGE,
            Errors.INVALID_RECORD,
            Errors.INVALID_TIMESTAMP,
            Errors.CORRUPT_MESSAGE,
            Errors.INVALID_REQUIRED_ACKS,
            Errors.NOT_ENOUGH_REPLICAS,
            Errors.OUT_OF_ORDER_SEQUENCE_NUMBER,
            Errors.INVALID_PRODUCER_EPOCH,
            Errors.UNSUPPORTED_COMPRESSION_TYPE,
            Errors.UNSUPPORTED_FOR_MESSAGE_FORMAT,
            Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
            Errors.TOPIC_AUTHORIZATION_FAILED,
            Errors.CLUSTER_AUTHORIZATION_FAILED);

    static Outcome of(short errorCode, long offset) {
        Errors error = Errors.forCode(errorCode);
        if (error == Errors.NONE) {
            return new Outcome(Kind.ACKNOWLEDGED, error, offset);
        }
        return new Outcome(BEFORE_APPENDING.contains(error) ? Kind.FAILED : Kind.INDETERMINATE, error, -1);
    }
}
