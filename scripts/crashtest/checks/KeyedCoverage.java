package scripts.crashtest.checks;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.History;
import scripts.crashtest.history.InputKeys;
import scripts.crashtest.history.Period;
import scripts.lib.checks.verdict.Quantity;

/** Says what the inspections of a keyed table couldn't show. */
record KeyedCoverage(History history, KeyedRows table) {
    /** With fewer keys, a burst is too short to give a record neighbors in its partition. */
    private static final int KEYS_FOR_BURST = 12;

    /** With this many keys for each partition, some are certain to share one. */
    private static final int SUGGESTED_KEYS_FACTOR = 4;

    List<Finding> describe() {
        List<Finding> findings = new ArrayList<>();
        table.uninspected.stream()
                .findFirst()
                .map(history.periods()::get)
                .ifPresent(period -> findings.add(new Finding.Doubt("The table couldn't be checked after '"
                        + period.title() + "', because a fault was still active or the test was suspended.")));
        table.severalRows.entrySet().stream()
                .min(Map.Entry.comparingByValue())
                .map(first ->
                        describeSeveralRows(first.getKey(), history.periods().get(first.getValue())))
                .ifPresent(findings::add);

        findings.addAll(describeRestarts());
        findings.addAll(describeUnseenRecords());
        findings.addAll(describeShortBursts());
        findings.addAll(describeLonelyKeys());
        return findings;
    }

    private Finding describeSeveralRows(int key, Period period) {
        return new Finding.Doubt("The sink had several rows for " + Quantity.of(table.severalRows.size(), "key")
                + ", first for " + InputKeys.name(key) + " in '" + period.title() + "', so it is unknown which row"
                + " counts. If that is intended, make the output command print only each key's newest row. Otherwise,"
                + " make the key unique, and use one sink for all instances.");
    }

    private List<Finding> describeRestarts() {
        if (table.restarts.areProved()) {
            return List.of();
        }
        return List.of(new Finding.Untested("A restart that loses rows, because a later record wrote each row again"
                + " before it was checked. "
                + (history.keys().count < KEYS_FOR_BURST ? "Use --keys " + KEYS_FOR_BURST + "." : "Use more keys.")));
    }

    /** A record that was replaced on purpose only tested the order. */
    private List<Finding> describeUnseenRecords() {
        Set<Integer> intended = history.all(Entry.SameKey.class).stream()
                .map(Entry.SameKey::earlier)
                .collect(Collectors.toSet());
        String faults = titlesOf(IntStream.range(0, history.drainedInputs())
                .filter(index -> table.wasReplacedUnseen(index) && !intended.contains(index))
                .mapToObj(history::periodOfInput)
                .filter(Period::hasFault));
        return faults.isEmpty()
                ? List.of()
                : List.of(new Finding.Untested(
                        "A loss in " + faults + ", because some records were replaced before" + " the sink was read."));
    }

    private List<Finding> describeShortBursts() {
        String faults = titlesOf(history.periods().stream().filter(period -> period.has(Entry.ShortBurst.class)));
        if (faults.isEmpty()) {
            return List.of();
        }

        int keys = history.keys().count;
        int fullBurst = history.all(Entry.ShortBurst.class).stream()
                .mapToInt(Entry.ShortBurst::wanted)
                .reduce(2 * keys + 1, Math::max);
        String advice =
                keys < InputKeys.MAX_COUNT ? " Use --keys " + Math.min(fullBurst, InputKeys.MAX_COUNT) + "." : "";
        String reason = ", because a key gets its next record only after its row has been read.";
        return List.of(new Finding.Untested(
                keys < KEYS_FOR_BURST
                        ? faults + " with several records in each partition" + reason + " Use --keys " + KEYS_FOR_BURST
                                + "."
                        : "A backlog or a batch of more than " + Quantity.of(keys, "record") + reason + advice));
    }

    private List<Finding> describeLonelyKeys() {
        int keys = history.keys().count;
        long partitions = IntStream.range(0, keys)
                .filter(history.inputs::has)
                .mapToObj(history.inputs::partition)
                .distinct()
                .count();
        if (partitions < keys || history.hasHttpInput()) {
            return List.of();
        }
        return List.of(new Finding.Untested("A commit that passes another key's unfinished record, because no two keys"
                + " share a partition. Use --keys " + Math.max(KEYS_FOR_BURST, SUGGESTED_KEYS_FACTOR * keys) + "."));
    }

    private static String titlesOf(Stream<Period> periods) {
        return periods.map(period -> "'" + period.title() + "'").distinct().collect(Collectors.joining(", "));
    }
}
