package scripts.crashtest.checks;

import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.Evidence;
import scripts.crashtest.history.History;
import scripts.crashtest.history.NewestRecords;
import scripts.crashtest.history.OutputRoles;

/** Replays a keyed table, and finds the rows that were wrong when the application had caught up. */
final class KeyedRows {
    enum Problem {
        /** The row hasn't changed since before the newest record was fed. */
        LOST,
        /** An older record was written after the newest one had appeared. */
        OVERWRITTEN,
        /** An older record appeared after the newest one was fed, which may have been stored between two reads. */
        LOST_OR_OVERWRITTEN,
        DELETED
    }

    /**
     * @param newest the record that should be there
     * @param actual the record that is there instead
     */
    record WrongRow(int period, int newest, OptionalInt actual, Problem problem) {}

    /** The first inspection that found each record missing. */
    final Map<Integer, WrongRow> wrong = new TreeMap<>();

    /** The rows that would be wrong, but that the application may have removed or skipped on purpose. */
    final Map<Integer, WrongRow> unproven = new TreeMap<>();

    /** The records that leave those rows in doubt, because their kind or their key was never stored. */
    final Set<Integer> suspects = new TreeSet<>();

    /** The periods that ended without a valid inspection of their last records. */
    final Set<Integer> uninspected = new TreeSet<>();

    /** The first period in which an inspection found several rows for a key, by the key. */
    final Map<Integer, Integer> severalRows = new TreeMap<>();

    final RestartedRows restarts;

    private final History history;
    private final NewestRecords rule;
    private final Map<Integer, Integer> copies = new HashMap<>();
    private final Map<Integer, Integer> rowCounts = new HashMap<>();
    private final BitSet keysWithSeveralRows = new BitSet();
    private final Map<Integer, Integer> fedWhenWritten = new HashMap<>();
    private final Map<Integer, Integer> newestSeenByKey = new HashMap<>();

    /** These records were missing at a time that proves nothing, by the period. They may still arrive. */
    private final Map<Integer, Integer> doubtful = new HashMap<>();

    private boolean wasSuspended;
    private int fed;
    private int inspected;

    KeyedRows(History history) {
        this.history = history;
        restarts = new RestartedRows(history);
        rule = ruleFor(history);
        history.replay(this::add);
        uninspected.addAll(doubtful.values());
        if (!wrong.isEmpty()) {
            setAsideUnproven(new StoredKinds(history));
        }
    }

    static NewestRecords ruleFor(History history) {
        BitSet truncated = history.inputs.truncated();
        return new NewestRecords(
                history.keys(),
                history.exemptions::isUnchecked,
                index -> !history.inputs.isAcknowledged(index)
                        || truncated.get(index)
                        || history.exemptions.mayBeLost(index)
                        || history.roles.isInTopic(index, OutputRoles.Role.DEAD_LETTERS));
    }

    /** A record that deletes a row may delete others too, as one that truncates the table does. */
    private void setAsideUnproven(StoredKinds stored) {
        Map<Integer, List<Integer>> recordsByKey =
                IntStream.range(0, fed).boxed().collect(Collectors.groupingBy(this::keyOf));
        Set<Integer> periodsWithDeletion = new HashSet<>();
        for (WrongRow row : wrong.values()) {
            List<Integer> own = findCandidates(row, recordsByKey).stream()
                    .filter(index -> index == row.newest ? !stored.includes(index) : !stored.includesKindOf(index))
                    .toList();
            suspects.addAll(own);
            if (!own.isEmpty()) {
                unproven.put(row.newest, row);
                if (row.actual.isEmpty() && stored.hadRowBefore(row.newest)) {
                    periodsWithDeletion.add(row.period);
                }
            }
        }

        wrong.values().stream()
                .filter(row -> row.actual.isEmpty() && periodsWithDeletion.contains(row.period))
                .forEach(row -> unproven.put(row.newest, row));
        wrong.keySet().removeAll(unproven.keySet());
    }

    /**
     * Returns the records that could explain the row. If it is missing, an unseen earlier record may have deleted it,
     * and the newest one may only update a row that is there.
     */
    private List<Integer> findCandidates(WrongRow row, Map<Integer, List<Integer>> recordsByKey) {
        if (wasSeen(row.newest)) {
            return List.of();
        }
        if (row.actual.isPresent()) {
            return List.of(row.newest);
        }

        return recordsByKey.getOrDefault(keyOf(row.newest), List.of()).stream()
                .filter(index -> index <= row.newest)
                .filter(index -> !rule.isBad().or(rule.isOptional()).test(index))
                .sorted(Comparator.reverseOrder())
                .takeWhile(index -> !wasSeen(index))
                .toList();
    }

    boolean wasSeen(int index) {
        return fedWhenWritten.containsKey(index);
    }

