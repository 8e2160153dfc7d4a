package scripts.lib.experiments.feed;

import java.time.Duration;
import java.util.OptionalInt;
import java.util.function.IntFunction;
import scripts.lib.checks.history.InputTable;
import scripts.lib.checks.output.AlterableInput;
import scripts.lib.checks.output.AppRecord;
import scripts.lib.core.cli.Cli;

/** Feeds the input records at a given pace. This class is thread-safe. */
public final class InputFeeder {
    private static final Duration TICK = Duration.ofMillis(10);

    /** After a delay, the feeder catches up on at most this much time. */
    private static final double MAX_BURST_SECONDS = 0.25;

    /**
     * Feeds at the full rate until the input has {@code budget} records, and then at the trickle rate until it has
     * {@code limit} records. Rates are in records per second.
     */
    public record Pace(double rate, int budget, double trickleRate, int limit) {
        static final Pace PAUSED = new Pace(0, 0, 0, 0);
    }

    private final AlterableInput records;
    private final InputTable inputs;
    private final InputChannel channel;

    private Pace pace = Pace.PAUSED;

    /** Interrupts the input without changing its pace. */
    public volatile boolean isSuspended;

    /** @param inputs the table that the channel fills */
    public InputFeeder(AlterableInput records, InputTable inputs, InputChannel channel) {
        this.records = records;
        this.inputs = inputs;
        this.channel = channel;
    }

    /** Runs until it is interrupted. Throws {@link Cli.Exit} if a record can't be sent. */
    public Void run() throws InterruptedException {
        double credit = 0;
        for (long previousNanos = System.nanoTime(); channel.failure().isEmpty(); ) {
            Thread.sleep(TICK.toMillis());
            long nowNanos = System.nanoTime();
            credit = feedDueRecords(credit, Math.min(MAX_BURST_SECONDS, (nowNanos - previousNanos) / 1e9));
            previousNanos = nowNanos;
        }
        throw channel.failure().orElseThrow();
    }

    /** Returns the fraction of a record that is still due. */
    private synchronized double feedDueRecords(double credit, double elapsedSeconds) {
        if (isSuspended || channel.isBusy()) {
            return 0;
        }

        boolean isWithinBudget = count() < pace.budget;
        double due = credit + elapsedSeconds * (isWithinBudget ? pace.rate : pace.trickleRate);
        feedUpTo(Math.min(count() + (int) due, isWithinBudget ? Math.min(pace.budget, pace.limit) : pace.limit));
        return due % 1;
    }

    /** Feeds records at once, as far as the current pace's limit allows. */
    public synchronized void feedBurst(int records) {
        feedUpTo(Math.min(count() + records, pace.limit));
    }

    public synchronized void setPace(Pace newPace) {
        pace = newPace;
    }

    public void pause() {
        setPace(Pace.PAUSED);
    }

    /** Returns true if the current pace allows another record. */
    public synchronized boolean willFeedMore() {
        return count() < pace.limit;
    }

    /** Feeds records at once, until the input has the given number of them or there are no more. */
    public synchronized void feedUpTo(int end) {
        while (count() < Math.min(end, records.limit())) {
            channel.send(count(), System.currentTimeMillis());
        }
    }

    /**
     * Feeds a bad record in place of the next one. Returns its index, or nothing at the end of an input file.
     *
     * @param alteration receives the index, and returns the bad record
     */
    public synchronized OptionalInt feedAltered(IntFunction<AppRecord> alteration) {
        int index = count();
        if (index >= records.limit()) {
            return OptionalInt.empty();
        }

        records.replace(index, alteration.apply(index));
        feedUpTo(index + 1);
        return OptionalInt.of(index);
    }

    /** Feeds the records of an earlier run with their original timestamps, so that they fall into the same windows. */
    public synchronized void replayUpTo(int end, InputTable original) {
        while (count() < end) {
            channel.send(count(), original.timestampMs(count()));
        }
    }

    /** Returns the number of records that have been sent. */
    public int count() {
        return inputs.count();
    }
}
