package scripts.crashtest.checks;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import scripts.crashtest.faults.badrecords.FedBadRecord;
import scripts.crashtest.history.Compare;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.Evidence;
import scripts.crashtest.history.History;
import scripts.crashtest.run.Families;
import scripts.lib.core.util.Guarantee;

/**
 * Plants a history from one line of a table, such as "feed 2; out a b / feed 1; out c". A slash ends a period, and so
 * does the end of the script, unless its last step is "abort". A step that starts with an output's name writes there.
 */
public final class RunScript {
    private static final Set<String> OUTPUTS = Set.of("sink", "out", "audit", "dlq", "retry");
    private static final Map<String, Integer> KEY_COUNTS =
            Map.of("one-key", 1, "two-keys", 2, "three-keys", 3, "twelve-keys", 12);

    private final List<String> options;
    private final PlantedHistory planted;
    private int inputs;
    private long committed;

    private RunScript(List<String> options) {
        this.options = options;
        Compare compare = Stream.of(Compare.values())
                .filter(value -> options.contains(value.toString()))
                .findFirst()
                .orElse(Compare.IDS);
        planted = new PlantedHistory(
                compare, options.stream().filter(OUTPUTS::contains).toArray(String[]::new));

        Entry.Header plain = (Entry.Header) planted.entries.get(0);
        planted.entries.set(
                0,
                new Entry.Header(
                        plain.format(),
                        compare,
                        options.contains(compare.toString()),
                        options.contains("exactly-once") ? Guarantee.EXACTLY_ONCE : Guarantee.AT_LEAST_ONCE,
                        plain.outputs(),
                        plain.sink(),
                        options.contains("repeated-ids"),
                        options.contains("short-timeouts"),
                        options.stream()
                                .map(KEY_COUNTS::get)
                                .filter(Objects::nonNull)
                                .findFirst(),
                        options.contains("faultless"),
                        options.contains("unattended")));
        if (options.contains("http")) {
            planted.overHttp();
        }
    }

    /** The options name the outputs and the settings, and also apply to the scripts of the reference runs. */
    public static History history(String options, String script, String... references) {
        RunScript run = new RunScript(List.of(options.split(" ")));
        String steps = script.replace(" / ", "; drain; ") + (script.endsWith("abort") ? "" : "; drain; complete");
        Stream.of(steps.split("; ")).forEach(run::perform);

        return new History(
                run.planted.entries::forEach,
                Stream.of(references)
                        .map(reference -> history(options, reference))
                        .toList());
    }

    static Judgement judge(String options, String script, String... references) {
        return Families.judge(history(options, script, references));
    }

    private void perform(String step) {
        String name = step.split(" ", 2)[0];
        String rest = step.substring(name.length()).strip();
        String[] words = rest.isEmpty() ? new String[0] : rest.split(" ");
        switch (name) {
            case "feed" -> feed(Integer.parseInt(words[0]), words.length > 1 ? words[1] : "crash-app");
            case "out", "audit", "dlq", "retry" -> planted.write(name, rest);
            case "sink" -> planted.sink(words);
            case "sink-after-stop" -> readSinkAfterStop(words);
            case "kafka-loses" ->
                rereadWithout(Stream.of(words).map(RunScript::index).toList());
            case "rejected" -> planted.outcome(rest.charAt(0), Entry.Outcome.FAILED);
            case "unanswered" -> planted.outcome(rest.charAt(0), Entry.Outcome.INDETERMINATE);
            case "commit" -> {
                committed = Long.parseLong(rest);
                planted.add(new Entry.Commit(1, "g", Map.of("in-0", committed), Instant.EPOCH));
            }
            default -> planted.add(entry(name, rest, words));
        }
    }

