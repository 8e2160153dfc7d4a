package scripts.lib.checks.delivery;

import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import scripts.lib.core.util.Checksum;

/**
 * Matches the records in the log with the records that the witness proxy saw one client send.
 *
 * <p>These records carry no identity from the lab, so they are matched by checksum. A record at an acknowledged offset
 * is the acknowledged record if the checksums agree. A record at any other offset may be a copy of a record that the
 * client retried. In this class, {@code seq} is a record's number in the ledger, not Kafka's producer sequence.
 */
final class WitnessedRecords {
    private static final int NO_MATCH = -1;
    private static final int INITIAL_CAPACITY = 1024;

    /** A prime that mixes the partition into a lookup key. */
    private static final long PARTITION_MULTIPLIER = 1_000_003L;

    /** Ledgers from earlier releases use 32 bits of the checksum for the key and 32 bits for the value. */
    private final boolean usesLegacyChecksums;

    private long[] checksumsBySeq = new long[INITIAL_CAPACITY];

    /** These stay empty unless a write has failed. Zero means that the ledger gives no time. */
    private long[] sendTimesMicrosBySeq = {};

    private long[] keyChecksumsBySeq = {};
    private final BitSet hasKeyChecksum = new BitSet();

    /** The records that had an unknown outcome at least once, by {@link #lookupKey}. */
    private final Map<Long, Set<Integer>> indeterminate = new HashMap<>();

    /** The records that a broker rejected, by {@link #lookupKey}. They match only if no other equal record does. */
    private final Map<Long, Set<Integer>> rejected = new HashMap<>();

    /** The number of attempts with an unknown outcome for each record, without those whose transaction was aborted. */
    private final Map<Integer, Integer> openAttempts = new HashMap<>();

    /** The records in batches whose producer sequence the client had already used for other records. */
    final BitSet withReusedSequence = new BitSet();

    /** The records whose transaction was aborted, either by the program or because another producer fenced it. */
    final BitSet aborted = new BitSet();

    /** The records whose last response was an error that leaves open whether the broker wrote them. */
    final BitSet endedWithAmbiguousError = new BitSet();

    /** The number of records that were still waiting for a response when the client disconnected. */
    long pendingAtExit;

    /** Whether the program claims to write each record exactly once. */
    boolean forbidsDuplicates;

    /** The number of offsets that the program had committed when each record's last unacknowledged attempt ended. */
    final Map<Integer, Long> commitsAtFailure = new HashMap<>();

    long commitsAtExit;

    /** The offset before which a client deleted the records with a DeleteRecords request, by partition. */
    private final Map<Integer, Long> deletedBefore = new HashMap<>();

    /** The next acknowledgement that the log reader will reach, by partition. */
    private final Map<Integer, Acknowledgements.Cursor> cursors = new HashMap<>();

    WitnessedRecords(boolean usesLegacyChecksums) {
        this.usesLegacyChecksums = usesLegacyChecksums;
    }

    /** Combines the checksums of a record's key and value in the same way as the ledger does. */
    long checksum(long keyChecksum, long valueChecksum) {
        return usesLegacyChecksums
                ? Checksum.combineLegacy(keyChecksum, valueChecksum)
                : Checksum.combine(keyChecksum, valueChecksum);
    }

    long checksumOf(int seq) {
        return checksumsBySeq[seq];
    }

    void add(int seq, long checksum) {
        checksumsBySeq = with(checksumsBySeq, seq, checksum);
    }

    void addSendTime(int seq, long micros) {
        sendTimesMicrosBySeq = with(sendTimesMicrosBySeq, seq, micros);
    }

    void addKey(int seq, long keyChecksum) {
        keyChecksumsBySeq = with(keyChecksumsBySeq, seq, keyChecksum);
        hasKeyChecksum.set(seq);
    }

    private static long[] with(long[] values, int seq, long value) {
        long[] result = seq < values.length ? values : Arrays.copyOf(values, 2 * seq);
        result[seq] = value;
        return result;
    }

    /** A write without a known time counts as the latest. */
    WitnessedWrite write(int seq) {
        boolean hasTime = seq < sendTimesMicrosBySeq.length && sendTimesMicrosBySeq[seq] != 0;
        return new WitnessedWrite(
                checksumsBySeq[seq],
                hasKeyChecksum.get(seq) ? Long.valueOf(keyChecksumsBySeq[seq]) : null,
                hasTime ? sendTimesMicrosBySeq[seq] : Long.MAX_VALUE,
                commitsAtFailure.getOrDefault(seq, 0L));
    }

