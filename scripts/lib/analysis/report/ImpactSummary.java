package scripts.lib.analysis.report;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Says in a sentence what a run's faults cost: how long writes, or records, had to wait. */
final class ImpactSummary {
    private static final double NOTICEABLE_SECONDS = 1;

    private final List<Incident> incidents;
    private final ReportTranslator words;

    ImpactSummary(List<Incident> incidents, ReportTranslator words) {
        this.incidents = incidents;
        this.words = words;
    }

    /** Returns nothing if there was no fault, or nobody can tell. */
    List<String> sentences() {
        List<Incident> waits = incidents.stream()
                .filter(incident -> incident.seconds() >= NOTICEABLE_SECONDS)
                .toList();
        if (waits.isEmpty()) {
            return withoutAny();
        }
        List<String> sentences = new ArrayList<>();
        List<Incident> ofWrites =
                waits.stream().filter(incident -> !incident.isOfConsumers()).toList();
        List<Incident> ofRecords =
                waits.stream().filter(incident -> incident.isOfConsumers()).toList();
        if (!ofWrites.isEmpty()) {
            sentences.add(words.say("Writes waited {0}.", inWords(ofWrites)));
        }
        if (!ofRecords.isEmpty()) {
            sentences.add(words.say("Records waited for a consumer {0}.", inWords(ofRecords)));
        }
        return sentences;
    }

    /** Returns why nobody waited, if that is the same after each fault. */
    private List<String> withoutAny() {
        List<String> remarks = incidents.stream()
                .filter(incident -> incident.phases().isEmpty())
                .map(Incident::remark)
                .distinct()
                .toList();
        boolean isOneForAll = remarks.size() == 1
                && incidents.stream().allMatch(incident -> incident.phases().isEmpty());
        return isOneForAll ? List.of(ReportTranslator.capitalized(remarks.get(0)) + ".") : List.of();
    }

    private String inWords(List<Incident> waits) {
        if (waits.size() == 1) {
            return upTo(waits.get(0));
        }
        if (waits.size() == 2) {
            return words.say("twice: {0}, and {1}", upTo(waits.get(0)), upTo(waits.get(1)));
        }
        Incident longest = waits.stream()
                .max(Comparator.comparingDouble(Incident::seconds))
                .orElseThrow();
        return words.say("{0} {0|time|times}: {1}", waits.size(), upTo(longest));
    }

    private String upTo(Incident wait) {
        String seconds = words.duration(wait.seconds());
        return wait.isOver()
                ? words.say("up to {0} {1}", seconds, wait.state())
                : words.say("{0} and more {1}", seconds, wait.state());
    }
}
