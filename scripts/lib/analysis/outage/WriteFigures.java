package scripts.lib.analysis.outage;

import static scripts.lib.analysis.outage.Wait.MIN_STALL_MICROS;
import static scripts.lib.faults.timeline.FaultTimeline.NEVER;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.analysis.outage.Range.Lack;

/**
 * Bounds how long one fault kept a writer waiting that wrote to every partition all the time. The measured stalls give
 * the lowest values. Any time without an acknowledgement could have been a stall too, unless a watcher saw that the
 * partition had a usable leader. That gives the highest values.
 */
final class WriteFigures {
    /** If a stall starts this far from an abrupt fault, the fault's own time is in doubt. */
    private static final long MAX_ONSET_ERROR_MICROS = 500_000;

    /** A shorter silence may only be the time between two records, and a shorter stall only the onset of an outage. */
    private static final long OUTAGE_MICROS = 1_000_000;

    /**
     * What the rest of the run shows.
     *
     * @param usualMicros stalls up to this length also occur without a fault
     * @param unexplainedMicros the longest stall that belongs to no fault
     * @param isDuringAnother whether an earlier fault's stall was in progress
     */
    record Background(long usualMicros, long unexplainedMicros, boolean isDuringAnother) {}

    private final Failover failover;
    private final FaultStep step;
    private final Writes writes;
    private final Replication replication;
    private final Background background;

    /** The stalls that are certainly part of the outage, and the time until which such a stall can begin. */
    private final Set<Wait> outageStalls = new HashSet<>();

    private long outageEnd;

    /** For each partition that has stalled, the end of its last stall in the outage, or {@code NEVER}. */
    private final List<Long> recoveries = new ArrayList<>();

    private Range stall = Range.ZERO;
    private Range allWritable = Range.ZERO;
    private Optional<Range> firstOfStalled = Optional.empty();
    private long leastOfFirst = NEVER;

    WriteFigures(
            Failover failover,
            Map<TopicPartition, Failover.Waits> waits,
            Writes writes,
            Replication replication,
            Background background) {
        this.failover = failover;
        step = failover.step();
        this.writes = writes;
        this.replication = replication;
        this.background = background;

        findOutage(waits);
        waits.forEach(this::addPartition);
        addUnwrittenPartitions();
        addIdleWriters();
        addMisplacedStall();
    }

    /** Unless a watcher saw the end of the failover, it lasts for as long as one stall follows the other. */
    private void findOutage(Map<TopicPartition, Failover.Waits> waits) {
        outageEnd = failover.earliestEnd();
        List<Wait> candidates = waits.values().stream()
                .flatMap(each -> each.during().stream())
                .sorted(Comparator.comparingLong(Wait::from))
                .toList();
        for (Wait wait : candidates) {
            if (wait.from() <= outageEnd && !isUsual(wait) && wait.to() - step.at() >= MIN_STALL_MICROS) {
                outageStalls.add(wait);
                outageEnd = Math.clamp(wait.to() - MIN_STALL_MICROS, outageEnd, failover.latestEnd());
            }
        }

        outageEnd = Math.min(outageEnd, failover.lastStart());
    }

    private boolean isUsual(Wait wait) {
        return wait.ended() && wait.length() <= background.usualMicros;
    }

    private void addPartition(TopicPartition name, Failover.Waits waits) {
        Track track = waits.track();
        stall = waits.all().map(track::lengthOf).reduce(stall, Range::max);

        List<Wait> own = waits.during().stream().filter(outageStalls::contains).toList();
        Range writable = own.isEmpty() ? Range.ZERO : untilEndOf(own, track);
        List<Wait> unbroken = unbrokenStalls(waits, own);
        writable = writable.max(possibleStalls(waits, own, unbroken));
        if (replication.concerns(step, name) && !name.equals(Gap.UNKNOWN)) {
            long usable = replication.isWatched(name.topic())
                    ? failover.recovery().led().by()
                    : NEVER;
            for (Wait hole : holes(track.progress, outageEnd)) {
                boolean endsInStall = waits.during().stream()
                        .anyMatch(wait ->
                                wait.from() < hole.to() && track.latestEnd(wait) >= hole.to() - MIN_STALL_MICROS);
                Wait unproven = new Wait(
                        hole.from(),
                        Math.max(hole.from(), endsInStall ? hole.to() : Math.min(hole.to(), usable)),
                        true);
                stall = stall.max(Range.upTo(Range.between(unproven.from(), unproven.to()), Lack.PARTITIONS));
                writable = writable.max(Range.upTo(endOf(unproven), Lack.PARTITIONS));
            }
        }

        allWritable = allWritable.max(writable);
        if (writable.most() >= MIN_STALL_MICROS) {
            leastOfFirst = Math.min(leastOfFirst, writable.least());
        }
        waits.late()
                .filter(wait -> !failover.hasResumed(track, wait) && !isUsual(wait))
                .or(() -> unbroken.reversed().stream().findFirst())
                .ifPresent(last -> recoveries.add(last.ended() ? last.to() : NEVER));
        if (!own.isEmpty()) {
            firstOfStalled = Optional.of(firstOfStalled.orElse(writable).min(writable));
        }
    }

