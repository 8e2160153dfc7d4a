package scripts.lib.core.events;

/**
 * The {@code page} event: an HTML report was written or is being served.
 *
 * @param at the path or the URL
 * @param damaged the number of input lines that couldn't be parsed
 */
public record PageEvent(String at, int runs, long events, long damaged) {}
