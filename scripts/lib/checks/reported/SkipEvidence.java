package scripts.lib.checks.reported;

import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import scripts.lib.checks.delivery.CommittedOffsets;
import scripts.lib.core.util.OffsetRanges;

/**
 * Finds unreported records that buffered output can't explain.
 *
 * <p>A killed process loses only its last lines, and its successor resumes from the committed offset. In a partition
 * that is reported in offset order, lost lines therefore end exactly where a consumer resumed. If they end anywhere
 * else, the same process went on to report later records, and its buffer would have held the missing lines first.
 * Redelivered records prove nothing, because the successor may have recognized them as processed and left them out.
 */
final class SkipEvidence {
    private static final long NONE = -1;

    private static final class Partition {
        long lastLineNumber;
        long lastUnreportedOffset = NONE;
        boolean isReportedInOrder = true;
        boolean hasSkip;
    }

    private final CommittedOffsets commits;
    private final Map<Integer, Partition> partitions = new HashMap<>();

    SkipEvidence(CommittedOffsets commits) {
        this.commits = commits;
    }

    /** Within a partition, records must be added in offset order. */
    void addUnreported(int partition, long offset) {
        partitions.computeIfAbsent(partition, number -> new Partition()).lastUnreportedOffset = offset;
    }

    void addReported(int partition, long offset, long lineNumber) {
        Partition state = partitions.computeIfAbsent(partition, number -> new Partition());
        state.isReportedInOrder &= lineNumber >= state.lastLineNumber;
        state.lastLineNumber = lineNumber;

        NavigableSet<Long> resumeOffsets = commits.resumeOffsets().get(partition);
        OffsetRanges redelivered = commits.redelivered().getOrDefault(partition, new OffsetRanges());
        if (state.lastUnreportedOffset != NONE
                && resumeOffsets != null
                && !redelivered.contains(state.lastUnreportedOffset)) {
            Long resumedAt = resumeOffsets.higher(state.lastUnreportedOffset);
            state.hasSkip |= resumedAt == null || resumedAt > offset;
        }
        state.lastUnreportedOffset = NONE;
    }

    boolean provesSkip() {
        return partitions.values().stream().allMatch(partition -> partition.isReportedInOrder)
                && partitions.values().stream().anyMatch(partition -> partition.hasSkip);
    }
}