    /**
     * An abrupt fault stalls a partition at once. If the stall starts earlier or later, then the fault's command was
     * slow or the clocks differ, so the stall's own length is a bound too.
     */
    private Range untilEndOf(List<Wait> own, Track track) {
        Wait first = own.getFirst();
        long latestEnd = track.latestEnd(own.getLast());
        // Several writers can have overlapping stalls.
        long onset = own.stream()
                .mapToLong(Wait::from)
                .filter(from -> from < first.to())
                .max()
                .orElse(first.from());
        boolean isLate = step.isAbrupt() && track.progress.previous(onset) > step.lastAt() + MAX_ONSET_ERROR_MICROS;
        long late = isLate ? onset - step.lastAt() : 0;
        boolean isEarly = step.at() - first.from() > MAX_ONSET_ERROR_MICROS && !background.isDuringAnother;

        return new Range(
                own.getLast().to() - step.at() - late,
                Range.between(isEarly ? first.from() : step.at(), latestEnd),
                own.getLast().ended() ? Lack.ONE_CLOCK : Lack.END_OF_STALL);
    }

    /** Adds the later stalls that no prompt acknowledgement separates from the outage, as with a sparse writer. */
    private List<Wait> unbrokenStalls(Failover.Waits waits, List<Wait> own) {
        List<Wait> stalls = new ArrayList<>(own);
        for (Wait wait : own.isEmpty()
                ? own
                : TimeIndex.after(waits.during(), own.getLast().to(), Wait::to)) {
            if (isUsual(wait) || waits.track().progress.hasAny(stalls.getLast().to() + MIN_STALL_MICROS, wait.from())) {
                break;
            }
            stalls.add(wait);
        }
        return stalls;
    }

    /** Bounds the outage by the stalls that may be part of it. They don't count once the partition has recovered. */
    private Range possibleStalls(Failover.Waits waits, List<Wait> own, List<Wait> unbroken) {
        Track track = waits.track();
        boolean hasRecovered = own.stream().anyMatch(wait -> wait.length() >= OUTAGE_MICROS);
        Range range = Range.ZERO;
        for (Wait wait : waits.during()) {
            if (isUsual(wait)) {
                range = range.max(Range.upTo(wait.length(), Lack.WATCHER));
            } else if ((!hasRecovered || unbroken.contains(wait)) && !outageStalls.contains(wait)) {
                range = range.max(Range.upTo(Range.between(step.at(), track.latestEnd(wait)), Lack.WATCHER));
            }
        }

        // A record that had been sent at the end of the failover would have waited at most as long as this later one.
        Optional<Range> firstRecord = waits.late()
                .filter(wait -> !failover.hasResumed(track, wait))
                .map(wait -> new Range(
                        isUsual(wait) ? 0 : wait.length(),
                        wait.ended()
                                ? failover.latestEnd() + wait.length() - step.at()
                                : Range.between(step.at(), track.latestEnd(wait)),
                        Lack.PARTITIONS));
        return range.max(firstRecord.orElse(Range.ZERO));
    }

    /** Returns the holes that could hide a stall. A response to a request that was in flight proves nothing. */
    private List<Wait> holes(Spans spans, long until) {
        return spans.holes(step.at(), Math.max(until, step.lastAt() + MIN_STALL_MICROS)).stream()
                .filter(hole -> hole.to() == NEVER || hole.isStall())
                .map(hole -> hole.from() - step.at() < MIN_STALL_MICROS ? new Wait(step.at(), hole.to(), true) : hole)
                .toList();
    }

