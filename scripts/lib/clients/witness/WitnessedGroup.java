package scripts.lib.clients.witness;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import scripts.lib.clients.witness.TopicIncarnation.Partition;
import scripts.lib.core.events.EventFields;
import scripts.lib.core.util.OffsetRanges;

/**
 * A consumer group as the proxy observes it. This class tracks the group's position in each partition, and the offset
 * ranges that the observed consumers commit.
 *
 * <p>The position also moves when an operator resets the offsets, or when a member that bypasses the proxy commits.
 * Such jumps are recorded apart from the committed ranges, because nothing shows who received those records.
 *
 * <p>A consumer may commit without ever fetching the group's offset. The proxy therefore looks up the offset before it
 * forwards a commit, unless the position is <i>verified</i>: the coordinator has confirmed it, and no consumer has
 * jumped past it since.
 */
final class WitnessedGroup {
    /** Limits memory use during a long coordinator outage. Only the highest offsets matter, so those are kept. */
    private static final int MAX_PENDING_OFFSETS = 1000;

    private record PartitionOffset(Partition partition, long offset) {}

    private record FirstFetch(long offset, boolean isPartitionAdded) {}

    /** A lookup that failed. The group's offset may have been anywhere from {@code lowestOffset} on. */
    private record FailedLookup(long lowestOffset, String reason) {}

    private final String name;
    private final LedgerLines lines;
    private final Topics topics;

    /** The partition count of each topic when the group started to read it, or 0 if the count was unknown. */
    private final Map<TopicIncarnation, Integer> initialPartitionCounts = new HashMap<>();

    /** The last known committed offset of each partition, or the starting offset before the first commit. */
    private final Map<Partition, Long> positions = new HashMap<>();

    private final Set<Partition> verifiedPartitions = new HashSet<>();

    /** A first fetch is the group's starting offset only if the group turns out to have no committed offset. */
    private final Map<Partition, FirstFetch> firstFetches = new HashMap<>();

    /** The generation of each partition's last commit, unless a client has fetched the offset since. */
    private final Map<Partition, Integer> commitGenerations = new HashMap<>();

    /** A failed lookup is written to the ledger only if a commit may have overwritten the unknown offset. */
    private final Map<Partition, FailedLookup> failedLookups = new HashMap<>();

    /** For each offset, the number of consumer commits that may be stored because they lack a definite response. */
    private final Map<Partition, NavigableMap<Long, Integer>> pendingCommits = new HashMap<>();

    /**
     * The offsets of unconfirmed resets, and of pending commits that a reset may have overtaken. If the group arrives
     * at such an offset, the proxy can't tell whether a consumer or an operator moved it there.
     */
    private final Set<PartitionOffset> ambiguousOffsets = new HashSet<>();

    private final Map<Partition, GrowingRanges> committed = new HashMap<>();

    /** The committed offsets that clients have fetched. A partition's next owner resumes at one of them. */
    private final Map<Partition, Set<Long>> resumeOffsets = new HashMap<>();

    private final Map<Partition, GroupReads> reads = new HashMap<>();

    /** Whether a member has contacted the coordinator through the proxy. */
    private boolean hasJoined;

    private long committedOffsetCount;
    private boolean wroteIndeterminateRange;
    private boolean hasMembers;

    WitnessedGroup(String name, LedgerLines lines, Topics topics) {
        this.name = name;
        this.lines = lines;
        this.topics = topics;
    }

    GroupReads reads(Partition partition) {
        return reads.computeIfAbsent(partition, unused -> new GroupReads());
    }

    void onMember() {
        hasJoined = true;
    }

    /** A consumer resumes at the committed offset, but may start anywhere if its group has none. */
    boolean expectsFetch(Partition partition, long offset, FetchStart start) {
        if (!positions.containsKey(partition)) {
            return start == FetchStart.FIRST && isVerified(partition);
        }
        return positions.get(partition) == offset
                || resumeOffsets.getOrDefault(partition, Set.of()).contains(offset);
    }

    /** Returns true if a delivery from this offset repeats all of the group's uncommitted records. */
    boolean isReread(Partition partition, long offset) {
        return offset <= positions.getOrDefault(partition, -1L)
                && reads(partition).wasDelivered(offset);
    }

