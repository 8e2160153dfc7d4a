package scripts.lib.checks.processing;

import java.util.*;

/**
 * What a group did with a partition, in the order of the ledger's lines. It finds what the ledger alone can show; what
 * takes the log as well is found while that is read, by {@link LogSweep}.
 */
final class PartitionHistory {
    /** A commit that was confirmed, and when it began and ended, in microseconds. */
    record Commit(ProcessedRange.Line line, long offset, long from, long at) {}

    /**
     * An anomaly that the ledger alone shows.
     *
     * @param before what should not have come before this offset, unless the log has lost it; -1: none
     * @param epoch the latest of what was processed before
     */
    record Finding(ProcessingAnomaly anomaly, long offset, long before, int epoch, long records, String members) {}

    /**
     * The highest offset that was committed, and what was known of the log by then.
     *
     * @param epoch the latest of what was processed; -1: unknown
     * @param polled the highest offset that a member got
     */
    private record Reached(long offset, int epoch, long polled) {
        static final Reached NOTHING = new Reached(-1, -1, -1);

        /** Returns whether records that were polled after this have replaced what was committed. */
        boolean isBefore(ProcessedRange.Span span) {
            if (span.first() >= offset) return false;
            return epoch < 0 ? Math.min(span.last(), offset - 1) > polled : span.epoch() > epoch;
        }
    }

    /** Where a member is. */
    private record Place(long offset, int epoch) {
        static final Place NONE = new Place(-1, -1);
    }

    final List<Finding> findings = new ArrayList<>();
    final ProcessedRanges ranges = new ProcessedRanges();
    /** Whether the order of something depends on the clocks of several machines. */
    boolean dependsOnClocks;

    private final boolean hasOwners;
    /** By where the group began: what it committed before it was reset to an earlier offset does not cover that. */
    private final NavigableMap<Long, CommitAdvances> advances = new TreeMap<>();
    /** What later commits may not be behind. */
    private Commit furthest;
    /** The highest offset that each member processed since it owns the partition, or has sought a place in it. */
    private final Map<String, Place> highest = new HashMap<>();

    private Reached reached = Reached.NOTHING;
    private int latestEpoch = -1;
    private long polled = -1;
    private long lastWhileWorking = -1;
    /** Where the group began when it was started last. */
    private long lastStart;

    /** What had been committed when each member polled last. */
    private final Map<String, Reached> whenPolled = new HashMap<>();
    /** By line: the offset before which records are newer than the commits past their offsets. */
    private final Map<Integer, Long> newer = new HashMap<>();

    private String owner;
    private long firstProcessed = Long.MAX_VALUE;
    private long lastProcessed = -1;

    PartitionHistory(boolean hasOwners) {
        this.hasOwners = hasOwners;
    }

    /** Takes where the group begins again: its offset may have been reset since its last start. */
    void begins(ProcessedRange.Line line, long offset) {
        lastStart = offset;
        if (advances.isEmpty() || offset < advances.firstKey()) advances.put(offset, new CommitAdvances());
        goesOnFrom(line, offset);
    }

    /** Takes an offset that the group was sent back to: what it commits next may be lower than what it had. */
    private void goesOnFrom(ProcessedRange.Line line, long offset) {
        if (furthest != null && offset < furthest.offset) {
            furthest = new Commit(line, offset, furthest.from, furthest.at);
        }
    }

    void assigned(String member) {
        owner = member;
        highest.remove(member);
    }

    void sought(String member) {
        highest.remove(member);
    }

    void polled(String member, ProcessedRange.Line line, long first, long last) {
        if (latestEpoch < 0) goesOnFrom(line, first); // no epoch will show that the log was cut
        polled = Math.max(polled, last);
        whenPolled.put(member, reached);
    }

    void processed(ProcessedRange range) {
        ProcessedRange.Span span = range.span();
        ranges.add(range);
        compareEpoch(range);
        firstProcessed = Math.min(firstProcessed, span.first());
        lastProcessed = Math.max(lastProcessed, span.last());
        if (!hasOwners) return;
        if (owner != null && !owner.equals(range.member())) {
            found(ProcessingAnomaly.TWO_OWNERS, span, -1, range.member() + " while " + owner + " owned it");
        }
        compareOrder(range);
    }

