package scripts.lib.analysis.outage;

import static scripts.lib.faults.timeline.FaultTimeline.NEVER;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import scripts.lib.core.parsed.RunEvent;
import scripts.lib.core.parsed.RunEvent.Isr;

/** Tells from the {@code isr} events when the cluster recovered. They count the partitions, but don't name them. */
final class IsrCounts {
    /**
     * @param fencedAfter no partition can have recovered before this time
     * @param affected how many partitions are known to have needed the failed nodes
     */
    record Failover(Moment led, long fencedAfter, int affected) {}

    private final Sightings sightings;
    private final List<Isr> states;

    IsrCounts(Sightings sightings) {
        this.sightings = sightings;
        states = sightings.isrs;
    }

    /** Returns when the failed nodes were fenced, and no more partitions were unwritable than before. */
    Failover failover(FaultStep step) {
        if (step.first().isSlowness()) {
            return new Failover(Moment.NEEDLESS, Long.MIN_VALUE, 0);
        }

        Optional<Isr> before = TimeIndex.lastUntil(states, step.at(), Isr::at);
        RunEvent.Replicas usual = before.map(Isr::listed).orElse(new RunEvent.Replicas(0, 0, 0, 0, 0, 0));
        Isr previous = before.orElse(null);
        long notBefore = Long.MIN_VALUE;
        long fencedAfter = NEVER;
        int affected = 0;
        for (Isr seen : TimeIndex.between(states, step.lastAt(), step.nextOnSameNodes(), Isr::at)) {
            boolean isBlocked = seen.listed().unwritable() > usual.unwritable();
            boolean wasBlocked = previous != null && previous.listed().unwritable() > usual.unwritable();
            boolean isFenced = isFenced(step, seen);
            if (wasBlocked || (isFenced && previous != null && !isFenced(step, previous))) {
                notBefore = Math.max(notBefore, sightings.previousLook(seen));
            }

            fencedAfter = isFenced ? Math.min(fencedAfter, notBefore) : fencedAfter;
            affected = Math.max(affected, seen.listed().underReplicated() - usual.underReplicated());
            if (seen.listed().partitions() >= usual.partitions() && !isBlocked && (isFenced || isBack(step, seen))) {
                long by = isFenced || wasBlocked ? seen.at() : Math.min(seen.at(), resumedAt(step));
                return new Failover(new Moment(notBefore, by), Math.min(fencedAfter, notBefore), affected);
            }

            boolean isDown =
                    seen.at() < step.restored() && !seen.members().answering().containsAll(step.followers());
            notBefore = isBlocked || isDown ? seen.at() : notBefore;
            previous = seen;
        }

        boolean isCalm = previous != null
                && notBefore < resumedAt(step)
                && previous.listed().unwritable() <= usual.unwritable();
        return new Failover(
                new Moment(notBefore, isCalm ? resumedAt(step) : NEVER), Math.min(fencedAfter, notBefore), affected);
    }

    /** Returns when the nodes served again without a restart, or {@code NEVER}. */
    private static long resumedAt(FaultStep step) {
        return step.first().endsProcess() ? NEVER : step.restored();
    }

    private static boolean isFenced(FaultStep step, Isr seen) {
        Set<Integer> brokers = seen.members().brokers();
        boolean isNamed = !brokers.isEmpty() && !step.nodes().isEmpty();
        return isNamed
                ? Collections.disjoint(brokers, step.nodes())
                : seen.listed().underReplicated() > 0;
    }

    /** Right after a kill, the ISRs still list a node that hasn't started again. */
    private static boolean isBack(FaultStep step, Isr seen) {
        long backAt = Math.min(step.restored(), step.lastAt() + PartitionLeaders.MAX_REJOIN_MICROS);
        return seen.at() > (step.first().endsProcess() ? backAt : step.restored())
                && seen.members().answering().containsAll(step.followers());
    }

    /** Returns when no partition was under-replicated again. */
    Moment inSync(FaultStep step) {
        Set<Integer> usualBrokers = TimeIndex.lastUntil(states, step.at(), Isr::at)
                .map(before -> before.members().brokers())
                .orElse(sightings.brokers);
        Isr lastOut = null;
        long neverLeft = NEVER;
        long notBefore = Long.MIN_VALUE;
        for (Isr seen : TimeIndex.between(states, step.lastAt(), step.nextOnSameNodes(), Isr::at)) {
            Set<Integer> brokers = seen.members().brokers();
            boolean isListed = brokers.isEmpty() || brokers.containsAll(step.followers());
            if (seen.at() >= step.next() && lastOut == null && neverLeft != NEVER) {
                break;
            } else if (seen.listed().underReplicated() > 0) {
                // The missing replicas may belong to another fault.
                boolean isOwn = !isListed || (seen.at() < step.next() && brokers.containsAll(usualBrokers));
                notBefore = isOwn ? seen.at() : notBefore;
                lastOut = seen;
            } else if (lastOut == null && isListed && isBack(step, seen)) {
                // A paused node can still be fenced just after it has resumed.
                neverLeft = Math.min(neverLeft, seen.at());
            } else if (lastOut != null
                    && isListed
                    && seen.listed().partitions() >= lastOut.listed().partitions()) {
                boolean isOwn = notBefore == lastOut.at() && seen.at() < step.next();
                return new Moment(isOwn ? Math.max(notBefore, sightings.previousLook(seen)) : notBefore, seen.at());
            }
        }

        return new Moment(notBefore, lastOut == null ? neverLeft : NEVER);
    }
}
