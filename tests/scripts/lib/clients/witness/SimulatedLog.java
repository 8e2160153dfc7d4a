package scripts.lib.clients.witness;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.protocol.Errors;
import scripts.lib.checks.log.ModelledTopic;

/** One leader's copy of a partition. A failover creates a new instance for the new leader. */
final class SimulatedLog {
    /**
     * An application record, which keeps its identity across retries.
     *
     * @param producer the producer's client index, or {@link #EXTERNAL_PRODUCER} if the record predates the scenario
     */
    record Record(int id, int producer, String value, long timestampMs) {
        static final int EXTERNAL_PRODUCER = -1;
    }

    /**
     * The content of one offset.
     *
     * @param record null for a transaction marker
     * @param baseOffset the first offset of the record's batch
     * @param transaction null if the record isn't transactional
     */
    record Entry(
            Record record,
            ProducerSequence producerSequence,
            int baseOffset,
            SimulatedTransactionCoordinator.Transaction transaction) {
        static final Entry TRANSACTION_MARKER = new Entry(null, null, 0, null);

        boolean isCommitted() {
            return transaction == null || Boolean.TRUE.equals(transaction.isCommitted);
        }
    }

    /** The result of an append. Both offsets are -1 after an error. */
    record AppendResult(Errors error, int baseOffset, int logEndOffset) {
        AppendResult(Errors error) {
            this(error, -1, -1);
        }
    }

    final TopicIdPartition partition;
    final List<Entry> entries;
    int highWatermark;
    int startOffset;

    /** Whether this leader knows that it was replaced. A replaced leader that doesn't know still accepts writes. */
    boolean hasSteppedDown;

    /** The next leader's log, or null if this is the current leader. */
    private SimulatedLog successor;

    SimulatedLog(TopicIdPartition partition, List<Entry> entries) {
        this.partition = partition;
        this.entries = new ArrayList<>(entries);
        highWatermark = entries.size();
    }

    /** Elects a new leader, and returns its log, which contains only the replicated records. */
    SimulatedLog failOver(boolean stepsDown) {
        successor = new SimulatedLog(partition, entries.subList(0, highWatermark));
        successor.startOffset = Math.min(startOffset, highWatermark);
        hasSteppedDown = stepsDown;
        return successor;
    }

    boolean isFormerLeader() {
        return successor != null;
    }

    SimulatedLog currentLeader() {
        return successor == null ? this : successor.currentLeader();
    }

    void replicate() {
        highWatermark = entries.size();
    }

    /** Appends a batch with the checks of Kafka's Partition.appendRecordsToLeader and ProducerAppendInfo. */
    AppendResult append(
            List<Record> batch, ProducerSequence sequence, SimulatedTransactionCoordinator.Transaction transaction) {
        if (sequence.producerId() >= 0) {
            Optional<AppendResult> earlyResult = checkSequence(sequence);
            if (earlyResult.isPresent()) {
                return earlyResult.get();
            }
        }

        int baseOffset = entries.size();
        for (Record record : batch) {
            entries.add(new Entry(record, sequence, baseOffset, transaction));
        }
        if (transaction != null) {
            transaction.logs.add(this);
        }
        return success(baseOffset);
    }

    /** Returns the result for a duplicate or invalid batch, or an empty result if the batch may be appended. */
    private Optional<AppendResult> checkSequence(ProducerSequence incoming) {
        boolean isKnownProducer = false;
        int expectedSequence = 0;
        for (int offset = 0; offset < entries.size(); offset++) {
            Entry entry = entries.get(offset);
            ProducerSequence stored = entry.producerSequence;
            if (entry.record == null || stored.producerId() != incoming.producerId()) {
                continue;
            }
            if (stored.epoch() > incoming.epoch()) {
                return Optional.of(new AppendResult(Errors.INVALID_PRODUCER_EPOCH));
            }
            if (stored.equals(incoming)) {
                // The broker treats the batch as a duplicate without comparing the records.
                return Optional.of(success(entry.baseOffset));
            }

            isKnownProducer = true;
            if (stored.epoch() == incoming.epoch()) {
                expectedSequence = stored.sequence() + offset - entry.baseOffset + 1;
            }
        }

        if (isKnownProducer && incoming.sequence() != expectedSequence) {
            return Optional.of(new AppendResult(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER));
        }
        return Optional.empty();
    }

    private AppendResult success(int baseOffset) {
        return new AppendResult(Errors.NONE, baseOffset, entries.size());
    }

    Errors deleteBefore(int offset) {
        if (isFormerLeader() || offset > highWatermark) {
            return Errors.OFFSET_OUT_OF_RANGE;
        }

        startOffset = Math.max(startOffset, offset);
        return Errors.NONE;
    }

    /** Returns the log in the form that the delivery checks read. */
    ModelledTopic.Log contents(Function<Record, String> keyOf) {
        return new ModelledTopic.Log(
                startOffset, entries.stream().map(entry -> toRow(entry, keyOf)).toList());
    }

    private static ModelledTopic.Row toRow(Entry entry, Function<Record, String> keyOf) {
        Record record = entry.record;
        if (record == null) {
            return new ModelledTopic.Row(0, null, null, true);
        }
        return new ModelledTopic.Row(record.timestampMs, keyOf.apply(record), record.value, entry.isCommitted());
    }

    @Override
    public String toString() {
        return partition.topicPartition() + (isFormerLeader() ? " (former leader)" : "");
    }
}
