package scripts.lib.checks.delivery;

import java.util.*;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Deque;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntToLongFunction;

/** Compares the ledger of one producer with its records. Of these it keeps a bit for each thing seen of a sequence. */
final class ProducerCheck {
    private static final List<Anomaly> MISSING =
            List.of(Anomaly.UNSEEN, Anomaly.EXPIRED, Anomaly.ABORTED, Anomaly.LOST);

    final ProducerLedger ledger;
    /** Records that the ledger, which is truncated, does not know. */
    long unknown;
    /** Records that are lost, and at whose offset another one is. */
    long overwritten;

    /** Records that are lost, and had the number of a batch that was sent before. */
    long withReusedNumber;
    /** Records that were acknowledged, and that a program has deleted itself since. */
    final BitSet deleted = new BitSet();

    /** How much of each kind was found of this producer's records. */
    final Map<Anomaly, Long> found = new EnumMap<>(Anomaly.class);

    private final DeliveryFindings findings;
    private final BitSet read = new BitSet();
    private final BitSet aborted = new BitSet();
    /** Acknowledged at an offset that has no record; at one where it is; at one where another record is. */
    private final BitSet atGap = new BitSet();

    private final BitSet atOffset = new BitSet();
    private final BitSet atOther = new BitSet();
    /** By partition: the acknowledgement that the reader will pass next. */
    private final List<Acknowledgements.Cursor> next = new ArrayList<>();
    /** The same for the second reading. */
    private final List<Acknowledgements.Cursor> nextUncommitted = new ArrayList<>();
    /** By partition: the latest sequence that was read. */
    private int[] newest = new int[0];

    /** Records that were read again, of a client that may have written copies: each may be an equal one instead. */
    private final List<Copy> copies = new ArrayList<>();

    /** Whether records may be gone because later ones have their keys: keys of ours are never used again. */
    boolean isCompacted;

    /** Whether the record that the reader passed last was acknowledged at its offset. */
    private boolean isAtAcknowledgedOffset;

    private record Copy(int seq, int partition, long offset, DeliveryFindings.Moment at) {}

    ProducerCheck(ProducerLedger ledger, DeliveryFindings findings) {
        this.ledger = ledger;
        this.findings = findings;
    }

    private Acknowledgements.Cursor cursor(List<Acknowledgements.Cursor> cursors, int partition) {
        while (cursors.size() <= partition)
            cursors.add(ledger.acknowledgements(cursors.size()).cursor());
        return cursors.get(partition);
    }

    private void found(Anomaly anomaly, int seq, int partition, long offset) {
        found.merge(anomaly, 1L, Long::sum);
        findings.found(anomaly, ledger, seq, partition, offset);
    }

    // ---- The committed records ----

    /** The reader passes an offset at which it found this sequence of this producer, or -1 for another record. */
    void passed(int partition, long offset, int seq) {
        isAtAcknowledgedOffset = false;
        for (var ack = cursor(next, partition); ack.offset() <= offset; ack.advance()) {
            if (ack.offset() < offset) {
                atGap(partition, ack);
            } else if (ack.seq() == seq) {
                atOffset.set(seq);
                isAtAcknowledgedOffset = true;
            } else {
                atOther(partition, ack);
            }
        }
    }

    /** The reader has passed everything before an offset. */
    void passed(int partition, long end) {
        for (var ack = cursor(next, partition); ack.offset() < end; ack.advance()) atGap(partition, ack);
    }

    private void atOther(int partition, Acknowledgements.Cursor ack) {
        int seq = ack.seq();
        if (!atOther.get(seq)) found(Anomaly.INCONSISTENT, seq, partition, ack.offset());
        atOther.set(seq);
    }

    private void atGap(int partition, Acknowledgements.Cursor ack) {
        DeliveryFindings.PartitionLog log = findings.partition(partition);
        if (isCompacted) log.compact(ack.offset());
        if (log.isExpired(ack.offset())) {
            if (ledger.witnessed != null && ledger.witnessed.isDeleted(partition, ack.offset())) deleted.set(ack.seq());
            return;
        }
        log.firstGap = Math.min(log.firstGap, ack.offset());
        atGap.set(ack.seq());
    }

    /** Takes a record of this producer, at an offset that was passed. */
    void record(int seq, int attempt, int partition, long offset) {
        if (ledger.wroteNothing(seq, attempt) || isLateWrite(seq)) {
            found(Anomaly.ABORTED_READ, seq, partition, offset);
        }
        if (read.get(seq)) { // A copy has no place in the order.
            if (ledger.mayHaveCopies()) copies.add(new Copy(seq, partition, offset, findings.moment()));
            else found(Anomaly.DUPLICATE, seq, partition, offset);
            return;
        }
        read.set(seq);
        if (!ledger.attempted.get(seq)) unknown++;
        if (newest.length <= partition) newest = Arrays.copyOf(newest, partition + 8);
        if (seq < newest[partition]) found(Anomaly.REORDERED, seq, partition, offset);
        newest[partition] = Math.max(newest[partition], seq);
    }

    /** A write that reaches the broker after its transaction's abort can be committed with the next transaction. */
    private boolean isLateWrite(int seq) {
        return ledger.witnessed != null && !isAtAcknowledgedOffset && ledger.witnessed.hasOnlyAbortedAttempts(seq);
    }

    boolean isFound(int seq) {
        return read.get(seq);
    }

    // ---- The second reading ----

    /** Takes a record of the whole log: it was aborted if no committed one has its place. */
    void uncommitted(int partition, long offset, int seq) {
        if (seq < 0) return;
        Acknowledgements.Cursor ack = cursor(nextUncommitted, partition);
        while (ack.offset() < offset) ack.advance();
        boolean whereAcknowledged = ack.offset() == offset && ack.seq() == seq;
        if (!read.get(seq) || whereAcknowledged && atGap.get(seq)) aborted.set(seq);
    }

