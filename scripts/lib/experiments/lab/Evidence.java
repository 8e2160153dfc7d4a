package scripts.lib.experiments.lab;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import scripts.lib.analysis.outage.SloTable;
import scripts.lib.checks.verdict.Result;
import scripts.lib.core.events.EventFields;
import scripts.lib.experiments.engine.LabJournal;

/** A table that shows what a scenario did, for the report. It is written in the run's language. */
final class Evidence {
    private final List<String> columns;
    private final List<Map<String, Object>> rows = new ArrayList<>();

    Evidence(List<String> columns) {
        this.columns = columns;
    }

    /** @param isAnomaly true if the row shows the failure itself */
    void addRow(List<String> cells, boolean isAnomaly) {
        rows.add(new EventFields()
                .with("cells", cells)
                .with("anomaly", isAnomaly)
                .asMap());
    }

    void emit(LabJournal journal, List<String> explanations) {
        journal.emit("evidence", fields(explanations));
    }

    static void emit(SloTable objectives, LabJournal journal) {
        Evidence table = new Evidence(objectives.headings);
        objectives.lines.forEach(line -> table.addRow(line.cells(), line.result() != Result.PASS));
        journal.emit("slo-table", table.fields(List.of()));
    }

    private Object[] fields(List<String> explanations) {
        return new Object[] {"columns", columns, "rows", rows, "explanations", explanations};
    }
}
