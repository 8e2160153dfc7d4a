package scripts.crashtest.report;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import scripts.crashtest.checks.Differences.Kind;
import scripts.crashtest.history.Compare;
import scripts.lib.checks.verdict.Quantity;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Invocation;

/** The tables and sentences that the terminal and the HTML report have in common. Most texts aren't escaped. */
public final class ResultTexts {
    static final String NOTE_HEADING = "NOTE";

    private static final String UNCHECKED = "unchecked";

    private ResultTexts() {}

    /** Returns a sentence with the number of records in each output. */
    static Optional<String> describeOutputs(CrashResult result) {
        return Optional.of(result.outputs())
                .filter(outputs -> !outputs.isEmpty())
                .map(outputs -> outputs.entrySet().stream()
                        .map(output -> Quantity.of(output.getValue(), "record") + " in " + output.getKey())
                        .collect(Collectors.joining(", ", "Output: ", ".")));
    }

    /** Returns the first findings of each kind that fails the run, under a heading. */
    static Map<String, List<String>> examples(CrashResult result, int limit) {
        Compare compare = result.rules().compare();
        String noun = compare == Compare.IDS ? "IDs" : "records";
        Map<String, List<String>> examples = new LinkedHashMap<>();
        result.differences().forEach((kind, tally) -> {
            String heading = switch (kind) {
                case LOST ->
                    "First missing " + noun
                            + (compare == Compare.IDS && tally.total() > limit ? " (missing.txt has all)" : "");
                case DUPLICATED -> "First duplicated " + noun;
                case WRONG -> compare == Compare.FINAL_VALUES ? "First wrong values" : "First unexpected records";
            };
            boolean fails =
                    kind != Kind.DUPLICATED || result.rules().guarantee().forbidsDuplicates();
            if (fails && !tally.examples().isEmpty()) {
                examples.put(heading, tally.examples().stream().limit(limit).toList());
            }
        });
        return examples;
    }

    /** Returns the headings, followed by one row for each fault. */
    static List<List<String>> table(CrashResult result) {
        return table(
                result, (kind, count) -> isUnchecked(result.rules(), kind, count) ? UNCHECKED : Quantity.of(count));
    }

    /** Programs expect numbers in the columns, so a sentence must say if duplicates weren't checked. */
    static List<List<String>> tableOfNumbers(CrashResult result) {
        return table(result, (kind, count) -> Quantity.of(count));
    }

    /** The duplicates in a topic are counted even beside a keyed table. */
    static boolean isUnchecked(CrashResult.Rules rules, Kind kind, long count) {
        return kind == Kind.DUPLICATED && count == 0 && rules.hidesDuplicates();
    }

    private static List<List<String>> table(CrashResult result, BiFunction<Kind, Long, String> format) {
        Map<Kind, String> columns = columns(result.rules().compare());

        List<List<String>> rows = new ArrayList<>();
        rows.add(row("FAULT", columns.values().stream(), "RECOVERY", NOTE_HEADING));
        for (CrashResult.Row fault : result.rows()) {
            Stream<String> counts = columns.keySet().stream()
                    .map(kind -> Optional.ofNullable(fault.counts().get(kind))
                            .map(count -> format.apply(kind, count))
                            .orElse("-"));
            rows.add(row(fault.title(), counts, outcome(fault), fault.note()));
        }

        boolean hasNotes =
                result.rows().stream().anyMatch(fault -> !fault.note().isEmpty());
        return rows.stream()
                .map(row -> hasNotes ? row : row.subList(0, row.size() - 1))
                .toList();
    }

    private static Map<Kind, String> columns(Compare compare) {
        return new EnumMap<>(
                switch (compare) {
                    case IDS -> Map.of(Kind.LOST, "LOST", Kind.DUPLICATED, "DUPLICATED");
                    case RECORDS -> Map.of(Kind.LOST, "LOST", Kind.DUPLICATED, "DUPLICATED", Kind.WRONG, "UNEXPECTED");
                    case FINAL_VALUES -> Map.of(Kind.WRONG, "WRONG VALUES");
                });
    }

    /** Returns the last row of the table as a phrase, such as "lost 2, duplicated 0, recovery 5.2 s". */
    public static String describeLastRow(CrashResult result) {
        if (result.rows().isEmpty()) {
            return "done";
        }
        return describe(result.rows().get(result.rows().size() - 1), result.rules());
    }

    static String describe(CrashResult.Row fault, CrashResult.Rules rules) {
        List<String> parts = new ArrayList<>();
        columns(rules.compare()).forEach((kind, heading) -> {
            if (fault.counts().containsKey(kind)) {
                long count = fault.counts().get(kind);
                parts.add(
                        isUnchecked(rules, kind, count)
                                ? "duplicates " + UNCHECKED
                                : heading.toLowerCase(Locale.ROOT) + " " + Quantity.of(count));
            }
        });

        boolean hasRecovered = fault.reason().isEmpty()
                && fault.times().flatMap(CrashResult.Times::recoveryMs).isPresent();
        parts.add(hasRecovered ? "recovery " + outcome(fault) : outcome(fault));
        parts.add(fault.note());
        parts.removeIf(String::isEmpty);
        return parts.isEmpty() ? "done" : String.join(", ", parts);
    }

    private static List<String> row(String title, Stream<String> counts, String outcome, String note) {
        return Stream.of(Stream.of(title), counts, Stream.of(outcome, note))
                .flatMap(cells -> cells)
                .toList();
    }

    private static String outcome(CrashResult.Row fault) {
        if (fault.reason().isPresent()) {
            return fault.verdict().isEmpty() ? "skipped" : "never fired";
        }
        return fault.times()
                .flatMap(CrashResult.Times::recoveryMs)
                .map(ms -> String.format(Locale.ROOT, "%.1f s", ms / 1e3))
                .orElse(fault.times().flatMap(CrashResult.Times::to).isPresent() ? "" : "unfinished");
    }

    /** These lines are already escaped. */
    static String links(CrashResult result, Path report) {
        return "Report: " + Cli.printable(report)
                + result.repeatCommand()
                        .map(command -> "\nRepeat: " + Cli.printable(Invocation.adaptCommand(command)))
                        .orElse("");
    }

    /** Escapes the lines, and joins them. */
    static String printable(List<String> lines) {
        return lines.stream().map(Cli::printable).collect(Collectors.joining("\n"));
    }
}
