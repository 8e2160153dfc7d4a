package scripts.lib.core.writes;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import scripts.lib.core.util.AwakeClock;

/**
 * Turns the sends to one topic and their outcomes into stalls. A partition's stall starts when a record begins to wait,
 * but not before the partition's previous acknowledgement. It lasts until the next one, even if that record fails.
 *
 * <p>Two kinds of waits say nothing about the cluster, and don't count: the start of the client, and the time in which
 * this process was suspended.
 */
public final class StallMeter {
    private static final long MIN_STALL_NANOS = MILLISECONDS.toNanos(Stall.MIN_MS);
    private static final long INTERVAL_NANOS = SECONDS.toNanos(1);
    private static final long COHORT_NANOS = MILLISECONDS.toNanos(10);

    /** A longer wait for the first acknowledgement is more than the start of a client. */
    private static final long MAX_START_NANOS = SECONDS.toNanos(5);

    private static final long LONG_AGO = Long.MIN_VALUE;
    private static final long NEVER = Long.MAX_VALUE;

    private final LongFunction<Instant> wallClock;
    private final LongSupplier resumedNanos;
    private final Map<Integer, Cohort> newestCohorts = new ConcurrentHashMap<>();
    private final Queue<Cohort> cohorts = new ConcurrentLinkedQueue<>();
    private final Lane all = new Lane(Stall.ALL_PARTITIONS);
    private final List<Lane> lanes = new ArrayList<>();
    private final List<Coverage.Span> spans = new ArrayList<>();
    private final List<Stall> stalls = new ArrayList<>();
    private List<Stall> reportedAsWaiting = List.of();
    private long startedNanos = LONG_AGO;
    private volatile long intervalStartNanos;
    private long slowestNanos;
    private long intervals;
    private long stallCount;

    private StallMeter(long startNanos, LongFunction<Instant> wallClock, LongSupplier resumedNanos) {
        intervalStartNanos = startNanos;
        this.wallClock = wallClock;
        this.resumedNanos = resumedNanos;
    }

    /** Returns a meter that starts now, and takes the times of System.nanoTime(). */
    public static StallMeter live() {
        AwakeClock.nanoTime();
        LongFunction<Instant> wallClock = nanos -> Instant.now().minusNanos(System.nanoTime() - nanos);
        return new StallMeter(System.nanoTime(), wallClock, AwakeClock::resumedNanos);
    }

    /**
     * Returns a meter for recorded times, which are nanoseconds since 1970. Pass the outcomes in chronological order.
     *
     * @param resumedNanos tells when the writer's latest suspension has ended
     */
    public static StallMeter recorded(long startNanos, LongSupplier resumedNanos) {
        return new StallMeter(startNanos, Instant.EPOCH::plusNanos, resumedNanos);
    }

    /** Counts the waiting records that were sent at about the same time, so that a send needs no lock. */
    public static final class Cohort {
        private final int partition;
        private final long sentNanos;
        private final AtomicInteger waiting = new AtomicInteger();

        private Cohort(int partition, long sentNanos) {
            this.partition = partition;
            this.sentNanos = sentNanos;
        }

        /** Call this once for each record that has got its outcome. */
        public void leave() {
            waiting.decrementAndGet();
        }
    }

    /** Registers a waiting record, so that its stall is known while it lasts. The partition may be unknown. */
    public Cohort sent(int partition, long sentNanos) {
        Cohort cohort = newestCohorts.get(partition);
        if (cohort == null || Math.abs(sentNanos - cohort.sentNanos) > COHORT_NANOS) {
            cohort = new Cohort(partition, sentNanos);
            newestCohorts.put(partition, cohort);
            cohorts.add(cohort);
        }

        cohort.waiting.incrementAndGet();
        return cohort;
    }

    public synchronized void acknowledged(int partition, long sentNanos, long nowNanos) {
        if (all.lastAckNanos == LONG_AGO && nowNanos - Math.min(sentNanos, all.failedNanos) <= MAX_START_NANOS) {
            startedNanos = nowNanos;
        }

        noteWait(sentNanos, nowNanos);
        all.acknowledged(sentNanos, nowNanos);
        laneOf(partition).acknowledged(sentNanos, nowNanos);
    }

    /** The partition is negative if the client rejected the record before it had chosen one. */
    public synchronized void failed(int partition, long sentNanos, long nowNanos) {
        noteWait(sentNanos, nowNanos);
        all.failed(sentNanos, nowNanos);
        if (partition >= 0) {
            laneOf(partition).failed(sentNanos, nowNanos);
        }
    }

