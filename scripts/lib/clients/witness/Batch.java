package scripts.lib.clients.witness;

import java.util.Arrays;
import java.util.stream.LongStream;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import scripts.lib.core.util.Checksum;

/**
 * The records that one Produce request writes to one partition.
 *
 * @param acks the request's setting, where -1 means all in-sync replicas
 * @param checksums one checksum of key and value per record, which is later used to find the record in the log
 * @param keyChecksums one checksum of the key alone per record
 * @param timestampsMs one timestamp per record, which the client assigns on send unless the application sets it
 */
record Batch(
        TopicIncarnation topic,
        int partition,
        short acks,
        ProducerSequence producerSequence,
        long[] checksums,
        long[] keyChecksums,
        long[] timestampsMs) {
    static Batch parse(TopicIncarnation topic, int partition, short acks, MemoryRecords records) {
        LongStream.Builder checksums = LongStream.builder();
        LongStream.Builder keyChecksums = LongStream.builder();
        LongStream.Builder timestampsMs = LongStream.builder();
        ProducerSequence sequence = ProducerSequence.NONE;

        try {
            for (RecordBatch batch : records.batches()) {
                sequence = new ProducerSequence(batch.producerId(), batch.producerEpoch(), batch.baseSequence());
                for (Record record : batch) {
                    timestampsMs.add(record.timestamp());
                    long key = Checksum.of(record.key());
                    keyChecksums.add(key);
                    checksums.add(Checksum.combine(key, Checksum.of(record.value())));
                }
            }
        } catch (KafkaException corrupt) {
            // The broker will reject the batch, so the remaining records don't matter.
        }

        long[] timestamps = timestampsMs.build().toArray();
        long[] keys = keyChecksums.build().toArray();
        return new Batch(topic, partition, acks, sequence, checksums.build().toArray(), keys, timestamps);
    }

    TopicIncarnation.Partition topicPartition() {
        return new TopicIncarnation.Partition(topic, partition);
    }

    int recordCount() {
        return checksums.length;
    }

    boolean isIdempotent() {
        return producerSequence.producerId() >= 0;
    }

    long oldestTimestampMs() {
        return Arrays.stream(timestampsMs).min().orElse(Long.MAX_VALUE);
    }

    /**
     * Returns a checksum that also covers the record's timestamp. Most clients keep the timestamp when they retry, so
     * this checksum distinguishes a retry from a later record with the same key and value.
     */
    long checksumWithTimestamp(int index) {
        return Checksum.combine(checksums[index], timestampsMs[index]);
    }
}
