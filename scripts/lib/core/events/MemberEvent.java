package scripts.lib.core.events;

/**
 * The {@code member} event: a member of the built-in consumer group has changed its state.
 *
 * @param state {@code start}, {@code end}, {@code killed}, {@code paused} or {@code resumed}
 */
public record MemberEvent(String state, String group, String member) {}
