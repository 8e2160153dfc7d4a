package scripts.lib.clients.perf;

import java.util.Locale;
import scripts.lib.core.events.EventFields;

/**
 * What a consumer has read since its start, or in an interval.
 *
 * @param nanos the time that it took
 * @param rebalanceNanos how much of it the consumer had no partitions
 * @param bytes of keys and values
 */
public record Consumption(long nanos, long rebalanceNanos, long records, long bytes) {
    public static final Consumption NONE = new Consumption(0, 0, 0, 0);

    /** Returns what was read after an earlier moment. */
    public Consumption since(Consumption earlier) {
        return new Consumption(
                nanos - earlier.nanos,
                rebalanceNanos - earlier.rebalanceNanos,
                records - earlier.records,
                bytes - earlier.bytes);
    }

    double mb() {
        return bytes / 1048576.0;
    }

    public double recordsPerSec() {
        return perSecond(records, nanos);
    }

    public double mbPerSec() {
        return perSecond(mb(), nanos);
    }

    double rebalanceMs() {
        return rebalanceNanos / 1e6;
    }

    private long fetchNanos() {
        return nanos - rebalanceNanos;
    }

    private static double perSecond(double amount, long nanos) {
        return nanos <= 0 ? 0 : amount / (nanos / 1e9);
    }

    /** Returns the columns of kafka-consumer-perf-test on what was read, which in an interval are of the whole run. */
    public String amounts(Consumption whole) {
        return String.format(
                Locale.ROOT, "%.4f, %.4f, %d, %.4f", whole.mb(), mbPerSec(), whole.records, recordsPerSec());
    }

    /** Returns its columns on rebalances, and on the time between them. */
    public String times() {
        long rebalanceMs = Math.round(rebalanceMs());
        return String.format(
                Locale.ROOT,
                "%d, %d, %.4f, %.4f",
                rebalanceMs,
                Math.round(nanos / 1e6) - rebalanceMs,
                perSecond(mb(), fetchNanos()),
                perSecond(records, fetchNanos()));
    }

    public EventFields fields() {
        return new EventFields()
                .with("records", records)
                .with("recordsPerSec", recordsPerSec())
                .with("mbPerSec", mbPerSec())
                .with("rebalanceMs", rebalanceMs())
                .with("fetchRecordsPerSec", perSecond(records, fetchNanos()))
                .with("fetchMbPerSec", perSecond(mb(), fetchNanos()));
    }
}
