package scripts.crashtest.checks;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.History;
import scripts.crashtest.history.OutputRoles;
import scripts.crashtest.history.OutputRoles.Role;

/** Counts how often each destination contains the ID of each input record, and when the copies came and went. */
public final class IdCopies {
    /** The copies in one destination. */
    private static final class Copies {
        final int[] counts;
        final int[] firstPeriods;

        /** The period of each further copy. */
        final Map<Integer, List<Integer>> duplicates = new HashMap<>();

        Copies(int size) {
            counts = new int[size];
            firstPeriods = new int[size];
        }

        List<Integer> duplicatesOf(int index) {
            return duplicates.computeIfAbsent(index, unused -> new ArrayList<>());
        }
    }

    private final int size;
    private final OutputRoles roles;
    private final Map<String, Copies> topics = new LinkedHashMap<>();
    private final Copies runningSink;
    private final int[] changesAfterStop;
    private final BitSet seenInTopics = new BitSet();
    private final BitSet tombstoned = new BitSet();
    private final BitSet deadLettered = new BitSet();
    private final boolean isMirrored;

    /** Each of these counts as one copy in a keyed table, because it isn't known to be lost. */
    private final BitSet replacedUnseen = new BitSet();

    private final Set<Integer> unproven = new HashSet<>();

    /** The period in which each ID last disappeared from the sink. */
    private final Map<Integer, Integer> removals = new HashMap<>();

    /** A tombstone is output only if the application also writes tombstones to that topic without a fault. */
    private final Set<String> topicsWithTombstones = new HashSet<>();

    public IdCopies(History history) {
        size = Math.max(history.inputs.count(), history.drainedInputs());
        roles = history.roles;
        isMirrored = history.isMirrored();
        runningSink = new Copies(size);
        changesAfterStop = new int[size];

        history.replay(Entry.Output.class, (record, period) -> {
            if (isKnown(record.input()) && !record.reread() && roles.isEnd(record.topic())) {
                if (period == 0 && record.value().isEmpty()) {
                    topicsWithTombstones.add(record.topic());
                }
                if (isOutput(record)) {
                    seenInTopics.set(record.input());
                }
            }
        });
        TopicOutput.forEach(history, this::addRecord);
        if (history.isKeyed()) {
            KeyedRows table = new KeyedRows(history);
            unproven.addAll(table.unproven.keySet());
            for (int index = 0; index < size; index++) {
                replacedUnseen.set(index, table.wasReplacedUnseen(index));
                runningSink.counts[index] = table.wasSeen(index) || replacedUnseen.get(index) ? 1 : 0;
            }
        } else {
            SinkOutput.forEach(
                    history,
                    (change, period) -> addChange(change, period, runningSink.counts),
                    (change, period) -> addChange(change, period, changesAfterStop));
        }
    }

    private boolean isKnown(int index) {
        return index >= 0 && index < size;
    }

    private boolean isOutput(Entry.Output record) {
        return record.value().isPresent() || topicsWithTombstones.contains(record.topic());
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
        if (roles.of(record.topic()) == Role.DEAD_LETTERS) {
            deadLettered.set(index);
        }

        // The partitions are read in any order, so the first copy may be visited last.
        Copies topic = topics.computeIfAbsent(record.topic(), unused -> new Copies(size));
        if (topic.counts[index]++ == 0) {
            topic.firstPeriods[index] = period;
        } else {
            topic.duplicatesOf(index).add(Math.max(period, topic.firstPeriods[index]));
            topic.firstPeriods[index] = Math.min(period, topic.firstPeriods[index]);
        }
    }

    private void addChange(Entry.SinkChange change, int period, int[] counts) {
        int index = change.input();
        if (!isKnown(index)) {
            return;
        }

        counts[index] += change.change();
        if (change.change() < 0 && counts == runningSink.counts) {
            removals.put(index, period);
        }
        while (inSink(index) > 1 && runningSink.duplicatesOf(index).size() < inSink(index) - 1) {
            runningSink.duplicatesOf(index).add(period);
        }
    }

