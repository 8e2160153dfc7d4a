package scripts.lib.clients.witness;

import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import scripts.lib.core.util.OffsetRanges;
import scripts.lib.core.util.OffsetRanges.Range;

/**
 * The reads of one partition under a group's client IDs, since the proxy learned of the group. Other consumers may use
 * the same IDs, so the order of reads and commits is the only evidence of who received a record.
 */
final class GroupReads {
    private static final int MAX_OFFSETS = 1000;

    private final OffsetRanges delivered = new OffsetRanges();
    private final NavigableSet<Long> possibleStarts = new TreeSet<>();

    /** The offsets that a consumer went to for no known reason, and whether it may be outside the group. */
    private final NavigableMap<Long, BooleanSupplier> jumps = new TreeMap<>();

    void onDelivery(long startOffset, long endOffset) {
        if (endOffset > startOffset) {
            delivered.add(new Range(startOffset, endOffset - 1));
        }
    }

    boolean wasDelivered(long offset) {
        return delivered.contains(offset);
    }

    void onPossibleStart(long offset) {
        if (possibleStarts.size() < MAX_OFFSETS) {
            possibleStarts.add(offset);
        }
    }

    int possibleStartCount() {
        return possibleStarts.size();
    }

    /** A new group may start anywhere, so it isn't held to the offsets before the last possible start. */
    Optional<Long> lastPossibleStartBefore(long offset) {
        return Optional.ofNullable(possibleStarts.lower(offset));
    }

    /** @param isClientIdShared is asked at the commit, because the other consumer may not have appeared yet */
    void onJump(long offset, BooleanSupplier isClientIdShared) {
        if (jumps.size() < MAX_OFFSETS) {
            jumps.put(offset, isClientIdShared);
        }
    }

    /**
     * Returns the offsets of a commit that the group may have skipped, even if the ledger lists a delivery for them.
     *
     * @param hasSeenAllReads whether the group can't have read anything before the proxy learned of it
     */
    OffsetRanges onCommit(long startOffset, long endOffset, boolean hasSeenAllReads) {
        OffsetRanges committed = new OffsetRanges();
        committed.add(new Range(startOffset, endOffset - 1));
        OffsetRanges doubtful = hasSeenAllReads ? committed.without(delivered) : new OffsetRanges();

        jumps.subMap(startOffset, false, endOffset, true).forEach((offset, isClientIdShared) -> {
            if (isClientIdShared.getAsBoolean()) {
                doubtful.add(new Range(startOffset, offset - 1));
            }
        });
        jumps.headMap(endOffset, true).clear();
        return doubtful;
    }
}
