package scripts.crashtest.story;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import scripts.crashtest.calls.CallName;
import scripts.crashtest.history.Compare;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.Evidence;
import scripts.crashtest.history.History;
import scripts.lib.core.util.Guarantee;

/**
 * Builds the history of one record from steps such as "deliver, hit POST FAILED, commit, crash". A step in capitals is
 * a call. The suffix "@2" selects the second instance, and "#2" selects the second connection.
 *
 * <p>The record is input 1, has offset 10 in the partition in-2, and is fed in the second period.
 */
final class PlantedTrace {
    private static final int INPUT = 1;
    private static final int PARTITION = 2;
    private static final long OFFSET = 10;
    private static final Pattern STEP = Pattern.compile("(.+?)(?:@(\\d))?(?:#(\\d))?");
    private static final Entry FAULT_END = new Entry.Note("The fault is over.");

    private final List<Entry> baseline = new ArrayList<>();
    private final List<Entry> entries = new ArrayList<>();
    private final List<String> usualCalls;
    private Optional<TraceReader.Aim> aim = Optional.empty();
    private List<String> outputs = List.of("out");
    private long baselineOffset = OFFSET;
    private Optional<String> skipReason = Optional.empty();

    private PlantedTrace(List<String> usualCalls) {
        this.usualCalls = usualCalls;
    }

    /** Plants a record outside the table of calls. */
    static PlantedTrace traffic(String steps) {
        return new PlantedTrace(List.of()).then(steps);
    }

    /** Plants the record of a cell. Among the usual calls, a background thread makes RELAY. */
    static PlantedTrace cell(String usualCalls, String steps) {
        List<String> calls = List.of(usualCalls.split(" "));
        PlantedTrace planted = new PlantedTrace(calls);
        for (int index = 0; index < calls.size(); index++) {
            String call = calls.get(index);
            int last = index >= calls.indexOf("BEGIN") ? Math.max(index, calls.indexOf("COMMIT")) : index;
            planted.add(new Evidence.UsualCall(
                    index + 1, nameOf(call), false, call.equals("RELAY"), Optional.of(last + 1), List.of()));
        }
        return planted.add(new Evidence.Focus(INPUT)).then(steps);
    }

    private static String nameOf(String call) {
        return switch (call) {
            case "BEGIN", "INSERT", "UPDATE", "COMMIT", "ROLLBACK" -> "db: " + call;
            case "SELECT" -> "db: SELECT ... FROM orders";
            case "ENCRYPTED" -> "db: " + CallName.UNNAMED;
            case "POST" -> "api: POST /pay";
            case "SEND", "RELAY" -> "Kafka: write to out";
            case "AUDIT" -> "Kafka: write to audit";
            case "OFFSETS" -> "Kafka: commit";
            default -> throw new IllegalArgumentException("Unknown step: " + call);
        };
    }

    PlantedTrace then(String steps) {
        for (String step : steps.split(", ", -1)) {
            Matcher parts = STEP.matcher(step);
            assertTrue(parts.matches(), step);
            addStep(parts.group(1).split(" ", -1), numberOrOne(parts.group(2)), numberOrOne(parts.group(3)));
        }
        return this;
    }

    private static int numberOrOne(String digits) {
        return digits == null ? 1 : Integer.parseInt(digits);
    }

    private void addStep(String[] words, int instance, int connection) {
        switch (words[0]) {
            case "deliver" -> add(new Evidence.Delivery(instance, "in", PARTITION, OFFSET, OFFSET));
            case "fetch-from" -> add(new Entry.FirstFetch(instance, "in", PARTITION, Long.parseLong(words[1])));
            case "commit" -> add(new Entry.Commit(instance, "app", offsets(OFFSET + 1), Instant.EPOCH));
            case "offset-at-crash" -> add(new Entry.Crash(INPUT + 1, offsets(Long.parseLong(words[1]))));
            case "accept" -> respond(Entry.Outcome.ACKNOWLEDGED);
            case "reject" -> respond(Entry.Outcome.FAILED);
            case "no-response" -> respond(Entry.Outcome.INDETERMINATE);
            case "write" ->
                add(new Entry.Write(instance, words[1], 0, -1, Entry.WriteState.valueOf(words[2]), List.of(INPUT)));
            case "arrive" -> add(new Entry.Output(false, "out", 0, 0, INPUT, "key", Optional.of("value")));
            case "tombstone" -> add(new Entry.Output(false, "out", 0, 0, INPUT, "key", Optional.empty()));
            case "sink" -> add(new Entry.SinkChange(Integer.parseInt(words[1]), INPUT, Optional.empty(), "row"));
            case "reads" -> add(new Entry.Reads(words[1]));
            case "give-up" -> add(new Evidence.GaveUp(INPUT, instance, 2003));
            case "sigterm" -> add(new Evidence.Sigterm(instance));
            case "thread-waits" -> add(new Evidence.CallSite(1, Optional.of("App.java:7")));
            case "no-thread-waits" -> add(new Evidence.CallSite(1, Optional.empty()));
            case "crash" -> then("crashed@" + instance + ", started@" + instance);
            case "started", "crashed", "stopped", "killed", "exited", "unresponsive" ->
                add(new Entry.Instance(instance, words[0], Optional.empty(), Instant.EPOCH));
            case "fault" -> add(new Entry.Fault("Fault", "Fault", words[1], Entry.FaultTarget.valueOf(words[2]), 1));
            case "fault-end" -> add(FAULT_END);
            case "next-period" -> entries.addAll(nextPeriod(INPUT + 1, OFFSET + 1));
            case "earlier-record" -> addCall(INPUT - 1, instance, "POST", words[1], connection);
            case "later-record" -> addCall(INPUT + 1, instance, "POST", words[1], connection);
            case "hit" -> {
                aim = Optional.of(new TraceReader.Aim(
                        usualCalls.lastIndexOf(words[1]) + 1, TraceEvent.Outcome.valueOf(words[2]), FAULT_END));
                addCall(INPUT, instance, words[1], "HIT", connection);
            }
            default -> addCall(INPUT, instance, words[0], words.length > 1 ? words[1] : "DONE", connection);
        }
    }

