package scripts.crashtest.faults.eachcall;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import scripts.crashtest.checks.Finding;
import scripts.crashtest.checks.HistoryCheck;
import scripts.crashtest.faults.eachcall.CallTable.Row;
import scripts.crashtest.history.Compare;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.Evidence;
import scripts.crashtest.history.History;
import scripts.crashtest.history.Period;
import scripts.lib.checks.verdict.Quantity;
import scripts.lib.core.util.Guarantee;

/** Says what became of the record in each cell. The general checks count it in the verdict. */
final class TableCheck implements HistoryCheck {
    @Override
    public List<Finding> check(History history) {
        List<Period> periods = history.periods().stream()
                .filter(period -> period.has(TestedPoint.class) || period.has(TestedCell.class))
                .toList();
        if (periods.isEmpty()) {
            return List.of();
        }

        Guarantee guarantee = history.header.guarantee();
        Fates fates = new Fates(history);
        List<Finding> findings = new ArrayList<>();
        List<Row> allRows = new ArrayList<>();
        Set<String> repeated = new LinkedHashSet<>();
        for (Period period : periods) {
            TableReader reader = new TableReader(history, fates, period, OptionalInt.empty());
            List<Row> rows = reader.rows();
            List<CallTable.Cell> cells =
                    rows.stream().flatMap(row -> row.cells().stream()).toList();
            addRows(allRows, rows);
            if (period.end().isPresent()
                    && cells.stream().anyMatch(cell -> cell.gap().equals(Optional.of(Gap.ENDED_EARLY)))) {
                findings.add(Finding.Doubt.earlyEnd("--fail-fast ended the table of calls early."));
            }
            long tested = cells.stream().filter(cell -> cell.fate().hasResult()).count();
            findings.add(new Finding.FurtherFaults(Math.max(0, tested - 1)));

            findings.addAll(explainFailures(period, reader));
            findings.addAll(describeBatches(period, rows));
            reader.traced()
                    .forEach(
                            cell -> cell.uncheckedRepetitions().forEach(call -> repeated.add("'" + call.name() + "'")));
            if (reader.traced().stream().anyMatch(cell -> cell.tested().wasPaused() && cell.fate() == Fate.REORDERED)) {
                findings.add(new Finding.Failure(
                        "A paused instance stored an old record after a newer one of the same key.",
                        Set.of(period.number)));
            }
        }

        if (!repeated.isEmpty()) {
            findings.add(new Finding.Note(
                    "For one record, the application may have repeated " + String.join(" and ", repeated)
                            + ". That is harmless only for an idempotent write." + adviseOnRepetition(history)));
        }
        if (!repeated.isEmpty() && guarantee.forbidsDuplicates()) {
            findings.add(new Finding.Caveat("A repeated write to a dependency wasn't checked."));
        }
        findings.add(new CallTable(allRows, guarantee));
        findings.addAll(describeCoverage(history, allRows));
        return findings;
    }

    /** A keyed table has its own advice, and a comparison of final values already notices a changed total. */
    private static String adviseOnRepetition(History history) {
        Entry.Header header = history.header;
        if (history.isKeyed() || (header.sink() && header.compare() == Compare.FINAL_VALUES)) {
            return "";
        }

        List<String> steps = new ArrayList<>();
        steps.add(header.sink() ? "make the output command print its rows" : "print its rows with --output-command");
        if (header.compare() != Compare.FINAL_VALUES && !header.guarantee().forbidsDuplicates()) {
            steps.add("use --guarantee exactly-once");
        }
        boolean mayCompareTotals = header.compare() != Compare.FINAL_VALUES && !history.hasHttpInput();
        return " To check it, " + String.join(", and ", steps) + "."
                + (mayCompareTotals ? " For a total, use --compare final-values." : "");
    }

    /** A fault at BEGIN has the same effect as one at the statement after it, whose name says more. */
    private static List<Finding> explainFailures(Period period, TableReader reader) {
        Predicate<TracedCell> isTelling = cell -> cell.isFaultToBlame()
                && cell.trace()
                        .hit()
                        .filter(hit -> hit.name().beginsTransaction())
                        .isEmpty();

        List<Finding> findings = new ArrayList<>();
        reader.traced().stream()
                .filter(TracedCell::fails)
                .sorted(Comparator.comparing(isTelling.negate()::test))
                .forEach(cell -> {
                    String name = reader.nameOf(cell.tested().number());
                    findings.add(cell.toCause(period, name));
                    if (isTelling.test(cell)) {
                        findings.add(new Finding.RepeatStep(
                                period.number, CallStep.text(cell.tested().fault(), name)));
                    }
                });
        return findings;
    }

    private static List<Finding> describeBatches(Period period, List<Row> rows) {
        return period.all(Evidence.UsualCall.class).stream()
                .filter(call -> !call.batch().isEmpty() && rows.stream().anyMatch(row -> row.number() == call.number()))
                .<Finding>map(call -> new Finding.Untested("A fault at '" + String.join("' or '", call.batch())
                        + "' alone, because it is sent in one batch with call " + call.number() + "."))
                .toList();
    }

    /** Steps that aim different faults at the same call share its row. */
    private static void addRows(List<Row> table, List<Row> rows) {
        for (Row row : rows) {
            Optional<Row> earlier =
                    table.stream().filter(other -> other.hasRoomFor(row)).findFirst();
            if (earlier.isPresent()) {
                table.set(table.indexOf(earlier.get()), earlier.get().plus(row));
            } else {
                table.add(row);
            }
        }
    }

    private static List<Finding> describeCoverage(History history, List<Row> rows) {
        List<Finding> findings = new ArrayList<>();
        List<CallTable.Cell> crashes =
                rows.stream().flatMap(row -> row.cell(CallFault.CRASH).stream()).toList();
        long unreached =
                crashes.stream().filter(cell -> cell.fate() == Fate.NOT_REACHED).count();
        if (unreached > 0) {
            findings.add(new Finding.Caveat(
                    unreached + " of " + Quantity.of(crashes.size(), "crash point") + " couldn't be reached."));
        }
        history.last(PointLimit.class)
                .ifPresent(limit -> findings.add(new Finding.Note("The limit of crash points was reached, so only "
                        + limit.tested() + " of " + limit.calls() + " calls were tested.")));

        for (Gap gap : Gap.values()) {
            List<CallFault> faults = rows.stream()
                    .flatMap(row -> row.cells().stream())
                    .filter(cell -> gap.isUntested && cell.gap().equals(Optional.of(gap)))
                    .map(CallTable.Cell::fault)
                    .sorted()
                    .toList();
            if (!faults.isEmpty()) {
                findings.add(new Finding.Untested(Quantity.of(faults.size(), "cell") + " under "
                        + faults.stream().distinct().map(CallFault::heading).collect(Collectors.joining(" and "))
                        + ". " + gap.reason));
            }
        }
        rows.stream()
                .filter(row -> row.call().matches("[A-Z]+ /.*"))
                .map(Row::target)
                .distinct()
                .forEach(target -> findings.add(new Finding.Untested("Errors inside a successful response from "
                        + target + ", such as a rejected item of a bulk request. Their format differs for each API.")));
        return findings;
    }
}
