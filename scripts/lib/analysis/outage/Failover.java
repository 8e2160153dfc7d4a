package scripts.lib.analysis.outage;

import static scripts.lib.analysis.outage.Moment.LAG_MICROS;
import static scripts.lib.analysis.outage.Wait.MIN_STALL_MICROS;
import static scripts.lib.faults.timeline.FaultTimeline.NEVER;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Decides which waits belong to a fault, from the times at which the cluster recovered. */
record Failover(FaultStep step, Replication.Recovery recovery) {
    /** A node's failure shows within this time. Until then, a partition may still complete earlier requests. */
    static final long ONSET_MICROS = 3_000_000;

    /** This is a client's request.timeout.ms, and a follower's replica.lag.time.max.ms. */
    private static final long AFTERMATH_MICROS = 30_000_000;

    /**
     * The waits of one partition that belong to the fault, each in chronological order.
     *
     * @param during began before the failover was known to be over
     * @param late the first stall soon afterwards, because a client can be slow to notice
     * @param atReturn began between the return of the nodes and their recovery, or repeated the late stall before that
     */
    record Waits(Track track, List<Wait> during, Optional<Wait> late, List<Wait> atReturn) {
        Stream<Wait> all() {
            return Stream.concat(untilReturn(), atReturn.stream());
        }

        Stream<Wait> untilReturn() {
            return Stream.concat(during.stream(), late.stream());
        }
    }

    /** Returns the latest time at which the failover can have ended. A slowdown lasts until it is reverted. */
    long latestEnd() {
        if (step.first().isSlowness()) {
            return plus(step.restored(), LAG_MICROS);
        }

        Moment led = recovery.led();
        return led.isSeen()
                ? Math.max(led.by(), step.lastAt()) + LAG_MICROS
                : Math.max(led.notBefore(), step.lastAt()) + AFTERMATH_MICROS;
    }

    /** Returns until when a stall that begins is certainly part of the failover. */
    long earliestEnd() {
        long end = Math.max(recovery.led().notBefore() + LAG_MICROS, step.lastAt() + ONSET_MICROS);
        return step.first().isSlowness() ? latestEnd() : Math.min(end, latestEnd());
    }

    private long inSyncBy() {
        return plus(Math.max(step.at(), recovery.inSync().by()), LAG_MICROS);
    }

    private long returnStart() {
        return step.restored() == NEVER ? plus(inSyncBy(), -AFTERMATH_MICROS) : step.restored();
    }

    /** Returns until when the return of the nodes can cause a stall, or Long.MIN_VALUE if they didn't return. */
    long returnEnd() {
        long limit = plus(Math.max(returnStart(), recovery.inSync().notBefore()), AFTERMATH_MICROS);
        return returnStart() == NEVER ? Long.MIN_VALUE : Math.min(inSyncBy(), limit);
    }

    /** Returns until when a stall can begin. If the next fault follows at once, both share their stalls. */
    long lastStart() {
        Moment led = recovery.led();
        long distance = step.next() - step.lastAt();
        long shared = distance < MIN_STALL_MICROS ? Math.min(led.by(), step.lastAt() + ONSET_MICROS) : step.next();
        return distance < ONSET_MICROS ? Math.max(step.next(), Math.max(shared, led.notBefore())) : step.next();
    }

    /**
     * @param isAffected false if the partition needs none of the failed nodes, so that only a wait in progress counts
     */
    Waits waitsOf(Track track, boolean isAffected) {
        long end = isAffected ? latestEnd() : step.lastAt();
        long lateUntil = Math.min(plus(end, AFTERMATH_MICROS), inSyncBy());
        long returnFrom = returnStart();
        long returnUntil = returnEnd();
        long aftermathEnd = Math.max(lateUntil, returnUntil);
        boolean hasAftermath = isAffected && !step.first().isSlowness();
        long lastStart = Math.min(lastStart(), hasAftermath ? Math.max(end, aftermathEnd) : end);

        List<Wait> during = new ArrayList<>();
        Optional<Wait> late = Optional.empty();
        List<Wait> atReturn = new ArrayList<>();
        for (Wait wait : track.after(step.at())) {
            // A record that was sent just before the next fault has waited for that one.
            boolean waitsForNext = wait.to() > lastStart() && lastStart() - wait.from() < MIN_STALL_MICROS;
            if (wait.from() > lastStart || (waitsForNext && wait.from() > step.lastAt())) {
                break;
            }

            if (wait.from() <= end) {
                during.add(wait);
            } else if (late.isEmpty()
                    && wait.isStall()
                    && wait.from() <= lateUntil
                    && followsClosely(wait, during, track)) {
                late = Optional.of(wait);
            } else if (wait.from() >= returnFrom && wait.from() <= returnUntil) {
                atReturn.add(wait);
            } else if (late.isPresent() && repeats(wait, atReturn.isEmpty() ? late.get() : atReturn.getLast())) {
                atReturn.add(wait);
            }
        }

        return new Waits(track, during, late, atReturn);
    }

    /** A client that still uses the failed node stalls again as soon as its previous attempt has timed out. */
    private boolean repeats(Wait wait, Wait previous) {
        return wait.isStall() && wait.from() < step.restored() && wait.from() - previous.to() <= MIN_STALL_MICROS * 2;
    }

    private boolean followsClosely(Wait wait, List<Wait> earlier, Track track) {
        long recovered = earlier.isEmpty()
                ? latestEnd()
                : Math.max(latestEnd(), earlier.getLast().to());
        return wait.from() - recovered <= ONSET_MICROS || !hasResumed(track, wait);
    }

    /** Returns true if the partition made progress between the failover and the wait. */
    boolean hasResumed(Track track, Wait wait) {
        return track.progress.hasAny(latestEnd() - 2 * LAG_MICROS, wait.from() + 1);
    }

    /** Returns the wait that lasted longest after the fault. One that hasn't ended may be the longest. */
    Optional<Wait> longest(Waits waits) {
        return waits.all()
                .max(Comparator.comparing((Wait wait) -> !wait.ended() && wait.isStall())
                        .thenComparingLong(wait -> wait.to() - Math.max(wait.from(), step.at())));
    }

    private static long plus(long time, long micros) {
        return time == NEVER ? NEVER : time + micros;
    }
}
