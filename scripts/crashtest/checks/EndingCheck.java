package scripts.crashtest.checks;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.History;

/** Checks that the run came to its end, and that the scenario's expectations were met. */
final class EndingCheck implements HistoryCheck {
    @Override
    public List<Finding> check(History history) {
        List<Finding> findings = new ArrayList<>();
        Optional<Entry.End> end = history.last(Entry.End.class);
        if (end.isEmpty()) {
            findings.add(new Finding.Doubt("The history has no end, so the run was killed or is still going on."));
        }

        // A stall aborts the run too, and has its own check.
        if (!history.has(Entry.Stall.class)) {
            end.flatMap(Entry.End::problem).ifPresent(problem -> findings.add(new Finding.Doubt(problem)));
        }

        history.all(Entry.Expectation.class).stream()
                .filter(expectation -> !expectation.met())
                .forEach(unmet -> findings.add(new Finding.Failure(
                        "The scenario's expectation '" + unmet.condition() + "' wasn't met.", Set.of())));
        return findings;
    }
}
