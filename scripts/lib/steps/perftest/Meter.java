package scripts.lib.steps.perftest;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;

/** Adds up the tallies of all threads, for each interval and for the whole run. */
final class Meter {
    /** A record belongs to the warm-up by its index, however late it is acknowledged. */
    record Tallies(long warmupRecords, Tally warmup, Tally steady) {
        Tally of(long index) {
            return index < warmupRecords ? warmup : steady;
        }
    }

    private final long warmupRecords;
    private final LatencyLog log;
    private final List<Tallies> threads = new ArrayList<>();
    private final Tally.Sample total = new Tally.Sample(LatencyKind.SERVICE);
    private final Tally.Sample steadyTotal = new Tally.Sample(LatencyKind.SERVICE);
    private long startNanos;
    long intervalStartNanos;

    Meter(long warmupRecords, LatencyLog log) {
        this.warmupRecords = warmupRecords;
        this.log = log;
    }

    Tallies newTallies(LatencyKind... kinds) {
        Tallies tallies = new Tallies(warmupRecords, new Tally(kinds), new Tally(kinds));
        threads.add(tallies);
        return tallies;
    }

    void begin(long nanos) {
        startNanos = nanos;
        intervalStartNanos = nanos;
    }

    long acknowledged() {
        return threads.stream()
                .mapToLong(tallies -> tallies.warmup.records.get() + tallies.steady.records.get())
                .sum();
    }

    LoadSummary.Interval endInterval() {
        Tally.Sample sample = new Tally.Sample(LatencyKind.SERVICE);
        Tally.Sample warmup = new Tally.Sample();
        long nowNanos = System.nanoTime();
        for (Tallies tallies : threads) {
            sample.add(tallies.steady.take());
            warmup.add(tallies.warmup.take());
        }

        log.append(sample.latencies, (intervalStartNanos - startNanos) / 1e9, (nowNanos - startNanos) / 1e9);
        steadyTotal.add(sample);
        sample.add(warmup);
        total.add(sample);

        double seconds = (nowNanos - intervalStartNanos) / 1e9;
        intervalStartNanos = nowNanos;
        boolean isSteady = steadyTotal.latencies.hasValues() && !warmup.latencies.hasValues();
        return new LoadSummary.Interval(
                new LoadSummary(seconds, sample.bytes, sample.latencies, null, false, null), isSteady);
    }

    LoadSummary summarize(long endNanos, LoadSummary.ReadBack read, boolean isInterrupted) {
        LoadSummary steady = null;
        if (warmupRecords > 0) {
            LongStream firstSends = threads.stream().mapToLong(tallies -> tallies.steady.firstSendNanos);
            double seconds = (endNanos - firstSends.reduce(endNanos, Math::min)) / 1e9;
            steady = new LoadSummary(seconds, steadyTotal.bytes, steadyTotal.latencies, null, isInterrupted, null);
        }
        double seconds = (endNanos - startNanos) / 1e9;
        return new LoadSummary(seconds, total.bytes, total.latencies, read, isInterrupted, steady);
    }
}
