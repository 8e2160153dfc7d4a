//DEPS org.hdrhistogram:HdrHistogram:2.2.2

package scripts.lib.steps.perftest;

import static java.util.concurrent.TimeUnit.HOURS;

import java.util.EnumMap;
import org.HdrHistogram.Histogram;

/** A histogram of microseconds for each kind of latency that is measured. */
public final class Latencies extends EnumMap<LatencyKind, Histogram> {
    static final double MICROS_PER_MS = 1_000;

    private static final long HIGHEST_US = HOURS.toMicros(1);
    private static final int SIGNIFICANT_DIGITS = 3;

    public Latencies(LatencyKind... kinds) {
        super(LatencyKind.class);
        for (LatencyKind kind : kinds) {
            histogram(kind);
        }
    }

    private Histogram histogram(LatencyKind kind) {
        return computeIfAbsent(kind, absent -> new Histogram(1, HIGHEST_US, SIGNIFICANT_DIGITS));
    }

    void record(LatencyKind kind, long nanos, long count) {
        Histogram us = get(kind);
        if (us != null) {
            us.recordValueWithCount(Math.min(Math.max(nanos, 0) / 1000, HIGHEST_US), count);
        }
    }

    public void add(LatencyKind kind, Histogram us) {
        if (us.getTotalCount() > 0) {
            histogram(kind).add(us);
        }
    }

    long count(LatencyKind kind) {
        return containsKey(kind) ? get(kind).getTotalCount() : 0;
    }

    boolean hasValues() {
        return values().stream().anyMatch(us -> us.getTotalCount() > 0);
    }

    /** Returns {@code avg}, {@code max} or a percentile such as {@code p99.9}, in milliseconds. */
    public static double ms(Histogram us, String figure) {
        return switch (figure) {
            case "avg" -> us.getMean() / MICROS_PER_MS;
            case "max" -> us.getMaxValue() / MICROS_PER_MS;
            default -> us.getValueAtPercentile(Double.parseDouble(figure.substring(1))) / MICROS_PER_MS;
        };
    }
}
