package scripts.lib.clients.witness;

import java.util.Locale;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;

/**
 * The result of sending a batch, from the client's point of view. {@link #NO_RESPONSE} and {@link #UNOBSERVED} have
 * equal components, so compare them with {@code ==}.
 *
 * @param baseOffset the offset of the first record, or -1 if the batch wasn't acknowledged
 */
record Outcome(Kind kind, Errors error, long baseOffset) {
    /** These terms are defined in docs/reference/checks.md. */
    enum Kind {
        ACKNOWLEDGED,
        FAILED,
        INDETERMINATE;

        /** Returns the name that is used in ledgers and events. */
        String jsonName() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private static final long NO_OFFSET = -1;

    /** The client received no response, or didn't request one (acks=0). */
    static final Outcome NO_RESPONSE = new Outcome(Kind.INDETERMINATE, Errors.NONE, NO_OFFSET);

    /** The proxy stopped before the outcome was known. The client may have received a response later. */
    static final Outcome UNOBSERVED = new Outcome(Kind.INDETERMINATE, Errors.NONE, NO_OFFSET);

    static final Outcome ABORTED = new Outcome(Kind.FAILED, Errors.TRANSACTION_ABORTABLE, NO_OFFSET);

    /** A broker returns these errors only before it appends a batch. After other errors, the batch may be stored. */
    private static final Set<Errors> ERRORS_BEFORE_APPEND = Set.of(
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

    static Outcome of(short errorCode, long baseOffset) {
        Errors error = Errors.forCode(errorCode);
        if (error == Errors.NONE) {
            return new Outcome(Kind.ACKNOWLEDGED, error, baseOffset);
        }

        Kind kind = ERRORS_BEFORE_APPEND.contains(error) ? Kind.FAILED : Kind.INDETERMINATE;
        return new Outcome(kind, error, NO_OFFSET);
    }
}
