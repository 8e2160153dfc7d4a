package scripts.lib.checks.app;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Collectors;
import scripts.lib.checks.history.Entry;
import scripts.lib.checks.history.History;
import scripts.lib.checks.history.Period;

/** Checks that the faults really happened, because a run without them proves little. */
final class FaultCheck implements HistoryCheck {
    @Override
    public List<Finding> check(History history) {
        List<Finding> findings = new ArrayList<>();
        for (Period period : history.periods()) {
            period.all(Entry.Missed.class)
                    .forEach(missed -> findings.add(new Finding.Doubt(
                            "The fault '" + period.title() + "' never fired, because " + missed.reason() + ".")));
            period.all(Entry.Hold.class).stream()
                    .filter(hold -> !hold.sawCommit())
                    .forEach(hold -> findings.addAll(describeHoldWithoutCommit(period, hold)));
        }

        if (!history.isComplete()) {
            findings.add(new Finding.Doubt("The run ended early."));
        } else if (history.all(Entry.Injected.class).isEmpty() && !history.header.faultless()) {
            findings.add(new Finding.Doubt("No fault in the scenario applies to this application."));
        }

        history.all(Entry.Skipped.class).stream()
                .collect(Collectors.groupingBy(Entry.Skipped::reason, LinkedHashMap::new, Collectors.counting()))
                .forEach((reason, count) ->
                        findings.add(new Finding.Note((count == 1 ? "One fault was" : count + " faults were")
                                + " skipped, because " + reason + ".")));
        return findings;
    }

    /** A correct application waits for its writes, so this matters only if the hold was too short for a commit. */
    private static List<Finding> describeHoldWithoutCommit(Period period, Entry.Hold hold) {
        Finding row = new Finding.RowNote(period.number, "no commit during the hold");
        if (hold.durationMs() >= hold.commitIntervalMs()) {
            return List.of(row);
        }
        return List.of(
                row,
                new Finding.Untested("A commit while the writes are held, because the application commits only every "
                        + Math.round(hold.commitIntervalMs() / 1e3) + " s. Shorten its commit interval."));
    }
}
