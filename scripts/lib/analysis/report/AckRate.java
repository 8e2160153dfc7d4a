package scripts.lib.analysis.report;

import java.time.Instant;

/**
 * How many records were acknowledged over time.
 *
 * @param from when the first of the times began that are counted by
 * @param seconds how long each of them is
 * @param records in each of them; the last one may not have been seen to its end
 */
public record AckRate(Instant from, long seconds, long[] records) {}
