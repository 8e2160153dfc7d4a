package scripts.lib.experiments.matrix;

import java.util.*;
import java.util.function.ToLongFunction;
import java.util.stream.*;
import scripts.lib.core.cli.Markdown;
import scripts.lib.core.cli.TerminalWidth;
import scripts.lib.core.cli.TextTable;
import scripts.lib.core.util.Spread;
import scripts.lib.experiments.matrix.MatrixCell.Fault;

/** What each fault cost each program of a list: a table for each fault, with the range over the runs. */
final class ProgramTable {
    private static final List<String> COLUMNS = List.of(
            "PROGRAM", "RUNS", "SAID STORED", "LOST", "TWICE", "OUT OF ORDER", "LONGEST SILENCE, S", "BACK BY ITSELF");

    private final Map<Fault, Map<ListedProgram, List<ProgramResult>>> runs;

    /** @param runs in the order of the rows */
    ProgramTable(List<ProgramResult> runs) {
        this.runs = runs.stream()
                .collect(Collectors.groupingBy(
                        run -> run.plan().fault(),
                        TreeMap::new,
                        Collectors.groupingBy(run -> run.plan().program(), LinkedHashMap::new, Collectors.toList())));
    }

    /** Returns lines of at most so many columns of a terminal. */
    String text(int width) {
        return runs.entrySet().stream()
                .map(fault -> title(fault.getKey()) + "\n\n"
                        + TextTable.of(rows(fault.getValue()), 1, width) + "\n"
                        + notes(fault.getValue())
                                .map(note -> TerminalWidth.fold(note, width) + "\n")
                                .collect(Collectors.joining()))
                .collect(Collectors.joining("\n"));
    }

    String markdown() {
        List<String> tables = new ArrayList<>();
        runs.forEach((fault, programs) -> {
            String table = Markdown.table(lowerCaseTitles(rows(programs)), 1);
            String notes = notes(programs)
                    .map(note -> "- " + Markdown.sentence(note) + "\n")
                    .collect(Collectors.joining());
            tables.add("## " + title(fault) + "\n\n" + table + (notes.isEmpty() ? "" : "\n" + notes));
        });
        return String.join("\n", tables);
    }

    private String title(Fault fault) {
        long seconds = runs.get(fault).values().iterator().next().get(0).plan().holdMs() / 1000;
        return fault + ", for " + seconds + " s";
    }

    private static List<List<String>> lowerCaseTitles(List<List<String>> rows) {
        List<String> titles = rows.get(0).stream()
                .map(title -> title.toLowerCase(Locale.ROOT))
                .toList();
        return Stream.concat(Stream.of(titles), rows.stream().skip(1)).toList();
    }

    private static List<List<String>> rows(Map<ListedProgram, List<ProgramResult>> programs) {
        return Stream.concat(
                        Stream.of(COLUMNS),
                        programs.entrySet().stream()
                                .map(program -> row(program.getKey().name(), program.getValue())))
                .toList();
    }

    private static List<String> row(String name, List<ProgramResult> all) {
        List<ProgramResult> complete =
                all.stream().filter(ProgramResult::isComplete).toList();
        if (complete.isEmpty()) {
            return List.of(name, "0", "-", "-", "-", "-", "-", "-");
        }
        return List.of(
                name,
                "" + complete.size(),
                range(complete, run -> run.count(ProgramResult.SAID)),
                range(complete, run -> run.count(ProgramResult.LOST)),
                range(complete, run -> run.count(ProgramResult.TWICE)),
                isReordered(complete),
                silence(complete),
                isBack(complete));
    }

    private static String range(List<ProgramResult> runs, ToLongFunction<ProgramResult> count) {
        LongSummaryStatistics counts = runs.stream().mapToLong(count).summaryStatistics();
        return counts.getMin() == counts.getMax() ? "" + counts.getMin() : counts.getMin() + " to " + counts.getMax();
    }

    /** How many records are out of order differs too much between runs to be compared. */
    private static String isReordered(List<ProgramResult> runs) {
        List<Long> counts = runs.stream()
                .map(run -> run.history().reordered())
                .filter(Objects::nonNull)
                .toList();
        if (counts.stream().anyMatch(count -> count > 0)) {
            return "yes";
        }
        return counts.isEmpty() ? "-" : "no";
    }

    private static String silence(List<ProgramResult> runs) {
        Spread spread = Spread.of(runs.stream().mapToDouble(run -> run.history().silenceMs() / 1e3))
                .orElseThrow();
        return spread.max() - spread.min() < 0.1
                ? String.format(Locale.ROOT, "%.1f", spread.median())
                : String.format(Locale.ROOT, "%.1f to %.1f", spread.min(), spread.max());
    }

    private static String isBack(List<ProgramResult> runs) {
        long back = runs.stream().filter(run -> run.history().isBack()).count();
        if (back == runs.size()) {
            return "yes";
        }
        return back == 0 ? "no" : "in " + back + " of " + runs.size();
    }

    private static Stream<String> notes(Map<ListedProgram, List<ProgramResult>> programs) {
        return programs.values().stream()
                .flatMap(List::stream)
                .flatMap(run -> run.notes().stream()
                        .map(note -> run.plan().program().name() + ", run "
                                + run.plan().number() + ": " + note + "."));
    }
}