    private void compareOrder(ProcessedRange range) {
        ProcessedRange.Span span = range.span();
        Place before = highest.getOrDefault(range.member(), Place.NONE);
        boolean isKnown = span.epoch() >= 0 && before.epoch >= 0;
        // It is right to go back to what replaced a loss.
        if (isKnown && span.epoch() > before.epoch) before = Place.NONE;
        if (span.first() < before.offset) {
            found(ProcessingAnomaly.OUT_OF_ORDER, span, isKnown ? -1 : before.offset, range.member());
        }
        if (span.last() > before.offset) highest.put(range.member(), new Place(span.last(), span.epoch()));
    }

    /** Notes if a member got records of a later epoch where the group had been before: the log was cut there. */
    private void compareEpoch(ProcessedRange range) {
        ProcessedRange.Span span = range.span();
        Reached before = whenPolled.getOrDefault(range.member(), Reached.NOTHING);
        if (before.isBefore(span)) {
            newer.put(range.line().number(), before.offset);
            goesOnFrom(range.line(), span.first());
        } else if (span.first() < reached.offset) { // it was committed before it was processed
            reached = new Reached(reached.offset, Math.max(reached.epoch, span.epoch()), reached.polled);
        }
        latestEpoch = Math.max(latestEpoch, span.epoch());
    }

    private void found(ProcessingAnomaly anomaly, ProcessedRange.Span span, long before, String members) {
        findings.add(new Finding(anomaly, span.first(), before, latestEpoch, span.recordCount(), members));
    }

    void committed(Commit commit) {
        // A partition that was added while the group worked has no start in the ledger.
        if (advances.isEmpty()) advances.put(0L, new CommitAdvances());
        advances.values().forEach(since -> since.add(commit.line, commit.offset));
        if (commit.offset > reached.offset) reached = new Reached(commit.offset, latestEpoch, polled);
        if (furthest == null || commit.offset > furthest.offset) {
            furthest = commit;
        } else if (commit.offset < furthest.offset
                && furthest.at <= commit.from
                && isOrderKnown(furthest.line, commit.line)) {
            long before = furthest.offset - 1;
            String after = "after " + furthest.offset;
            findings.add(new Finding(ProcessingAnomaly.BACKWARDS, commit.offset, before, latestEpoch, 1, after));
        }
    }

    /** Returns whether lines are in one file. Files may be of several machines, whose clocks may differ. */
    private boolean isOrderKnown(ProcessedRange.Line one, ProcessedRange.Line other) {
        dependsOnClocks |= one.file() != other.file();
        return one.file() == other.file();
    }

    /** Returns the offset that was committed last, or the highest of those that were at the same time; -1: none. */
    long committed() {
        return furthest == null ? -1 : furthest.offset;
    }

    /** Takes an offset whose record was there while the members worked. */
    void hadRecord(long offset) {
        lastWhileWorking = offset;
    }

    /**
     * Returns whether a record came after the members' work, and none of them committed past it: others have, as in a
     * later run of the group.
     */
    boolean isOfOthers(long offset) {
        return polled >= 0 && offset > Math.max(polled, lastWhileWorking) && offset >= Math.max(committed(), lastStart);
    }

    /** Returns whether a record was committed past before the range that it is in was processed. */
    boolean isCommittedBefore(long offset, ProcessedRange range) {
        if (offset < newer.getOrDefault(range.line().number(), -1L)) return false;
        return Optional.ofNullable(advances.floorEntry(offset))
                .flatMap(since -> since.getValue().firstCommitPast(offset))
                .filter(line -> line.isBefore(range.line()) && isOrderKnown(line, range.line()))
                .isPresent();
    }

    /** Returns the latest epoch of what was processed; -1: unknown. */
    int latestEpoch() {
        return latestEpoch;
    }

    /** Returns the lowest offset that was processed; the highest number: none. */
    long firstProcessed() {
        return firstProcessed;
    }

    /** Returns the highest offset that was processed; -1: none. */
    long lastProcessed() {
        return lastProcessed;
    }
}
