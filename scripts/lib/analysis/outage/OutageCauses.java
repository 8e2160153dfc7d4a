package scripts.lib.analysis.outage;

import java.util.*;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.faults.timeline.InjectedFault;

/** Decides which wait belongs to which fault. */
final class OutageCauses {
    private static final long NEVER = OutageStream.NEVER;
    private static final long NOTICEABLE = OutageWaits.NOTICEABLE;
    private static final long LATE = OutageWaits.LATE;
    /**
     * A wait that begins this soon after a fault, or after its node is back, is taken for its effect where nobody saw
     * when all was in sync: a client's request.timeout.ms, a follower's replica.lag.time.max.ms.
     */
    private static final long AFTERMATH = 30_000_000;

    /** A partition that still responds this long after a fault isn't just completing requests that were in flight. */
    private static final long IN_FLIGHT_MICROS = 3_000_000;

    private final OutageMoments moments;
    private final Map<InjectedFault, Windows> windows = new HashMap<>();

    OutageCauses(OutageMoments moments) {
        this.moments = moments;
    }

    /** Returns the waits that lasted at a fault, and the first short one after it: it shows that the client went on. */
    static SendTimes.Waits notBegunBy(InjectedFault fault, SendTimes.Waits all) {
        Optional<SendTimes.Wait> next = all.after(fault.at())
                .filter(wait -> wait.from() > fault.at() && wait.length() < NOTICEABLE)
                .findFirst();
        List<SendTimes.Wait> lasting = all.after(fault.at())
                .takeWhile(wait -> wait.from() <= fault.at())
                .toList();
        SendTimes.Waits waits = lasting::stream;
        return waits.and(next);
    }

    /**
     * Returns a partition's wait because of a fault: the longest of those connected with it from the fault on. One from
     * when its node was back counts only where nothing waited noticeably at first.
     */
    Optional<SendTimes.Wait> waitOf(InjectedFault fault, TopicPartition partition, SendTimes.Waits all) {
        ToLongFunction<SendTimes.Wait> length = wait -> wait.to() - Math.max(wait.from(), fault.at());
        Predicate<SendTimes.Wait> preferred =
                wait -> !wait.ended() || isFirst(fault, wait.from()) && length.applyAsLong(wait) >= NOTICEABLE;
        return connected(fault, partition, all)
                .max(Comparator.comparing(preferred::test).thenComparingLong(length));
    }

    /**
     * Returns the noticeable stalls that make up a partition's outage, in chronological order. Stalls that the node's
     * return causes are left out, because the partition had recovered before them.
     */
    List<SendTimes.Wait> outageStalls(InjectedFault fault, TopicPartition partition, SendTimes.Waits all) {
        return connected(fault, partition, all)
                .filter(wait -> wait.to() - Math.max(wait.from(), fault.at()) >= NOTICEABLE)
                .filter(wait -> isFirst(fault, wait.from()) && !isCausedByReturn(fault, partition, wait))
                .toList();
    }

    private boolean isCausedByReturn(InjectedFault fault, TopicPartition partition, SendTimes.Wait wait) {
        Long restored = moments.restored(fault);
        return restored != null
                && wait.from() >= Math.max(restored, windowsOf(fault).ledMicros)
                && wait.previous() - fault.at() > IN_FLIGHT_MICROS
                && !moments.isLost(fault, partition, wait.from());
    }

    /** Returns whether a stall started after the failover, and after a response from the new leader. */
    boolean startsAfterResuming(InjectedFault fault, SendTimes.Wait wait) {
        Windows windows = windowsOf(fault);
        return wait.from() > windows.firstEnds && wait.previous() >= windows.ledMicros - LATE;
    }

    /** Returns the waits of some length that no fault explains. */
    List<SendTimes.Wait> unexplained(TopicPartition partition, SendTimes.Waits all, long least) {
        Set<SendTimes.Wait> left = new LinkedHashSet<>();
        all.stream().filter(wait -> wait.length() >= least).forEach(left::add);
        moments.faults.forEach(fault -> connected(fault, partition, all).forEach(left::remove));
        return List.copyOf(left);
    }

    /** Returns whether a wait that began then came from the fault itself, and not from the return of its node. */
    boolean isFirst(InjectedFault fault, long from) {
        return from <= windowsOf(fault).lateEnds;
    }

