package scripts.lib.core.events;

/**
 * The {@code link} event: the state of the connections that one node opens to another.
 *
 * @param state {@code cut}, {@code slow} or {@code up}
 * @param delayMs the added delay if the link is slow, and null otherwise
 */
public record LinkEvent(int from, int to, String state, Integer delayMs) {}
