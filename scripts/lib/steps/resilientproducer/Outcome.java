package scripts.lib.steps.resilientproducer;

import java.util.Locale;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * What is known about an attempt to send a record. A failed record certainly wasn't written, but an indeterminate one
 * may have been.
 */
public enum Outcome {
    ACKNOWLEDGED,
    FAILED,
    INDETERMINATE;

    /** The ledger stores this value. See docs/reference/checks.md. */
    final String label = name().toLowerCase(Locale.ROOT);

    static Outcome of(long offset, Throwable error, Moment moment) {
        if (error == null) {
            // With acks=0, the client reports success without an offset.
            return offset < 0 ? INDETERMINATE : ACKNOWLEDGED;
        } else if (error instanceof AuthorizationException) {
            // A denied first try wasn't written. After a retry, an earlier try may have been.
            return moment == Moment.AFTER_RETRY ? INDETERMINATE : FAILED;
        }

        // Other errors, such as InvalidProducerEpochException, can come after send() has accepted the record.
        boolean isRejection = error instanceof TimeoutException
                || error instanceof RecordTooLargeException
                || error instanceof SerializationException
                || error instanceof AuthenticationException
                || error instanceof InvalidTopicException
                || error instanceof InterruptException;
        return isRejection && moment == Moment.INSIDE_SEND ? FAILED : INDETERMINATE;
    }

    /** When the client reported an error. */
    enum Moment {
        INSIDE_SEND,
        FIRST_TRY,
        AFTER_RETRY
    }
}
