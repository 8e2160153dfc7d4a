package scripts.crashtest.checks;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.History;
import scripts.lib.checks.verdict.Quantity;

/** Says what a run didn't test, and repeats its remarks. It never changes the verdict. */
final class CoverageCheck implements HistoryCheck {
    @Override
    public List<Finding> check(History history) {
        List<Finding> findings = new ArrayList<>();
        if (history.header.faultless()) {
            findings.add(new Finding.Untested("Any fault. Remove --scenario none."));
        } else {
            untested(history).forEach(text -> findings.add(new Finding.Untested(text)));
            if (history.all(Entry.Instance.class).stream().allMatch(change -> change.instance() == 1)) {
                findings.add(Finding.Untested.ofOptions("Rebalances between instances. Add --instances 2."));
            }
        }
        notes(history).forEach(text -> findings.add(new Finding.Note(text)));
        history.last(Entry.Connections.class).ifPresent(connections -> {
            findings.add(new Finding.Field("addresses", connections.others()));
            connections
                    .foreignCluster()
                    .ifPresent(address -> findings.add(new Finding.Field("foreignCluster", address)));
        });
        return findings;
    }

    private static List<String> untested(History history) {
        List<String> untested = new ArrayList<>();
        history.last(Entry.ReducedRate.class)
                .ifPresent(rate -> untested.add("The full rate of "
                        + Quantity.of(rate.requested()) + " records a second. The application handled about "
                        + Quantity.of(rate.achieved())
                        + " a second, so the input was slowed down. Set --rate to the rate that it must sustain."));

        Set<String> lateTopics = topicsWrittenOnlyAfterFaults(history);
        if (!lateTopics.isEmpty()) {
            untested.add("Faults on the writes to " + String.join(" and ", lateTopics)
                    + ", which the application made only after a fault. Combine that fault with 'crash app' in a"
                    + " scenario.");
        }
        List<String> outputs = history.header.outputs();
        if (history.anyMatch(Entry.Write.class, write -> write.acks() >= 0 && outputs.contains(write.topic()))) {
            untested.add("Every failure of a leader, although the application can lose writes because it doesn't use"
                    + " acks=all. The step 'cut leader:app from others for 6s' shows that.");
        }
        return untested;
    }

    private static Set<String> topicsWrittenOnlyAfterFaults(History history) {
        Map<String, Integer> firstPeriods = new TreeMap<>();
        history.replay(Entry.Write.class, (write, period) -> firstPeriods.putIfAbsent(write.topic(), period));
        firstPeriods
                .entrySet()
                .removeIf(first -> first.getValue() == 0 || history.roles.wasUsedWithoutFault(first.getKey()));
        return firstPeriods.keySet();
    }

    private static List<String> notes(History history) {
        List<String> notes = new ArrayList<>();
        history.all(Entry.Note.class).stream()
                .collect(Collectors.groupingBy(Entry.Note::text, LinkedHashMap::new, Collectors.counting()))
                .forEach((text, count) -> notes.add(count == 1 ? text : text + " This happened " + count + " times."));

        long suspendedMs = history.all(Entry.Suspended.class).stream()
                .mapToLong(Entry.Suspended::durationMs)
                .sum();
        if (suspendedMs > 0) {
            notes.add("The test itself was suspended for " + Math.round(suspendedMs / 1e3)
                    + " s. That may have caused a slow recovery, a restart or duplicates.");
        }
        if (history.has(Entry.StartsAtLatest.class)) {
            notes.add("Warning: The application uses auto.offset.reset=latest. It skips the records that arrive before"
                + " its first start, or during a restart with a new group, and the first records of a new partition."
                + " Use earliest instead.");
        }

        boolean hitApp = history.all(Entry.Instance.class).stream()
                .anyMatch(change -> Set.of("crashed", "paused").contains(change.state()));
        if (history.header.shortTimeouts() && hitApp) {
            notes.add("crash-test ended the sessions and transactions of dead or paused instances early. In production,"
                    + " recovery takes longer than shown here. Use --timeouts default to wait for Kafka's timeouts.");
        }
        if (history.header.shortTimeouts() && history.hasFaultOn(Entry.FaultTarget.CLUSTER)) {
            notes.add(
                    "The brokers had short timeouts, so Kafka replaced a failed node sooner than it does by default.");
        }
        return notes;
    }
}
