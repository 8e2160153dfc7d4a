package scripts.crashtest.app;

import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.function.IntToLongFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import scripts.crashtest.history.InputTable;
import scripts.lib.analysis.outage.Wait;
import scripts.lib.clients.group.ConsumerStallMeter;

/**
 * Feeds the input records of the current period to a {@link ConsumerStallMeter}. With IDs, the output shows when a
 * record was done, because an application may commit long before or after that. This class is thread-safe.
 */
public final class InputStalls {
    private static final long MICROS_PER_MS = 1_000;
    private static final long NEVER = 0;

    /** A service may reject only the requests for some partitions, so it must accept all of them for this long. */
    private static final long RECOVERED_AFTER_MS = 2_000;

    private final InputProgress progress;
    private final InputTable inputs;
    private final boolean hasSink;
    private final InputTimes times = new InputTimes();
    private final Set<TopicPartition> fedPartitions = new HashSet<>();

    /** Without IDs, the output's own timestamps show whether it has waited in a producer after its commit. */
    private ConsumerStallMeter ofOutput = new ConsumerStallMeter();

    private IntPredicate isDelivered = _ -> true;
    private volatile boolean isFollowedClosely;
    private boolean rejectsWithoutFault;

    /** The lowest and the highest value of a period's longest stall. The lowest one has a place in time. */
    public record Bounds(Wait lowest, long mostMicros) {}

    public InputStalls(InputProgress progress, boolean hasSink) {
        this.progress = progress;
        inputs = progress.inputs;
        this.hasSink = hasSink;
    }

    public synchronized void useDeliveries(IntPredicate hasBeenDelivered) {
        isDelivered = hasBeenDelivered;
    }

    /** While this is set, the output command runs once a second. */
    public void followClosely(boolean isOn) {
        isFollowedClosely = isOn;
    }

    public boolean isFollowedClosely() {
        return isFollowedClosely;
    }

    public synchronized void startPeriod(long nowMs) {
        times.extendTo(inputs.count());
        if (times.first() == 0) {
            rejectsWithoutFault = IntStream.range(0, times.end()).anyMatch(this::isRejected);
        }
        IntStream.range(times.first(), times.end()).forEach(index -> fedPartitions.add(inputs.partition(index)));
        times.startPeriod(inputs.count());
        ofOutput = new ConsumerStallMeter();

        // An output's timestamp may be the time of its event, which can be years ago.
        ofOutput.countFrom(nowMs * MICROS_PER_MS);
    }

    private boolean isRejected(int index) {
        return progress.hasRequests && !inputs.isAcknowledged(index);
    }

    /** Returns true if the application has accepted and stored an unbroken run of the requests from this index on. */
    public synchronized boolean acceptsAllRequests(int firstIndex) {
        int runStart = firstIndex;
        for (int index = firstIndex; index < inputs.count(); index++) {
            if (isRejected(index) || (hasIds() && progress.awaitsOutput(index))) {
                runStart = index + 1;
            } else if (inputs.timestampMs(index) - inputs.timestampMs(runStart) >= RECOVERED_AFTER_MS) {
                return true;
            }
        }
        return false;
    }

    /** Returns true if output without IDs had waited in a producer since well before this time, and arrived later. */
    public synchronized boolean wasOutputHeldAt(long atMs) {
        return ofOutput.longest()
                .filter(stall -> stall.fromMicros() < (atMs - RECOVERED_AFTER_MS) * MICROS_PER_MS)
                .filter(stall -> stall.toMicros() > atMs * MICROS_PER_MS)
                .isPresent();
    }

    private boolean hasIds() {
        return progress.output.tracksIds();
    }

    /** Call this several times a second. */
    public synchronized void update(long nowMs) {
        times.extendTo(inputs.count());
        times.stampHandled(progress::isHandled, nowMs);
        times.stampArrived(hasIds() ? progress.output::isSettled : isDelivered, nowMs);
    }

    /** @param startMs when the output command was started */
    public synchronized void onSinkRead(long startMs, long nowMs) {
        update(nowMs);
        if (hasIds()) {
            times.stampWaiting(startMs);
        }
    }

    public synchronized void onOutput(TopicPartition partition, long timestampMs, long nowMs) {
        if (!hasIds()) {
            ofOutput.handled(partition, timestampMs * MICROS_PER_MS, nowMs * MICROS_PER_MS, nowMs * MICROS_PER_MS);
        }
    }

    /** Returns true if each partition that has ever got a record has got one from this index on. */
    public synchronized boolean isEveryPartitionFed(int firstIndex) {
        return IntStream.range(firstIndex, inputs.count())
                .mapToObj(inputs::partition)
                .collect(Collectors.toSet())
                .containsAll(fedPartitions);
    }

    /** Returns true if the period's records before this index are done. */
    public synchronized boolean areDoneBefore(int end) {
        return IntStream.range(times.first(), end)
                .allMatch(index -> progress.isHandled(index) && !(hasIds() && progress.awaitsOutput(index)));
    }

    /** Returns the longest stall. A sink isn't read all the time, so a commit counts unless a read contradicts it. */
    synchronized long longestMs(long nowMs) {
        update(nowMs);
        if (isFollowedClosely) {
            return lowest(NEVER).longestMicros() / MICROS_PER_MS;
        }

        IntToLongFunction doneAtMs = index -> hasSink && times.arrivedAtMs(index) != NEVER
                ? Math.max(times.handledAtMs(index), times.waitingAtMs(index))
                : latestMs(index);
        return measure(times.end(), inputs::timestampMs, doneAtMs, doneAtMs, NEVER)
                        .longestMicros()
                / MICROS_PER_MS;
    }