    /** @param commits the number of offsets that all groups have committed past so far */
    void writeReread(Partition partition, long offset, long nowUs, long commits) {
        lines.write(newLine(partition).with("reread", offset).with("at", nowUs).with("commits", commits));
    }

    /** Records a connection's first fetch. If it continues an earlier one, its consumer has probably reconnected. */
    void onPossibleStart(Partition partition, long offset, boolean isNewPosition) {
        if (!positions.containsKey(partition)
                && (isNewPosition || reads(partition).possibleStartCount() == 0)) {
            initialPartitionCounts.computeIfAbsent(partition.topic(), TopicIncarnation::partitionCount);
            reads(partition).onPossibleStart(offset);
        }
    }

    /** Gives a new group a position before its first commit, if a shared client ID has prevented that so far. */
    private void chooseStart(Partition partition, long committedOffset) {
        if (positions.containsKey(partition) || !isVerified(partition)) {
            return;
        }

        reads(partition).lastPossibleStartBefore(committedOffset).ifPresent(offset -> {
            if (reads(partition).possibleStartCount() == 1) {
                onFetchStart(partition, offset);
            } else {
                positions.put(partition, offset);
            }
        });
    }

    boolean isVerified(Partition partition) {
        return verifiedPartitions.contains(partition);
    }

    /** Records an offset from a client's OffsetFetch response. A negative offset means that the group has none. */
    void onOffsetFetched(Partition partition, long offset) {
        commitGenerations.remove(partition);
        resumeOffsets.computeIfAbsent(partition, unused -> new TreeSet<>()).add(Math.max(0, offset));
        onOffsetReported(partition, offset);
    }

    /** Records the result of the proxy's own lookup. A negative offset means that the group has none. */
    void onOffsetLookedUp(Partition partition, long offset) {
        // If another connection has verified the position during the lookup, the result may be outdated.
        if (isVerified(partition)) {
            return;
        }

        // The group has already passed the offsets before its position, so a lower offset can't reveal skipped records.
        if (offset < positions.getOrDefault(partition, offset)) {
            verifiedPartitions.add(partition);
        } else {
            onOffsetReported(partition, offset);
        }
    }

    /** If the coordinator's offset matches a pending commit, it confirms that commit. */
    private void onOffsetReported(Partition partition, long offset) {
        NavigableMap<Long, Integer> pending = pendingCommits(partition);
        if (offset < 0) {
            markVerified(partition);
            writeStartOffset(partition);
        } else if (pending.containsKey(offset)) {
            onCommitStored(partition, offset);
        } else {
            Long overtakenCommit = pending.lowerKey(offset);
            if (overtakenCommit != null) {
                writeFailedLookup(partition, overtakenCommit);
            }
            writeBypassedRange(partition, offset);
            moveTo(partition, offset);
        }
    }

    /** Records the offset that the group has after its clients have left the proxy. */
    void onFinalOffset(Partition partition, long offset) {
        if (!pendingCommits(partition).containsKey(offset)) {
            writeBypassedRange(partition, offset);
        }
    }

    private void writeBypassedRange(Partition partition, long endOffset) {
        long position = positions.getOrDefault(partition, endOffset);
        if (position < endOffset) {
            lines.write(newLine(partition).with("bypassed", List.of(position, endOffset)));
        }
    }

    /** Returns the partitions whose position is known, or none if the group hasn't committed through the proxy. */
    Set<Partition> trackedPartitions() {
        return committed.isEmpty() ? Set.of() : Set.copyOf(positions.keySet());
    }

    /**
     * Records that the offset is unknown. An earlier position remains valid unless the group has rebalanced since it
     * was committed, because only a rebalance can give the partition to a member that bypasses the proxy.
     */
    void onLookupFailed(Partition partition, int generation, String reason) {
        boolean hasRebalanced = commitGenerations.getOrDefault(partition, generation) != generation;
        if (isVerified(partition) || (positions.containsKey(partition) && !hasRebalanced)) {
            verifiedPartitions.add(partition);
            return;
        }

        failedLookups.putIfAbsent(partition, new FailedLookup(positions.getOrDefault(partition, 0L), reason));
        positions.remove(partition);
    }

    void recordGeneration(Partition partition, int generation) {
        commitGenerations.put(partition, generation);
    }

