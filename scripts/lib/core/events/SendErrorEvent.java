package scripts.lib.core.events;

/**
 * The {@code send-error} event: an attempt to send a record or a batch ended without an acknowledgement.
 *
 * @param seq the record's sequence number within its producer
 * @param outcome {@code failed} if the record is certainly not in the log, and {@code indeterminate} if it may be
 * @param offset the offset if the client reported one together with the error, and null otherwise
 */
public record SendErrorEvent(
        long seq,
        int attempt,
        String outcome,
        String topic,
        int partition,
        Long offset,
        long latencyUs,
        String producer,
        String error,
        String message,
        String writer) {}
