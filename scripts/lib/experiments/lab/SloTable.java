package scripts.lib.experiments.lab;

import java.time.Instant;
import java.util.*;
import java.util.stream.Collectors;
import scripts.lib.analysis.outage.Outage;
import scripts.lib.analysis.outage.OutageGate;
import scripts.lib.analysis.outage.OutageGate.Client;
import scripts.lib.analysis.outage.OutageGate.Finding;
import scripts.lib.analysis.outage.OutageObjective;
import scripts.lib.analysis.outage.Range;
import scripts.lib.checks.verdict.Result;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Markdown;
import scripts.lib.core.cli.TextTable;
import scripts.lib.experiments.engine.LabJournal;

/** Arranges the findings about the SLOs with one row for each fault, and one column for each figure and client. */
final class SloTable {
    private static final int LEFT_COLUMNS = 2;
    private static final double MICROS_PER_SECOND = 1e6;
    private static final String NONE = "-";

    private final LabJournal journal;
    private final boolean hasGivenUp;
    private final List<String> headings = new ArrayList<>();
    private final List<Row> rows = new ArrayList<>();

    private record Row(List<String> cells, Result result) {}

    SloTable(List<Finding> findings, LabJournal journal) {
        this.journal = journal;
        boolean hasFaults =
                findings.stream().anyMatch(finding -> finding.outage().isPresent());
        List<Finding> parts = findings.stream()
                .filter(finding -> !hasFaults || !isQuietTime(finding))
                .flatMap(finding -> finding.byClient().stream())
                .toList();
        List<String> columns = parts.stream().map(this::column).distinct().toList();

        headings.addAll(List.of("#", journal.text("outages.fault"), journal.text("slo.node")));
        headings.addAll(columns);
        hasGivenUp = parts.stream().anyMatch(part -> part.givenUpCount() > 0);
        if (hasGivenUp) {
            headings.add(journal.text("slo.column.given-up"));
        }
        headings.add("SLO");

        parts.stream()
                .sorted(Comparator.comparing(
                        part -> part.outage().map(Outage::number).orElse(Integer.MAX_VALUE)))
                .collect(Collectors.groupingBy(Finding::subject, LinkedHashMap::new, Collectors.toList()))
                .values()
                .forEach(ofSubject -> addRow(ofSubject, columns));
    }

    /** The time between the faults gets a row only if something happened in it. */
    private static boolean isQuietTime(Finding finding) {
        return finding.outage().isEmpty()
                && finding.objective().figure() == OutageObjective.Figure.STALL
                && finding.result() == Result.PASS;
    }

    private String column(Finding part) {
        return part.client() == Client.ANY
                ? part.objective().figure().toString()
                : journal.text("slo.column." + part.client());
    }

    private void addRow(List<Finding> parts, List<String> columns) {
        Optional<Outage> outage = parts.getFirst().outage();
        List<String> cells = new ArrayList<>();
        cells.add(outage.map(known -> String.valueOf(known.number())).orElse(""));
        cells.add(outage.map(known -> titleOf(known, journal))
                .orElse(parts.getFirst().subject()));
        cells.add(outage.map(SloTable::nodesOf).orElse(NONE));
        for (String column : columns) {
            cells.add(parts.stream()
                    .filter(part -> column(part).equals(column))
                    .findFirst()
                    .map(part -> describe(part.range()))
                    .orElse(NONE));
        }

        if (hasGivenUp) {
            cells.add(String.valueOf(
                    parts.stream().mapToLong(Finding::givenUpCount).max().orElseThrow()));
        }

        Result result = OutageGate.resultOf(parts);
        cells.add(journal.text("slo.result." + result.word()));
        rows.add(new Row(cells, result));
    }

    private static String nodesOf(Outage outage) {
        return outage.fault().nodes().stream().map(String::valueOf).collect(Collectors.joining(","));
    }

    /** Returns the title of the step that injected the fault, which names the node's role. */
    static String titleOf(Outage outage, LabJournal journal) {
        Instant applied = outage.fault().applied();
        return journal.steps.reversed().stream()
                .filter(step -> !step.startedAt.isAfter(applied))
                .map(step -> step.title)
                .findFirst()
                .orElse(outage.fault().in(journal.words));
    }

    private String describe(Range range) {
        if (!range.isClose()) {
            return range.isUnknown() ? "?" : range.describeBounds(journal.words, "outages.seconds");
        }
        if (range.least() == 0 && range.most() > 0) {
            return journal.text("slo.at-most", journal.text("outages.seconds", range.most() / MICROS_PER_SECOND));
        }
        return journal.text("outages.seconds", range.least() / MICROS_PER_SECOND);
    }

    String text(int width) {
        List<List<String>> lines = new ArrayList<>();
        lines.add(headings.stream().map(title -> title.toUpperCase(Locale.ROOT)).toList());
        rows.forEach(row -> lines.add(row.cells.stream().map(Cli::printable).toList()));
        return TextTable.of(lines, LEFT_COLUMNS, width);
    }

    String markdown() {
        List<List<String>> lines = new ArrayList<>(List.of(headings));
        rows.forEach(row -> lines.add(row.cells));
        return Markdown.table(lines, LEFT_COLUMNS);
    }

    void emit() {
        Evidence table = new Evidence(headings);
        rows.forEach(row -> table.addRow(row.cells, row.result != Result.PASS));
        journal.emit("slo-table", table.fields(List.of()));
    }
}
