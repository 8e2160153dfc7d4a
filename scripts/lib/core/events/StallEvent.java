package scripts.lib.core.events;

import java.time.Instant;

/**
 * The {@code stall} event: a period in which a producer received no acknowledgement.
 *
 * @param partition the partition that stalled, or -1 if all partitions did
 * @param ended false if the stall was still going on when the producer stopped; in old runs it is missing, which
 *     means true
 */
public record StallEvent(String topic, int partition, Instant from, long ms, Boolean ended) {}
