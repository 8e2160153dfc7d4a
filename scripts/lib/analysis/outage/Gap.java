package scripts.lib.analysis.outage;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.*;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.core.events.Event;
import scripts.lib.core.events.EventFields;
import scripts.lib.core.observer.StallDiagnosis;

/**
 * A time in which records waited: a producer's for an acknowledgement, or a consumer group's to be processed. One that
 * has not ended lasts at least that long.
 *
 * @param of the partition; one of number -1 stands for all partitions
 * @param measuredMs the same by the producer's own clock ({@code stall}), if it reported it
 */
public record Gap(TopicPartition of, Instant from, Instant to, boolean ended, Phases phases, Double measuredMs) {
    public static final long MIN_NOTICEABLE_MICROS = StallDiagnosis.MIN_STALL_MS * 1_000;

    static final TopicPartition ALL = new TopicPartition("", -1);

    /** A stall that was estimated from a load test's intervals may have been of any partitions. */
    static final TopicPartition UNKNOWN = new TopicPartition("", -2);

    boolean isOfAll() {
        return of.partition() == ALL.partition();
    }

    public String name() {
        if (of.equals(UNKNOWN)) {
            return "unknown";
        }
        return isOfAll() ? "all" : of.toString();
    }

    public double ms() {
        return ChronoUnit.MICROS.between(from, to) / 1e3;
    }

    /** Reads what {@link #fields()} writes. @param otherwise when it began, where that is absent */
    public static Gap of(Event gap, long otherwise) {
        long from = gap.has("from") ? gap.time("from") : otherwise;
        long to = from + Math.round(gap.number("ms") * 1000);
        Map<Phase, Double> phases = new EnumMap<>(Phase.class);
        for (Phase phase : Phase.values()) {
            if (gap.has(phase + "Ms")) phases.put(phase, gap.number(phase + "Ms"));
        }
        Double measured = gap.has("measuredMs") ? (Double) gap.number("measuredMs") : null;
        boolean ended = !gap.denies("ended");
        return new Gap(gap.partition(), Event.instant(from), Event.instant(to), ended, new Phases(phases), measured);
    }

    /** Returns the gap as a field of the event {@code outage}, or as the event {@code wait}. */
    public EventFields fields() {
        EventFields fields = new EventFields()
                .with("topic", of.topic())
                .with("partition", of.partition())
                .with("from", from.toString())
                .with("ms", ms())
                .with("ended", ended);
        phases.ms.forEach((phase, ms) -> fields.with(phase + "Ms", ms));
        return measuredMs == null ? fields : fields.with("measuredMs", measuredMs);
    }

    /** The parts of a gap, in their order; OPEN is the rest of one that has not ended. */
    public enum Phase {
        BEFORE,
        QUORUM,
        ELECT,
        LEAD,
        COMMIT,
        OWNER,
        ACK,
        RECORD,
        OPEN;

        static final List<Phase> OF_PRODUCERS = List.of(BEFORE, QUORUM, ELECT, LEAD, ACK, OPEN);
        static final List<Phase> OF_CONSUMERS = List.of(BEFORE, LEAD, COMMIT, OWNER, RECORD, OPEN);

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** The milliseconds of each phase that there was. */
    public record Phases(Map<Phase, Double> ms) {
        public double sum() {
            return ms.values().stream().mapToDouble(Double::doubleValue).sum();
        }
    }
}
