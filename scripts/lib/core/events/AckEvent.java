package scripts.lib.core.events;

/**
 * The {@code ack} event: a broker acknowledged a record. The witness proxy emits one event per batch, which describes
 * the last record of the batch.
 *
 * @param seq the record's sequence number within its producer
 * @param outcome always {@code acknowledged} from resilient-producer, and null from the witness proxy
 * @param records the number of records in the batch, or null for a single record
 * @param writer the writer whose {@code coverage} events include this acknowledgement
 */
public record AckEvent(
        long seq,
        int attempt,
        String outcome,
        String topic,
        int partition,
        long offset,
        Integer records,
        long latencyUs,
        String producer,
        String writer) {}
