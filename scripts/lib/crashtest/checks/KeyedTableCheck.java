package scripts.lib.crashtest.checks;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import scripts.lib.checks.verdict.Quantity;
import scripts.lib.crashtest.history.History;
import scripts.lib.crashtest.history.NewestRecords;
import scripts.lib.crashtest.input.TemplateInput;
import scripts.lib.crashtest.story.Conclusion;
import scripts.lib.crashtest.story.Mechanism;
import scripts.lib.crashtest.story.Story;

/** Checks that each key of a keyed table held its newest record whenever the application had caught up. */
record KeyedTableCheck(History history, int keys) {
    /** With this many keys for each partition, some are certain to share one. */
    private static final int SUGGESTED_KEYS_FACTOR = 4;

    static List<Finding> check(History history) {
        return history.isKeyed()
                ? new KeyedTableCheck(history, history.header.keys().orElseThrow()).report()
                : List.of();
    }

    private List<Finding> report() {
        KeyedRows table = new KeyedRows(history);
        List<Finding> findings = new ArrayList<>(describeCoverage(table));
        findings.add(new Finding.Field("staleRows", table.wrong.size()));
        if (table.wrong.isEmpty()) {
            findings.add(new Finding.Caveat(
                    "The sink keeps one row for each key. If it must keep every record, add --compare ids."));
            return findings;
        }

        Map<Integer, KeyedRows.WrongRow> examples = new TreeMap<>();
        table.wrong
                .values()
                .forEach(row -> examples.merge(
                        row.period(), row, BinaryOperator.minBy(Comparator.comparing(KeyedRows.WrongRow::problem))));
        long wrongKeys =
                table.wrong.keySet().stream().map(this::keyOf).distinct().count();
        findings.add(new Finding.Failure(
                "The sink keeps one row for each key, but " + wrongKeys + " of " + Quantity.of(keys, "key")
                        + " lacked the newest record after the application had caught up.",
                examples.keySet()));
        for (KeyedRows.WrongRow row : examples.values()) {
            findings.add(new Finding.RowNote(row.period(), row.actual().isPresent() ? "stale row" : "missing row"));
            findings.add(explain(row));
        }
        return findings;
    }

    private List<Finding> describeCoverage(KeyedRows table) {
        List<Finding> findings = new ArrayList<>();
        table.uninspected.stream()
                .findFirst()
                .map(history.periods()::get)
                .ifPresent(period -> findings.add(new Finding.Doubt("The table couldn't be checked after '"
                        + period.title() + "', because a fault was still active or the test was suspended.")));
        if (table.hasSeveralRowsOfOneKey) {
            findings.add(new Finding.Doubt(
                    "After a fault, the sink had several rows for one key, so it is unknown which one counts."
                            + " Make the key unique, and use one sink for all instances."));
        }

        findings.add(new Finding.Untested(
                "Duplicates in the sink, and the loss of a record that a later one of its key has replaced. A"
                        + " keyed table hides both."));
        long partitions = IntStream.range(0, keys)
                .filter(history.inputs::has)
                .mapToObj(history.inputs::partition)
                .distinct()
                .count();
        if (partitions == keys && !history.hasHttpInput()) {
            findings.add(new Finding.Untested(
                    "A commit that passes another key's unfinished record, because no two keys share a partition. Use"
                            + " --keys "
                            + SUGGESTED_KEYS_FACTOR * keys + "."));
        }
        if (keys > NewestRecords.MAX_KEY_DISTANCE) {
            findings.add(new Finding.Untested(
                    "A late write of an old record, because the records of a key are too far apart. Use --keys 12."));
        }
        return findings;
    }

    /** A lost record also gets the story of its own calls and commits, from the check of the IDs. */
    private Finding explain(KeyedRows.WrongRow row) {
        String newest = describe(row.newest());
        String actual = row.actual().isPresent() ? describe(row.actual().getAsInt()) : "no row";
        String state = "The sink had " + actual + " for " + keyOf(row.newest()) + ", instead of " + newest + ".";
        String appeared = "The newest record, " + newest + ", appeared in the sink.";
        String advice =
                "Handle the records of one key in order, or let the write compare a version, such as the offset.";

        return switch (row.problem()) {
            case LOST -> new Finding.Cause(row.period(), state + " That record never arrived.");
            case OVERWRITTEN ->
                tell(
                        row,
                        state,
                        List.of(appeared, "A late write of the older " + actual + " replaced it."),
                        new Conclusion(advice, Mechanism.OVERWRITTEN));
            case DELETED ->
                tell(
                        row,
                        state,
                        List.of(appeared, "The row disappeared."),
                        new Conclusion("", Mechanism.REMOVED_FROM_SINK));
            case LOST_OR_OVERWRITTEN ->
                tell(
                        row,
                        state,
                        List.of(
                                "Both records were fed shortly after each other.",
                                "Only the older one was seen in the sink."),
                        new Conclusion(
                                "Either the older record was written last, or the newest one was lost.",
                                Set.of(Mechanism.OVERWRITTEN, Mechanism.EARLY_COMMIT)));
        };
    }

    private Finding tell(KeyedRows.WrongRow row, String state, List<String> steps, Conclusion conclusion) {
        String title = history.periods().get(row.period()).title();
        var lines = Stream.concat(steps.stream(), Stream.of("The application caught up, and didn't repair the row."));
        Story story = new Story(
                row.newest(),
                title + ": " + state,
                "the row '" + title + "'",
                lines.map(Story.Line::remark).toList(),
                new Story.Signature(conclusion.mechanisms(), Optional.empty()));
        return new Finding.Cause(row.period(), conclusion.text(), Optional.of(story));
    }

    private String describe(int index) {
        return "ID " + history.inputs.id(index)
                + (history.hasHttpInput() ? "" : " (offset " + history.inputs.offset(index) + ")");
    }

    private String keyOf(int index) {
        return TemplateInput.keyName(index, keys);
    }
}
