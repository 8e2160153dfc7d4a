package scripts.lib.analysis.outage;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import scripts.lib.checks.verdict.Result;
import scripts.lib.checks.verdict.VerdictRule;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Markdown;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.cli.TextTable;

/** Arranges the findings about the SLOs with one row for each fault, and one column for each figure and client. */
public final class SloTable {
    public static final int LEFT_COLUMNS = 2;

    private static final double MICROS_PER_SECOND = 1e6;
    private static final String NONE = "-";

    public final List<String> headings = new ArrayList<>();
    public final List<Line> lines = new ArrayList<>();

    private final Messages words;
    private final List<String> columns;
    private final List<String> counted;

    public record Line(List<String> cells, Result result) {}

    public SloTable(List<SloCell> cells, Messages words) {
        this.words = words;
        columns = cells.stream().map(SloCell::column).distinct().toList();
        counted = cells.stream()
                .flatMap(cell -> cell.counts().keySet().stream())
                .distinct()
                .toList();

        headings.addAll(List.of("#", words.text("outages.fault"), words.text("slo.node")));
        headings.addAll(columns);
        headings.addAll(counted);
        headings.add("SLO");

        cells.stream()
                .sorted(Comparator.comparing(cell -> cell.row().number().orElse(Integer.MAX_VALUE)))
                .collect(Collectors.groupingBy(SloCell::row, LinkedHashMap::new, Collectors.toList()))
                .forEach(this::addLine);
    }

    private void addLine(SloCell.Row row, List<SloCell> ofRow) {
        List<String> cells = new ArrayList<>();
        cells.add(row.number().map(String::valueOf).orElse(""));
        cells.add(row.title());
        cells.add(row.nodes().stream()
                .map(String::valueOf)
                .reduce((first, next) -> first + "," + next)
                .orElse(NONE));
        for (String column : columns) {
            cells.add(ofRow.stream()
                    .filter(cell -> cell.column().equals(column))
                    .findFirst()
                    .map(cell -> describe(cell.range(), words))
                    .orElse(NONE));
        }
        for (String heading : counted) {
            cells.add(String.valueOf(ofRow.stream()
                    .mapToLong(cell -> cell.counts().getOrDefault(heading, 0L))
                    .max()
                    .orElseThrow()));
        }

        VerdictRule rule = new VerdictRule();
        ofRow.forEach(cell -> rule.add(cell.result()));
        cells.add(words.text("slo.result." + rule.result().word()));
        lines.add(new Line(cells, rule.result()));
    }

    public static String describe(Range range, Messages words) {
        if (!range.isClose()) {
            return range.isUnknown() ? "?" : range.describeBounds(words, "outages.seconds");
        }
        if (range.least() == 0 && range.most() > 0) {
            return words.text("slo.at-most", words.text("outages.seconds", range.most() / MICROS_PER_SECOND));
        }
        return words.text("outages.seconds", range.least() / MICROS_PER_SECOND);
    }

    /** Returns the headings in capitals, followed by the rows. */
    public List<List<String>> rows() {
        List<List<String>> rows = new ArrayList<>();
        rows.add(headings.stream().map(title -> title.toUpperCase(Locale.ROOT)).toList());
        lines.forEach(line -> rows.add(line.cells));
        return rows;
    }

    public String text(int width) {
        List<List<String>> escaped = rows().stream()
                .map(row -> row.stream().map(Cli::printable).toList())
                .toList();
        return TextTable.of(escaped, LEFT_COLUMNS, width);
    }

    public String markdown() {
        List<List<String>> rows = rows();
        rows.set(0, headings);
        return Markdown.table(rows, LEFT_COLUMNS);
    }
}
