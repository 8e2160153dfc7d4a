package scripts.lib.checks.delivery;

import java.util.*;
import scripts.lib.core.util.Checksum;

/**
 * The records of a client that a witness saw. They have no identity of ours, and are found by checksums: a record that
 * is where it was acknowledged is that one; elsewhere there may be copies of those that the client sent again.
 */
final class WitnessedRecords {
    /** Whether the ledger is of an earlier release, whose checksums have 32 bits for a value. */
    private final boolean isInHalves;
    /** By sequence. */
    private long[] checksums = new long[1024];
    /** By partition and checksum, the sequences of what went unanswered at least once. Equal ones take turns. */
    private final Map<Long, Set<Integer>> unanswered = new HashMap<>();
    /** The same of what a broker refused to write: of equal records, those in the log are not these. */
    private final Map<Long, Set<Integer>> refused = new HashMap<>();
    /** Sequences whose batch had a number that the client had given to other records before. */
    final BitSet withReusedNumber = new BitSet();
    /** Sequences whose transaction was aborted: that is the program's own will, or another took over its id. */
    final BitSet aborted = new BitSet();
    /** Sequences that were answered with an error at last, after which they may be in the log or not. */
    final BitSet refusedLast = new BitSet();
    /** How many records had no answer yet when the client left. */
    long unansweredAtEnd;
    /** By partition: before which offset programs have deleted records themselves. */
    private final Map<Integer, Long> deleted = new HashMap<>();
    /** By partition: the acknowledgement that the reader passes next. */
    private final Map<Integer, Acknowledgements.Cursor> next = new HashMap<>();

    WitnessedRecords(boolean isInHalves) {
        this.isInHalves = isInHalves;
    }

    /** Returns what a record of the log is known by in the ledger. @param key the checksum of its key */
    long checksum(long key, long value) {
        return isInHalves ? Checksum.inHalves(key, value) : Checksum.of(key, value);
    }

    long checksumOf(int seq) {
        return checksums[seq];
    }

    void add(int seq, long checksum) {
        if (seq >= checksums.length) {
            checksums = Arrays.copyOf(checksums, 2 * seq);
        }
        checksums[seq] = checksum;
    }

    /** Notes that a record that was added was not acknowledged in a partition. */
    void addInVain(int seq, int partition, boolean wasRefused) {
        (wasRefused ? refused : unanswered)
                .computeIfAbsent(inPartition(partition, checksums[seq]), c -> new LinkedHashSet<>())
                .add(seq);
    }

    void delete(int partition, long before) {
        deleted.merge(partition, before, Math::max);
    }

    boolean isDeleted(int partition, long offset) {
        return offset < deleted.getOrDefault(partition, 0L);
    }

    /** Begins with the first records again. */
    void rewind() {
        next.clear();
    }

    private static long inPartition(int partition, long checksum) {
        return 1_000_003L * partition + checksum;
    }

    /** Returns the sequence of what was acknowledged here, or -1. Records come in the order of their offsets. */
    int acknowledged(int partition, Acknowledgements acknowledgements, long offset, long checksum) {
        Acknowledgements.Cursor ack = next.computeIfAbsent(partition, p -> acknowledgements.cursor());
        while (ack.offset() < offset) {
            ack.advance();
        }
        for (; ack.offset() == offset; ack.advance()) {
            if (checksums[ack.seq()] == checksum) {
                return ack.seq();
            }
        }
        return -1;
    }

    /**
     * Returns the sequence of an equal record that went unanswered, and may be there more than once, or -1.
     *
     * @param wasRefused looks for one that a broker refused, and that should not be there
     */
    int mayBeHere(int partition, long checksum, boolean wasRefused) {
        Set<Integer> equal = (wasRefused ? refused : unanswered).get(inPartition(partition, checksum));
        return equal == null ? -1 : equal.iterator().next();
    }

    /** Notes that such a record was found, so that the next one is taken for another. */
    void isHere(int partition, int seq, boolean wasRefused) {
        Set<Integer> equal = (wasRefused ? refused : unanswered).get(inPartition(partition, checksums[seq]));
        equal.remove(seq);
        equal.add(seq);
    }
}
