package scripts.lib.steps.perftest;

import org.HdrHistogram.Histogram;

/** A run or a part of one. Without consumers, {@code read} is null. Without a warm-up, {@code steady} is. */
public record LoadSummary(
        double seconds, long bytes, Latencies latencies, ReadBack read, boolean interrupted, LoadSummary steady) {
    static final double BYTES_PER_MB = 1 << 20;

    private static final double MIN_SECONDS = 1e-9;
    private static final double RATE_TOLERANCE = 0.02;
    private static final double CLOSING_SECONDS = 0.2;

    public LoadSummary {
        seconds = Math.max(seconds, MIN_SECONDS);
    }

    Histogram service() {
        return latencies.get(LatencyKind.SERVICE);
    }

    /** At an unlimited rate, every record is due at once, so this falls back to the service time. */
    public Histogram response() {
        return latencies.getOrDefault(LatencyKind.RESPONSE, service());
    }

    public long failed() {
        return latencies.count(LatencyKind.FAILED);
    }

    public long records() {
        return service().getTotalCount() - latencies.count(LatencyKind.UNANSWERED);
    }

    public LoadSummary withoutWarmup() {
        return steady == null ? this : steady;
    }

    public double recordsPerSec() {
        return records() / seconds;
    }

    public double mbPerSec() {
        return bytes / BYTES_PER_MB / seconds;
    }

    /** Returns the rate without the wait for the last response, because that wait delays no other record. */
    public double reached() {
        return records() / Math.max(MIN_SECONDS, seconds - Latencies.ms(service(), "p10") / 1000);
    }

    /** A short run is allowed the time that one late response and closing the producer can take. */
    public boolean reached(double rate) {
        double plannedSeconds = records() / rate;
        return records() / reached() <= plannedSeconds + Math.max(RATE_TOLERANCE * plannedSeconds, CLOSING_SECONDS);
    }

    public record Interval(LoadSummary summary, boolean isSteady) {}

    /**
     * A record is missing if it was acknowledged, but wasn't read within the timeout. After an interrupt, it is unread.
     */
    public record ReadBack(long records, double perSec, double mbPerSec, long missing, long unread, long twice) {}
}
