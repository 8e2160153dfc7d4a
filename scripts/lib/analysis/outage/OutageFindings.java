package scripts.lib.analysis.outage;

import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import scripts.lib.analysis.events.Doubt;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.events.EventFields;

/**
 * What an event stream says about outages.
 *
 * @param availability null when no producer is in the stream
 * @param unattributed the gaps that no fault explains, the longest first
 * @param stalls those of consumers that no fault explains, the longest first
 * @param betweenFaults the longest stall of a writer or a consumer that no fault explains
 * @param slowestRecord the longest time that one record waited for its acknowledgement or its consumer
 * @param doubts why the events may hide something
 * @param hasClientFaults whether the lab injected a fault into a group member or a request while a writer was sending
 */
public record OutageFindings(
        List<Outage> outages,
        Availability availability,
        List<Gap> unattributed,
        List<Stall> stalls,
        Range betweenFaults,
        Range slowestRecord,
        Set<Doubt> doubts,
        boolean hasClientFaults,
        AbandonedRecords abandoned) {
    /** How many gaps without a fault are an event each. */
    private static final int MOST_WAITS = 100;

    /** Returns whether a consumer group worked when there was a fault. */
    public boolean haveConsumers() {
        return outages.stream()
                .flatMap(outage -> outage.consumers().stream())
                .anyMatch(group -> !group.partitions().isEmpty());
    }

    /** Returns the longest stall of a consumer group that no fault of a node explains, or 0. */
    public double longestGroupStallMs() {
        return stalls.isEmpty() ? 0 : stalls.getFirst().gap().ms();
    }

    /** Takes an event's type, and names and values in turn. */
    public interface Emitter {
        void emit(String type, Object... fields);
    }

    /** Emits each outage, the availability, and the longest gaps and stalls without a fault. */
    public void emitTo(Emitter events) {
        outages.forEach(outage -> events.emit("outage", outage.fields().toArray()));
        if (availability != null) events.emit("availability", availability.fields());
        Stream.concat(
                        unattributed.stream().limit(MOST_WAITS).map(Gap::fields),
                        stalls.stream().limit(MOST_WAITS).map(Stall::fields))
                .forEach(wait -> events.emit("wait", wait.toArray()));
    }

    /** A consumer group's stall that no fault of a node explains: a member may have been killed, or slow. */
    record Stall(String group, Gap gap) {
        private EventFields fields() {
            return gap.fields().with("group", group);
        }
    }

    /** From the producer's first to its last sign of life; the pauses between two producers do not count. */
    record Observed(Instant from, Instant to, double ms) {}

    /**
     * How much of the observed time a producer had to wait.
     *
     * @param share of time times partitions
     * @param nothingShare of the time in which no partition acknowledged anything
     */
    record Availability(
            Observed observed, int partitions, double share, double nothingShare, String worst, double worstShare) {
        private Object[] fields() {
            return new EventFields()
                    .with("from", observed.from.toString())
                    .with("to", observed.to.toString())
                    .with("observedMs", observed.ms)
                    .with("partitions", partitions)
                    .with("share", share)
                    .with("nothingShare", nothingShare)
                    .with("worst", worst)
                    .with("worstShare", worstShare)
                    .toArray();
        }

        String sentence(Messages words) {
            double seconds = observed.ms / 1e3;
            return words.text(
                    "outages.availability", share * 100, worst, worstShare * 100, nothingShare * 100, seconds);
        }
    }
}
