package scripts.lib.analysis.outage;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.core.events.Event;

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

    /** Returns the producer's recovery from all faults of one step. */
    static Recovery ofWrites(
            List<OutageStream.Fault> step, Map<TopicPartition, SendTimes.Waits> waitsByPartition, OutageCauses causes) {
        List<Recovery> partitions = new ArrayList<>();
        waitsByPartition.forEach((partition, waits) -> step.stream()
                .flatMap(fault -> ofStalls(fault, causes.outageStalls(fault, partition, waits), causes).stream())
                .reduce(Recovery::later)
                .ifPresent(partitions::add));

        return ofPartitions(partitions);
    }

    /**
     * Reads the producer's recovery from an {@code outage} event. A stored event can claim a recovery in the middle of
     * a stall that started before the failover. In that case, the times come from the event's gaps instead.
     */
    static Recovery ofStored(Event outage) {
        Recovery stored = new Recovery(storedMicros(outage, "firstAckMs"), storedMicros(outage, "lastAckMs"));
        if (!outage.has("ledMs")) {
            return stored;
        }

        long faultMicros = outage.time("at");
        long ledMicros = storedMicros(outage, "ledMs");
        List<Recovery> partitions = new ArrayList<>();
        for (Event fields : outage.objects("partitions")) {
            Gap gap = Gap.of(fields, faultMicros);
            long fromMicros = Math.max(Event.micros(gap.from()), faultMicros);
            long toMicros = Event.micros(gap.to());
            if (fromMicros < ledMicros && toMicros - fromMicros >= OutageWaits.NOTICEABLE) {
                partitions.add(at(gap.ended() ? toMicros : OutageStream.NEVER));
            }
        }

        boolean isContradicted = partitions.stream().anyMatch(partition -> partition.lastMicros > stored.lastMicros);
        return isContradicted ? ofPartitions(partitions) : stored;
    }

    private static long storedMicros(Event outage, String field) {
        Instant time = Outage.after(outage, field);
        return time == null ? OutageStream.NEVER : Event.micros(time);
    }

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

    /** A further stall after the partition has resumed under its new leader delays only the last time. */
    private static Optional<Recovery> ofStalls(
            OutageStream.Fault fault, List<SendTimes.Wait> stalls, OutageCauses causes) {
        if (stalls.isEmpty()) {
            return Optional.empty();
        }

        long resumedMicros = endMicros(stalls.get(0));
        long lastMicros = resumedMicros;
        for (SendTimes.Wait stall : stalls) {
            lastMicros = Math.max(lastMicros, endMicros(stall));
            if (!causes.startsAfterResuming(fault, stall)) {
                resumedMicros = lastMicros;
            }
        }
        return Optional.of(new Recovery(resumedMicros, lastMicros));
    }

    static long endMicros(SendTimes.Wait stall) {
        return stall.ended() ? stall.to() : OutageStream.NEVER;
    }

    private Recovery later(Recovery other) {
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
