package scripts.lib.analysis.report;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import scripts.lib.checks.verdict.Quantity;
import scripts.lib.core.events.Event;

/** Reads the verdict event of a crash test, for the terminal and for the HTML report. No text is escaped. */
public record CrashTestResult(Event event) {
    public static final String NOTE_HEADING = "NOTE";

    String verdict() {
        return event.text("verdict");
    }

    /** Unlike {@link Event#text}, this doesn't shorten a long sentence. */
    String sentence() {
        return String.valueOf(event.value("text"));
    }

    List<Event> faults() {
        return event.objects("faults");
    }

    public List<String> causes() {
        return texts("causes");
    }

    public List<String> notes() {
        return texts("notes");
    }

    List<Event> crashPoints() {
        return event.objects("crashPoints");
    }

    /** Returns the headings, followed by one row for each crash point. The result is empty if there were none. */
    public List<List<String>> crashPointTable() {
        Stream<List<String>> rows = crashPoints().stream()
                .map(point -> List.of(point.text("target") + ": " + point.text("call"), describeResult(point)));
        return crashPoints().isEmpty()
                ? List.of()
                : Stream.concat(Stream.of(List.of("CRASH BEFORE", "RESULT")), rows)
                        .toList();
    }

    /** Capitals mark the results that fail the run. */
    String describeResult(Event point) {
        String text = switch (point.text("result")) {
            case "once" -> "stored once";
            case "lost" -> "lost";
            case "duplicated" -> "stored " + (point.whole("copies") == 2 ? "twice" : point.whole("copies") + " times");
            case "partial" -> "in one output only";
            case "not-accepted" -> "not accepted";
            case "not-reached" -> "not reached";
            default -> "not traceable without IDs";
        };
        return isFailing(point) ? text.toUpperCase(Locale.ROOT) : text;
    }

    boolean isFailing(Event point) {
        return Set.of("lost", "partial").contains(point.text("result"))
                || (point.text("result").equals("duplicated")
                        && event.text("guarantee").equals("exactly-once"));
    }

    /** Returns what a PASS doesn't cover. */
    public List<String> untested() {
        return texts("untested");
    }

    public Optional<String> repeatCommand() {
        return Optional.ofNullable(event.value("repeat")).map(String::valueOf);
    }

    /** Returns a sentence with the number of records in each output. */
    public Optional<String> describeOutputs() {
        return event.object("outputs")
                .map(outputs -> outputs.fields().keySet().stream()
                        .map(name -> Quantity.of(outputs.whole(name), "record") + " in " + name)
                        .collect(Collectors.joining(", ", "Output: ", ".")));
    }

    /** Returns the end of the application's output, under a heading. */
    public List<String> log() {
        return texts("log");
    }

    private List<String> texts(String field) {
        return event.list(field).stream().map(String::valueOf).toList();
    }

    private boolean compares(String what) {
        return event.text("compare").equals(what);
    }

    /** Returns the first findings of each kind that fails the run, under a heading. */
    public Map<String, List<String>> examples(int limit) {
        String noun = compares("ids") ? "IDs" : "records";
        Map<String, List<String>> examples = new LinkedHashMap<>();
        examples.put("First missing " + noun, texts("firstLost"));
        if (event.text("guarantee").equals("exactly-once")) {
            examples.put("First duplicated " + noun, texts("firstDuplicated"));
        }
        examples.put(compares("final-values") ? "First wrong values" : "First unexpected records", texts("firstWrong"));

        examples.values().removeIf(List::isEmpty);
        examples.replaceAll((heading, all) -> all.subList(0, Math.min(limit, all.size())));
        return examples;
    }

    /** Returns the headings, followed by one row for each fault. */
    public List<List<String>> table() {
        Map<String, String> columns = new LinkedHashMap<>();
        if (compares("final-values")) {
            columns.put("wrong", "WRONG VALUES");
        } else {
            columns.put("lost", "LOST");
            columns.put("duplicated", "DUPLICATED");
        }
        if (compares("records")) {
            columns.put("wrong", "UNEXPECTED");
        }

        boolean hasNotes = faults().stream().anyMatch(fault -> fault.has("note"));
        List<List<String>> rows = new ArrayList<>();
        rows.add(row("FAULT", columns.values().stream(), "RECOVERY", NOTE_HEADING));
        for (Event fault : faults()) {
            Stream<String> counts = columns.keySet().stream().map(field -> count(fault, field));
            rows.add(row(fault.text("fault"), counts, outcome(fault), fault.text("note", "")));
        }
        return rows.stream()
                .map(row -> hasNotes ? row : row.subList(0, row.size() - 1))
                .toList();
    }

    private static List<String> row(String title, Stream<String> counts, String outcome, String note) {
        return Stream.of(Stream.of(title), counts, Stream.of(outcome, note))
                .flatMap(cells -> cells)
                .toList();
    }

    private static String count(Event fault, String field) {
        return fault.has(field) ? String.format(Locale.ROOT, "%,d", fault.whole(field)) : "-";
    }

    private static String outcome(Event fault) {
        if (fault.has("reason")) {
            return fault.text("result").equals("skipped") ? "skipped" : "never fired";
        }
        if (fault.has("recoveryMs")) {
            return String.format(Locale.ROOT, "%.1f s", fault.number("recoveryMs") / 1e3);
        }
        return fault.has("to") ? "" : "unfinished";
    }
}