    public boolean isDue(long nowNanos) {
        return nowNanos - intervalStartNanos >= INTERVAL_NANOS;
    }

    /** Ends the current interval. */
    public synchronized Coverage report(long nowNanos) {
        return endInterval(nowNanos, false);
    }

    /** Ends the measurement. The stalls that still last are completed as they are. */
    public synchronized Coverage finish(long nowNanos) {
        return endInterval(nowNanos, true);
    }

    /** Returns the longest wait of each partition and of the whole topic, even if it was too short for a stall. */
    public synchronized SortedMap<Integer, Stall> longest() {
        SortedMap<Integer, Stall> longest = new TreeMap<>();
        for (Lane lane : lanesAndAll()) {
            if (lane.longest != null) {
                longest.put(lane.partition, lane.longest);
            }
        }

        return longest;
    }

    private Coverage endInterval(long nowNanos, boolean isLast) {
        // A suspension interrupts the measurement of a stall, so its last report is all that is known.
        if (resumedNanos.getAsLong() > intervalStartNanos) {
            stalls.addAll(reportedAsWaiting);
        }

        List<Stall> waiting = findWaiting(nowNanos);
        if (isLast) {
            stalls.addAll(waiting);
            lanesAndAll().forEach(lane -> lane.noteOpenWait(waiting));
        }

        reportedAsWaiting = isLast ? List.of() : waiting;
        stallCount += stalls.size();
        lanes.forEach(Lane::endSpan);
        Coverage coverage = new Coverage(
                ++intervals,
                isLast,
                wallClock.apply(intervalStartNanos),
                Duration.ofNanos(Math.max(0, nowNanos - intervalStartNanos)),
                Duration.ofNanos(slowestNanos),
                List.copyOf(spans),
                List.copyOf(stalls),
                stallCount,
                reportedAsWaiting);

        intervalStartNanos = nowNanos;
        slowestNanos = 0;
        spans.clear();
        stalls.clear();
        return coverage;
    }

    private List<Stall> findWaiting(long nowNanos) {
        newestCohorts.values().removeIf(cohort -> isDone(cohort, nowNanos));
        cohorts.removeIf(cohort -> isDone(cohort, nowNanos) && newestCohorts.get(cohort.partition) != cohort);

        Map<Integer, Long> oldestSends = new HashMap<>();
        for (Cohort cohort : cohorts) {
            if (cohort.waiting.get() > 0) {
                noteWait(cohort.sentNanos, nowNanos);
                oldestSends.merge(cohort.partition, cohort.sentNanos, Math::min);
                oldestSends.merge(Stall.ALL_PARTITIONS, cohort.sentNanos, Math::min);
            }
        }

        oldestSends.keySet().stream().filter(partition -> partition >= 0).forEach(this::laneOf);
        List<Stall> waiting = new ArrayList<>();
        addIfStall(
                Stall.UNKNOWN_PARTITION,
                startInUnknownLane(oldestSends.get(Stall.UNKNOWN_PARTITION)),
                nowNanos,
                waiting);
        for (Lane lane : lanesAndAll()) {
            long oldestNanos = oldestSends.getOrDefault(lane.partition, NEVER);

            // Once the last record has failed, nothing shows whether the partition is still stalled.
            boolean mayWait = oldestNanos != NEVER || oldestSends.containsKey(Stall.UNKNOWN_PARTITION);
            long fromNanos = Math.max(lane.lastAckNanos, Math.min(lane.failedNanos, oldestNanos));
            addIfStall(lane.partition, fromNanos, mayWait ? nowNanos : lane.lastFailureNanos, waiting);
        }
        return waiting;
    }

    private void addIfStall(int partition, long fromNanos, long toNanos, List<Stall> waiting) {
        if (fromNanos != NEVER && toNanos - counted(fromNanos, toNanos) >= MIN_STALL_NANOS) {
            waiting.add(stall(partition, counted(fromNanos, toNanos), toNanos, false));
        }
    }

    private static boolean isDone(Cohort cohort, long nowNanos) {
        return cohort.waiting.get() == 0 && nowNanos - cohort.sentNanos > INTERVAL_NANOS;
    }

    /** A partition acknowledges in order, so the record isn't in one that has acknowledged a later record. */
    private long startInUnknownLane(Long sentNanos) {
        if (sentNanos == null) {
            return NEVER;
        }

        return lanes.stream()
                .filter(lane -> lane.newestAckedSendNanos <= sentNanos + COHORT_NANOS)
                .mapToLong(lane -> lane.lastAckNanos)
                .reduce(sentNanos, Math::max);
    }