    private long endOf(Wait hole) {
        return hole.to() == NEVER || hole.length() >= OUTAGE_MICROS
                ? Range.between(step.at(), hole.to())
                : hole.length();
    }

    /** A partition that nothing wrote to is judged by when it had a usable leader again. */
    private void addUnwrittenPartitions() {
        Replication.Recovery recovery = failover.recovery();
        long least = unwritableFor(recovery.unwritable().getMax());
        long most = replication.hasUnwrittenPartitions()
                ? recovery.led().since(step.at(), Lack.PARTITIONS).most()
                : 0;
        boolean isAnyUnknown = writes.topicSizes.entrySet().stream()
                .anyMatch(topic -> !replication.isWatched(topic.getKey())
                        && (topic.getValue() == 0 || topic.getValue() > writes.countWritten(topic.getKey())));

        Range unwritten = new Range(
                least, isAnyUnknown && !replication.hitsOnlyControllers(step) ? NEVER : most, Lack.PARTITIONS);
        stall = stall.max(unwritten);
        allWritable = allWritable.max(unwritten);
        if (most >= MIN_STALL_MICROS || !unwritten.isBounded()) {
            leastOfFirst = Math.min(leastOfFirst, unwritten.least());
        }
    }

    /** A partition that a watcher saw without a usable leader until some time had none since an abrupt fault. */
    private long unwritableFor(long until) {
        boolean isKnown = step.isAbrupt() && failover.recovery().unwritable().getCount() > 0;
        return isKnown ? Math.max(step.lastAt(), until) - step.lastAt() - Moment.LAG_MICROS : 0;
    }

    /** A watcher can't tell how long a client needs to find the new leader, so some writer must have been sending. */
    private void addIdleWriters() {
        // A node that is cut off or shuts down may cause its stall only when it loses its partitions.
        long onset = step.isAbrupt() || !outageStalls.isEmpty()
                ? outageEnd
                : Math.min(step.restored(), failover.latestEnd());
        long failoverEnd = Math.min(step.next(), Math.max(onset, step.lastAt() + Failover.ONSET_MICROS));
        for (Wait hole : holes(writes.sending, failoverEnd)) {
            allWritable = Range.upTo(endOf(hole), Lack.WRITER).max(allWritable);
        }

        // A writer may end once the fault is reverted, but a pause during the return of the nodes can hide a stall.
        long end = step.restored() == NEVER ? failoverEnd : Math.clamp(step.restored(), failoverEnd, step.next());
        for (Wait hole : holes(writes.sending, Math.clamp(failover.returnEnd(), end, step.next()))) {
            if (hole.from() < end || hole.to() < step.next()) {
                stall = Range.upTo(Range.between(hole.from(), hole.to()), Lack.WRITER)
                        .max(stall);
            }
        }
    }

    /** If an abrupt fault seems to have cost nothing, a wrong clock may have put its stall at another time. */
    private void addMisplacedStall() {
        if (step.isAbrupt()
                && outageStalls.isEmpty()
                && !failover.recovery().led().equals(Moment.NEEDLESS)) {
            stall = stall.max(Range.upTo(background.unexplainedMicros, Lack.ONE_CLOCK));
            allWritable =
                    allWritable.max(Range.upTo(Math.max(stall.least(), background.unexplainedMicros), Lack.ONE_CLOCK));
        }
    }

    Range stall() {
        return stall;
    }

    Range allWritable() {
        return allWritable;
    }

    /** Only the partitions that the fault has affected count. */
    Range firstWritable() {
        Range bound = firstOfStalled.orElse(allWritable);
        long watched = Math.min(
                bound.most(), unwritableFor(failover.recovery().unwritable().getMin()));
        return new Range(
                Math.max(watched, leastOfFirst == NEVER ? 0 : Math.min(leastOfFirst, bound.least())),
                bound.most(),
                bound.isClose() ? Lack.PARTITIONS : bound.lack());
    }

    long outageEnd() {
        return outageEnd;
    }

    /** Returns when the first partition recovered from its stalls, or null. */
    Instant firstAck() {
        return Moment.instant(recoveries.stream().min(Comparator.naturalOrder()).orElse(NEVER));
    }

    /** Returns when the last partition recovered, or null if none has stalled or one still does. */
    Instant lastAck() {
        return Moment.instant(recoveries.stream().max(Comparator.naturalOrder()).orElse(NEVER));
    }
}
