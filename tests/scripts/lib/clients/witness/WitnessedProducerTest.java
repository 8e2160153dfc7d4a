package scripts.lib.clients.witness;

import static org.junit.jupiter.api.Assertions.*;

import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** Tests which records count as the same ones, sent again. */
class WitnessedProducerTest {
    private static final Outcome ACKNOWLEDGED = Outcome.of((short) 0, 0);

    private static final TopicIncarnation TOPIC = new TopicIncarnation("t", null);

    private final WitnessedProducer producer = new WitnessedProducer(1, "p#1", TOPIC);

    private int[] send(Outcome outcome, long... records) {
        return send(0, outcome, records);
    }

    private int[] send(int partition, Outcome outcome, long... records) {
        WitnessedProducer.Sending sending = producer.send(batch(partition, -1, -1, records), 0);
        producer.count(sending, outcome, 1);
        return sending.sequences();
    }

    private static Batch batch(int partition, int producerId, int sequence, long... records) {
        ProducerSequence number = new ProducerSequence(producerId, (short) 0, sequence);
        return new Batch(TOPIC, partition, (short) -1, number, records, new long[records.length]);
    }

    private static Batch numbered(int sequence, long... records) {
        return batch(0, 1, sequence, records);
    }

    /** The answers to both may come: the broker has written it once, and names the same offset. */
    @Test
    void anIdempotentBatchThatIsSentAgainTooEarlyIsTheSameOne() {
        WitnessedProducer.Sending first = producer.send(numbered(0, 7, 8), 0);
        WitnessedProducer.Sending again = producer.send(numbered(0, 7, 8), 0);
        assertArrayEquals(first.sequences(), again.sequences());
        producer.count(again, ACKNOWLEDGED, 1);
        producer.count(first, Outcome.NONE, 1);
        int[] later = producer.send(numbered(2, 7, 8), 2).sequences();
        assertArrayEquals(new int[] {3, 4}, later, "equal records, sent later");
    }

    /** As kafkajs does when it begins a request that failed anew: the broker takes the records for those before. */
    @Test
    void aNumberThatIsGivenToOtherRecordsIsNoted() {
        assertFalse(producer.send(numbered(0, 7, 8), 0).hasReusedNumber());
        assertFalse(producer.send(numbered(0, 7, 8), 0).hasReusedNumber(), "the same records");
        WitnessedProducer.Sending other = producer.send(numbered(0, 9, 10), 0);
        assertTrue(other.hasReusedNumber());
        producer.count(other, Outcome.of(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER.code(), -1), 1);
        assertTrue(producer.send(numbered(0, 11, 12), 0).hasReusedNumber(), "the first one may still have it");
    }

    @Test
    void theNumberOfARefusedBatchIsFree() {
        producer.count(producer.send(numbered(0, 9, 10), 0), Outcome.of(Errors.MESSAGE_TOO_LARGE.code(), -1), 1);
        assertFalse(producer.send(numbered(0, 11, 12), 0).hasReusedNumber());
    }

    /** As kafkajs does with records without keys. */
    @Test
    void aRecordMayComeAgainInAnotherPartition() {
        send(0, Outcome.NONE, 7, 7);
        assertArrayEquals(new int[] {1}, send(1, Outcome.NONE, 7));
        assertArrayEquals(new int[] {1}, send(1, ACKNOWLEDGED, 7), "one of the same partition, if there is one");
        assertArrayEquals(new int[] {2}, send(2, ACKNOWLEDGED, 7));
    }

    /** Its client may have left the connection, which the witness hears late. */
    @Test
    void whatWaitsForLongMayComeAgainBeforeItHasAnAnswer() {
        int[] first = producer.send(batch(0, -1, -1, 7), 0).sequences();
        assertArrayEquals(
                new int[] {2}, producer.send(batch(0, -1, -1, 7), 999_999).sequences(), "at once: an equal one");
        assertArrayEquals(first, producer.send(batch(0, -1, -1, 7), 1_000_000).sequences());
    }

    /** The end of the connection that it left says nothing of the record: that was acknowledged on another one. */
    @Test
    void whatWasAcknowledgedWhenItCameAgainStaysAcknowledged() {
        WitnessedProducer.Sending first = producer.send(batch(0, -1, -1, 7), 0);
        WitnessedProducer.Sending again = producer.send(batch(0, -1, -1, 7), 1_000_000);
        producer.count(again, ACKNOWLEDGED, 1_000_001);
        producer.count(first, Outcome.NONE, 1_000_002);
        assertArrayEquals(new int[] {2}, send(ACKNOWLEDGED, 7), "an equal record, sent later");
    }

    @Test
    void whatWasAcknowledgedAndIsSentAgainIsAnotherRecord() {
        send(ACKNOWLEDGED, 7, 8);
        assertArrayEquals(new int[] {3, 4}, send(ACKNOWLEDGED, 7, 8));
    }

    @Test
    void whatWasNotAcknowledgedKeepsItsSequenceInWhicheverBatchItComes() {
        send(Outcome.NONE, 7, 8, 9);
        assertArrayEquals(new int[] {2, 4}, send(ACKNOWLEDGED, 8, 10));
        assertArrayEquals(new int[] {1, 3, 5}, send(ACKNOWLEDGED, 7, 9, 8));
    }

    /** Two records may be the same: as many are expected again as were sent. */
    @Test
    void equalRecordsAreCounted() {
        send(Outcome.NONE, 7, 7);
        assertArrayEquals(new int[] {1, 2, 3}, send(ACKNOWLEDGED, 7, 7, 7));
    }
}