    private Entry entry(String name, String rest, String[] words) {
        return switch (name) {
            case "drain" ->
                new Entry.PeriodEnd(inputs, 0, options.contains("settled"), Map.of("in-0", committed), Instant.EPOCH);
            case "complete" -> new Entry.End(Entry.Ending.COMPLETE, inputs, Optional.empty(), List.of());
            case "abort" -> new Entry.End(Entry.Ending.ABORTED, inputs, Optional.empty(), List.of());
            case "deliver" -> new Evidence.Delivery(1, "in", 0, index(words[0]), index(words[words.length - 1]));
            case "stored-at" ->
                new Entry.Input(
                        index(words[0]),
                        words[0],
                        "in",
                        Integer.parseInt(words[1]),
                        Long.parseLong(words[2]),
                        0,
                        Entry.Outcome.ACKNOWLEDGED);
            case "resume" -> new Entry.FirstFetch(1, "in", 0, index(rest));
            case "recovered" -> new Evidence.AfterRecovery(index(words[0]), index(words[words.length - 1]) + 1, true);
            case "write" ->
                new Entry.Write(1, words[0], 0, -1, Entry.WriteState.valueOf(words[2]), List.of(index(words[1])));
            case "acks" ->
                new Entry.Write(1, words[1], 0, Integer.parseInt(words[0]), Entry.WriteState.UNACKNOWLEDGED, List.of());
            case "stall" ->
                new Entry.Stall(
                        Entry.StallKind.valueOf(words[0]), 30_000, index(words[1]), 1, !rest.endsWith("leaderless"));
            case "started", "stopped", "crashed", "exited", "unresponsive" ->
                new Entry.Instance(rest.isEmpty() ? 1 : Integer.parseInt(rest), name, Optional.empty(), Instant.EPOCH);
            case "insert" -> new Entry.SinkChange(1, index(rest), Optional.empty(), rest);
            case "delete" -> new Entry.SinkChange(-1, index(rest), Optional.empty(), rest);
            case "evicted" -> new Entry.Eviction(1, 5_000);
            case "keyed" -> new Entry.KeyedTable(inputs, numbers(words));
            case "nearly-keyed" -> new Entry.NearlyKeyed(inputs, numbers(words));
            case "same-template" -> new Entry.SameTemplate(index(words[0]), index(words[1]));
            case "same-key" -> new Entry.SameKey(index(words[0]), index(words[1]));
            case "look" -> new Entry.CaughtUp(inputs, rest.equals("excused"));
            case "suspended" -> new Entry.Suspended(60_000);
            case "restart" -> new Evidence.Restart(Map.of("in-0", Long.valueOf(rest)));
            case "crash" -> new Entry.Crash(inputs, Map.of("in-0", Long.valueOf(rest)));
            case "commit-in" -> new Entry.Commit(1, "g", Map.of(rest, 1L), Instant.EPOCH);
            case "mirrored" -> new Entry.Mirrored();
            case "overdue" -> new Entry.CommitOverdue();
            case "inputs" -> new Entry.Feed(List.of(words), 6_000);
            case "reads" -> new Entry.Reads(rest);
            case "bad" -> new FedBadRecord(index(rest), Optional.empty());
            case "sink-order" ->
                new Entry.SinkOrder(Stream.of(words).map(RunScript::index).toList());
            case "hint" -> new Entry.Hint(rest);
            case "note" -> new Entry.Note(rest);
            case "missed" -> new Entry.Missed(rest);
            case "skipped" -> new Entry.Skipped("Fault", 1, rest);
            default -> throw new IllegalArgumentException("Unknown step: " + name);
        };
    }

    private static List<Integer> numbers(String[] words) {
        return Stream.of(words).map(Integer::valueOf).toList();
    }

    private static int index(String id) {
        return id.charAt(0) - 'a';
    }

    private void feed(int count, String fault) {
        inputs += count;
        planted.feed(count, fault, fault.endsWith("-app") ? Entry.FaultTarget.APP : Entry.FaultTarget.CLUSTER);
    }

    private void readSinkAfterStop(String[] lines) {
        int start = planted.entries.size();
        planted.sink(lines);
        planted.entries
                .subList(start, planted.entries.size())
                .replaceAll(
                        entry -> entry instanceof Entry.SinkRead read ? new Entry.SinkRead(read.lines(), true) : entry);
    }

    private void rereadWithout(List<Integer> lost) {
        for (Entry entry : List.copyOf(planted.entries)) {
            if (entry instanceof Entry.Output seen && !lost.contains(seen.input())) {
                planted.add(new Entry.Output(
                        true, seen.topic(), seen.partition(), seen.offset(), seen.input(), seen.key(), seen.value()));
            }
        }
        planted.add(new Entry.Reread(Map.of()));
    }
}
