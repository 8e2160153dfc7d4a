package scripts.crashtest.report;

import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import scripts.crashtest.checks.Differences;
import scripts.crashtest.checks.Explanation;
import scripts.crashtest.history.Compare;
import scripts.crashtest.history.EnumWords;
import scripts.lib.checks.verdict.Result;
import scripts.lib.core.events.Event;
import scripts.lib.core.events.EventFields;
import scripts.lib.core.util.Guarantee;

/** Writes a result as the fields of the crash-test-verdict event. It reads them only for a run without a history. */
public final class ResultJson {
    private static final Map<Differences.Kind, String> EXAMPLE_FIELDS = Map.of(
            Differences.Kind.LOST,
            "firstLost",
            Differences.Kind.DUPLICATED,
            "firstDuplicated",
            Differences.Kind.WRONG,
            "firstWrong");

    private static final String DUPLICATES_CHECKED = "duplicatesChecked";

    private ResultJson() {}

    public static EventFields write(CrashResult result) {
        EventFields json = new EventFields()
                .with("verdict", result.verdict().word())
                .with("text", result.sentence())
                .with("compare", result.rules().compare().toString())
                .with("guarantee", result.rules().guarantee().toString())
                .with("input", result.inputs());
        result.differences().forEach((kind, tally) -> json.with(EnumWords.of(kind), tally.total()));
        result.differences().forEach((kind, tally) -> json.with(EXAMPLE_FIELDS.get(kind), tally.examples()));
        if (result.rules().hidesDuplicates()) {
            json.with(DUPLICATES_CHECKED, false);
        }
        json.with("faults", result.rows().stream().map(ResultJson::write).toList())
                .with(
                        "causes",
                        result.remarks().findings().stream()
                                .map(Explanation::summary)
                                .toList())
                .with(
                        "warnings",
                        result.remarks().warnings().stream()
                                .map(FindingTexts::toJson)
                                .toList())
                .with("notes", result.remarks().notes());

        List<EventFields> stories = result.remarks().findings().stream()
                .filter(finding -> finding.story().isPresent())
                .map(FindingTexts::toJson)
                .toList();
        if (!stories.isEmpty()) {
            json.with("stories", stories);
        }
        result.sections().forEach(section -> section.addTo(json));
        if (!result.outputs().isEmpty()) {
            json.with("outputs", result.outputs());
        }
        result.details().forEach(json::with);
        if (result.verdict() == Result.PASS) {
            json.with("untested", result.remarks().untested());
        }
        result.remarks().log().ifPresent(log -> json.with("log", log));
        result.repeatCommand().ifPresent(command -> json.with("repeat", command));
        return json;
    }

    private static EventFields write(CrashResult.Row row) {
        EventFields json = new EventFields().with("fault", row.title()).with("result", row.result());
        row.reason().ifPresent(reason -> json.with("reason", reason));
        row.line().ifPresent(line -> json.with("line", line));
        row.times().ifPresent(times -> {
            json.with("from", times.from().toString());
            json.with("at", times.injections().stream().map(Instant::toString).toList());
            times.to().ifPresent(to -> json.with("to", to.toString()));
        });
        row.counts().forEach((kind, count) -> json.with(EnumWords.of(kind), count));
        row.times().flatMap(CrashResult.Times::recoveryMs).ifPresent(ms -> json.with("recoveryMs", ms));
        return row.note().isEmpty() ? json : json.with("note", row.note());
    }

    /** Returns the causes and the first lost IDs of a stored verdict, as paragraphs. */
    public static List<String> evidence(Event verdict) {
        List<String> paragraphs = new ArrayList<>(texts(verdict, "causes"));
        List<String> lost = texts(verdict, EXAMPLE_FIELDS.get(Differences.Kind.LOST));
        if (!lost.isEmpty()) {
            paragraphs.add("First lost records: " + String.join(", ", lost));
        }
        return paragraphs;
    }

    /** Throws IllegalArgumentException if the event is damaged. The details are left out. */
    static CrashResult read(Event json, List<Section> sections) {
        Map<Differences.Kind, CrashResult.Tally> differences = new EnumMap<>(Differences.Kind.class);
        readCounts(json)
                .forEach((kind, total) ->
                        differences.put(kind, new CrashResult.Tally(total, texts(json, EXAMPLE_FIELDS.get(kind)))));
        Map<String, Long> outputs = new LinkedHashMap<>();
        json.object("outputs")
                .ifPresent(counts -> counts.fields().keySet().forEach(name -> outputs.put(name, counts.whole(name))));

        return new CrashResult(
                Result.ofWord(json.text("verdict")),
                String.valueOf(json.value("text")),
                new CrashResult.Rules(
                        constant(Compare.class, json.text("compare")),
                        guaranteeOf(json),
                        Boolean.FALSE.equals(json.value(DUPLICATES_CHECKED))),
                json.whole("input", 0),
                differences,
                json.objects("faults").stream().map(ResultJson::readRow).toList(),
                outputs,
                sections,
                new CrashResult.Remarks(
                        texts(json, "causes").stream().map(Explanation::of).toList(),
                        List.of(),
                        texts(json, "notes"),
                        texts(json, "untested"),
                        Optional.of(texts(json, "log"))),
                Map.of(),
                Optional.ofNullable(json.value("repeat")).map(String::valueOf));
    }

    public static Guarantee guaranteeOf(Event json) {
        return constant(Guarantee.class, json.text("guarantee"));
    }

    private static <T extends Enum<T>> T constant(Class<T> type, String word) {
        return Enum.valueOf(type, word.toUpperCase(Locale.ROOT).replace('-', '_'));
    }

    private static CrashResult.Row readRow(Event row) {
        return new CrashResult.Row(
                row.text("fault"),
                Optional.of(row.text("result"))
                        .filter(word -> !word.equals("skipped"))
                        .map(Result::ofWord),
                field(row, "reason").map(row::text),
                field(row, "line").map(row::whole),
                field(row, "from")
                        .map(from -> new CrashResult.Times(
                                instant(row.value(from)),
                                row.list("at").stream().map(ResultJson::instant).toList(),
                                field(row, "to").map(row::value).map(ResultJson::instant),
                                field(row, "recoveryMs").map(row::whole))),
                readCounts(row),
                row.text("note", ""));
    }

    private static Optional<String> field(Event json, String name) {
        return Optional.of(name).filter(json::has);
    }

    private static Instant instant(Object text) {
        return Event.instant(new Event(Map.of("time", text)).time("time"));
    }

    private static Map<Differences.Kind, Long> readCounts(Event json) {
        Map<Differences.Kind, Long> counts = new EnumMap<>(Differences.Kind.class);
        for (Differences.Kind kind : Differences.Kind.values()) {
            field(json, EnumWords.of(kind)).ifPresent(name -> counts.put(kind, json.whole(name)));
        }
        return counts;
    }

    private static List<String> texts(Event json, String field) {
        return json.list(field).stream().map(String::valueOf).toList();
    }
}
