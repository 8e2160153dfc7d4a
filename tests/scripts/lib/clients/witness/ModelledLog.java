package scripts.lib.clients.witness;

import java.util.*;
import java.util.function.Function;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.protocol.Errors;
import scripts.lib.checks.log.ModelledTopic;

/** The log of a partition at its leader, which writes as Kafka's does. */
final class ModelledLog {
    /**
     * A record of an application. It stays the same one, however often it is sent.
     *
     * @param by the number of its producer
     * @param time in milliseconds
     */
    record Record(int id, int by, String value, long time) {}

    /** What is at an offset. @param record null: a marker. @param first the offset of its batch */
    record Entry(Record record, ProducerSequence number, int first, ModelledCoordinator.Transaction in) {
        boolean isCommitted() {
            return in == null || Boolean.TRUE.equals(in.isCommitted);
        }
    }

    /** What a producer is told. @param offset of the first record; -1: an error. @param end of the log then */
    record Written(Errors error, int offset, int end) {
        Written(Errors error) {
            this(error, -1, -1);
        }
    }

    final TopicIdPartition place;
    final List<Entry> entries;
    /** Up to where the follower has it. */
    int replicated;
    /** The first offset that is not deleted. */
    int start;
    /** The log of the next leader, if there is one, and whether this one knows. */
    private ModelledLog next;

    boolean knowsIt;

    ModelledLog(TopicIdPartition place, List<Entry> entries) {
        this.place = place;
        this.entries = new ArrayList<>(entries);
        replicated = entries.size();
    }

    /** Makes another the leader, which has what was replicated. */
    ModelledLog failOver(boolean knowsIt) {
        next = new ModelledLog(place, entries.subList(0, replicated));
        next.start = Math.min(start, replicated);
        this.knowsIt = knowsIt;
        return next;
    }

    boolean isDeposed() {
        return next != null;
    }

    /** Returns the log of the present leader. */
    ModelledLog leader() {
        return next == null ? this : next.leader();
    }

    void replicate() {
        replicated = entries.size();
    }

    /** Writes a batch, as Partition.appendRecordsToLeader and ProducerAppendInfo do. */
    Written append(List<Record> batch, ProducerSequence number, ModelledCoordinator.Transaction in) {
        int next = -1;
        boolean isKnown = false;
        for (int i = 0; number.producerId() >= 0 && i < entries.size(); i++) {
            Entry e = entries.get(i);
            if (e.record == null || e.number.producerId() != number.producerId()) {
                continue;
            }
            if (e.number.epoch() > number.epoch()) {
                return new Written(Errors.INVALID_PRODUCER_EPOCH);
            }
            if (e.number.equals(number)) {
                return written(e.first); // it has that already, or says so
            }
            isKnown = true;
            if (e.number.epoch() == number.epoch()) {
                next = e.number.sequence() + i - e.first + 1;
            }
        }
        boolean isNext = next < 0 ? !isKnown || number.sequence() == 0 : number.sequence() == next;
        if (!isNext) {
            return new Written(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);
        }
        int first = entries.size();
        for (Record record : batch) {
            entries.add(new Entry(record, number, first, in));
        }
        if (in != null) {
            in.logs.add(this);
        }
        return written(first);
    }

    private Written written(int first) {
        return new Written(Errors.NONE, first, entries.size());
    }

    /** Deletes what is before an offset. */
    Errors delete(int before) {
        if (isDeposed() || before > replicated) {
            return Errors.OFFSET_OUT_OF_RANGE;
        }
        start = Math.max(start, before);
        return Errors.NONE;
    }

    /** Returns what is there, as the judges read it. */
    ModelledTopic.Log contents(Function<Record, String> keys) {
        return new ModelledTopic.Log(
                start,
                entries.stream()
                        .map(entry -> entry.record == null
                                ? new ModelledTopic.Row(0, null, null, true)
                                : new ModelledTopic.Row(
                                        entry.record.time,
                                        keys.apply(entry.record),
                                        entry.record.value,
                                        entry.isCommitted()))
                        .toList());
    }

    @Override
    public String toString() {
        return place.topicPartition() + (isDeposed() ? " (deposed)" : "");
    }
}
