package scripts.lib.clients.witness;

import java.util.Arrays;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.record.internal.*;
import org.apache.kafka.common.record.internal.Record;
import scripts.lib.core.util.Checksum;

/**
 * Records that a client asks a broker to write to one partition. Each is known by the checksums of its key and value,
 * which find it in the log.
 *
 * @param acks as in the request: -1 for all replicas in sync
 * @param times when the client got each record, in milliseconds since 1970, unless the application says so
 */
record Batch(TopicIncarnation topic, int partition, short acks, ProducerSequence number, long[] records, long[] times) {
    static Batch of(TopicIncarnation topic, int partition, short acks, MemoryRecords data) {
        long[] records = new long[16];
        long[] times = new long[16];
        int count = 0;
        ProducerSequence number = new ProducerSequence(-1, (short) -1, -1);
        try {
            for (RecordBatch batch : data.batches()) {
                number = new ProducerSequence(batch.producerId(), batch.producerEpoch(), batch.baseSequence());
                for (Record record : batch) {
                    if (count == records.length) {
                        records = Arrays.copyOf(records, 2 * count);
                        times = Arrays.copyOf(times, 2 * count);
                    }
                    times[count] = record.timestamp();
                    records[count++] = Checksum.of(Checksum.of(record.key()), Checksum.of(record.value()));
                }
            }
        } catch (KafkaException damaged) {
            // The broker refuses it.
        }
        return new Batch(topic, partition, acks, number, Arrays.copyOf(records, count), Arrays.copyOf(times, count));
    }

    TopicIncarnation.Partition place() {
        return new TopicIncarnation.Partition(topic, partition);
    }

    boolean isIdempotent() {
        return number.producerId() >= 0;
    }

    /** Returns when the client got the oldest record. */
    long created() {
        return Arrays.stream(times).min().orElse(Long.MAX_VALUE);
    }

    /** Returns what tells a record from equal ones that are sent later: most clients keep its time. */
    long recordInTime(int i) {
        return Checksum.of(records[i], times[i]);
    }
}
