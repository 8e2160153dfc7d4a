package scripts.lib.checks.processing;

import java.util.*;
import scripts.lib.clients.group.MemberLedger;

/**
 * Goes through the log of a partition beside what was processed of it, and finds who processed which record.
 *
 * <p>An offset is not a record: when a log has lost its end, other records get its offsets. The epoch of the leader
 * that appended them tells them apart. Ledgers of earlier releases do not have it, so that their ranges can only be
 * compared as a whole, by their hash.
 */
final class LogSweep {
    /** Gets each record of the log in the order of offsets, as soon as it is known who processed it. */
    interface Judge {
        void judge(long offset, int epoch, byte[] key, Processing processing);
    }

    /**
     * Who processed a record.
     *
     * @param by in the order of the ledger
     * @param others how often another record was processed that had the offset before, or may have had it
     * @param isClear whether all the others are known to be others
     */
    record Processing(List<ProcessedRange> by, int others, boolean isClear) {}

    /** A record of the log, and the ranges in which a record of its offset was processed. */
    private record Passed(long offset, byte[] key, int epoch, List<Passage> passages) {}

    private final Iterator<ProcessedRange> sorted;
    private final boolean isCompacted;
    private final Judge judge;
    private final List<Passage> open = new ArrayList<>();
    /** Ranges that are not in the log as they were processed. */
    private final List<Passage> broken = new ArrayList<>();

    private final List<ProcessedRange.Span> lost = new ArrayList<>();
    private final Deque<Passed> waiting = new ArrayDeque<>();
    private long logStart;
    private int latestEpoch = -1;
    /** Null: there is no other. */
    private ProcessedRange next;

    /** Up to where the log was read. */
    private long end;

    /** The epochs of the log's records, by the last offset that each has. */
    private final NavigableMap<Long, Integer> epochs = new TreeMap<>();

    private long lastOffset = -1;
    private boolean isAtEnd;

    /** A range beside the part of the log that was read. */
    private static final class Passage {
        private static final Comparator<Passage> BY_LINE =
                Comparator.comparing(passage -> passage.range.line().number());

        private final ProcessedRange range;
        private final ProcessedRange.Span span;
        private long records;
        private long hash;
        /** Offsets that have a record of another epoch. */
        private long replaced;
        /** Offsets without a record that were lost, since the log ends before them or has a later epoch there. */
        private long cut;

        private boolean isBroken;
        /** Whether it is unknown why the log has none of its last records. */
        private boolean isUnproven;
        /** Whether its offsets were processed again, and the log has that. */
        private boolean isSuperseded;

        Passage(ProcessedRange range) {
            this.range = range;
            span = range.span();
        }

        boolean mayHave(int epoch) {
            return span.epoch() < 0 || epoch < 0 || span.epoch() == epoch;
        }

        void pass(int epoch, byte[] key, long timestamp) {
            if (mayHave(epoch)) {
                records++;
                hash = MemberLedger.hash(hash, key, timestamp);
            } else {
                replaced++;
            }
        }

        boolean isBefore(int epoch) {
            return span.epoch() >= 0 && span.epoch() < epoch;
        }

        boolean isInLog() {
            return records == span.recordCount() && hash == span.hash();
        }

        PartitionHistory.Finding finding(ProcessingAnomaly anomaly, long records) {
            return new PartitionHistory.Finding(anomaly, span.first(), -1, -1, records, range.member());
        }

        /** Returns whether some of its records are others by now, and it is unknown which. */
        boolean isUnclear() {
            return isBroken && span.epoch() < 0;
        }
    }

    /**
     * @param sorted what was processed, in the order of offsets
     * @param logStart what was processed before it cannot be compared any more
     * @param isCompacted whether records may be gone because later ones have their keys
     */
    LogSweep(Iterator<ProcessedRange> sorted, long logStart, boolean isCompacted, Judge judge) {
        this.sorted = sorted;
        this.logStart = logStart;
        this.isCompacted = isCompacted;
        this.judge = judge;
        advance();
    }

    private void advance() {
        next = sorted.hasNext() ? sorted.next() : null;
    }

    /**
     * Takes where the log begins now: what was processed before cannot be compared any more.
     *
     * @return whether that is later than it was
     */
    boolean expiresTo(long offset) {
        boolean isLater = offset > logStart;
        logStart = Math.max(offset, logStart);
        return isLater;
    }

