package scripts.lib.checks.replicas;

import static org.junit.jupiter.api.Assertions.*;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.*;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.*;
import org.junit.jupiter.api.Test;

/** Compares replicas that are healthy though they are not alike, and ones of which the leader's is the damaged one. */
class ReplicaComparisonTest {
    private static final long PRODUCER = 7;

    /** A replica in memory. */
    private static final class Replica implements ReplicaLog {
        private final long start;
        private final Iterator<RecordBatch> batches;
        private final boolean isUnreachable;
        private RecordBatch raw;

        Replica(long start, boolean isUnreachable, MemoryRecords... records) {
            this.start = start;
            this.isUnreachable = isUnreachable;
            List<RecordBatch> all = new ArrayList<>();
            for (MemoryRecords some : records) some.batches().forEach(all::add);
            batches = all.iterator();
        }

        @Override
        public long start() {
            return start;
        }

        @Override
        public ReplicaBatch next() {
            if (!batches.hasNext()) return null;
            raw = batches.next();
            return new ReplicaBatch(
                    raw.baseOffset(), raw.lastOffset(), raw.partitionLeaderEpoch(), raw.checksum(), raw.isValid(), "");
        }

        @Override
        public RecordBatch batch() {
            return raw;
        }

        @Override
        public String end() {
            return "";
        }

        @Override
        public boolean isUnreachable() {
            return isUnreachable;
        }

        @Override
        public long read() {
            return 0;
        }

        @Override
        public void close() {}
    }

    private static Replica replica(MemoryRecords... records) {
        return new Replica(0, false, records);
    }