    private void noteWait(long sentNanos, long nowNanos) {
        boolean mayBeStarting = all.lastAckNanos == LONG_AGO && nowNanos - sentNanos <= MAX_START_NANOS;
        if (nowNanos - sentNanos > slowestNanos && !mayBeStarting) {
            slowestNanos = Math.max(slowestNanos, nowNanos - counted(sentNanos, nowNanos));
        }
    }

    /** Returns the time from which a wait counts. */
    private long counted(long fromNanos, long toNanos) {
        boolean mayHaveSlept = toNanos - fromNanos >= MIN_STALL_NANOS;
        long awakeNanos = mayHaveSlept ? resumedNanos.getAsLong() : LONG_AGO;
        return Math.min(toNanos, Math.max(fromNanos, Math.max(startedNanos, awakeNanos)));
    }

    private Stall stall(int partition, long fromNanos, long toNanos, boolean hasEnded) {
        return new Stall(partition, wallClock.apply(fromNanos), Duration.ofNanos(toNanos - fromNanos), hasEnded);
    }

    private Lane laneOf(int partition) {
        while (lanes.size() <= partition) {
            lanes.add(new Lane(lanes.size()));
        }

        return lanes.get(partition);
    }

    private List<Lane> lanesAndAll() {
        List<Lane> both = new ArrayList<>(lanes);
        both.addFirst(all);
        return both;
    }

    /** The acknowledgements of one partition, or of all partitions together. */
    private final class Lane {
        private final int partition;
        private long lastAckNanos = LONG_AGO;
        private long newestAckedSendNanos = LONG_AGO;

        /** When the oldest record was sent that has failed since the last acknowledgement. */
        private long failedNanos = NEVER;

        private long lastFailureNanos;
        private long spanStartNanos = NEVER;

        // This is the latest silence that could contain a stall, and the part of it in which a record has waited.
        private long silentFromNanos;
        private long silentToNanos;
        private long waitedFromNanos;
        private Stall stall;

        private long longestNanos = -1;
        private Stall longest;

        Lane(int partition) {
            this.partition = partition;
        }

        void acknowledged(long sentNanos, long nowNanos) {
            if (lastAckNanos == LONG_AGO || nowNanos - lastAckNanos >= MIN_STALL_NANOS) {
                endSpan();
                silentFromNanos = lastAckNanos;
                silentToNanos = nowNanos;
                waitedFromNanos = nowNanos;
                stall = null;
            }

            // With several clients, the record that has waited longest needn't be the first to be acknowledged.
            long waitingNanos = Math.min(sentNanos, failedNanos);
            if (Math.max(waitingNanos, silentFromNanos) < waitedFromNanos) {
                waitedFromNanos = Math.max(waitingNanos, silentFromNanos);
                measureSilence();
            }

            noteLength(Math.max(waitingNanos, lastAckNanos), nowNanos);
            spanStartNanos = Math.min(spanStartNanos, nowNanos);
            lastAckNanos = Math.max(lastAckNanos, nowNanos);
            newestAckedSendNanos = Math.max(newestAckedSendNanos, sentNanos);
            failedNanos = NEVER;
        }

        void failed(long sentNanos, long nowNanos) {
            failedNanos = Math.min(failedNanos, sentNanos);
            lastFailureNanos = nowNanos;
        }

        private void measureSilence() {
            long fromNanos = counted(waitedFromNanos, silentToNanos);
            noteLength(fromNanos, silentToNanos);
            if (silentToNanos - fromNanos >= MIN_STALL_NANOS) {
                if (stall != null) {
                    stalls.remove(stall);
                }

                stall = stall(partition, fromNanos, silentToNanos, true);
                stalls.add(stall);
            }
        }

        private void noteLength(long fromNanos, long toNanos) {
            if (toNanos - fromNanos > longestNanos && toNanos - counted(fromNanos, toNanos) > longestNanos) {
                longest = stall(partition, counted(fromNanos, toNanos), toNanos, true);
                longestNanos = longest.length().toNanos();
            }
        }

        void noteOpenWait(List<Stall> waiting) {
            waiting.stream()
                    .filter(open ->
                            open.partition() == partition && open.length().toNanos() > longestNanos)
                    .forEach(open -> longest = open);
        }

        void endSpan() {
            if (partition >= 0 && spanStartNanos != NEVER) {
                long firstMs = NANOSECONDS.toMillis(spanStartNanos - intervalStartNanos);
                spans.add(
                        new Coverage.Span(partition, firstMs, NANOSECONDS.toMillis(lastAckNanos - intervalStartNanos)));
            }

            spanStartNanos = NEVER;
        }
    }
}
