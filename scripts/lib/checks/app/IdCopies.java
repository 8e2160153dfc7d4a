package scripts.lib.checks.app;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import scripts.lib.checks.history.Entry;
import scripts.lib.checks.history.History;

/** Counts how often the output contains the ID of each input record, and when the copies came and went. */
final class IdCopies {
    private final int[] inTopics;
    private final int[] firstPeriods;
    private final int[] inRunningSink;
    private final int[] changesAfterStop;
    private final BitSet seenInTopics = new BitSet();
    private final BitSet tombstoned = new BitSet();
    private final BitSet deadLettered = new BitSet();
    private final boolean isMirrored;

    /** The period in which each ID last disappeared from the sink. */
    private final Map<Integer, Integer> removals = new HashMap<>();

    /** The period of each further copy. */
    private final Map<Integer, List<Integer>> duplicates = new HashMap<>();

    /** A tombstone is output only if the application also writes tombstones without a fault. */
    private boolean writesTombstones;

    IdCopies(History history) {
        int size = Math.max(history.inputs.count(), history.drainedInputs());
        isMirrored = history.isMirrored();
        inTopics = new int[size];
        firstPeriods = new int[size];
        inRunningSink = new int[size];
        changesAfterStop = new int[size];

        history.replay(Entry.Output.class, (record, period) -> {
            if (isKnown(record.input()) && !record.reread()) {
                writesTombstones |= period == 0 && record.value().isEmpty();
                if (isOutput(record)) {
                    seenInTopics.set(record.input());
                }
            }
        });
        TopicOutput.forEach(history, this::addRecord);
        SinkOutput.forEach(
                history,
                (change, period) -> addChange(change, period, inRunningSink),
                (change, period) -> addChange(change, period, changesAfterStop));
    }

    private boolean isKnown(int index) {
        return index >= 0 && index < inTopics.length;
    }

    private boolean isOutput(Entry.Output record) {
        return writesTombstones || record.value().isPresent();
    }

    private void addRecord(Entry.Output record, int period) {
        int index = record.input();
        if (!isKnown(index)) {
            return;
        }
        tombstoned.set(index, tombstoned.get(index) || record.value().isEmpty());
        if (!isOutput(record)) {
            return;
        }

        if (Entry.Header.isForDeadLetters(record.topic())) {
            deadLettered.set(index);
        }

        // The partitions are read in any order, so the first copy may be visited last.
        if (inTopics[index]++ == 0) {
            firstPeriods[index] = period;
        } else {
            duplicatesOf(index).add(Math.max(period, firstPeriods[index]));
            firstPeriods[index] = Math.min(period, firstPeriods[index]);
        }
    }

    private void addChange(Entry.SinkChange change, int period, int[] counts) {
        int index = change.input();
        if (!isKnown(index)) {
            return;
        }

        counts[index] += change.change();
        if (change.change() < 0 && counts == inRunningSink) {
            removals.put(index, period);
        }
        while (copies(index) > 1 && duplicatesOf(index).size() < copies(index) - 1) {
            duplicatesOf(index).add(period);
        }
    }

    private List<Integer> duplicatesOf(int index) {
        return duplicates.computeIfAbsent(index, unused -> new ArrayList<>());
    }

    /** An ID that disappears from the sink only after the application has stopped still counts. */
    int inSink(int index) {
        return inRunningSink[index] + Math.max(0, changesAfterStop[index]);
    }

    /** A mirrored record has one copy if it is once in the sink and once in a topic. */
    int copies(int index) {
        if (!isMirrored) {
            return inTopics[index] + inSink(index);
        }
        return isPartial(index) ? 0 : Math.max(inTopics[index], inSink(index));
    }

    boolean isAnywhere(int index) {
        return inTopics[index] + inSink(index) > 0;
    }

    /** Returns true if a mirrored record is either in the sink or in a topic, but not in both. */
    boolean isPartial(int index) {
        return isMirrored && !deadLettered.get(index) && (inTopics[index] == 0) != (inSink(index) == 0);
    }

    /** Returns the period of each further copy. A copy that the sink has removed again doesn't count. */
    List<Integer> duplicatePeriods(int index) {
        return copies(index) > 1 ? duplicates.get(index).subList(0, copies(index) - 1) : List.of();
    }

    boolean wasSeenInTopics(int index) {
        return seenInTopics.get(index);
    }

    boolean hasTombstone(int index) {
        return tombstoned.get(index);
    }

    /** Counts the input records whose only output is a tombstone that counts as output. */
    long countDeliveredAsTombstones() {
        return writesTombstones
                ? tombstoned.stream().filter(index -> copies(index) == 1).count()
                : 0;
    }

    /** Returns the period in which the ID last disappeared from the sink while the application was running. */
    Optional<Integer> removalFromSink(int index) {
        return Optional.ofNullable(removals.get(index));
    }

    long countHiddenByStop() {
        return IntStream.range(0, inTopics.length)
                .filter(index -> inRunningSink[index] > 0 && inRunningSink[index] + changesAfterStop[index] == 0)
                .count();
    }
}
