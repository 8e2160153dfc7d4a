package scripts.crashtest.input;

import java.time.Duration;
import java.util.OptionalInt;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import scripts.crashtest.history.InputTable;
import scripts.crashtest.history.RunClock;
import scripts.lib.core.cli.Cli;

/** Feeds the input records at a given pace. This class is thread-safe. */
public final class InputFeeder {
    /** Each batch costs the brokers much more than its records do. */
    private static final Duration TICK = Duration.ofMillis(50);

    /** After a delay, the feeder catches up on at most this much time. */
    private static final double MAX_BURST_SECONDS = 0.25;

    private static final double MAX_THROTTLED_RATE = 10;

    /**
     * Feeds at the full rate until the input has {@code budget} records, and then at the trickle rate until it has
     * {@code limit} records. Rates are in records per second.
     *
     * @param isThrottled returns true while a few records a second are enough
     */
    public record Pace(double rate, int budget, double trickleRate, int limit, BooleanSupplier isThrottled) {
        static final Pace PAUSED = upTo(0, 0);

        public static Pace upTo(int records, double rate) {
            return new Pace(rate, records, 0, records, () -> false);
        }
    }

    /** Keeps the input from growing beyond a number of records, which may change at any time. */
    public interface Gate {
        Gate OPEN = () -> Integer.MAX_VALUE;

        int limit();

        /** The paced input may have a lower limit than the records that are fed at once. */
        default int pacedLimit() {
            return limit();
        }

        /** Is called if the limit has shortened a fault's burst. */
        default void onShortBurst(int wanted, int fed) {}

        /** Is called again and again while the run waits for something that needs further input. */
        default void reopenIfStuck() throws Exception {}
    }

    private final InputRecords records;
    private final InputTable inputs;
    private final InputChannel channel;
    private final RunClock clock;

    private Pace pace = Pace.PAUSED;

    private volatile boolean isSuspended;
    private volatile boolean isAtGate;
    private Gate gate = Gate.OPEN;
    private long tickedAtNanos;

    /** The fraction of a record that is still due. */
    private double credit;

    /** @param inputs the table that the channel fills */
    public InputFeeder(InputRecords records, InputTable inputs, InputChannel channel, RunClock clock) {
        this.clock = clock;
        tickedAtNanos = clock.nanoTime();
        this.records = records;
        this.inputs = inputs;
        this.channel = channel;
    }

    /** Runs until it is interrupted. Throws {@link Cli.Exit} if a record can't be sent. */
    public Void run() throws InterruptedException {
        while (channel.failure().isEmpty()) {
            clock.sleep(TICK);
            tick();
        }
        throw channel.failure().orElseThrow();
    }

    /** Feeds the records that have become due since the previous call. */
    public synchronized void tick() {
        double elapsedSeconds =
                Math.min(MAX_BURST_SECONDS, clock.since(tickedAtNanos).toNanos() / 1e9);
        tickedAtNanos = clock.nanoTime();
        int allowed = gate.pacedLimit();
        isAtGate = count() >= allowed && willFeedMore();
        if (isSuspended || channel.isBusy()) {
            credit = 0;
            return;
        }

        boolean isWithinBudget = count() < pace.budget;
        double rate = isWithinBudget ? pace.rate : pace.trickleRate;
        if (pace.isThrottled.getAsBoolean()) {
            rate = Math.min(pace.trickleRate, MAX_THROTTLED_RATE);
        }

        double due = credit + elapsedSeconds * rate;
        int end = Math.min(count() + (int) due, isWithinBudget ? Math.min(pace.budget, pace.limit) : pace.limit);
        feedUpTo(Math.min(end, allowed));
        credit = due % 1;
    }

    /** Feeds a fault's records at once, as far as the gate and the current pace's limit allow. */
    public synchronized void feedBurst(int records) {
        int allowed = roomFor(records);
        if (allowed < records) {
            gate.onShortBurst(records, allowed);
        }
        feedUpTo(Math.min(count() + allowed, pace.limit));
    }

    /** Returns how many of these records the gate would let through now. */
    public synchronized int roomFor(int records) {
        return Math.max(0, Math.min(records, gate.limit() - count()));
    }

    /** Feeds a burst in one transaction, and returns its size. */
    public synchronized int feedTransaction(int records) {
        int before = count();
        channel.inTransaction(() -> feedBurst(records));
        return count() - before;
    }

    public synchronized void setPace(Pace newPace) {
        pace = newPace;
    }

    public synchronized void limitBy(Gate newGate) {
        gate = newGate;
    }

    public synchronized Gate gate() {
        return gate;
    }

    /** Returns true while only the gate holds the input back. */
    public boolean isAtGate() {
        return isAtGate;
    }

    /** Interrupts or continues the input, without changing its pace. */
    public void suspend(boolean isInterrupted) {
        isSuspended = isInterrupted;
    }

    /** Feeds records at once, as far as the gate allows. An input file may have fewer left. */
    public synchronized void feedMore(int count) {
        feedUpTo(count() + roomFor(count));
    }

    public void pause() {
        setPace(Pace.PAUSED);
    }

    /** Returns true if the current pace allows another record. */
    public synchronized boolean willFeedMore() {
        return count() < pace.limit;
    }

    /** Feeds records at once, regardless of the gate, until the input has this many or there are no more. */
    public synchronized void feedUpTo(int end) {
        while (count() < Math.min(end, records.limit())) {
            channel.send(count(), clock.now().toEpochMilli());
        }
    }

    /**
     * Feeds an altered record in place of the next one. Returns its index, or nothing at the end of an input file.
     *
     * @param alteration receives the index, and returns the altered record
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
