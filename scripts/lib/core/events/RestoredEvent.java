package scripts.lib.core.events;

import java.time.Instant;

/**
 * The {@code restored} event: the fault of a node was reverted. The node may still be starting.
 *
 * @param runtime how the node runs, such as embedded or in Docker
 * @param at when the fault was reverted, which can be before the event was written
 */
public record RestoredEvent(int node, String name, String runtime, Instant at) {
    /**
     * Reads an event from any release. Uses {@code ts} if {@code at} is missing.
     *
     * @throws IllegalArgumentException if the node or the time is missing or malformed
     */
    public static RestoredEvent from(Event event) {
        return new RestoredEvent(
                event.id("node"), event.text("name", null), event.text("runtime", null), Event.instant(event.at()));
    }

    public long atMicros() {
        return Event.micros(at);
    }
}