    // ---- What is missing ----

    /**
     * Finds what was acknowledged and not read: unseen while it may be at one of its offsets, else expired if one of
     * them was deleted, aborted if the log has it so, else lost.
     *
     * @param knownTo before which offset of a partition everything is known
     */
    void findMissing(IntToLongFunction knownTo) {
        for (int p = 0; p < ledger.partitions(); p++) passed(p, knownTo.applyAsLong(p));
        if (ledger.mayHaveCopies()) countEqual();
        BitSet counted = (BitSet) ledger.acknowledged.clone();
        counted.andNot(read);
        counted.andNot(deleted);
        if (counted.isEmpty() && atGap.isEmpty()) return;
        counted.clear();
        counted.or(deleted);
        for (Anomaly anomaly : MISSING) {
            for (int p = 0; p < ledger.partitions(); p++) {
                long known = knownTo.applyAsLong(p);
                for (var ack = ledger.acknowledgements(p).cursor(); !ack.isAtEnd(); ack.advance()) {
                    if (!counted.get(ack.seq()) && isMissing(anomaly, p, ack, known)) {
                        counted.set(ack.seq());
                        missing(anomaly, p, ack);
                    }
                }
            }
        }
    }

    /**
     * Takes an acknowledged record for found if the log has more of its equals than were acknowledged: which of them is
     * missing, nobody can say. What is left are copies.
     */
    private void countEqual() {
        BitSet missing = (BitSet) ledger.acknowledged.clone();
        missing.andNot(read);
        Map<Long, Deque<Copy>> spare = new HashMap<>();
        if (!missing.isEmpty()) {
            for (Copy copy : copies)
                spare.computeIfAbsent(checksum(copy.seq), c -> new ArrayDeque<>())
                        .add(copy);
        }
        Set<Copy> taken = new HashSet<>();
        missing.stream().filter(seq -> spare.containsKey(checksum(seq))).forEach(seq -> {
            Copy copy = spare.get(checksum(seq)).poll();
            if (copy == null) return;
            taken.add(copy);
            read.set(seq);
        });
        for (Copy copy : copies) {
            if (taken.contains(copy)) continue;
            findings.lookAt(copy.at);
            found(Anomaly.DUPLICATE, copy.seq, copy.partition, copy.offset);
        }
    }

    /** Of a record that was sent more than once, a copy may be among those that a program has deleted itself. */
    private boolean mayHaveDeletedCopy(int partition, int seq) {
        return ledger.mayHaveCopies() && ledger.isIndeterminate(seq) && ledger.witnessed.isDeleted(partition, 0);
    }

    private long checksum(int seq) {
        return ledger.witnessed.checksumOf(seq);
    }

    private boolean isMissing(Anomaly anomaly, int partition, Acknowledgements.Cursor ack, long known) {
        if (isElsewhere(ack.seq())) return true;
        if (read.get(ack.seq())) return false;
        return switch (anomaly) {
            case UNSEEN -> ack.offset() >= known || isUnknownGap(partition, ack);
            case EXPIRED ->
                findings.partition(partition).isExpired(ack.offset()) || mayHaveDeletedCopy(partition, ack.seq());
            case ABORTED -> aborted.get(ack.seq());
            case LOST -> true;
            case DUPLICATE, REORDERED, INCONSISTENT, ABORTED_READ, PHANTOM ->
                throw new IllegalArgumentException(anomaly + " doesn't describe a missing record");
        };
    }

    private boolean isUnknownGap(int partition, Acknowledgements.Cursor ack) {
        DeliveryFindings.PartitionLog log = findings.partition(partition);
        return log.isUnknownGap(ack.offset()) && atGap.get(ack.seq()) && !log.isExpired(ack.offset());
    }

    /**
     * Returns whether it was read, but not at any offset at which it was acknowledged. A witnessed client that is not
     * idempotent may have sent it more than once: then one copy is enough.
     */
    private boolean isElsewhere(int seq) {
        return !ledger.mayHaveCopies() && read.get(seq) && atGap.get(seq) && !atOffset.get(seq) && !aborted.get(seq);
    }

    private void missing(Anomaly anomaly, int partition, Acknowledgements.Cursor ack) {
        int seq = ack.seq();
        findings.lookAt(-1, ack.at());
        Anomaly what = isElsewhere(seq) ? Anomaly.INCONSISTENT : anomaly;
        if (what == Anomaly.LOST && atOther.get(seq)) {
            overwritten++;
            if (ledger.witnessed != null && ledger.witnessed.withReusedSequence.get(seq)) withReusedNumber++;
        }
        found(what, seq, partition, ack.offset());
    }

    /** Returns the records of a witnessed client that aren't in the log, and whose last response was an error. */
    BitSet rejected() {
        BitSet rejected = (BitSet) ledger.attempted.clone();
        rejected.andNot(acknowledgedOrFound());
        for (int seq = rejected.nextSetBit(0); seq >= 0; seq = rejected.nextSetBit(seq + 1)) {
            boolean hasFailed = !ledger.isIndeterminate(seq) && !ledger.witnessed.aborted.get(seq);
            rejected.set(seq, hasFailed || ledger.witnessed.endedWithAmbiguousError.get(seq));
        }
        return rejected;
    }

    BitSet acknowledgedOrFound() {
        BitSet records = (BitSet) ledger.acknowledged.clone();
        records.or(read);
        return records;
    }

    ProducerLedger.Counts counts() {
        return ledger.count(read);
    }
}
