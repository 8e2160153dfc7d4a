package scripts.crashtest.checks;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Collectors;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.History;
import scripts.crashtest.history.Period;

/** Checks that the faults really happened, because a run without them proves little. */
final class FaultCheck implements HistoryCheck {
    @Override
    public List<Finding> check(History history) {
        List<Finding> findings = new ArrayList<>();
        for (Period period : history.periods()) {
            period.all(Entry.Missed.class)
                    .forEach(missed -> findings.add(new Finding.Doubt(
                            "The fault '" + period.title() + "' never fired, because " + missed.reason() + ".")));
        }

        if (!history.isComplete()) {
            findings.add(Finding.Doubt.earlyEnd("The run ended early."));
        } else if (!history.has(Entry.Injected.class) && !history.header.faultless()) {
            findings.add(new Finding.Doubt("No fault in the scenario applies to this application."));
        }

        history.all(Entry.Skipped.class).stream()
                .collect(Collectors.groupingBy(Entry.Skipped::reason, LinkedHashMap::new, Collectors.counting()))
                .forEach((reason, count) ->
                        findings.add(new Finding.Note((count == 1 ? "One fault was" : count + " faults were")
                                + " skipped, because " + reason + ".")));
        return findings;
    }
}
