package scripts.lib.experiments.matrix;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import scripts.lib.core.cli.Markdown;
import scripts.lib.core.cli.TerminalWidth;
import scripts.lib.core.cli.TextTable;
import scripts.lib.core.util.Spread;
import scripts.lib.experiments.matrix.MatrixCell.Fault;

/**
 * Formats the results of {@code --programs} as one table per fault. Each row shows the range of values across the
 * complete runs of one program.
 */
final class ProgramTable {
    /** Piped tables keep these headings, because programs may read them. */
    private static final List<String> STABLE_COLUMNS = List.of(
            "PROGRAM", "RUNS", "SAID STORED", "LOST", "TWICE", "OUT OF ORDER", "LONGEST SILENCE, S", "BACK BY ITSELF");

    private static final List<String> COLUMNS = List.of(
            "PROGRAM",
            "RUNS",
            "REPORTED AS STORED",
            "LOST",
            "DUPLICATED",
            "OUT OF ORDER",
            "LONGEST WRITE STALL, S",
            "RESUMED WRITING");

    private static final int LEFT_ALIGNED_COLUMNS = 1;

    /** If the stalls of all runs differ by less than this, the table shows their median instead of a range. */
    private static final double MIN_STALL_RANGE_SECONDS = 0.1;

    private final Map<Fault, Map<ListedProgram, List<ProgramResult>>> resultsByFault;

    /** The programs appear in the same order as in {@code results}. */
    ProgramTable(List<ProgramResult> results) {
        resultsByFault = results.stream()
                .collect(Collectors.groupingBy(
                        run -> run.plan().fault(),
                        TreeMap::new,
                        Collectors.groupingBy(run -> run.plan().program(), LinkedHashMap::new, Collectors.toList())));
    }

    /** Formats the tables for a terminal that is {@code width} columns wide. */
    String text(int width) {
        List<String> header = width == TerminalWidth.NO_LIMIT ? STABLE_COLUMNS : COLUMNS;

        List<String> sections = new ArrayList<>();
        for (Fault fault : resultsByFault.keySet()) {
            String table = TextTable.of(rows(header, fault), LEFT_ALIGNED_COLUMNS, width);
            String notes = notes(fault).stream()
                    .map(note -> TerminalWidth.wrap(note, width) + "\n")
                    .collect(Collectors.joining());
            sections.add(title(fault) + "\n\n" + table + "\n" + notes);
        }
        return String.join("\n", sections);
    }

    String markdown() {
        List<String> header =
                COLUMNS.stream().map(column -> column.toLowerCase(Locale.ROOT)).toList();

        List<String> sections = new ArrayList<>();
        for (Fault fault : resultsByFault.keySet()) {
            String table = Markdown.table(rows(header, fault), LEFT_ALIGNED_COLUMNS);
            String notes = notes(fault).stream()
                    .map(note -> "- " + Markdown.sentence(note) + "\n")
                    .collect(Collectors.joining());
            sections.add("## " + title(fault) + "\n\n" + table + (notes.isEmpty() ? "" : "\n" + notes));
        }
        return String.join("\n", sections);
    }

    private String title(Fault fault) {
        long seconds = allRuns(fault).get(0).plan().faultDurationMs() / 1000;
        return fault + ", for " + seconds + " s";
    }

    private List<String> notes(Fault fault) {
        List<String> notes = new ArrayList<>();
        for (ProgramResult run : allRuns(fault)) {
            String prefix = run.plan().program().name() + ", run " + run.plan().runNumber() + ": ";
            run.notes().forEach(note -> notes.add(prefix + note + "."));
        }
        return notes;
    }

    private List<ProgramResult> allRuns(Fault fault) {
        return resultsByFault.get(fault).values().stream().flatMap(List::stream).toList();
    }

    private List<List<String>> rows(List<String> header, Fault fault) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(header);
        resultsByFault.get(fault).forEach((program, runs) -> rows.add(row(program.name(), runs)));
        return rows;
    }

    private static List<String> row(String programName, List<ProgramResult> runs) {
        List<ProgramResult> complete =
                runs.stream().filter(ProgramResult::isComplete).toList();
        if (complete.isEmpty()) {
            return List.of(programName, "0", "-", "-", "-", "-", "-", "-");
        }

        return List.of(
                programName,
                String.valueOf(complete.size()),
                formatRange(complete, ProgramResult.REPORTED),
                formatRange(complete, ProgramResult.LOST),
                formatRange(complete, ProgramResult.DUPLICATED),
                formatReordered(complete),
                formatStall(complete),
                formatResumed(complete));
    }

    private static String formatRange(List<ProgramResult> runs, String field) {
        LongSummaryStatistics counts =
                runs.stream().mapToLong(run -> run.count(field)).summaryStatistics();
        if (counts.getMin() == counts.getMax()) {
            return String.valueOf(counts.getMin());
        }
        return counts.getMin() + " to " + counts.getMax();
    }

    /** Shows only yes or no, because the number of reordered records varies too much between runs to be compared. */
    private static String formatReordered(List<ProgramResult> runs) {
        List<Long> counts = runs.stream()
                .map(run -> run.history().reordered())
                .filter(Objects::nonNull)
                .toList();
        if (counts.isEmpty()) {
            return "-";
        }
        return counts.stream().anyMatch(count -> count > 0) ? "yes" : "no";
    }

    private static String formatStall(List<ProgramResult> runs) {
        Spread seconds = Spread.of(
                        runs.stream().mapToDouble(run -> run.history().longestStallMs() / 1e3))
                .orElseThrow();
        if (seconds.max() - seconds.min() < MIN_STALL_RANGE_SECONDS) {
            return String.format(Locale.ROOT, "%.1f", seconds.median());
        }
        return String.format(Locale.ROOT, "%.1f to %.1f", seconds.min(), seconds.max());
    }

    private static String formatResumed(List<ProgramResult> runs) {
        long resumed = runs.stream().filter(run -> run.history().hasResumed()).count();
        if (resumed == runs.size()) {
            return "yes";
        }
        return resumed == 0 ? "no" : "in " + resumed + " of " + runs.size();
    }
}