    /**
     * Returns the waits of a partition that are connected with a fault. They last at the fault; or begin in one of its
     * windows, and are the first after it and begin before the next, or have this as the last fault before them. So
     * neither the next fault's wait is taken for this one's, unless this one's had not ended, nor a later one that has
     * nothing to do with it.
     */
    Stream<SendTimes.Wait> connected(InjectedFault fault, TopicPartition partition, SendTimes.Waits waits) {
        SendTimes.Waits all = moments.concerns(fault, partition) ? waits : notBegunBy(fault, waits);
        Windows windows = windowsOf(fault);
        SendTimes.Wait first = firstAfter(fault.at(), all);
        SendTimes.Wait late = firstAfter(windows.firstEnds, all);
        long next = moments.beforeNextCause(fault, partition);
        long soon = Math.min(next, fault.at() + AFTERMATH);
        Predicate<SendTimes.Wait> isInWindow =
                wait -> windows.have(wait) || wait.equals(late) && windows.haveLate(wait);
        Predicate<SendTimes.Wait> isEffect = wait -> isInWindow.test(wait) && wait.to() <= next;
        Predicate<SendTimes.Wait> isOwn = wait -> wait.to() <= next || next - wait.from() >= NOTICEABLE;
        Predicate<SendTimes.Wait> isFirst = wait -> wait.equals(first)
                && isOwn.test(wait)
                && (wait.from() <= soon && windows.haveLate(wait) || isInWindow.test(wait) && wait.from() <= next);
        Predicate<SendTimes.Wait> precedesFailover = wait -> wait.from() < windows.ledMicros && isOwn.test(wait);
        long lastBegin = first == null ? fault.at() : Math.max(first.from(), Math.min(next, windows.end(late)));
        return all.after(fault.at())
                .takeWhile(wait -> wait.from() <= lastBegin)
                .filter(isFirst.or(isEffect).or(precedesFailover).or(wait -> wait.from() <= fault.at()));
    }

    private static SendTimes.Wait firstAfter(long at, SendTimes.Waits all) {
        return all.after(at).filter(wait -> wait.from() > at).findFirst().orElse(null);
    }

    /**
     * When a wait may begin that belongs to a fault: until the others lead, or, if it is the first after that, since a
     * client may be late to notice, half a minute later; and from when its node is back until it is in sync. What comes
     * between is not its cost.
     *
     * @param ledMicros when every partition had a leader again, or the time of the fault if that wasn't observed
     */
    private record Windows(long ledMicros, long firstEnds, long lateEnds, long backFrom, long backEnds) {
        boolean have(SendTimes.Wait wait) {
            return wait.from() <= firstEnds || wait.from() >= backFrom && wait.from() <= backEnds;
        }

        boolean haveLate(SendTimes.Wait wait) {
            return wait.from() <= lateEnds;
        }

        /** Returns until when a wait may begin that they have. @param late the first after the others lead, or null */
        long end(SendTimes.Wait late) {
            long first = late == null ? firstEnds : Math.max(firstEnds, late.from());
            return backFrom == NEVER ? first : Math.max(first, backEnds);
        }
    }

    private Windows windowsOf(InjectedFault fault) {
        return windows.computeIfAbsent(fault, this::findWindows);
    }

    /** Where a moment was not seen, a window lasts for half a minute. */
    private Windows findWindows(InjectedFault fault) {
        Long inSync = moments.inSync(fault);
        Long restored = moments.restored(fault);
        if (fault.isSlowness()) {
            long end = restored == null ? NEVER : restored + LATE;
            return new Windows(fault.at(), end, end, NEVER, NEVER);
        }
        Long led = moments.ledEverywhere(fault, moments.beforeNext(fault.at() + 1));
        long first = led == null ? fault.at() + AFTERMATH : led + LATE;
        long ledMicros = led == null ? fault.at() : led;
        long late = ledMicros + AFTERMATH;
        if (inSync != null) {
            long from = restored == null ? inSync - AFTERMATH : restored;
            long all = inSync + LATE;
            return new Windows(ledMicros, Math.min(first, all), Math.min(late, all), from, all);
        }
        return restored == null
                ? new Windows(ledMicros, first, late, NEVER, NEVER)
                : new Windows(ledMicros, first, late, restored, restored + AFTERMATH);
    }
}