    /**
     * Returns how long a service would have stalled that got records all the time from the start of a fault on.
     *
     * @param untilMs when the fault was over
     * @param isCutShort true if the period ends although records are still waiting
     */
    public synchronized Bounds bounds(long faultMs, long untilMs, long nowMs, boolean isCutShort) {
        update(nowMs);
        long openUntilMs = isCutShort ? nowMs : NEVER;
        IntToLongFunction previousMs = hasIds() ? this::earliestMs : this::latestMs;
        IntToLongFunction doneMs = afterLastRejection(this::latestMs);
        long measured = measure(times.end(), inputs::timestampMs, doneMs, previousMs, openUntilMs)
                .longestMicros();

        int end = IntStream.range(times.first(), times.end())
                .filter(index -> inputs.timestampMs(index) > untilMs)
                .findFirst()
                .orElse(times.end());
        ConsumerStallMeter unbroken = measure(
                end, index -> Math.min(faultMs, inputs.timestampMs(index)), this::latestMs, previousMs, openUntilMs);
        fedPartitions.forEach(
                partition -> unbroken.waiting(partition, faultMs * MICROS_PER_MS, untilMs * MICROS_PER_MS));

        Wait lowest = lowest(openUntilMs)
                .longest()
                .map(stall -> new Wait(stall.fromMicros(), stall.toMicros(), stall.hasEnded()))
                .orElse(new Wait(faultMs * MICROS_PER_MS, faultMs * MICROS_PER_MS, true));
        return new Bounds(lowest, Math.max(Math.max(measured, ofOutput.longestMicros()), unbroken.longestMicros()));
    }

    /** A consumer that works through a large fetch gets no deliveries, but its commits show that it makes progress. */
    private ConsumerStallMeter lowest(long openUntilMs) {
        IntToLongFunction previousMs = hasIds() ? this::latestMs : this::earliestMs;
        UnaryOperator<IntToLongFunction> done =
                rejectsWithoutFault ? UnaryOperator.identity() : this::afterLastRejection;
        var earliest = measure(times.end(), inputs::timestampMs, done.apply(this::earliestMs), previousMs, openUntilMs);
        var latest = measure(times.end(), inputs::timestampMs, done.apply(this::latestMs), this::latestMs, openUntilMs);
        return earliest.longestMicros() <= latest.longestMicros() ? earliest : latest;
    }

    /** An accepted request doesn't end a stall if it lies closely between two rejected ones. */
    private IntToLongFunction afterLastRejection(IntToLongFunction doneMs) {
        BitSet amongRejected = new BitSet();
        int[] rejected = IntStream.range(times.first(), times.end())
                .filter(this::isRejected)
                .toArray();
        for (int i = 1; i < rejected.length; i++) {
            if (inputs.timestampMs(rejected[i]) - inputs.timestampMs(rejected[i - 1]) < RECOVERED_AFTER_MS) {
                amongRejected.set(rejected[i - 1], rejected[i]);
            }
        }
        return index -> amongRejected.get(index) ? NEVER : doneMs.applyAsLong(index);
    }

    /** A record that never reaches the output was done when it was committed. The checks count it as lost. */
    private long latestMs(int index) {
        return hasIds() && times.arrivedAtMs(index) != NEVER ? times.arrivedAtMs(index) : times.handledAtMs(index);
    }

    private long earliestMs(int index) {
        if (hasIds()) {
            boolean isFromRead = hasSink && times.arrivedAtMs(index) != NEVER;
            return isFromRead ? Math.max(inputs.timestampMs(index), times.waitingAtMs(index)) : latestMs(index);
        }
        return progress.hasRequests || times.arrivedAtMs(index) == NEVER ? latestMs(index) : times.arrivedAtMs(index);
    }

    /**
     * A request that wasn't accepted keeps waiting until the next one is.
     *
     * @param previousMs gives the time from which the next record can wait
     * @param openUntilMs the end of the stalls that haven't ended, or {@link #NEVER} to leave them out
     */
    private ConsumerStallMeter measure(
            int end,
            IntToLongFunction sentMs,
            IntToLongFunction doneMs,
            IntToLongFunction previousMs,
            long openUntilMs) {
        ConsumerStallMeter meter = new ConsumerStallMeter();
        Map<TopicPartition, Long> waitingSinceMs = new HashMap<>();
        for (int index = times.first(); index < end; index++) {
            TopicPartition partition = inputs.partition(index);
            waitingSinceMs.putIfAbsent(partition, sentMs.applyAsLong(index));
            long atMs = doneMs.applyAsLong(index);
            if (atMs != NEVER && !isRejected(index)) {
                meter.handled(
                        partition,
                        waitingSinceMs.remove(partition) * MICROS_PER_MS,
                        atMs * MICROS_PER_MS,
                        previousMs.applyAsLong(index) * MICROS_PER_MS);
            }
        }

        if (openUntilMs != NEVER) {
            waitingSinceMs.forEach(
                    (partition, ms) -> meter.waiting(partition, ms * MICROS_PER_MS, openUntilMs * MICROS_PER_MS));
        }
        return meter;
    }
}
