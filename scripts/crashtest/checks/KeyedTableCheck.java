package scripts.crashtest.checks;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;
import scripts.crashtest.history.History;
import scripts.crashtest.history.InputKeys;
import scripts.crashtest.story.Conclusion;
import scripts.crashtest.story.Mechanism;
import scripts.crashtest.story.Story;
import scripts.lib.checks.verdict.Quantity;

/** Checks that each key of a keyed table held its newest record whenever the application had caught up. */
public record KeyedTableCheck(History history, InputKeys keys) {
    private static final String ORDER_ADVICE =
            "Handle the records of one key in order, or let the write compare a version, such as the offset.";

    /** Explains an old record that has stayed in its key's row. */
    public static Conclusion explainOldRow(History history, int older) {
        KeyedTableCheck check = new KeyedTableCheck(history, history.keys());
        return new KeyedRows(history)
                .wrong.values().stream()
                        .filter(row -> row.actual().equals(OptionalInt.of(older)))
                        .findFirst()
                        .map(row ->
                                new Conclusion(check.describeState(row) + " " + ORDER_ADVICE, Mechanism.OVERWRITTEN))
                        .orElse(Conclusion.NONE);
    }

    /** Returns the records that the application may have deleted or ignored on purpose. */
    public static Set<Integer> findUnproven(History history) {
        return new KeyedRows(history).suspects;
    }

    static List<Finding> check(History history) {
        return history.isKeyed() ? new KeyedTableCheck(history, history.keys()).report() : List.of();
    }

    private List<Finding> report() {
        KeyedRows table = new KeyedRows(history);
        List<Finding> findings = new ArrayList<>();
        if (!table.unproven.isEmpty()) {
            findings.add(TableMisfit.ofUnproven(history, table.unproven.values(), table.suspects));
        }
        findings.addAll(new KeyedCoverage(history, table).describe());
        findings.add(new Finding.Field("staleRows", table.wrong.size()));
        if (table.wrong.isEmpty()) {
            findings.add(new Finding.Caveat(
                    "The sink keeps one row for each key. If it must keep every record, omit --keyed-table."));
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
                "The sink keeps one row for each key, but " + wrongKeys + " of " + Quantity.of(keys.count, "key")
                        + " lacked the newest record after the application had caught up.",
                examples.keySet()));
        IdCopies copies = new IdCopies(history);
        for (KeyedRows.WrongRow row : examples.values()) {
            findings.add(new Finding.RowNote(row.period(), row.actual().isPresent() ? "stale row" : "missing row"));
            if (!isToldElsewhere(row, copies)) {
                findings.add(explain(row));
            }
        }
        return findings;
    }

    /** The check of the IDs tells the story of a lost record, and a cell tells that of its own record. */
    private boolean isToldElsewhere(KeyedRows.WrongRow row, IdCopies copies) {
        if (row.problem() == KeyedRows.Problem.LOST) {
            return row.newest() < history.drainedInputs() && copies.copies(row.newest()) == 0;
        }
        return row.actual().stream()
                .anyMatch(older ->
                        history.exemptions.hasOwnStory(older) && history.periodOfInput(older).number == row.period());
    }

    private Finding explain(KeyedRows.WrongRow row) {
        String newest = describe(row.newest());
        String actual = describeActual(row);
        String state = describeState(row);
        String appeared = "The newest record, " + newest + ", appeared in the sink.";

        return switch (row.problem()) {
            case LOST -> new Finding.Cause(row.period(), state + " That record never arrived.");
            case OVERWRITTEN ->
                tell(
                        row,
                        state,
                        List.of(appeared, "A late write of the older " + actual + " replaced it."),
                        new Conclusion(ORDER_ADVICE, Mechanism.OVERWRITTEN));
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

    private String describeActual(KeyedRows.WrongRow row) {
        return row.actual().isPresent() ? describe(row.actual().getAsInt()) : "no row";
    }

    private String describeState(KeyedRows.WrongRow row) {
        return "The sink had " + describeActual(row) + " for " + keyOf(row.newest()) + ", instead of "
                + describe(row.newest()) + ".";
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
        return keys.nameOf(index);
    }
}
