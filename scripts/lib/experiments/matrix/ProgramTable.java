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
import java.util.stream.Stream;
import scripts.lib.core.util.Spread;
import scripts.lib.experiments.matrix.MatrixCell.Fault;

/**
 * Formats the results of {@code --programs} as one table per fault. Each row shows the range of values across the
 * complete runs of one program. The programs appear in the same order as in {@code results}.
 */
record ProgramTable(List<ProgramResult> results) implements ResultTable {
    private static final List<String> COLUMNS = List.of(
            "PROGRAM",
            "RUNS",
            "REPORTED AS STORED",
            "LOST",
            "DUPLICATED",
            "OUT OF ORDER",
            "LONGEST WRITE STALL, S",
            "RESUMED WRITING");

    private static final Headings HEADINGS = new Headings(COLUMNS, 1);

    /** If the stalls of all runs differ by less than this, the table shows their median instead of a range. */
    private static final double MIN_STALL_RANGE_SECONDS = 0.1;

    @Override
    public Stream<Section> sections() {
        Map<Fault, List<ProgramResult>> byFault = results.stream()
                .collect(Collectors.groupingBy(run -> run.plan().fault(), TreeMap::new, Collectors.toList()));
        return byFault.values().stream().map(ProgramTable::section);
    }

    private static Section section(List<ProgramResult> runs) {
        List<List<String>> rows = new ArrayList<>();
        runs.stream()
                .collect(Collectors.groupingBy(run -> run.plan().program(), LinkedHashMap::new, Collectors.toList()))
                .forEach((program, own) -> rows.add(row(program.name(), own)));

        List<String> notes = new ArrayList<>();
        for (ProgramResult run : runs) {
            String prefix = run.plan().program().name() + ", run " + run.plan().runNumber() + ": ";
            run.notes().forEach(note -> notes.add(prefix + note + "."));
        }

        ProgramResult.Plan plan = runs.get(0).plan();
        return new Section(plan.fault() + ", for " + plan.faultDurationMs() / 1000 + " s", HEADINGS, rows, notes);
    }

    private static List<String> row(String programName, List<ProgramResult> runs) {
        List<ProgramResult> complete =
                runs.stream().filter(ProgramResult::isFinished).toList();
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
