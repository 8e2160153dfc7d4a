package scripts.lib.experiments.app;

import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.checks.output.OutputTally;

/**
 * Tracks how far the application has got through its input. A record is handled once its offset is committed or its
 * output has appeared. This class is thread-safe.
 */
public final class InputProgress {
    private final InputFeeder feeder;
    private final AppOffsets offsets;
    private final OutputTally output;

    /** All records before these indexes are committed or handled, respectively. */
    private int committedPrefix;

    private int handledPrefix;

    private long outputSize;
    private Instant lastOutputAt = Instant.now();
    private long longestWaitMs;
    private long longestCommitDelayMs;

    InputProgress(InputFeeder feeder, AppOffsets offsets, OutputTally output) {
        this.feeder = feeder;
        this.offsets = offsets;
        this.output = output;
    }

    synchronized void update() {
        if (output.size() != outputSize) {
            outputSize = output.size();
            lastOutputAt = Instant.now();
        }

        int fed = feeder.count();
        longestWaitMs = Math.max(longestWaitMs, ageMs(handledPrefix, fed));
        longestCommitDelayMs = Math.max(longestCommitDelayMs, ageMs(committedPrefix, fed));

        while (committedPrefix < fed && isCommitted(committedPrefix)) {
            committedPrefix++;
        }
        handledPrefix = Math.max(handledPrefix, committedPrefix);
        while (handledPrefix < fed && isHandled(handledPrefix)) {
            handledPrefix++;
        }
    }

    private long ageMs(int index, int fed) {
        return index < fed ? System.currentTimeMillis() - feeder.timestampMs(index) : 0;
    }

    public boolean isCommitted(int index) {
        return feeder.offset(index) < offsets.ofInput(feeder.partition(index));
    }

    private boolean isHandled(int index) {
        return output.contains(index) || isCommitted(index);
    }

    /** Returns when the output last changed, or nothing if it is empty. */
    public synchronized Optional<Instant> lastOutputAt() {
        return outputSize == 0 ? Optional.empty() : Optional.of(lastOutputAt);
    }

    public synchronized int committedPrefix() {
        return committedPrefix;
    }

    public synchronized int handledPrefix() {
        return handledPrefix;
    }

    /** Returns the number of input records that aren't handled yet. */
    public synchronized long backlog() {
        int fed = feeder.count();
        return fed - handledBefore(fed);
    }

    /** Returns the committed offset of each input partition. */
    public Map<TopicPartition, Long> committedOffsets() {
        return feeder.allPartitions().stream().collect(Collectors.toMap(partition -> partition, offsets::ofInput));
    }

    /** Returns how many of the first records are handled. */
    synchronized long handledBefore(int end) {
        int limit = Math.min(end, feeder.count());
        return Math.min(handledPrefix, limit)
                + IntStream.range(handledPrefix, limit).filter(this::isHandled).count();
    }

    /**
     * Gives up on the pending records if the output contains a later record of the same partition for each of them.
     * That is the only sign of a loss if the application doesn't commit offsets. Returns true if it gave up.
     */
    synchronized boolean skipOvertakenRecords() {
        int fed = feeder.count();
        Set<TopicPartition> withLaterOutput = new HashSet<>();
        for (int index = fed - 1; index >= handledPrefix; index--) {
            if (output.contains(index)) {
                withLaterOutput.add(feeder.partition(index));
            } else if (!withLaterOutput.contains(feeder.partition(index))) {
                return false;
            }
        }
        handledPrefix = fed;
        return true;
    }

    /** Returns the longest time that a record has waited to be handled since the previous call. */
    public synchronized Duration takeLongestWait() {
        Duration longest = Duration.ofMillis(longestWaitMs);
        longestWaitMs = 0;
        return longest;
    }

    /** Returns the longest time that a record has waited to be committed so far. */
    synchronized Duration longestCommitDelay() {
        return Duration.ofMillis(longestCommitDelayMs);
    }
}