    /** Returns a batch; a record is "key=value", or "key" alone if it deletes the key. */
    private static MemoryRecords batch(long offset, int epoch, boolean isTransactional, String... records) {
        SimpleRecord[] all = Arrays.stream(records)
                .map(record -> record.split("="))
                .map(record -> new SimpleRecord(1, bytes(record[0]), record.length > 1 ? bytes(record[1]) : null))
                .toArray(SimpleRecord[]::new);
        long producer = isTransactional ? PRODUCER : RecordBatch.NO_PRODUCER_ID;
        short producerEpoch = isTransactional ? 0 : RecordBatch.NO_PRODUCER_EPOCH;
        return MemoryRecords.withRecords(
                RecordBatch.CURRENT_MAGIC_VALUE,
                offset,
                Compression.NONE,
                TimestampType.CREATE_TIME,
                producer,
                producerEpoch,
                isTransactional ? 0 : RecordBatch.NO_SEQUENCE,
                epoch,
                isTransactional,
                all);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static MemoryRecords batch(long offset, String... records) {
        return batch(offset, 0, false, records);
    }

    private static MemoryRecords end(long offset, ControlRecordType type) {
        EndTransactionMarker marker = new EndTransactionMarker(type, 0);
        return MemoryRecords.withEndTransactionMarker(offset, 1, 0, PRODUCER, (short) 0, marker);
    }

    /** Returns a marker whose record was compacted away. */
    private static MemoryRecords emptyMarker(long offset) {
        ByteBuffer buffer = ByteBuffer.allocate(DefaultRecordBatch.RECORD_BATCH_OVERHEAD);
        TimestampType created = TimestampType.CREATE_TIME;
        DefaultRecordBatch.writeEmptyHeader(
                buffer,
                RecordBatch.CURRENT_MAGIC_VALUE,
                PRODUCER,
                (short) 0,
                -1,
                offset,
                offset,
                0,
                created,
                1,
                true,
                true);
        buffer.flip();
        return MemoryRecords.readableRecords(buffer);
    }

    private static MemoryRecords flipped(MemoryRecords records) {
        records.buffer().put(records.sizeInBytes() - 2, (byte) 1);
        return records;
    }

    /** Returns "node kind" of each difference. Node 1 leads. */
    private static List<String> differences(boolean compacted, Set<Integer> inSync, long end, Replica... replicas)
            throws Exception {
        Map<Integer, ReplicaLog> logs = new TreeMap<>();
        for (Replica replica : replicas) logs.put(logs.size() + 1, replica);
        var task = new ReplicaComparison.Task("t-0", end, 1, inSync);
        List<ReplicaFinding> findings =
                compacted ? new CompactedComparison(task, logs).run() : new ReplicaComparison(task, logs).run();
        return findings.stream()
                .map(finding -> finding.node() + " " + finding.kind())
                .toList();
    }

    @Test
    void aDeadLeadersTailIsNoDamage() throws Exception {
        Replica dead = replica(batch(0, "a=1"), batch(1, "b=only here"), batch(2, "b=only here"));
        Replica leads = replica(batch(0, "a=1"), batch(1, 1, false, "b=1"), batch(2, 1, false, "c=1"));
        Replica follows = replica(batch(0, "a=1"), batch(1, 1, false, "b=1"), batch(2, 1, false, "c=1"));
        assertEquals(List.of("1 catching-up"), differences(false, Set.of(2, 3), 3, dead, leads, follows));
    }

    @Test
    void replicasThatAreNotInSyncDoNotOutvoteTheLeader() throws Exception {
        Replica leads = replica(batch(0, "a=1"));
        assertEquals(
                List.of("2 catching-up", "3 catching-up"),
                differences(false, Set.of(1), 1, leads, replica(batch(0, "a=2")), replica(batch(0, "a=2"))));
    }

    @Test
    void aLogMayBeginWithinABatch() throws Exception {
        Replica[] all = new Replica[3];
        Arrays.setAll(
                all, i -> new Replica(2, false, batch(0, "a=1", "b=1", "c=1"), batch(3, "d=" + (i == 2 ? 2 : 1))));
        assertEquals(List.of("3 different"), differences(false, Set.of(1, 2, 3), 4, all));
    }

    @Test
    void aNodeThatDoesNotAnswerIsNoDamage() throws Exception {
        for (boolean compacted : List.of(false, true)) {
            Replica silent = new Replica(0, true, batch(0, "a=1"));
            assertEquals(
                    List.of("3 unreachable"),
                    differences(
                            compacted,
                            Set.of(1, 2, 3),
                            2,
                            replica(batch(0, "a=1"), batch(1, "b=1")),
                            replica(batch(0, "a=1"), batch(1, "b=1")),
                            silent));
        }
    }

    @Test
    void ofACompactedTopicTheLeaderMayBeTheDamagedOne() throws Exception {
        for (MemoryRecords damaged : List.of(flipped(batch(0, "a=1")), batch(0, "a=2"))) {
            List<String> found = differences(
                    true, Set.of(1, 2, 3), 1, replica(damaged), replica(batch(0, "a=1")), replica(batch(0, "a=1")));
            assertEquals(1, found.size(), found.toString());
            assertTrue(found.get(0).matches("1 (corrupt|different)"), found.toString());
        }
    }

    @Test
    void nodesCompactATopicAtDifferentTimes() throws Exception {
        Replica whole = replica(
                batch(0, "old=1"),
                batch(1, "a=1", "b=1"),
                batch(3, 0, true, "b=aborted", "c=aborted"),
                end(5, ControlRecordType.ABORT),
                batch(6, 0, true, "d=1"),
                end(7, ControlRecordType.COMMIT),
                batch(8, "a=2", "deleted=1"),
                batch(10, "deleted"));
        Replica compacted = new Replica(
                1,
                false,
                batch(2, "b=1"),
                emptyMarker(5),
                batch(6, 0, true, "d=1"),
                end(7, ControlRecordType.COMMIT),
                batch(8, "a=2"));
        assertEquals(List.of(), differences(true, Set.of(1, 2), 11, whole, compacted));
        Replica uncommitted = new Replica(1, false, batch(2, "b=1"), batch(8, "a=2"));
        assertEquals(
                List.of("2 different"),
                differences(
                        true,
                        Set.of(1, 2),
                        11,
                        replica(batch(2, "b=1"), batch(6, "d=1"), batch(8, "a=2")),
                        uncommitted));
    }

    @Test
    void compactionKeepsTheHighestOffsetWhicheverRecordWasCommittedLast() throws Exception {
        Replica whole = replica(
                batch(0, "a=1"), batch(1, 0, true, "a=2", "b=1"), batch(3, "b=2"), end(4, ControlRecordType.COMMIT));

        assertEquals(List.of(), differences(true, Set.of(1, 2), 5, whole, replica(batch(1, "a=2"), batch(3, "b=2"))));
    }

    @Test
    void aCorruptBatchInACompactedTopicIsFoundWithoutASecondReplica() throws Exception {
        assertEquals(List.of("1 corrupt"), differences(true, Set.of(1), 1, replica(flipped(batch(0, "a=1")))));
    }
}
