package scripts.lib.analysis.outage;

import java.time.Instant;
import java.util.List;

/**
 * The times at which partitions recovered from a fault. A partition can stall several times during one outage, so
 * neither its first stall nor its longest one marks the recovery. A time is {@code NEVER} if its stall hasn't ended.
 *
 * @param firstMicros when the first partition resumed
 * @param lastMicros when the last stall of any partition ended
 */
record Recovery(long firstMicros, long lastMicros) {
    /** Stands for a fault without stalls. Neither time exists. */
    private static final Recovery NONE = new Recovery(OutageStream.NEVER, OutageStream.NEVER);

    /** Returns the recovery of a partition whose last stall ends at the given time. */
    static Recovery at(long micros) {
        return new Recovery(micros, micros);
    }

    static Recovery ofPartitions(List<Recovery> partitions) {
        return partitions.stream()
                .reduce((one, other) -> new Recovery(
                        Math.min(one.firstMicros, other.firstMicros), Math.max(one.lastMicros, other.lastMicros)))
                .orElse(NONE);
    }

    static long endMicros(SendTimes.Wait stall) {
        return stall.ended() ? stall.to() : OutageStream.NEVER;
    }

    Recovery later(Recovery other) {
        return new Recovery(Math.max(firstMicros, other.firstMicros), Math.max(lastMicros, other.lastMicros));
    }

    /** Returns null if no partition stalled, or none has resumed. */
    Instant first() {
        return OutageStream.instant(firstMicros);
    }

    /** Returns null if no partition stalled, or one is still stalled. */
    Instant last() {
        return OutageStream.instant(lastMicros);
    }
}
