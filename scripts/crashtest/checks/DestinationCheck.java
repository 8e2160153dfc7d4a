package scripts.crashtest.checks;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;
import scripts.crashtest.history.Compare;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.History;
import scripts.crashtest.history.OutputRoles;
import scripts.crashtest.history.OutputRoles.Role;
import scripts.lib.checks.verdict.Quantity;

/** Counts the records in each output, and notices an application that rejects all of its input. */
final class DestinationCheck implements HistoryCheck {
    @Override
    public List<Finding> check(History history) {
        if (!history.has(Entry.PeriodEnd.class)) {
            return List.of();
        }

        Map<String, long[]> byPeriod = new LinkedHashMap<>();
        int periods = history.periods().size();
        history.header.destinations().forEach(name -> byPeriod.put(name, new long[periods]));
        TopicOutput.forEachIncludingSteps(
                history,
                (record, period) -> byPeriod.computeIfAbsent(record.topic(), unused -> new long[periods])[period]++);
        SinkOutput.forEach(history, (line, period) -> byPeriod.get(Entry.Header.SINK)[period] += line.change());

        Map<String, Long> totals = new LinkedHashMap<>();
        byPeriod.forEach(
                (name, counts) -> totals.put(name, LongStream.of(counts).sum()));
        List<Finding> findings = new ArrayList<>(List.of(new Finding.Outputs(totals)));
        findRejection(totals).ifPresent(findings::add);
        totals.keySet().stream()
                .filter(name -> totals.get(name) == 0 && history.roles.of(name) == Role.DESTINATION)
                .forEach(name -> findings.add(new Finding.Untested("The writes to " + name
                        + ", which got no record. Feed" + " records that go there, with --input-file.")));
        byPeriod.forEach((name, counts) -> findings.addAll(findDiversions(history, name, counts)));
        history.header.outputs().stream()
                .filter(topic -> history.roles.isRead(topic) && totals.get(topic) > 0)
                .forEach(topic -> findings.addAll(describeReadTopic(history, topic)));
        return findings;
    }

    private static List<Finding> describeReadTopic(History history, String topic) {
        OutputRoles roles = history.roles;
        if (roles.mayBeStep(topic)) {
            return List.of(new Finding.Doubt("The application also reads " + topic + ", and only some of its records"
                    + " reached another output. If it retries them, the others are lost, and a run without --output "
                    + topic + " shows that."));
        }
        if (roles.isEnd(topic)) {
            return history.header.compare() == Compare.IDS
                    ? List.of(new Finding.Untested("The further work on the records in " + topic
                            + ", which the application also reads. If that work has an output, declare it too."))
                    : List.of();
        }

        Finding note = new Finding.Note("The application also reads " + topic
                + ", so that topic is a step on the way. A record that is only there hasn't reached the output.");
        return roles.wasUsedWithoutFault(topic)
                ? List.of(note, new Finding.Untested("A lost record in " + topic + ". Use --compare records."))
                : List.of(note);
    }

    /** The main output is the first one whose name doesn't suggest dead letters. */
    private static Optional<Finding> findRejection(Map<String, Long> totals) {
        List<String> used =
                totals.keySet().stream().filter(name -> totals.get(name) > 0).toList();
        Optional<String> main = totals.keySet().stream()
                .filter(name -> !OutputRoles.suggestsDeadLetters(name))
                .findFirst()
                .or(() -> totals.keySet().stream().findFirst());
        if (used.isEmpty() || main.isEmpty() || used.contains(main.get())) {
            return Optional.empty();
        }
        return Optional.of(new Finding.Doubt("All output went to " + String.join(" and ", used) + ", and none to "
                + main.get() + ", so the application may have rejected every record. Feed records that it accepts, with"
                + " --input-value or --input-file. If that output is meant to stay empty, "
                + (used.stream().allMatch(OutputRoles::suggestsDeadLetters) ? "leave it out." : "list it last.")));
    }

    /** A dead-letter topic that is used only during a fault probably gets valid records. */
    private static List<Finding> findDiversions(History history, String destination, long[] counts) {
        // A record that needn't arrive may belong there.
        history.exemptions
                .uncheckedInputs()
                .map(input -> history.periodOfInput(input).number)
                .forEach(period -> counts[period] = Math.max(0, counts[period] - 1));
        long duringFaults = LongStream.of(counts).sum();
        boolean isMain = destination.equals(history.header.destinations().get(0))
                && history.roles.of(destination) == Role.DESTINATION;
        if (isMain || counts[0] > 0 || duringFaults <= 0) {
            return List.of();
        }

        List<Finding> findings = new ArrayList<>();
        for (int period = 1; period < counts.length; period++) {
            if (counts[period] > 0) {
                findings.add(new Finding.RowNote(period, Quantity.of(counts[period]) + " to " + destination));
            }
        }
        if (history.roles.isEnd(destination)) {
            findings.add(new Finding.Note(
                    "The application wrote " + Quantity.of(duringFaults, "record") + " to " + destination
                            + " after the faults had begun, and none before. Check whether valid records went there."));
        }
        return findings;
    }
}
