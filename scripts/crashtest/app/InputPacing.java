package scripts.crashtest.app;

import java.time.Duration;
import java.util.Optional;
import scripts.crashtest.history.Entry;
import scripts.crashtest.input.InputFeeder;
import scripts.crashtest.input.InputRecords;

/**
 * Decides how much input each period gets. A slow application gets only as much as it can handle in a few seconds, and
 * a file's records are shared among the periods.
 */
public final class InputPacing {
    public static final int DEFAULT_RATE = 200;

    /** Each period needs a record before its fault and one after it. */
    public static final int MIN_RECORDS_PER_PERIOD = 2;

    /** An application keeps up if it finishes the first period's records this soon after the last one was fed. */
    private static final Duration MAX_LAG = Duration.ofMillis(1_200);

    /** The first period grows by up to this factor, so that every partition gets a committed offset. */
    private static final int MAX_BASELINE_FACTOR = 5;

    private static final double BASELINE_SECONDS = 2;

    /** Without a fault, the application's speed needn't be measured, and a few records show whether the options fit. */
    private static final double FAULTLESS_SECONDS = 0.2;

    private static final double MIN_BUDGET_SECONDS = 1;
    private static final double MAX_BUDGET_SECONDS = 60;

    /** A period's budget is what the application can handle in this time. */
    private static final double BUDGET_SECONDS = 8;

    /** A small share of a file is spread over this time, so that records are in flight during the fault. */
    private static final double MIN_SHARE_SECONDS = 4;

    /** After its budget, an application gets this fraction of its throughput. */
    private static final double TRICKLE_FRACTION = 0.25;

    public final InputThrottle throttle;

    private final InputFeeder feeder;
    private final InputTopics inputTopics;
    private final int limit;
    private final double rate;
    private final double baselineSeconds;
    private int periodsLeft;
    private int reserve;
    private volatile double throughput;

    /**
     * @param faults the number of faults in the scenario
     * @param reserve the records of a file that are kept for the faults that feed their own
     */
    public InputPacing(RunState state, InputThrottle.Rate rate, int faults, int reserve) {
        feeder = state.input.feeder();
        inputTopics = state.input.topics();
        limit = state.plan.records().limit();
        this.rate = rate.perSecond();
        throttle = new InputThrottle(state, rate);
        this.reserve = reserve;
        baselineSeconds = faults == 0 ? FAULTLESS_SECONDS : BASELINE_SECONDS;
        periodsLeft = periodsFor(faults);
    }

    /** The first period has no fault, and the last one gets the rest of a file. */
    public static int periodsFor(int faults) {
        return faults + 2;
    }

    /** Returns how many records an input file needs for this many faults. */
    public static int recordsFor(int faults) {
        return periodsFor(faults) * MIN_RECORDS_PER_PERIOD;
    }

    /** Returns the number of records that the period without a fault gets. */
    public int startBaseline() {
        int share = takeShare();
        int usual = Math.min(share, (int) Math.ceil(rate * baselineSeconds));
        int records = Math.max(
                usual,
                inputTopics.recordsToCoverPartitions(Math.min((limit - reserve) / 2, MAX_BASELINE_FACTOR * usual)));
        feeder.setPace(InputFeeder.Pace.upTo(records, rateFor(share)));
        return records;
    }

    /** Feeds the same amount again, and returns the number of records after that. */
    public int repeatBaseline() {
        int records = feeder.count() + (int) Math.ceil(rate * BASELINE_SECONDS);
        feeder.setPace(InputFeeder.Pace.upTo(records, rate));
        return records;
    }

    /**
     * @param feeding how long it took to feed the records
     * @param processing how long it took the application to produce their output
     */
    public void onBaselineDrained(int records, Duration feeding, Duration processing) {
        boolean keepsUp = processing.minus(feeding).compareTo(MAX_LAG) < 0;
        throughput = keepsUp ? Double.POSITIVE_INFINITY : records / (processing.toNanos() / 1e9);
    }

    public boolean isReduced() {
        return throughput < rate;
    }

    public boolean isUnlimited() {
        return limit == InputRecords.UNLIMITED;
    }

    public Optional<Entry> describeReduction() {
        return isReduced()
                ? Optional.of(new Entry.ReducedRate(Math.round(rate), Math.round(throughput)))
                : Optional.empty();
    }

    /** Gives the application a backlog, by feeding the records of this much time at once. */
    public void feedBurst(Duration time) {
        feeder.feedBurst((int) Math.ceil(Math.min(rate, throughput) * (time.toNanos() / 1e9)));
    }

    public void startFault() {
        int share = takeShare();
        double periodRate = rateFor(share);
        int budget = (int) Math.min(
                Math.min(share, periodRate * MAX_BUDGET_SECONDS),
                Math.max(throughput * BUDGET_SECONDS, periodRate * MIN_BUDGET_SECONDS));

        // The trickle may borrow from later periods, because a fault can outlast its share.
        int borrowed = (int) Math.min(2L * share, spareRecords());
        int end = isUnlimited() ? limit : feeder.count() + Math.max(budget, borrowed);
        feeder.setPace(new InputFeeder.Pace(
                periodRate,
                feeder.count() + budget,
                Math.min(periodRate, throughput) * TRICKLE_FRACTION,
                end,
                () -> throttle.isThrottled(throughput)));
    }

    public void releaseReserve(int records) {
        reserve -= records;
    }

    /** Returns true if this many further records can be fed without taking any from a later period. */
    public boolean hasSpareRecords(int count) {
        return spareRecords() >= count;
    }

    private long spareRecords() {
        return (long) limit - feeder.count() - reserve - (long) periodsLeft * MIN_RECORDS_PER_PERIOD;
    }

    private int takeShare() {
        int periods = Math.max(1, periodsLeft--);
        return Math.max(0, (limit - feeder.count() - reserve) / periods);
    }

    private double rateFor(int share) {
        return Math.min(rate, share / MIN_SHARE_SECONDS);
    }

    public boolean hasUnfedFile() {
        return !isUnlimited() && feeder.count() < limit;
    }
}
