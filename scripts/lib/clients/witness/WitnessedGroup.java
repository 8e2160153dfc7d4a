package scripts.lib.clients.witness;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import scripts.lib.clients.witness.TopicIncarnation.Partition;
import scripts.lib.core.events.EventFields;

/**
 * A consumer group as the proxy observes it. This class tracks the group's position in each partition, and the offset
 * ranges that the observed consumers commit.
 *
 * <p>The position also moves when an operator resets the offsets, or when a member that bypasses the proxy commits.
 * Such jumps aren't recorded as committed ranges, because the observed consumers didn't skip those records.
 */
final class WitnessedGroup {
    /** Limits memory use during a long coordinator outage. Only the highest offsets matter, so those are kept. */
    private static final int MAX_PENDING_OFFSETS = 1000;

    private record PartitionOffset(Partition partition, long offset) {}

    private final String name;
    private final LedgerLines lines;
    private final Topics topics;

    /** The partition count of each topic when the group started to read it, or 0 if the count was unknown. */
    private final Map<TopicIncarnation, Integer> initialPartitionCounts = new HashMap<>();

    /** The last known committed offset of each partition, or the starting offset before the first commit. */
    private final Map<Partition, Long> positions = new HashMap<>();

    /** For each offset, the number of consumer commits that may be stored because they lack a definite response. */
    private final Map<Partition, NavigableMap<Long, Integer>> pendingCommits = new HashMap<>();

    /**
     * The offsets of unconfirmed resets, and of pending commits that a reset may have overtaken. If the group arrives
     * at such an offset, the proxy can't tell whether a consumer or an operator moved it there.
     */
    private final Set<PartitionOffset> ambiguousOffsets = new HashSet<>();

    private final Map<Partition, GrowingRanges> committed = new HashMap<>();
    private boolean wroteIndeterminateRange;
    private boolean hasMembers;

    WitnessedGroup(String name, LedgerLines lines, Topics topics) {
        this.name = name;
        this.lines = lines;
        this.topics = topics;
    }

    /** Records an offset from an OffsetFetch response. If it matches a pending commit, it confirms that commit. */
    void onOffsetFetched(Partition partition, long offset) {
        if (pendingCommits(partition).containsKey(offset)) {
            onCommitStored(partition, offset);
        } else {
            positions.put(partition, offset);
        }
    }

    /**
     * Records a consumer's starting offset, unless the group already has a position in the partition. A partition that
     * was added after the group started reading is marked, because the group should receive all of its records.
     */
    void onFetchStart(Partition partition, long offset) {
        int initialCount = initialPartitionCounts.computeIfAbsent(partition.topic(), TopicIncarnation::partitionCount);
        if (positions.putIfAbsent(partition, offset) != null) {
            return;
        }

        EventFields line = newLine(partition).with("began", offset);
        boolean wasAddedLater = initialCount > 0 && partition.number() >= initialCount;
        if (wasAddedLater) {
            line.with("added", true);
        }
        lines.write(line);
    }

    /**
     * Distinguishes a consumer's commit from an operator's reset. Neither an operator nor a consumer with manually
     * assigned partitions has a generation. Such a client counts as a consumer only if it has fetched from the topic
     * and no group member has committed so far.
     *
     * @param generation the member's generation or epoch, or -1 if the client isn't a group member
     */
    boolean isConsumerCommit(int generation, boolean hasFetched) {
        boolean isMember = generation >= 0;
        hasMembers |= isMember;
        return isMember || (hasFetched && !hasMembers);
    }

    void onResetSent(Partition partition, long offset) {
        ambiguousOffsets.add(new PartitionOffset(partition, offset));
    }

    void onResetRejected(Partition partition, long offset) {
        ambiguousOffsets.remove(new PartitionOffset(partition, offset));
    }

    void onResetStored(Partition partition, long offset) {
        ambiguousOffsets.remove(new PartitionOffset(partition, offset));

        // Pending commits may have been stored before the reset, so write them before the position changes.
        writePendingCommits(partition);
        for (long pendingOffset : pendingCommits(partition).keySet()) {
            ambiguousOffsets.add(new PartitionOffset(partition, pendingOffset));
        }

        positions.put(partition, offset);
    }

    void onCommitSent(Partition partition, long offset) {
        NavigableMap<Long, Integer> pending = pendingCommits(partition);
        pending.merge(offset, 1, Integer::sum);
        if (pending.size() > MAX_PENDING_OFFSETS) {
            pending.pollFirstEntry();
        }
    }

    void onCommitRejected(Partition partition, long offset) {
        pendingCommits(partition).computeIfPresent(offset, (unused, count) -> count == 1 ? null : count - 1);
    }

    void onCommitStored(Partition partition, long offset) {
        // This commit supersedes all pending commits up to the same offset.
        pendingCommits(partition).headMap(offset, true).clear();

        if (ambiguousOffsets.remove(new PartitionOffset(partition, offset))) {
            writeIndeterminateRange(partition, offset);
        } else if (positions.getOrDefault(partition, offset) < offset) {
            committed.computeIfAbsent(partition, this::newRanges).add(positions.get(partition), offset);
        }
        positions.put(partition, offset);
    }

    boolean mayHaveCommitted() {
        return wroteIndeterminateRange
                || !committed.isEmpty()
                || pendingCommits.values().stream().anyMatch(pending -> !pending.isEmpty());
    }

    void flush() {
        committed.values().forEach(GrowingRanges::flush);
    }

    /** Writes the commits that never got a definite response. */
    void finish() {
        pendingCommits.keySet().forEach(this::writePendingCommits);
    }

    private NavigableMap<Long, Integer> pendingCommits(Partition partition) {
        return pendingCommits.computeIfAbsent(partition, unused -> new TreeMap<>());
    }

    private GrowingRanges newRanges(Partition partition) {
        // Start the lookup now, so that the topic ID is known when the range is written.
        topics.lookUpId(partition.topic());

        return new GrowingRanges((startOffset, endOffset) ->
                lines.write(newLine(partition).with("committed", List.of(startOffset, endOffset))));
    }

    private EventFields newLine(Partition partition) {
        return topics.addPartitionFields(new EventFields().with("group", name), partition);
    }

    private void writePendingCommits(Partition partition) {
        NavigableMap<Long, Integer> pending = pendingCommits(partition);
        if (!pending.isEmpty()) {
            writeIndeterminateRange(partition, pending.lastKey());
        }
    }

    /** Records that a consumer may have committed the offsets from the current position to {@code endOffset}. */
    private void writeIndeterminateRange(Partition partition, long endOffset) {
        Long position = positions.get(partition);
        if (position == null || position >= endOffset) {
            return;
        }

        lines.write(newLine(partition).with("unanswered", List.of(position, endOffset)));
        wroteIndeterminateRange = true;
    }
}
