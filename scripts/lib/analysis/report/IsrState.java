package scripts.lib.analysis.report;

import java.time.Instant;
import scripts.lib.core.events.Event;

/** What an {@code isr} event says of all replicas at one moment. */
record IsrState(
        long inSync,
        long replicas,
        long underReplicated,
        long online,
        long partitions,
        long frozenSince,
        long brokers) {
    /**
     * Reads an event. Frozen metadata is of a moment of which watch-isr says more after a space; 0: it is not frozen.
     */
    static IsrState of(Event event) {
        return new IsrState(
                event.whole("inSync"),
                event.whole("replicas"),
                event.whole("underReplicated"),
                event.whole("online"),
                event.whole("partitions"),
                frozenSince(event),
                brokers(event));
    }

    private static long frozenSince(Event event) {
        return event.has("frozenSince")
                ? Event.micros(Instant.parse(event.text("frozenSince").split(" ")[0]))
                : 0;
    }

    /** Returns a bit for each broker; all bits when the event does not have them. */
    private static long brokers(Event event) {
        return event.has("brokers")
                ? event.ids("brokers").stream()
                        .filter(id -> id >= 0 && id < Long.SIZE)
                        .mapToLong(id -> 1L << id)
                        .reduce(0, (some, one) -> some | one)
                : -1;
    }

    boolean hasBroker(long id) {
        return id >= Long.SIZE || (brokers >> id & 1) == 1;
    }

    /** Orders states from bad to good: an offline partition counts more than any number of replicas. */
    long goodness() {
        return inSync - 1_000_000 * (partitions - online);
    }
}
