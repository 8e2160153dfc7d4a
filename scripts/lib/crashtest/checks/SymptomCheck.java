package scripts.lib.crashtest.checks;

import java.util.ArrayList;
import java.util.List;
import scripts.lib.crashtest.history.Entry;
import scripts.lib.crashtest.history.Evidence;
import scripts.lib.crashtest.history.History;

/** Says what the traffic shows about an application that didn't work, and which option fixes that. */
final class SymptomCheck implements HistoryCheck {
    @Override
    public List<Finding> check(History history) {
        return history.last(Evidence.Symptoms.class).stream()
                .flatMap(symptoms -> describe(history, symptoms).stream())
                .<Finding>map(Finding.Clue::new)
                .toList();
    }

    private static List<String> describe(History history, Evidence.Symptoms symptoms) {
        List<String> clues = new ArrayList<>();
        symptoms.missingTopics().forEach(topic -> clues.add(describeMissing(topic, symptoms.askedForInput())));

        // After the first period, the dependencies have their own check, and a fault may have closed a port.
        if (history.periods().size() <= 1) {
            clues.addAll(Clues.aboutPorts(symptoms));
        }
        if (!history.has(Entry.PeriodEnd.class)) {
            symptoms.unusedDependencies().forEach(name -> clues.add(Clues.aboutUnused(name)));
        }
        return clues;
    }

    private static String describeMissing(String topic, boolean hasAskedForInput) {
        return "The application asked for the topic " + topic + ", which doesn't exist. "
                + (hasAskedForInput
                        ? "If it writes its results there, add --output " + topic + "."
                        : "It never asked for the topic of --input. If it reads this one instead, pass --input " + topic
                                + ".")
                + " Otherwise, add --create-topic " + topic + ".";
    }
}
