package scripts.crashtest.checks;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.History;

/** Counts the copies of each output record in each period. Records are equal if their topic, key and value are. */
final class RecordCounts {
    private final Map<String, int[]> copiesByPeriod = new LinkedHashMap<>();
    private final Map<DeadLetteredOutput, int[]> deadLetteredCopies = new LinkedHashMap<>();
    private final Set<Integer> deadLetteredInputs;
    private final int periods;
    private final boolean isSettled;

    private record DeadLetteredOutput(int input, String record) {}

    /** @param deadLetteredInputs the input records whose output may differ from that of a reference run */
    RecordCounts(History history, Set<Integer> deadLetteredInputs) {
        this.deadLetteredInputs = deadLetteredInputs;
        periods = history.periods().size();
        isSettled = history.all(Entry.PeriodEnd.class).stream().allMatch(Entry.PeriodEnd::settled);

        // A rejected request may leave any output behind, and a reference run doesn't get it.
        TopicOutput.forEach(history, (record, period) -> {
            if (!history.inputs.isRejected(record.input())) {
                add(
                        record.input(),
                        record.topic() + ": " + record.key() + " = "
                                + record.value().orElse("(null)"),
                        period,
                        1);
            }
        });
        SinkOutput.forEach(history, (line, period) -> {
            if (!history.inputs.isRejected(line.input())) {
                add(line.input(), Entry.Header.SINK + ": " + line.text(), period, line.change());
            }
        });
    }

    private void add(int input, String record, int period, int copies) {
        int[] counts = deadLetteredInputs.contains(input)
                ? deadLetteredCopies.computeIfAbsent(new DeadLetteredOutput(input, record), unused -> new int[periods])
                : copiesByPeriod.computeIfAbsent(record, unused -> new int[periods]);
        counts[period] += copies;
    }

    private int copies(String record, int period) {
        return period < periods && copiesByPeriod.containsKey(record)
                ? copiesByPeriod.get(record)[period]
                : 0;
    }

    private int total(String record) {
        return IntStream.of(copiesByPeriod.getOrDefault(record, new int[0])).sum();
    }

    long size() {
        return copiesByPeriod.keySet().stream().mapToLong(this::total).sum();
    }

    boolean hasEqualRecords() {
        return copiesByPeriod.keySet().stream().anyMatch(record -> total(record) > 1);
    }

    /** Returns true if each record is known to belong to the period in which it was counted, in both runs. */
    boolean isComparableByPeriod(RecordCounts other) {
        return isSettled && other.isSettled && periods == other.periods;
    }

    /**
     * @param byPeriod true to compare each period on its own, so that the duplicates from one fault can't make up for
     *     the losses from another
     */
    Differences compareWith(RecordCounts reference, boolean byPeriod) {
        Differences differences = new Differences(reference.size());
        Set<String> records = new LinkedHashSet<>(reference.copiesByPeriod.keySet());
        records.addAll(copiesByPeriod.keySet());
        for (String record : records) {
            int expected = reference.total(record);
            int[] surpluses = IntStream.range(0, periods)
                    .map(period -> copies(record, period) - reference.copies(record, period))
                    .toArray();

            // A record that should appear once is merely late if another period has it.
            if (!byPeriod || expected <= 1) {
                cancelOut(surpluses);
            }
            for (int period = 0; period < periods; period++) {
                Differences.Kind surplusKind = expected == 0 ? Differences.Kind.WRONG : Differences.Kind.DUPLICATED;
                for (int copy = 0; copy < Math.abs(surpluses[period]); copy++) {
                    differences.add(
                            surpluses[period] < 0 ? Differences.Kind.LOST : surplusKind, List.of(period), record);
                }
            }
        }
        return differences;
    }

    /** A dead-lettered input may have any output, but only the reference run can justify equal records in it. */
    void addDeadLetteredDuplicates(RecordCounts reference, Differences differences) {
        deadLetteredCopies.forEach((output, counts) -> {
            int expected = IntStream.of(reference.deadLetteredCopies.getOrDefault(output, new int[0]))
                    .sum();
            int[] remaining = counts.clone();
            cancelOut(remaining);

            IntStream.range(0, periods)
                    .flatMap(period -> IntStream.range(0, remaining[period]).map(copy -> period))
                    .skip(Math.max(1, expected))
                    .forEach(period -> differences.add(Differences.Kind.DUPLICATED, List.of(period), output.record));
        });
    }

    /** Lets each difference undo the latest earlier ones that have the opposite sign. */
    private static void cancelOut(int[] surpluses) {
        for (int period = 1; period < surpluses.length; period++) {
            for (int earlier = period - 1; earlier >= 0; earlier--) {
                if (Integer.signum(surpluses[earlier]) == -Integer.signum(surpluses[period])) {
                    int undone = Math.min(Math.abs(surpluses[earlier]), Math.abs(surpluses[period]));
                    surpluses[earlier] -= Integer.signum(surpluses[earlier]) * undone;
                    surpluses[period] -= Integer.signum(surpluses[period]) * undone;
                }
            }
        }
    }
}
