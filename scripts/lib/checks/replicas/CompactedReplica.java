package scripts.lib.checks.replicas;

import java.io.IOException;
import java.util.*;
import java.util.stream.Stream;
import org.apache.kafka.common.record.internal.*;
import org.apache.kafka.common.record.internal.Record;
import scripts.lib.core.util.Checksum;

/**
 * The latest value of each key in a replica of a compacted topic: nodes compact at other times, so that older values
 * may be gone from one and still be in another. A deleted key is as one that never was, and so is what an aborted
 * transaction wrote.
 */
final class CompactedReplica {
    /** By a hash of the key. */
    private final Map<Long, Latest> latest = new HashMap<>();
    /** What transactions that have not ended yet wrote, by producer. */
    private final Map<Long, Map<Long, Latest>> open = new HashMap<>();

    private ReplicaBatch corrupt;

    /** The latest value of a key. @param value its checksum; null if the key was deleted */
    private record Latest(long offset, Long value) {}

    /** Reads a replica up to an offset, or up to a batch with a wrong checksum. */
    CompactedReplica(ReplicaLog log, long end) throws IOException {
        for (ReplicaBatch batch = log.next(); batch != null && batch.last() < end; batch = log.next()) {
            if (!batch.isSound()) {
                corrupt = batch;
                return;
            }
            read(log.batch());
        }
    }

    /** Returns the first batch with a wrong checksum, if there is one. */
    Optional<ReplicaBatch> corrupt() {
        return Optional.ofNullable(corrupt);
    }

    private void read(RecordBatch batch) {
        if (batch.isControlBatch()) {
            Map<Long, Latest> written = open.remove(batch.producerId());
            if (written != null && isCommit(batch)) {
                written.forEach((key, value) -> latest.merge(key, value, CompactedReplica::later));
            }
            return;
        }
        Map<Long, Latest> values = batch.isTransactional()
                ? open.computeIfAbsent(batch.producerId(), producer -> new HashMap<>())
                : latest;
        for (Record record : batch) {
            if (record.hasKey()) {
                Long value = record.hasValue() ? Checksum.of(record.value()) : null;
                values.put(Checksum.of(record.key()), new Latest(record.offset(), value));
            }
        }
    }

    /** Returns whether a marker commits. Compaction may leave one without its record, when nothing is left to end. */
    private static boolean isCommit(RecordBatch marker) {
        Iterator<Record> record = marker.iterator();
        return record.hasNext() && ControlRecordType.parse(record.next().key()) == ControlRecordType.COMMIT;
    }

    private static Latest later(Latest one, Latest other) {
        return one.offset > other.offset ? one : other;
    }

    /** Forgets deleted keys, and what is older than an offset. */
    void keepFrom(long start) {
        latest.values().removeIf(value -> value.value == null || value.offset < start);
    }

    boolean isSame(CompactedReplica other) {
        return latest.equals(other.latest);
    }

    /** Returns the lowest offset at which two replicas differ, if they do. */
    long firstDifference(CompactedReplica other) {
        return Stream.concat(latest.entrySet().stream(), other.latest.entrySet().stream())
                .filter(entry -> !Objects.equals(latest.get(entry.getKey()), other.latest.get(entry.getKey())))
                .mapToLong(entry -> entry.getValue().offset)
                .min()
                .orElseThrow();
    }
}
