package scripts.crashtest.faults.eachcall;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import scripts.crashtest.checks.Finding;
import scripts.crashtest.faults.FaultScript;
import scripts.crashtest.history.EnumWords;
import scripts.crashtest.history.History;
import scripts.crashtest.story.Story;

/** The findings about a table of calls. The record a comes before the first fault, and the table gets b, c and d. */
public record PlantedTable(History history) {
    /** With the option "dual", the application writes every record to both the sink and the topic. */
    public static PlantedTable of(String options, String steps, String... references) {
        String start = "feed 1; out a; commit 1" + (options.contains("dual") ? "; insert a; mirrored" : "");
        String prefix = start + " / feed 3; ";
        return new PlantedTable(FaultScript.history(
                "out " + options.replace("dual", "sink"),
                prefix + steps,
                Stream.of(references).map(prefix::concat).toArray(String[]::new)));
    }

    /** Hits the only call for the record b. The step "end" ends the fault, and may name a gap. */
    public static PlantedTable ofCell(String options, String fault, String steps, String... references) {
        String end = fault.equals("crash") ? "point b INSERT" : "cell b 1 " + fault;
        String start = "table " + fault + " INSERT; deliver b; hit b INSERT; ";
        return of(options, start + steps.replaceFirst("\\bend\\b", end), references);
    }

    <T> List<T> all(Class<T> kind) {
        return new TableCheck()
                .check(history).stream()
                        .filter(kind::isInstance)
                        .map(kind::cast)
                        .toList();
    }

    CallTable table() {
        return all(CallTable.class).get(0);
    }

    /** Returns each cell's result, gap and marks, in the words of the verdict's JSON. */
    String cells() {
        return table().rows().stream()
                .flatMap(row -> row.cells().stream())
                .map(PlantedTable::describe)
                .collect(Collectors.joining(", "));
    }

    private static String describe(CallTable.Cell cell) {
        List<String> words = new ArrayList<>(List.of(EnumWords.of(cell.fate())));
        cell.gap().ifPresent(gap -> words.add(EnumWords.of(gap)));
        cell.marks().forEach(mark -> words.add(EnumWords.of(mark)));
        return String.join(" ", words);
    }

    List<Story> stories() {
        return all(Finding.Cause.class).stream()
                .map(cause -> cause.story().orElseThrow())
                .toList();
    }
}
