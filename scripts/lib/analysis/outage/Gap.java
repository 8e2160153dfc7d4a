package scripts.lib.analysis.outage;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.*;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.core.events.EventFields;

/**
 * A time in which records waited: a producer's for an acknowledgement, or a consumer group's to be processed. One that
 * has not ended lasts at least that long.
 *
 * @param of the partition; one of number -1 stands for all partitions
 */
public record Gap(TopicPartition of, Instant from, Instant to, boolean ended, Phases phases) {
    static final TopicPartition ALL = new TopicPartition("", -1);

    /** A load test doesn't know the partition of a record that is still waiting. */
    public static final TopicPartition UNKNOWN = new TopicPartition("", -2);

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

    /** Returns the gap as a field of the event {@code outage}, or as the event {@code wait}. */
    public EventFields fields() {
        EventFields fields = new EventFields()
                .with("topic", of.topic())
                .with("partition", of.partition())
                .with("from", from.toString())
                .with("ms", ms())
                .with("ended", ended);
        phases.ms.forEach((phase, ms) -> fields.with(phase + "Ms", ms));
        return fields;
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
