package scripts.crashtest.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import scripts.crashtest.checks.Judgement;
import scripts.crashtest.checks.RunScript;
import scripts.crashtest.faults.badrecords.FedBadRecord;
import scripts.crashtest.faults.badrecords.UnblockedGroup;
import scripts.crashtest.faults.dependencies.DependencyUse;
import scripts.crashtest.faults.dependencies.HungCall;
import scripts.crashtest.faults.eachcall.CallFault;
import scripts.crashtest.faults.eachcall.PlannedTable;
import scripts.crashtest.faults.eachcall.PointLimit;
import scripts.crashtest.faults.eachcall.TestedCell;
import scripts.crashtest.faults.eachcall.TestedPoint;
import scripts.crashtest.faults.process.WriteHold;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.EnumWords;
import scripts.crashtest.history.Evidence;
import scripts.crashtest.history.History;
import scripts.crashtest.run.Families;

/**
 * Adds the entries of the families of faults to the steps of {@link RunScript}. For example, "table error,stop INSERT
 * -SEND" plans two columns, and a row for the first of two calls. "hit b INSERT; cell b 1 error" then tests a cell with
 * the record b.
 */
public final class FaultScript {
    private static final Map<String, String> CALLS = Map.of(
            "SELECT", "db: SELECT ... FROM orders",
            "POST", "api: POST /pay",
            "SEND", "Kafka: write to out");

    private FaultScript() {}

    /** The steps of this class pass through RunScript as notes, which keeps them in their places. */
    public static History history(String options, String script, String... references) {
        String marked = Stream.of(script.split("(?<=; | / )"))
                .map(step -> entriesOf(step.replaceFirst("(; | / )$", "")).isEmpty() ? step : "note " + step)
                .collect(Collectors.joining());
        History plain = RunScript.history(options, marked, references);

        List<Entry> entries = new ArrayList<>();
        plain.replay((entry, period) ->
                entries.addAll(entry instanceof Entry.Note note ? entriesOf(note.text()) : List.of(entry)));
        return new History(entries::forEach, plain.references);
    }

    public static Judgement judge(String options, String script, String... references) {
        return Families.judge(history(options, script, references));
    }

    /** Requires exactly one item, whose text has this part. A table's empty cell is null, and requires no item. */
    public static void assertContains(String part, List<?> items) {
        assertEquals(part == null ? 0 : 1, items.size(), items::toString);
        items.forEach(item -> assertTrue(item.toString().contains(part), item::toString));
    }

    private static List<Entry> entriesOf(String step) {
        String[] words = step.split(" ");
        return switch (words[0]) {
            case "table" -> table(words[1], List.of(words).subList(2, words.length));
            case "hit" -> List.of(call(words, Evidence.CallResult.HIT));
            case "call" -> List.of(call(words, Evidence.CallResult.DONE));
            case "fail" -> List.of(call(words, Evidence.CallResult.FAILED));
            case "cell" -> List.of(cell(words));
            case "point", "unreached-point" ->
                List.of(new TestedPoint("db", words[2], index(words[1]), words[0].equals("point")));
            case "limit" -> List.of(new PointLimit(Integer.parseInt(words[1]), Integer.parseInt(words[2])));
            case "gave-up" -> List.of(new Evidence.GaveUp(index(words[1]), 1, 2_000));
            case "dump" -> List.of(new Evidence.CallSite(1, optional(words, 1)));
            case "sigterm" -> List.of(new Evidence.Sigterm(1));
            case "kill" -> restart("crashed");
            case "exit" -> restart("exited");
            case "repeat" -> List.of(new FedBadRecord(index(words[1]) + 1, Optional.of(index(words[1]))));
            case "unblock" ->
                List.of(new UnblockedGroup(
                        index(words[1]),
                        Stream.of(words).skip(2).map(FaultScript::index).toList()));
            case "uses", "ignores" -> List.of(new DependencyUse(words[1], words[1] + ":1", words[0].equals("uses")));
            case "connects", "hides-connections" ->
                List.of(new Entry.Connections(
                        words[0].equals("connects"), List.of(words).subList(1, words.length), Optional.empty()));
            case "outage" ->
                List.of(new Entry.Fault("Outage of " + words[1], "Outage", "down", Entry.FaultTarget.DEPENDENCY, 1));
            case "kill-node" ->
                List.of(new Entry.Fault("Kill the " + words[1], "Kill", "kill", Entry.FaultTarget.CLUSTER, 1));
            case "hung", "hung-too-long" ->
                List.of(new HungCall.Blocked("db: INSERT", 30_000, words[0].equals("hung-too-long")));
            case "hold", "hold-until-commit" ->
                List.of(new WriteHold(
                        Long.parseLong(words[1]), words[0].equals("hold-until-commit"), Long.parseLong(words[2])));
            default -> List.of();
        };
    }

    /** "INSERT+UPDATE" is one batch. */
    private static List<Entry> table(String faults, List<String> calls) {
        List<Entry> entries = new ArrayList<>();
        List<String> names = new ArrayList<>();
        List<Integer> numbers = new ArrayList<>();
        for (String call : calls) {
            int number = entries.size() + 1;
            List<String> batch = List.of(call.replace("-", "").split("\\+"));
            String name = nameOf(batch.get(0));
            entries.add(new Evidence.UsualCall(
                    number, name, false, false, Optional.of(number), batch.subList(1, batch.size())));
            if (!call.startsWith("-")) {
                names.add(names.contains(name) ? name + " (2)" : name);
                numbers.add(number);
            }
        }

        entries.add(new PlannedTable(names, numbers, List.of(faults.split(",")), false));
        entries.add(new Evidence.Focus(1));
        return entries;
    }

    /** The words are the record or "-", the call's number, the fault, and possibly a gap. */
    private static Entry cell(String[] words) {
        return new TestedCell(
                Integer.parseInt(words[2]),
                EnumWords.find(CallFault.values(), words[3]).orElseThrow(),
                Optional.of(words[1]).filter(id -> !id.equals("-")).map(FaultScript::index),
                optional(words, 4));
    }

    /** The words are the record, the call, and possibly an instance. */
    private static Entry call(String[] words, Evidence.CallResult result) {
        int instance = optional(words, 3).map(Integer::parseInt).orElse(1);
        return new Evidence.RecordCall(index(words[1]), instance, nameOf(words[2]), result, Optional.of(1));
    }

    private static List<Entry> restart(String ending) {
        return Stream.of(ending, "started")
                .<Entry>map(state -> new Entry.Instance(1, state, Optional.empty(), Instant.EPOCH))
                .toList();
    }

    private static String nameOf(String call) {
        return CALLS.getOrDefault(call, "db: " + call);
    }

    private static Optional<String> optional(String[] words, int position) {
        return Stream.of(words).skip(position).findFirst();
    }

    private static int index(String id) {
        return id.charAt(0) - 'a';
    }
}