    /** Takes a record of the log. */
    void record(long offset, int epoch, byte[] key, long timestamp) {
        if (epoch > latestEpoch) {
            epochs.put(lastOffset, latestEpoch);
            latestEpoch = epoch;
        }
        passTo(offset);
        open.forEach(passage -> passage.pass(epoch, key, timestamp));
        lastOffset = offset;
        waiting.add(new Passed(offset, key, epoch, List.copyOf(open)));
    }

    /** Passes everything before an offset. */
    private void passTo(long offset) {
        for (; next != null && next.span().first() <= offset; advance()) open.add(new Passage(next));
        open.removeIf(passage -> {
            boolean isPassed = passage.span.last() < offset;
            if (isPassed) passed(passage, !isCompacted && passage.isBefore(latestEpoch));
            return isPassed;
        });
        while (!waiting.isEmpty() && Collections.disjoint(open, waiting.peek().passages)) judge(waiting.remove());
    }

    private void passed(Passage passage, boolean isCut) {
        if (!passage.isInLog() && passage.span.first() >= logStart) {
            passage.isBroken = true;
            long missing = passage.span.recordCount() - passage.records - passage.replaced;
            passage.cut = isCut ? missing : 0;
            // What has no record took its offset, and the epoch of that is not known before a record follows.
            passage.isUnproven = isAtEnd && !isCut && !isCompacted && missing > 0 && passage.span.last() > lastOffset;
            broken.add(passage);
        }
    }

    private void judge(Passed record) {
        List<Passage> by = new ArrayList<>();
        List<Passage> unclear = new ArrayList<>();
        for (Passage passage : record.passages) {
            if (passage.mayHave(record.epoch)) (passage.isUnclear() ? unclear : by).add(passage);
        }
        by.sort(Passage.BY_LINE);
        unclear.sort(Passage.BY_LINE);
        if (by.isEmpty() && !unclear.isEmpty()) by.add(unclear.remove(unclear.size() - 1));
        for (Passage passage : unclear) {
            passage.isSuperseded |= Passage.BY_LINE.compare(passage, by.get(by.size() - 1)) < 0;
        }
        List<ProcessedRange> ranges = by.stream().map(passage -> passage.range).toList();
        int others = record.passages.size() - by.size();
        judge.judge(record.offset, record.epoch, record.key, new Processing(ranges, others, unclear.isEmpty()));
    }

    /**
     * Passes the rest.
     *
     * @param position up to where the log was read
     * @param isEnd whether the log is proved to end there
     * @param epoch that the log is known to have had; -1: none
     */
    void end(long position, boolean isEnd, int epoch) {
        end = position;
        epochs.put(lastOffset, latestEpoch);
        latestEpoch = Math.max(latestEpoch, epoch);
        isAtEnd = true;
        passTo(position);
        if (isEnd) {
            for (; next != null; advance()) open.add(new Passage(next));
            open.forEach(passage -> passed(passage, true));
        }
        open.clear();
        waiting.forEach(this::judge);
        waiting.clear();
    }

    /** Returns what was processed and is not in the log. */
    List<PartitionHistory.Finding> findings() {
        List<PartitionHistory.Finding> findings = new ArrayList<>();
        for (Passage passage : broken) {
            long records = passage.replaced + passage.cut;
            if (records > 0 || passage.isSuperseded) lost.add(passage.span);
            if (passage.isUnproven) lost.add(passage.span.toEnd());
            if (records > 0) {
                findings.add(passage.finding(ProcessingAnomaly.LOST_SINCE, records));
            } else if (!passage.isSuperseded && !passage.isUnproven) {
                findings.add(passage.finding(ProcessingAnomaly.PHANTOM, passage.span.recordCount()));
            }
        }
        return findings;
    }

    /** Returns, after {@link #end}, whether it is unknown why the log's end lacks what was processed. */
    boolean isEndUnclear() {
        return broken.stream().anyMatch(passage -> passage.isUnproven);
    }

    /**
     * Returns whether the log has lost records from one offset to another, after {@link #findings}, or may have.
     *
     * @param epoch that records had by then; a later one of what has the offset now shows a loss
     */
    boolean mayHaveLost(long first, long last, int epoch) {
        Map.Entry<Long, Integer> next = epochs.ceilingEntry(last);
        int now = next == null ? latestEpoch : next.getValue();
        return last >= end
                || epoch >= 0 && now > epoch
                || lost.stream().anyMatch(span -> span.first() <= last && span.last() >= first);
    }
}