    /** Returns how many offsets the program committed after it had given up on the first of these records. */
    long commitsAfter(BitSet records) {
        long before = records.stream()
                .mapToLong(seq -> commitsAtFailure.getOrDefault(seq, 0L))
                .min()
                .orElse(commitsAtExit);
        return Math.max(0, commitsAtExit - before);
    }

    /** Records that a broker rejected the record. Call {@link #add} first. */
    void markRejected(int seq, int partition) {
        addCandidate(rejected, seq, partition);
    }

    /** Records that an attempt to write the record had an unknown outcome. Call {@link #add} first. */
    void markIndeterminate(int seq, int partition) {
        addCandidate(indeterminate, seq, partition);
        openAttempts.merge(seq, 1, Integer::sum);
    }

    /**
     * Records that the transaction of an indeterminate attempt was aborted. Returns false if there is no such attempt.
     */
    boolean abortAttempt(int seq, int partition) {
        if (openAttempts.getOrDefault(seq, 0) == 0) {
            return false;
        }

        if (openAttempts.merge(seq, -1, Integer::sum) == 0) {
            indeterminate.computeIfPresent(lookupKey(partition, checksumsBySeq[seq]), (key, candidates) -> {
                candidates.remove(seq);
                return candidates.isEmpty() ? null : candidates;
            });
        }
        markRejected(seq, partition);
        return true;
    }

    /** Returns true if the record had attempts with an unknown outcome, and all of their transactions were aborted. */
    boolean hasOnlyAbortedAttempts(int seq) {
        return openAttempts.getOrDefault(seq, -1) == 0;
    }

    /** Records that a client deleted the partition's records before the offset. */
    void recordDeletion(int partition, long beforeOffset) {
        deletedBefore.merge(partition, beforeOffset, Math::max);
    }

    boolean isDeleted(int partition, long offset) {
        return offset < deletedBefore.getOrDefault(partition, 0L);
    }

    /** Prepares for another pass over the log. */
    void rewind() {
        cursors.clear();
    }

    /**
     * Returns the number of the record that was acknowledged at this offset with this checksum, or -1. Within a
     * partition, calls must come in offset order.
     */
    int findAcknowledged(int partition, Acknowledgements acknowledgements, long offset, long checksum) {
        Acknowledgements.Cursor ack = cursors.computeIfAbsent(partition, p -> acknowledgements.cursor());
        while (ack.offset() < offset) {
            ack.advance();
        }

        while (ack.offset() == offset) {
            if (checksumsBySeq[ack.seq()] == checksum) {
                return ack.seq();
            }
            ack.advance();
        }
        return NO_MATCH;
    }

    /**
     * Returns the number of a record with this checksum that had an unacknowledged attempt, or -1.
     *
     * @param wasRejected true to search the rejected records, which shouldn't be in the log; false to search the
     *     indeterminate records, which may be in the log more than once
     */
    int findUnacknowledged(int partition, long checksum, boolean wasRejected) {
        Set<Integer> candidates = candidates(partition, checksum, wasRejected);
        return candidates == null ? NO_MATCH : candidates.iterator().next();
    }

    /** Moves a matched record behind all equal records, so that the next copy in the log matches a different one. */
    void markMatched(int partition, int seq, boolean wasRejected) {
        Set<Integer> candidates = candidates(partition, checksumsBySeq[seq], wasRejected);
        candidates.remove(seq);
        candidates.add(seq);
    }

    private void addCandidate(Map<Long, Set<Integer>> index, int seq, int partition) {
        index.computeIfAbsent(lookupKey(partition, checksumsBySeq[seq]), key -> new LinkedHashSet<>())
                .add(seq);
    }

    private Set<Integer> candidates(int partition, long checksum, boolean wasRejected) {
        Map<Long, Set<Integer>> index = wasRejected ? rejected : indeterminate;
        return index.get(lookupKey(partition, checksum));
    }

    private static long lookupKey(int partition, long checksum) {
        return PARTITION_MULTIPLIER * partition + checksum;
    }
}