    /** A consumer that jumps ahead either skips records, or continues after a member that bypasses the proxy. */
    void onSeek(Partition partition, long offset) {
        if (offset > positions.getOrDefault(partition, offset)) {
            verifiedPartitions.remove(partition);
        }
    }

    /**
     * Records a consumer's starting offset, unless the group already has a position in the partition. A partition that
     * was added after the group started reading is marked, because the group should receive all of its records.
     */
    void onFetchStart(Partition partition, long offset) {
        int initialCount = initialPartitionCounts.computeIfAbsent(partition.topic(), TopicIncarnation::partitionCount);
        if (positions.containsKey(partition)) {
            return;
        }

        boolean wasAddedLater = initialCount > 0 && partition.number() >= initialCount;
        firstFetches.putIfAbsent(partition, new FirstFetch(offset, wasAddedLater));
        if (isVerified(partition)) {
            writeStartOffset(partition);
        }
    }

    /** Makes the first fetch the group's position. Call this only if the group has no committed offset. */
    private void writeStartOffset(Partition partition) {
        FirstFetch fetch = firstFetches.remove(partition);
        if (fetch == null) {
            return;
        }
        positions.put(partition, fetch.offset());

        EventFields line = newLine(partition).with("began", fetch.offset());
        if (fetch.isPartitionAdded()) {
            line.with("added", true);
        }
        lines.write(line);
    }

    private void moveTo(Partition partition, long offset) {
        positions.put(partition, offset);
        firstFetches.remove(partition);
        markVerified(partition);
    }

    private void markVerified(Partition partition) {
        verifiedPartitions.add(partition);
        failedLookups.remove(partition);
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

        moveTo(partition, offset);
    }

    void onCommitSent(Partition partition, long offset) {
        chooseStart(partition, offset);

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
        chooseStart(partition, offset);

        // This commit supersedes all pending commits up to the same offset.
        pendingCommits(partition).headMap(offset, true).clear();
        writeFailedLookup(partition, offset);

        if (ambiguousOffsets.remove(new PartitionOffset(partition, offset))) {
            writeIndeterminateRange(partition, offset);
        } else if (positions.getOrDefault(partition, offset) < offset) {
            committed.computeIfAbsent(partition, this::newRanges).add(positions.get(partition), offset);
            committedOffsetCount += offset - positions.get(partition);
            writeUnattributed(partition, reads(partition).onCommit(positions.get(partition), offset, hasJoined));
        }
        moveTo(partition, offset);
    }

    private void writeUnattributed(Partition partition, OffsetRanges offsets) {
        OffsetRanges.Range range = offsets.firstBetween(0, Long.MAX_VALUE);
        while (range != null) {
            lines.write(newLine(partition).with("unattributed", List.of(range.first(), range.last() + 1)));
            range = offsets.firstBetween(range.last() + 1, Long.MAX_VALUE);
        }
    }

    long committedOffsetCount() {
        return committedOffsetCount;
    }

    boolean mayHaveCommitted() {
        return wroteIndeterminateRange
                || !committed.isEmpty()
                || pendingCommits.values().stream().anyMatch(pending -> !pending.isEmpty());
    }

    void flush() {
        committed.values().forEach(GrowingRanges::flush);
    }

    /** Writes the commits that never got a definite response, and the offsets at which consumers resumed. */
    void finish() {
        pendingCommits.keySet().forEach(this::writePendingCommits);
        resumeOffsets.forEach((partition, offsets) -> {
            if (committed.containsKey(partition)) {
                lines.write(newLine(partition).with("resumed", List.copyOf(offsets)));
            }
        });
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
            writeFailedLookup(partition, pending.lastKey());
            writeIndeterminateRange(partition, pending.lastKey());
        }
    }

    /** If the group's previous offset is unknown, records that a commit may have passed any offset before its own. */
    private void writeFailedLookup(Partition partition, long committedOffset) {
        FailedLookup failure = failedLookups.remove(partition);
        if (failure == null || failure.lowestOffset() >= committedOffset) {
            return;
        }

        lines.write(newLine(partition)
                .with("unanswered", List.of(failure.lowestOffset(), committedOffset))
                .with("lookupError", failure.reason()));
        wroteIndeterminateRange = true;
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