    /** An ID that disappears from the sink only after the application has stopped still counts. */
    int inSink(int index) {
        return runningSink.counts[index] + Math.max(0, changesAfterStop[index]);
    }

    private int inTopic(String topic, int index) {
        return topics.containsKey(topic) ? topics.get(topic).counts[index] : 0;
    }

    private int inTopics(int index) {
        return topics.values().stream().mapToInt(topic -> topic.counts[index]).sum();
    }

    /** Adds up the copies in all destinations. A mirrored record has one if it is once in the sink and in a topic. */
    public int copies(int index) {
        if (!isMirrored) {
            return inTopics(index) + inSink(index);
        }
        return isPartial(index) ? 0 : Math.max(inTopics(index), inSink(index));
    }

    /** Returns true if any destination has fewer copies than it has in another run. */
    public boolean hasFewerThan(IdCopies reference, int index) {
        return inSink(index) < reference.inSink(index)
                || reference.topics.keySet().stream()
                        .anyMatch(topic -> inTopic(topic, index) < reference.inTopic(topic, index));
    }

    public boolean isDeadLettered(int index) {
        return deadLettered.get(index);
    }

    public boolean isAnywhere(int index) {
        return inTopics(index) + inSink(index) > 0;
    }

    /** Returns true if a mirrored record is either in the sink or in a topic, but not in both. */
    public boolean isPartial(int index) {
        return isMirrored && !deadLettered.get(index) && (inTopics(index) == 0) != (inSink(index) == 0);
    }

    /** Returns true if a topic shares the record with another destination, although nothing requires both. */
    boolean isShared(String topic, int index) {
        int own = inTopic(topic, index);
        return own > 0 && inTopics(index) + (isMirrored ? 0 : inSink(index)) > own;
    }

    /**
     * Returns the period of each copy beyond those that a destination may have. A copy that the sink has removed again
     * doesn't count, and a mirrored record that is repeated in the sink and in a topic counts once.
     */
    public List<Integer> duplicatePeriods(int index, int allowedCopies) {
        List<Integer> inTopics = topics.values().stream()
                .flatMap(topic ->
                        topic.duplicates.getOrDefault(index, List.of()).stream().skip(allowedCopies - 1))
                .toList();
        List<Integer> inSink = runningSink.duplicates.getOrDefault(index, List.of()).stream()
                .limit(Math.max(0, inSink(index) - 1))
                .skip(allowedCopies - 1)
                .toList();

        if (!isMirrored) {
            return Stream.concat(inTopics.stream(), inSink.stream()).toList();
        }
        if (isPartial(index)) {
            return List.of();
        }
        return inTopics.size() >= inSink.size() ? inTopics : inSink;
    }

    /** Returns true if the record's arrival rests only on another record that has its row in a keyed table. */
    boolean isOnlyReplaced(int index) {
        return replacedUnseen.get(index) && copies(index) > 0 && (isMirrored || inTopics(index) == 0);
    }

    /** Returns true if the record is missing from a keyed table that may not be meant to store it. */
    public boolean isUnproven(int index) {
        return unproven.contains(index) && copies(index) == 0;
    }

    boolean wasSeenInTopics(int index) {
        return seenInTopics.get(index);
    }

    boolean hasTombstone(int index) {
        return tombstoned.get(index);
    }

    /** Counts the input records whose only output is a tombstone that counts as output. */
    long countDeliveredAsTombstones() {
        return topicsWithTombstones.isEmpty()
                ? 0
                : tombstoned.stream().filter(index -> copies(index) == 1).count();
    }

    /** Returns the period in which the ID last disappeared from the sink while the application was running. */
    Optional<Integer> removalFromSink(int index) {
        return Optional.ofNullable(removals.get(index));
    }

    long countHiddenByStop() {
        return IntStream.range(0, size)
                .filter(index ->
                        runningSink.counts[index] > 0 && runningSink.counts[index] + changesAfterStop[index] == 0)
                .count();
    }
}
