package scripts.lib.clients.group;

import java.util.*;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.core.events.Event;

/** What a member of a consumer group did, or what became of it. Times are microseconds. */
public sealed interface GroupEvent {
    /** Returns when it happened, which is before it was reported. */
    long at();

    /** Returns when it was reported. */
    long reported();

    /**
     * A member has processed consecutive records of a partition.
     *
     * @param sent the timestamp of the first one
     * @param at when that was processed
     */
    record Processed(TopicPartition partition, Offsets offsets, long sent, long at, long reported)
            implements GroupEvent {
        /** A member reports records about 50 ms after the first one; one that does so later was frozen meanwhile. */
        private static final long LONGEST = 100_000;

        /** Returns until when it processed them. */
        public long until() {
            return Math.max(at, Math.min(reported, at + LONGEST));
        }
    }

    /** @param epoch of the leader that has appended them: another one may give offsets anew; -1: unknown */
    record Offsets(long first, long last, long epoch) {}

    /** A member has come or gone, or owns other partitions than before. */
    record Change(String member, State state, Set<Integer> partitions, long reported) implements GroupEvent {
        @Override
        public long at() {
            return reported;
        }
    }

    enum State {
        START,
        ASSIGNMENT,
        END,
        KILLED
    }

    /** A commit that was late, or the first to be answered after one that was not. */
    record Commit(String member, long from, boolean answered, long reported) implements GroupEvent {
        @Override
        public long at() {
            return reported;
        }
    }

    Map<String, State> STATES = Map.of("start", State.START, "end", State.END, "killed", State.KILLED);

    /** Reads an event; empty where it changes nothing: a frozen member keeps its partitions until others get them. */
    static Optional<GroupEvent> of(Event event) {
        return switch (event.type()) {
            case "processed" -> Optional.of(processed(event));
            case "assignment" -> Optional.of(change(event, State.ASSIGNMENT, Set.copyOf(event.ids("partitions"))));
            case "member" ->
                Optional.ofNullable(STATES.get(event.text("state"))).map(state -> change(event, state, Set.of()));
            case "commit" -> Optional.of(commit(event));
            default -> Optional.empty();
        };
    }

    private static Processed processed(Event event) {
        long last = event.whole("offset");
        Offsets offsets = new Offsets(last - event.whole("records") + 1, last, event.whole("epoch", -1));
        return new Processed(event.partition(), offsets, event.time("sent"), event.time("from"), event.time());
    }

    private static Change change(Event event, State state, Set<Integer> partitions) {
        return new Change(event.text("member"), state, partitions, event.time());
    }

    private static Commit commit(Event event) {
        long at = event.time();
        long from = at - Math.round(event.number("ms") * 1000);
        return new Commit(event.text("member"), from, !event.text("outcome").equals("unknown"), at);
    }
}
