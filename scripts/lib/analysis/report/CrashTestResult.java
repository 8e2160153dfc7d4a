package scripts.lib.analysis.report;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import scripts.lib.core.events.Event;

/** Reads the verdict event of a crash test, for the terminal and for the HTML report. No text is escaped. */
public record CrashTestResult(Event event) {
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

        List<List<String>> rows = new ArrayList<>();
        rows.add(row("FAULT", columns.values().stream(), "RECOVERY"));
        for (Event fault : faults()) {
            rows.add(row(
                    fault.text("fault"), columns.keySet().stream().map(field -> count(fault, field)), outcome(fault)));
        }
        return rows;
    }

    private static List<String> row(String first, Stream<String> counts, String last) {
        return Stream.of(Stream.of(first), counts, Stream.of(last))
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
