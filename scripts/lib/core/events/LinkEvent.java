package scripts.lib.core.events;

import java.time.Instant;

/**
 * The {@code link} event: the state of the connections that one node opens to another.
 *
 * @param state {@code cut}, {@code slow} or {@code up}
 * @param delayMs the added delay if the link is slow, and null otherwise
 * @param at the time of the action that changed the link, or null if the event only reports the current state
 */
public record LinkEvent(int from, int to, String state, Integer delayMs, Instant at) {
    public LinkEvent(int from, int to, String state, Integer delayMs) {
        this(from, to, state, delayMs, null);
    }
}
