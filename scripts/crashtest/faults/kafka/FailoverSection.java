package scripts.crashtest.faults.kafka;

import java.util.List;
import scripts.crashtest.report.Section;
import scripts.lib.analysis.outage.Outage;
import scripts.lib.analysis.outage.SloCell;
import scripts.lib.analysis.outage.SloTable;
import scripts.lib.analysis.report.Html;
import scripts.lib.checks.verdict.JUnitReport;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.events.EventFields;

/**
 * The stalls after the failures of single nodes, in the table and the test cases that the lab's drill has too.
 *
 * @param isDrill true if these are the run's only faults
 */
record FailoverSection(List<Fault> faults, boolean isDrill) implements Section {
    record Fault(SloCell cell, String advice) {}

    @Override
    public List<List<String>> table() {
        List<SloCell> cells = faults.stream().map(Fault::cell).toList();
        return new SloTable(cells, Messages.of("en", Outage.MESSAGES)).rows();
    }

    @Override
    public boolean isLeftAligned(int column) {
        return column < SloTable.LEFT_COLUMNS;
    }

    @Override
    public boolean coversAllFaults() {
        return isDrill;
    }

    @Override
    public List<String> legend() {
        return List.of();
    }

    @Override
    public List<Html> html() {
        List<List<String>> rows = table();
        Html table = Html.of("table").with("class", "stalls").add(row("th", rows.getFirst()));
        for (int index = 0; index < faults.size(); index++) {
            table.add(row("td", rows.get(index + 1))
                    .with("class", faults.get(index).cell.result().word()));
        }
        return List.of(Html.of("h2", "Stalls after the failure of a node"), table);
    }

    private static Html row(String tag, List<String> cells) {
        return Html.of("tr")
                .addAll(cells.stream().map(cell -> Html.of(tag, cell)).toList());
    }

    @Override
    public void addTo(EventFields json) {
        json.with(
                "nodeFailures",
                faults.stream().map(Fault::cell).map(FailoverSection::fields).toList());
    }

    private static EventFields fields(SloCell cell) {
        return new EventFields()
                .with("number", cell.row().number().orElseThrow())
                .with("fault", cell.row().title())
                .with("node", cell.row().nodes().getFirst())
                .with("stall", cell.range().fields())
                .with("result", cell.result().word());
    }

    @Override
    public void addTo(JUnitReport junit) {
        faults.forEach(fault -> fault.cell.addTo(junit, fault.advice));
    }
}
