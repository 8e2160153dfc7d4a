package scripts.crashtest.checks;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import scripts.crashtest.history.Compare;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.History;
import scripts.crashtest.history.InputKeys;
import scripts.crashtest.history.OutputRoles;
import scripts.lib.checks.verdict.Quantity;

/** Checks the order of the output within each key. Repeating a run of records is allowed. */
public final class OrderCheck {
    /**
     * @param late the input records that first appeared after a later one of their key
     * @param repeatedLast those that were repeated after a later one, which wasn't repeated in turn
     */
    public record Misplaced(Set<Integer> late, Set<Integer> repeatedLast) {}

    /** Kafka orders records only within a partition, so each key has a sequence in each place. */
    private record Place(String name, String key) {}

    private static final class Sequence {
        int records;
        int newest = -1;
        int last = -1;
        int lastPeriod;
    }

    private final Misplaced misplaced = new Misplaced(new HashSet<>(), new HashSet<>());

    private final History history;
    private final InputKeys keys;
    private final Map<String, BitSet> seenByPlace = new HashMap<>();
    private final Map<Place, Sequence> sequences = new LinkedHashMap<>();
    private final Set<Integer> periods = new TreeSet<>();
    private final List<Finding> findings = new ArrayList<>();
    private long late;
    private long checked;

    private OrderCheck(History history) {
        this.history = history;
        keys = history.keys();
        TopicOutput.forEach(history, (record, period) -> {
            if (history.roles.of(record.topic()) != OutputRoles.Role.DEAD_LETTERS
                    || history.roles.wasUsedWithoutFault(record.topic())) {
                add(record.topicPartition().toString(), record.input(), period);
            }
        });
        history.last(Entry.SinkOrder.class)
                .filter(order -> !history.isKeyed())
                .ifPresent(order -> order.inputs()
                        .forEach(index -> add(Entry.Header.SINK, index, history.periodOfInput(index).number)));
        sequences.values().forEach(this::noteOldEnding);
        if (history.isKeyed()) {
            new KeyedRows(history)
                    .wrong.values().stream()
                            .filter(row -> row.problem() != KeyedRows.Problem.LOST)
                            .forEach(row -> row.actual().ifPresent(misplaced.late::add));
        }
    }

    public static Misplaced findMisplaced(History history) {
        return history.header.keys().isEmpty() ? new Misplaced(Set.of(), Set.of()) : new OrderCheck(history).misplaced;
    }

    static List<Finding> check(History history) {
        if (history.header.keys().isEmpty()) {
            return history.header.compare() == Compare.IDS && !history.header.faultless()
                    ? List.of(Finding.Untested.ofOptions(
                            "The order within a key. Add --keys 3, which needs {id} in the value."))
                    : List.of();
        }

        // A table that replaces its rows doesn't print them in the order in which they were stored.
        boolean hasOrder = history.has(Entry.PeriodEnd.class) && !history.has(Entry.NearlyKeyed.class);
        return hasOrder ? new OrderCheck(history).report() : List.of();
    }

    private void add(String name, int index, int period) {
        // A request that wasn't accepted may take effect at any later time.
        boolean isUnordered = history.hasHttpInput() && !history.inputs.isAcknowledged(index);
        if (!history.inputs.has(index) || history.exemptions.isUnchecked(index) || isUnordered) {
            return;
        }

        Place place = new Place(name, keys.nameOf(index));
        Sequence sequence = sequences.computeIfAbsent(place, unused -> new Sequence());
        BitSet seen = seenByPlace.computeIfAbsent(name, unused -> new BitSet());
        if (!seen.get(index)) {
            seen.set(index);
            sequence.records++;
            checked++;
            if (index < sequence.newest && late++ == 0) {
                findings.add(new Finding.Cause(
                        period,
                        "For " + place.key + ", ID " + id(index) + " first appeared in " + name + " after the later ID "
                                + id(sequence.newest) + "." + adviceFor(place, period)));
            }
            if (index < sequence.newest) {
                periods.add(period);
                misplaced.late.add(index);
            } else {
                noteOldEnding(sequence);
            }
        }
        sequence.newest = Math.max(sequence.newest, index);
        sequence.last = index;
        sequence.lastPeriod = period;
    }

    private void noteOldEnding(Sequence sequence) {
        if (sequence.last < sequence.newest) {
            misplaced.repeatedLast.add(sequence.last);
        }
    }

    private String id(int index) {
        return history.inputs.id(index);
    }

    /** If the order was right without a fault, the command does that already. */
    private static String adviceFor(Place place, int period) {
        return place.name.equals(Entry.Header.SINK) && period == 0
                ? " The output command must print the rows in the order in which they were stored."
                : "";
    }

    private List<Finding> report() {
        if (late > 0) {
            findings.add(new Finding.Failure(
                    Quantity.of(late) + " of " + Quantity.of(checked)
                            + " records first appeared after a later record of their key.",
                    periods));
            periods.forEach(period -> findings.add(new Finding.RowNote(period, "out of order")));
        }
        findings.add(new Finding.Field("reordered", late));

        // An aborted run may have ended while the application was repeating records.
        if (history.isComplete()) {
            reportOldEndings();
        }
        reportGapsInCoverage();
        return findings;
    }

    private void reportOldEndings() {
        List<Place> stale = sequences.keySet().stream()
                .filter(place -> sequences.get(place).last < sequences.get(place).newest)
                .toList();
        if (stale.isEmpty()) {
            return;
        }

        Sequence first = sequences.get(stale.get(0));
        findings.add(new Finding.Cause(
                first.lastPeriod,
                "In " + stale.get(0).name + ", " + stale.get(0).key + " ends with ID " + id(first.last)
                        + ", although ID " + id(first.newest) + " is newer."));
        findings.add(new Finding.Failure(
                stale.stream().map(Place::key).distinct().count() + " of " + Quantity.of(keys.count, "key")
                        + " ended with an old record.",
                stale.stream().map(place -> sequences.get(place).lastPeriod).collect(Collectors.toSet())));
    }

    private void reportGapsInCoverage() {
        Map<String, Long> partitionsByKey = sequences.keySet().stream()
                .filter(place -> !place.name.equals(Entry.Header.SINK))
                .collect(Collectors.groupingBy(
                        place -> place.key + " in " + place.name.substring(0, place.name.lastIndexOf('-')),
                        LinkedHashMap::new,
                        Collectors.counting()));
        partitionsByKey.keySet().stream()
                .filter(key -> partitionsByKey.get(key) > 1)
                .findFirst()
                .ifPresent(key -> findings.add(
                        new Finding.Doubt("The records of " + key + " are in several partitions, so they have no"
                                + " order. Write the output with the input's key, or remove --keys.")));

        if (history.isKeyed()) {
            return;
        }
        if (history.isComplete() && history.header.sink() && !history.has(Entry.SinkOrder.class)) {
            findings.add(
                    new Finding.Doubt("Each instance has its own sink, so the order of the records is unknown. Use one"
                            + " sink for all instances, or remove --keys."));
        } else if (history.isComplete()
                && history.header.compare() != Compare.FINAL_VALUES
                && sequences.values().stream().noneMatch(sequence -> sequence.records > 1)) {
            findings.add(
                    new Finding.Doubt("The order couldn't be checked, because no key has two output records with an ID."
                            + " Use fewer keys."
                            + (history.header.sink()
                                    ? " If the sink keeps one row for each key, add --keyed-table."
                                    : "")));
        }
    }
}
