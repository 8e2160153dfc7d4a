package scripts.lib.analysis.report;

import java.util.BitSet;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import scripts.lib.analysis.report.LongestGaps.Gap;

/**
 * Remembers when any writer had an acknowledgement, with one bit for each short slot of time. A day takes about 250 KB,
 * and the events may arrive in any order.
 */
final class AckTimes {
    private static final long SLOT_US = 50_000;
    private static final int SLOTS_PER_BLOCK = 4_096;
    private static final long BLOCK_US = SLOT_US * SLOTS_PER_BLOCK;

    private final NavigableMap<Long, BitSet> blocksByStartUs = new TreeMap<>();

    void add(long us) {
        long offsetUs = Math.floorMod(us, BLOCK_US);
        blocksByStartUs.computeIfAbsent(us - offsetUs, unused -> new BitSet()).set((int) (offsetUs / SLOT_US));
    }

    /**
     * Returns the longest part of one writer's stall in which no other writer had an acknowledgement either. A part of
     * less than half of the stall doesn't count, because it may only be the time between two records.
     */
    Optional<Gap> findSilence(Gap stall) {
        long[] busySlotsUs = blocksByStartUs.subMap(stall.from() - BLOCK_US, stall.to()).entrySet().stream()
                .flatMapToLong(block -> block.getValue().stream().mapToLong(slot -> block.getKey() + slot * SLOT_US))
                .filter(startUs -> startUs > stall.from() && startUs + SLOT_US < stall.to())
                .toArray();

        for (int i = 0; i <= busySlotsUs.length; i++) {
            long from = i == 0 ? stall.from() : busySlotsUs[i - 1] + SLOT_US;
            Gap part = new Gap(from, i == busySlotsUs.length ? stall.to() : busySlotsUs[i]);
            if (2 * part.length() >= stall.length()) {
                return Optional.of(part);
            }
        }
        return Optional.empty();
    }
}
