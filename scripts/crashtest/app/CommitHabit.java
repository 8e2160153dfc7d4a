package scripts.crashtest.app;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import scripts.crashtest.history.InputTable;

/**
 * Finds out whether the application commits the offset of its last record, instead of the next one. The run would
 * otherwise wait for a commit that never comes. Only {@link #kind} is thread-safe.
 */
public final class CommitHabit {
    /** A correct application passes through the same offsets just before its last commit. */
    private static final long MIN_REST_MS = 1_000;

    public enum Kind {
        UNKNOWN,
        /** The commits have once rested at the last record of every partition, as a timer's commit can by chance. */
        SUSPECTED,
        /** They have done so again, after further input. */
        LAST_OFFSET,
        /** A commit has passed the last record of a partition. This is final. */
        NEXT_OFFSET
    }

    private final InputTable inputs;
    private final Function<TopicPartition, Optional<Long>> committedOffsets;
    private final Predicate<TopicPartition> hasCommit;
    private final Map<TopicPartition, Integer> lastInputs = new HashMap<>();

    private volatile Kind kind = Kind.UNKNOWN;
    private boolean isFixed;
    private int seenInputs;
    private int inputsAtLastRest;
    private long restingSinceMs;

    CommitHabit(
            InputTable inputs,
            Function<TopicPartition, Optional<Long>> committedOffsets,
            Predicate<TopicPartition> hasCommit) {
        this.inputs = inputs;
        this.committedOffsets = committedOffsets;
        this.hasCommit = hasCommit;
    }

    public Kind kind() {
        return kind;
    }

    void fix(Kind known) {
        kind = known == Kind.LAST_OFFSET ? Kind.LAST_OFFSET : Kind.NEXT_OFFSET;
        isFixed = true;
    }

    /** Returns the offset that the application means by its commit. */
    Optional<Long> intendedOffset(TopicPartition partition) {
        return committedOffsets
                .apply(partition)
                .map(offset -> kind == Kind.LAST_OFFSET && hasCommit.test(partition) ? offset + 1 : offset);
    }

    void update(long nowMs) {
        if (isFixed || kind == Kind.NEXT_OFFSET) {
            return;
        }

        // A commit says nothing as long as the offset of a record isn't known.
        while (seenInputs < inputs.count() && inputs.isAcknowledged(seenInputs)) {
            lastInputs.put(inputs.partition(seenInputs), seenInputs);
            seenInputs++;
            restingSinceMs = nowMs;
        }
        boolean hasPassed = lastInputs.keySet().stream().anyMatch(partition -> distanceToLast(partition) < 0);
        boolean isAtLast = lastInputs.keySet().stream().allMatch(partition -> distanceToLast(partition) == 0)
                && lastInputs.values().stream().anyMatch(index -> inputs.offset(index) > 0);

        if (seenInputs < inputs.count() || !(hasPassed || isAtLast)) {
            restingSinceMs = nowMs;
        } else if (hasPassed) {
            kind = Kind.NEXT_OFFSET;
        } else if (nowMs - restingSinceMs >= MIN_REST_MS && seenInputs > inputsAtLastRest) {
            inputsAtLastRest = seenInputs;
            kind = kind == Kind.UNKNOWN ? Kind.SUSPECTED : Kind.LAST_OFFSET;
        }
    }

    private long distanceToLast(TopicPartition partition) {
        return inputs.offset(lastInputs.get(partition))
                - committedOffsets.apply(partition).orElse(0L);
    }
}