    private void addCall(int input, int instance, String call, String result, int connection) {
        add(new Evidence.RecordCall(
                input, instance, nameOf(call), Evidence.CallResult.valueOf(result), Optional.of(connection)));
    }

    /** A response also turns the run's input into HTTP requests. */
    private void respond(Entry.Outcome outcome) {
        inBaseline(new Entry.Feed(List.of(), 0));
        add(new Entry.Input(INPUT, "b", "", 0, -1, 0, outcome));
    }

    private static Map<String, Long> offsets(long committed) {
        return Map.of("in-" + PARTITION, committed);
    }

    private static List<Entry> nextPeriod(int inputs, long committed) {
        return List.of(
                new Entry.PeriodEnd(inputs, 0, true, offsets(committed), Instant.EPOCH),
                new Entry.PeriodStart("Fault", Instant.EPOCH));
    }

    PlantedTrace add(Entry entry) {
        entries.add(entry);
        return this;
    }

    /** Adds an entry to the period without a fault. */
    PlantedTrace inBaseline(Entry entry) {
        baseline.add(entry);
        return this;
    }

    PlantedTrace withOutputs(String... topics) {
        outputs = List.of(topics);
        return this;
    }

    PlantedTrace withoutCommits() {
        baselineOffset = 0;
        return this;
    }

    PlantedTrace withBaselineCommits(int instance, long... timesMs) {
        for (long timeMs : timesMs) {
            inBaseline(new Entry.Commit(instance, "app", offsets(OFFSET), Instant.ofEpochMilli(timeMs)));
        }
        return this;
    }

    PlantedTrace withServers(String... addresses) {
        return inBaseline(new Entry.Connections(true, List.of(addresses), Optional.empty()));
    }

    PlantedTrace withPoller() {
        return inBaseline(new Evidence.UsualCall(1, nameOf("RELAY"), false, true, Optional.of(1), List.of()));
    }

    PlantedTrace withSkipReason(String reason) {
        skipReason = Optional.of(reason);
        return this;
    }

    History history() {
        List<Entry> all = new ArrayList<>();
        all.add(new Entry.Header(
                Entry.Header.FORMAT,
                Compare.IDS,
                false,
                Guarantee.AT_LEAST_ONCE,
                outputs,
                true,
                false,
                true,
                Optional.empty(),
                false,
                false));
        all.add(new Entry.PeriodStart("No fault", Instant.EPOCH));
        all.addAll(baseline);
        all.addAll(nextPeriod(INPUT, baselineOffset));
        if (baseline.stream().noneMatch(Entry.Feed.class::isInstance)) {
            all.add(new Entry.Input(INPUT, "b", "in", PARTITION, OFFSET, 0, Entry.Outcome.ACKNOWLEDGED));
        }
        all.addAll(entries);

        History history = new History(all::forEach, List.of());
        skipReason.ifPresent(reason -> history.exemptions.explainSkips(1, reason));
        return history;
    }

    RecordTrace trace() {
        History history = history();
        return TraceReader.readAll(history, List.of(new TraceReader(history, INPUT, aim)))
                .get(INPUT);
    }

    Diagnosis diagnosis() {
        return new Diagnosis(history(), trace());
    }

    void assertLoss(String text, Mechanism... mechanisms) {
        assertEquals(new Conclusion(text, Set.of(mechanisms)), diagnosis().ofLoss());
    }

    PlantedTrace assertCauses(Mechanism... mechanisms) {
        assertEquals(Set.of(mechanisms), diagnosis().ofLoss().mechanisms());
        return this;
    }

    /** The diagnosis must name exactly these calls in this order, first in its facts and then in its advice. */
    PlantedTrace assertNamesCalls(Integer... numbers) {
        String text = diagnosis().ofLoss().text();
        List<Integer> named = Pattern.compile("(?i)\\b(?:calls?|and) (\\d+)")
                .matcher(text)
                .results()
                .map(call -> Integer.valueOf(call.group(1)))
                .toList();
        assertEquals(List.of(numbers), named, text);
        return this;
    }

    PlantedTrace assertMentions(String fact) {
        String text = diagnosis().ofLoss().text();
        assertTrue(text.contains(fact), text);
        return this;
    }

    void assertAdvises(Advice... advice) {
        String text = diagnosis().ofLoss().text();
        assertEquals(Set.of(advice), Advice.findIn(text), text);
    }

    void assertGivesNoAdvice() {
        assertAdvises();
    }

    void assertUnexplained() {
        assertLoss("");
    }

    void assertStory(String... lines) {
        assertEquals(
                List.of(lines),
                new Narrator(trace(), Optional.empty())
                        .tell().stream()
                                .map(line -> (line.number() + " " + line.text()).strip()
                                        + (line.result().isEmpty() ? "" : " -> " + line.result()))
                                .toList());
    }
}
