package scripts.crashtest.app;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.InputTable;
import scripts.crashtest.output.OutputRecorder;

/**
 * Tracks how far the application has got through its input. A record is handled once its offset is committed or its
 * output has appeared. An HTTP request counts as committed and handled once it has ended. This class is thread-safe.
 */
public final class InputProgress {
    public final InputTable inputs;
    public final OutputRecorder output;

    /** Is true if the input is sent as HTTP requests. */
    public final boolean hasRequests;

    /** Is empty for HTTP requests. */
    private final Optional<CommitHabit> commitHabit;

    private final IntPredicate isCommitted;
    private final Set<Integer> passedOver = ConcurrentHashMap.newKeySet();

    /** All records before these indexes are committed or handled, respectively. */
    private int committedPrefix;

    private int handledPrefix;

    private long outputSize;
    private long lastOutputAtMs;
    private long longestHandlingDelayMs;
    private long longestCommitDelayMs;

    private InputProgress(
            InputTable inputs, Optional<CommitHabit> commitHabit, IntPredicate isCommitted, OutputRecorder output) {
        this.inputs = inputs;
        this.commitHabit = commitHabit;
        hasRequests = commitHabit.isEmpty();
        this.isCommitted = isCommitted;
        this.output = output;
    }

    public static InputProgress ofTopics(
            InputTable inputs,
            Function<TopicPartition, Optional<Long>> committedOffsets,
            Predicate<TopicPartition> hasCommit,
            OutputRecorder output) {
        CommitHabit habit = new CommitHabit(inputs, committedOffsets, hasCommit);
        return new InputProgress(
                inputs, Optional.of(habit), index -> inputs.isCommitted(index, habit::intendedOffset), output);
    }

    public static InputProgress ofRequests(InputTable inputs, IntPredicate isFinished, OutputRecorder output) {
        return new InputProgress(inputs, Optional.empty(), isFinished, output);
    }

    /** @param nowMs the time on the clock that the input's timestamps come from */
    public synchronized void update(long nowMs) {
        if (output.size() != outputSize) {
            outputSize = output.size();
            lastOutputAtMs = nowMs;
        }

        commitHabit.ifPresent(habit -> habit.update(nowMs));

        int fed = inputs.count();
        if (handledPrefix < fed) {
            longestHandlingDelayMs = Math.max(longestHandlingDelayMs, nowMs - inputs.timestampMs(handledPrefix));
        }
        if (committedPrefix < fed) {
            longestCommitDelayMs = Math.max(longestCommitDelayMs, nowMs - inputs.timestampMs(committedPrefix));
        }

        while (committedPrefix < fed && isCommitted(committedPrefix)) {
            committedPrefix++;
        }
        handledPrefix = Math.max(handledPrefix, committedPrefix);
        while (handledPrefix < fed && isHandled(handledPrefix)) {
            handledPrefix++;
        }
    }

    public int fed() {
        return inputs.count();
    }

    public boolean isCommitted(int index) {
        return isCommitted.test(index);
    }

    public CommitHabit.Kind commitHabit() {
        return commitHabit.map(CommitHabit::kind).orElse(CommitHabit.Kind.UNKNOWN);
    }

    /** Keeps this habit whatever the further commits show. */
    public synchronized void fixCommitHabit(CommitHabit.Kind known) {
        commitHabit.ifPresent(habit -> habit.fix(known));
    }

    public boolean isHandled(int index) {
        return (!hasRequests && output.isSettled(index)) || isCommitted(index) || passedOver.contains(index);
    }

    /** Gives up on the pending records that the application will never read, which the checks then count as lost. */
    synchronized void giveUpOn(IntPredicate isPassedOver) {
        IntStream.range(handledPrefix, inputs.count())
                .filter(index -> !isHandled(index) && isPassedOver.test(index))
                .forEach(passedOver::add);
    }

    /** Returns true if the record should reach the output, but hasn't yet. */
    public boolean awaitsOutput(int index) {
        boolean isDue = !hasRequests || inputs.isAcknowledged(index) || output.isTouchedBy(index);
        return isDue && !output.isSettled(index);
    }

    /** Returns when the output last changed, or nothing if it is empty. */
    public synchronized Optional<Instant> lastOutputAt() {
        return outputSize == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(lastOutputAtMs));
    }

    public synchronized int committedPrefix() {
        return committedPrefix;
    }

    public synchronized int handledPrefix() {
        return handledPrefix;
    }

    /** Returns the number of input records that aren't handled yet. */
    public synchronized long backlog() {
        int fed = inputs.count();
        return fed - handledBefore(fed);
    }

    public long handled() {
        return handledBefore(Integer.MAX_VALUE);
    }

    /** Returns how many of the first records are handled. */
    synchronized long handledBefore(int end) {
        int limit = Math.min(end, inputs.count());
        return Math.min(handledPrefix, limit)
                + IntStream.range(handledPrefix, limit).filter(this::isHandled).count();
    }

    /** Says how far a partition with unhandled records has got. Later records may have overtaken the first of them. */
    record Position(int firstUnhandled, int handledLater) {}

    /** Returns the position of each partition that has unhandled records. */
    synchronized Map<TopicPartition, Position> waitingPartitions() {
        Map<TopicPartition, Position> positions = new HashMap<>();
        for (int index = handledPrefix; index < inputs.count(); index++) {
            if (isHandled(index)) {
                positions.computeIfPresent(
                        inputs.partition(index),
                        (partition, known) -> new Position(known.firstUnhandled, known.handledLater + 1));
            } else {
                positions.putIfAbsent(inputs.partition(index), new Position(index, 0));
            }
        }
        return positions;
    }

    /** Describes the current backlog as a stall. */
    public synchronized Entry.Stall toStall(Entry.StallKind kind, Duration duration, boolean isKafkaHealthy) {
        int first = IntStream.range(handledPrefix, inputs.count())
                .filter(index -> !isHandled(index))
                .findFirst()
                .orElse(Entry.NO_INPUT);
        return new Entry.Stall(kind, duration.toMillis(), first, backlog(), isKafkaHealthy);
    }

    /**
     * Gives up on the pending records if the output contains a later record of the same partition for each of them.
     * That is the only sign of a loss if the application doesn't commit offsets. Returns true if it gave up.
     */
    synchronized boolean skipOvertakenRecords() {
        int fed = inputs.count();
        Set<TopicPartition> withLaterOutput = new HashSet<>();
        for (int index = fed - 1; index >= handledPrefix; index--) {
            if (output.contains(index)) {
                withLaterOutput.add(inputs.partition(index));
            } else if (!isHandled(index) && !withLaterOutput.contains(inputs.partition(index))) {
                return false;
            }
        }
        handledPrefix = fed;
        return true;
    }

    /** Returns the longest time from the feeding of a record to its handling so far. */
    public synchronized Duration longestHandlingDelay() {
        return Duration.ofMillis(longestHandlingDelayMs);
    }

    public synchronized void forgetCommitDelays() {
        longestCommitDelayMs = 0;
    }

    /** Returns the longest time that a record has waited to be committed so far. */
    public synchronized Duration longestCommitDelay() {
        return Duration.ofMillis(longestCommitDelayMs);
    }
}