    /** Returns true if no read has shown the record, and another one of its key has hidden whether it was stored. */
    boolean wasReplacedUnseen(int index) {
        if (wasSeen(index) || unproven.containsKey(index)) {
            return false;
        }
        if (wrong.containsKey(index)) {
            return wrong.get(index).problem != Problem.LOST;
        }
        boolean isDue = !rule.isOptional().test(index) && !rule.isBad().test(index);
        return isDue && (index < inspected || index < newestSeenByKey.getOrDefault(keyOf(index), 0));
    }

    private void add(Entry entry, int period) {
        if (entry instanceof Entry.Input input) {
            fed = Math.max(fed, input.index() + 1);
        } else if (entry instanceof Entry.SinkChange line && line.input() != Entry.NO_INPUT) {
            change(line.input(), line.change());
        } else if (entry instanceof Entry.CaughtUp caughtUp) {
            inspect(caughtUp.inputs(), period, caughtUp.excused() || wasSuspended);
            wasSuspended = false;
        } else if (entry instanceof Entry.Crash crash) {
            restarts.onRestart(true, crash.committed(), copies.keySet());
        } else if (entry instanceof Evidence.Restart restart) {
            restarts.onRestart(false, restart.committed(), copies.keySet());
        } else if (entry instanceof Entry.Suspended) {
            wasSuspended = true;
        } else if (entry instanceof Entry.Stall) {
            // The application hadn't skipped these records, but was stuck before them.
            wrong.values().removeIf(row -> row.period == period && row.newest >= inspected - rule.keys().count);
            doubtful.clear();
            inspected = Math.min(inspected, history.drainedInputs());
        } else if (entry instanceof Entry.PeriodEnd end && inspected < end.inputs()) {
            uninspected.add(period);
            inspected = end.inputs();
        } else if (entry instanceof Entry.End && history.isComplete() && hasStoppedAtRest()) {
            inspect(inspected, period, !doubtful.isEmpty());
        }
    }

    /** The last SIGTERM may interrupt a replay, and the output command may need the running application. */
    private boolean hasStoppedAtRest() {
        Map<String, Long> committed = history.last(Entry.PeriodEnd.class)
                .map(Entry.PeriodEnd::committed)
                .orElse(Map.of());
        return !SinkOutput.shrankAfterStop(history)
                && IntStream.range(Math.max(0, inspected - rule.keys().count), inspected)
                        .allMatch(index -> history.inputs.isCommitted(index, committed));
    }

    private void change(int index, int difference) {
        if (!rule.isBad().test(index)) {
            keysWithSeveralRows.set(keyOf(index), rowCounts.merge(keyOf(index), difference, Integer::sum) > 1);
        }

        if (copies.merge(index, difference, Integer::sum) <= 0) {
            copies.remove(index);
        } else if (difference > 0) {
            // A record that arrives after all was only late.
            if (fedWhenWritten.put(index, fed) == null) {
                wrong.remove(index);
            }
            doubtful.remove(index);
            newestSeenByKey.merge(keyOf(index), index, Math::max);
        }
    }

    private void inspect(int inputs, int period, boolean isExcused) {
        inspected = inputs;
        keysWithSeveralRows.stream().forEach(key -> severalRows.putIfAbsent(key, period));
        if (!isExcused) {
            restarts.onInspection(copies.keySet());
        }

        int[] missing = rule.missingFrom(copies::containsKey, inputs);
        if (missing.length > 0) {
            describe(missing, period, isExcused);
        }
    }

    private void describe(int[] missing, int period, boolean isExcused) {
        Map<Integer, List<Integer>> rowsByKey = copies.keySet().stream()
                .filter(index -> !rule.isBad().test(index))
                .collect(Collectors.groupingBy(this::keyOf));
        List<Integer> badRows =
                copies.keySet().stream().filter(rule.isBad()::test).toList();
        for (int newest : missing) {
            OptionalInt actual = rowsByKey.getOrDefault(keyOf(newest), List.of()).stream()
                    .mapToInt(index -> index)
                    .max();
            if (isExcused) {
                doubtful.put(newest, period);
            } else if (!hasUnorderedRow(newest, actual, badRows)) {
                wrong.putIfAbsent(newest, new WrongRow(period, newest, actual, problemOf(newest, actual)));
            }
        }
    }

    /** A request that wasn't accepted may take effect at any time, and a record without a key has another partition. */
    private boolean hasUnorderedRow(int newest, OptionalInt actual, List<Integer> badRows) {
        return actual.isPresent()
                ? !history.inputs.isAcknowledged(actual.getAsInt())
                : badRows.stream()
                        .anyMatch(bad -> keyOf(bad) == keyOf(newest)
                                && history.periodOfInput(bad) == history.periodOfInput(newest));
    }

    private Problem problemOf(int newest, OptionalInt actual) {
        if (fedWhenWritten.containsKey(newest)) {
            return actual.isPresent() ? Problem.OVERWRITTEN : Problem.DELETED;
        }
        return actual.stream().anyMatch(older -> fedWhenWritten.get(older) > newest)
                ? Problem.LOST_OR_OVERWRITTEN
                : Problem.LOST;
    }

    private int keyOf(int index) {
        return rule.keys().numberOf(index);
    }
}
