package scripts.lib.core.parsed;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.core.events.Event;

/** An event from a member of a consumer group: processed records, a membership change, or a slow offset commit. */
public sealed interface GroupEvent {
    /** Maps the {@code state} field of a {@code member} event to a state. The history ignores all other values. */
    Map<String, State> STATES = Map.of("start", State.START, "end", State.END, "killed", State.KILLED);

    /** Returns the event's timestamp. The member may have reported it later. */
    long timeMicros();

    /** Returns the timestamp of the event's report. */
    default long reportedMicros() {
        return timeMicros();
    }

    /**
     * A member processed consecutive records from one partition.
     *
     * @param sentMicros the timestamp of the first record
     * @param timeMicros the processing time of the first record
     */
    record Processed(TopicPartition partition, Offsets offsets, long sentMicros, long timeMicros, long reportedMicros)
            implements GroupEvent {
        /** A member reports records about 50 ms after the first one. A much later report means that it was paused. */
        private static final long MAX_REPORT_DELAY_MICROS = 100_000;

        /** Estimates when the member finished processing the records. */
        public long untilMicros() {
            return Math.max(timeMicros, Math.min(reportedMicros, timeMicros + MAX_REPORT_DELAY_MICROS));
        }
    }

    /**
     * An inclusive range of offsets.
     *
     * @param epoch the epoch of the leader that appended the records, or {@link #UNKNOWN_EPOCH}. After a truncation, a
     *     later leader can reuse the same offsets for different records.
     */
    record Offsets(long first, long last, long epoch) {
        public static final long UNKNOWN_EPOCH = -1;
    }

    /**
     * A member started or stopped, or its assignment changed.
     *
     * @param partitions all partitions that the member owns after the change
     */
    record Change(String member, State state, Set<Integer> partitions, long timeMicros) implements GroupEvent {}

    enum State {
        START,
        ASSIGNMENT,
        END,
        KILLED
    }

    /** A slow commit, or a later commit while the member still awaits a response after a slow one. */
    record Commit(String member, long startMicros, boolean hasResponse, long timeMicros) implements GroupEvent {}

    /**
     * Converts an event, or returns an empty result if it doesn't affect the group's history. For example, a paused
     * member keeps its partitions until the group assigns them to other members.
     */
    static Optional<GroupEvent> of(Event event) {
        return switch (event.type()) {
            case "processed" -> Optional.of(toProcessed(event));
            case "assignment" -> Optional.of(toChange(event, State.ASSIGNMENT, Set.copyOf(event.ids("partitions"))));
            case "member" ->
                Optional.ofNullable(STATES.get(event.text("state"))).map(state -> toChange(event, state, Set.of()));
            case "commit" -> Optional.of(toCommit(event));
            default -> Optional.empty();
        };
    }

    static Processed toProcessed(Event event) {
        long lastOffset = event.whole("offset");
        long firstOffset = lastOffset - event.whole("records") + 1;
        Offsets offsets = new Offsets(firstOffset, lastOffset, event.whole("epoch", Offsets.UNKNOWN_EPOCH));
        return new Processed(event.partition(), offsets, event.time("sent"), event.time("from"), event.time());
    }

    private static Change toChange(Event event, State state, Set<Integer> partitions) {
        return new Change(event.text("member"), state, partitions, event.time());
    }

    private static Commit toCommit(Event event) {
        long endMicros = event.time();
        long durationMicros = Math.round(event.number("ms") * 1000);
        String member = event.text("member");
        boolean hasResponse = !event.text("outcome").equals("unknown");
        return new Commit(member, endMicros - durationMicros, hasResponse, endMicros);
    }
}
