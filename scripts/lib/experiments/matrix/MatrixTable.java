package scripts.lib.experiments.matrix;

import static scripts.lib.experiments.matrix.MatrixText.runsOutOf;
import static scripts.lib.experiments.matrix.Measure.*;

import java.util.*;
import java.util.stream.*;
import scripts.lib.core.cli.Cli;
import scripts.lib.experiments.workload.ProgramExit;
import scripts.lib.experiments.workload.ProgramReport;

/** What the runs come to: a row for each combination, with the spread over its runs, and the sentences under it. */
final class MatrixTable implements ResultTable {
    private static final int MOST_REASONS = 3;

    private final MatrixKind kind;
    private final Map<MatrixCell, MatrixRuns> cells;

    MatrixTable(MatrixKind kind, List<MatrixRun> runs) {
        this.kind = kind;
        cells = MatrixRuns.byCell(runs);
    }

    @Override
    public Stream<Section> sections() {
        List<String> titles = columns();
        Headings headings = new Headings(titles, titles.size());
        List<String> sentences =
                Stream.of(advice(), notes(), programs()).flatMap(List::stream).toList();
        return Stream.of(new Section("", headings, rows(), sentences));
    }

    /** Returns what follows from the runs. */
    List<String> advice() {
        MatrixAdvice advice = kind == MatrixKind.PRODUCERS ? new ProducerAdvice(cells) : new ConsumerAdvice(cells);
        return advice.sentences();
    }

    // ---- Rows ----

    private List<String> columns() {
        return Stream.of(
                        kind.settings.stream().map(setting -> setting.name().replace('_', ' ')),
                        Stream.of("RUNS", "INCOMPLETE"),
                        kind.columns.stream().map(Measure::column))
                .flatMap(column -> column)
                .toList();
    }

    List<List<String>> rows() {
        return cells.values().stream().map(this::row).toList();
    }

    private List<String> row(MatrixRuns runs) {
        int incomplete = runs.size() - runs.complete().size();
        List<String> row = new ArrayList<>();
        kind.settings.forEach(setting -> row.add(value(runs.cell(), setting)));
        row.add("" + runs.size());
        row.add(incomplete == 0 ? "0" : incomplete + " of " + runs.size());
        kind.columns.forEach(measure -> row.add(value(runs, measure)));
        return row;
    }

    private static String value(MatrixCell cell, Setting setting) {
        Object value = cell.json(setting);
        if (value == null || setting == Setting.IDEMPOTENT && !cell.acksAll()) return "-";
        if (value instanceof Boolean isOn) return isOn ? "yes" : "no";
        return value.toString();
    }

    private static String value(MatrixRuns runs, Measure measure) {
        boolean isMeasured = measure != OUTPUT_TWICE || runs.cell().mode().hasOutput();
        return isMeasured ? measure.sumUp(runs.values(measure)) : "-";
    }

    // ---- What is not proved ----

    /** Returns a sentence for each combination with runs that prove less than its row seems to say. */
    List<String> notes() {
        return cells.values().stream().flatMap(this::notes).toList();
    }

    private Stream<String> notes(MatrixRuns runs) {
        boolean isOfProducers = kind == MatrixKind.PRODUCERS;
        String subject = "The " + runs.cell().name();
        List<String> notes = new ArrayList<>();

        MatrixRuns unacknowledged = runs.with(Proof.NOTHING_PROMISED);
        if (isOfProducers && !unacknowledged.isEmpty()) {
            notes.add(subject + " received no acknowledgements in " + runsOutOf(unacknowledged.size(), runs.size())
                    + ". Without acknowledgements, the check for lost records is inconclusive.");
        }

        MatrixRuns unfinished = runs.with(Proof.UNFINISHED);
        if (!unfinished.isEmpty()) {
            String counted = isOfProducers ? "the stall times and the unseen records" : "the times";
            notes.add(subject + " wasn't fully checked in " + runsOutOf(unfinished.size(), runs.size())
                    + ". For incomplete runs, the table includes only " + counted + "." + reasons(unfinished));
        }

        MatrixRuns partlyRead = runs.where(MatrixTable::mayHaveLostMore);
        if (isOfProducers && !partlyRead.isEmpty()) {
            notes.add(subject + " failed in " + runsOutOf(partlyRead.size(), runs.size())
                    + " before the check had read everything, so more records may have been lost than the table shows."
                    + reasons(partlyRead));
        }

        return notes.stream();
    }

    /** Returns a sentence on the settings of the user's own producer, and one on how it ended, if it gave up. */
    List<String> programs() {
        List<ProgramReport> all = cells.values().stream()
                .flatMap(runs -> runs.all().stream())
                .map(MatrixRun::program)
                .filter(Objects::nonNull)
                .toList();
        Stream<String> settings = all.stream().map(this::program).distinct();
        Stream<String> ends = all.stream()
                .flatMap(program -> program.failure().stream())
                .collect(Collectors.groupingBy(ProgramExit::code, TreeMap::new, Collectors.counting()))
                .entrySet()
                .stream()
                .map(end -> "Your program exited early with code " + end.getKey() + " in "
                        + runsOutOf(end.getValue(), all.size()) + ".");
        return Stream.concat(settings, ends).toList();
    }

    private String program(ProgramReport program) {
        String command = "('" + Cli.printable(program.command()) + "')";
        if (kind == MatrixKind.CONSUMERS) {
            return "For your consumers " + command + ", the PROCESSED column counts committed records, and the TWICE"
                    + " column counts records that were delivered more than once.";
        }

        if (program.clients().isEmpty()) {
            return "The settings of your producer " + command + " are unknown.";
        }
        return "Your producer " + command + " used these settings: " + Cli.printable(program.describeSettings()) + ".";
    }

    private static boolean mayHaveLostMore(MatrixRun run) {
        boolean isIncomplete = run.count(UNSEEN) > 0 || !run.result().reasons().isEmpty();
        return run.hasFailed() && isIncomplete;
    }

    private static String reasons(MatrixRuns runs) {
        Stream<String> unseen = runs.all().stream()
                .map(run -> run.count(UNSEEN))
                .filter(records -> records > 0)
                .map(records -> MatrixText.count(records, "unseen record"));
        Stream<String> others = runs.all().stream().flatMap(run -> run.result().reasons().stream());
        return MatrixText.details(Stream.concat(unseen, others)
                .map(Cli::printable)
                .distinct()
                .limit(MOST_REASONS)
                .toList());
    }
}
