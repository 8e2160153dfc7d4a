package scripts.lib.analysis.report;

import java.time.Instant;

/**
 * The number of acknowledged records in consecutive time bins of equal width.
 *
 * @param from the start of the first bin
 * @param binSeconds the width of each bin
 * @param records the record count of each bin; the run may have ended partway through the last bin
 */
public record AckRate(Instant from, long binSeconds, long[] records) {}
