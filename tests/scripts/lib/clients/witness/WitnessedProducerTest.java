package scripts.lib.clients.witness;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** Tests which records the proxy recognizes as retries. The records are represented by their checksums. */
class WitnessedProducerTest {
    private static final Outcome ACKNOWLEDGED = Outcome.of(Errors.NONE.code(), 0);

    private static final TopicIncarnation TOPIC = new TopicIncarnation("t", null);

    private final WitnessedProducer producer = new WitnessedProducer(1, "p#1", TOPIC);

    private int[] send(Outcome outcome, long... checksums) {
        return send(0, outcome, checksums);
    }

    private int[] send(int partition, Outcome outcome, long... checksums) {
        WitnessedProducer.Attempt attempt = producer.onSend(nonIdempotentBatch(partition, checksums), 0);
        producer.onOutcome(attempt, outcome, 1);
        return attempt.sequences();
    }

    private static Batch batch(int partition, int producerId, int sequence, long... checksums) {
        ProducerSequence producerSequence = new ProducerSequence(producerId, (short) 0, sequence);
        return new Batch(
                TOPIC, partition, (short) -1, producerSequence, checksums, checksums, new long[checksums.length]);
    }

    private static Batch nonIdempotentBatch(int partition, long... checksums) {
        return batch(partition, -1, -1, checksums);
    }

    private static Batch idempotentBatch(int sequence, long... checksums) {
        return batch(0, 1, sequence, checksums);
    }

    /** Both attempts may get a response. The broker writes the batch once, and returns the same offset twice. */
    @Test
    void recognizesIdempotentRetryWhileFirstAttemptIsPending() {
        WitnessedProducer.Attempt first = producer.onSend(idempotentBatch(0, 7, 8), 0);
        WitnessedProducer.Attempt retry = producer.onSend(idempotentBatch(0, 7, 8), 0);

        assertArrayEquals(first.sequences(), retry.sequences());

        producer.onOutcome(retry, ACKNOWLEDGED, 1);
        producer.onOutcome(first, Outcome.NO_RESPONSE, 1);
        int[] later = producer.onSend(idempotentBatch(2, 7, 8), 2).sequences();

        assertArrayEquals(new int[] {3, 4}, later, "later identical records are new records");
    }

    /**
     * When kafkajs restarts a failed request, it reuses a sequence number. The broker then discards the new records as
     * duplicates.
     */
    @Test
    void detectsProducerSequenceReusedForOtherRecords() {
        assertFalse(producer.onSend(idempotentBatch(0, 7, 8), 0).reusesProducerSequence());
        assertFalse(producer.onSend(idempotentBatch(0, 7, 8), 0).reusesProducerSequence(), "a retry is not a reuse");

        WitnessedProducer.Attempt other = producer.onSend(idempotentBatch(0, 9, 10), 0);

        assertTrue(other.reusesProducerSequence());

        producer.onOutcome(other, Outcome.of(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER.code(), -1), 1);

        assertTrue(
                producer.onSend(idempotentBatch(0, 11, 12), 0).reusesProducerSequence(),
                "the first batch may still be stored under this sequence");
    }

    @Test
    void allowsReusingProducerSequenceOfRejectedBatch() {
        producer.onOutcome(
                producer.onSend(idempotentBatch(0, 9, 10), 0), Outcome.of(Errors.MESSAGE_TOO_LARGE.code(), -1), 1);

        assertFalse(producer.onSend(idempotentBatch(0, 11, 12), 0).reusesProducerSequence());
    }

    /** kafkajs does this for records without keys. */
    @Test
    void recognizesRetryOnDifferentPartition() {
        send(0, Outcome.NO_RESPONSE, 7, 7);

        assertArrayEquals(new int[] {1}, send(1, Outcome.NO_RESPONSE, 7));
        assertArrayEquals(new int[] {1}, send(1, ACKNOWLEDGED, 7), "a record from the same partition is preferred");
        assertArrayEquals(new int[] {2}, send(2, ACKNOWLEDGED, 7));
    }

    /** The client may have disconnected and retried before the proxy notices the disconnect. */
    @Test
    void recognizesRetryOfOverdueAttempt() {
        int[] first = producer.onSend(nonIdempotentBatch(0, 7), 0).sequences();

        assertArrayEquals(
                new int[] {2},
                producer.onSend(nonIdempotentBatch(0, 7), 999_999).sequences(),
                "an identical record is new until the first attempt is overdue");
        assertArrayEquals(
                first, producer.onSend(nonIdempotentBatch(0, 7), 1_000_000).sequences());
    }

    /** The first connection's late disconnect must not undo the acknowledgement on the second connection. */
    @Test
    void lateFailureDoesNotUndoAcknowledgedRetry() {
        WitnessedProducer.Attempt first = producer.onSend(nonIdempotentBatch(0, 7), 0);
        WitnessedProducer.Attempt retry = producer.onSend(nonIdempotentBatch(0, 7), 1_000_000);
        producer.onOutcome(retry, ACKNOWLEDGED, 1_000_001);
        producer.onOutcome(first, Outcome.NO_RESPONSE, 1_000_002);

        assertArrayEquals(new int[] {2}, send(ACKNOWLEDGED, 7), "a later identical record is a new record");
    }

    @Test
    void treatsResendOfAcknowledgedRecordAsNew() {
        send(ACKNOWLEDGED, 7, 8);

        assertArrayEquals(new int[] {3, 4}, send(ACKNOWLEDGED, 7, 8));
    }

    @Test
    void retryKeepsSequenceInDifferentBatch() {
        send(Outcome.NO_RESPONSE, 7, 8, 9);

        assertArrayEquals(new int[] {2, 4}, send(ACKNOWLEDGED, 8, 10));
        assertArrayEquals(new int[] {1, 3, 5}, send(ACKNOWLEDGED, 7, 9, 8));
    }

    /** Each unacknowledged record matches only one retry, even if several records are identical. */
    @Test
    void matchesEachIdenticalRecordOnce() {
        send(Outcome.NO_RESPONSE, 7, 7);

        assertArrayEquals(new int[] {1, 2, 3}, send(ACKNOWLEDGED, 7, 7, 7));
    }
}
