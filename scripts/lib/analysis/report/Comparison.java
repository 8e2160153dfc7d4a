package scripts.lib.analysis.report;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Says of several runs how they differ: in what they were done with, then in what came of it. */
final class Comparison {
    private final List<RunSummary> runs;
    private final ReportTranslator words;
    private final String unknown;

    Comparison(List<RunSummary> runs, ReportTranslator words) {
        this.runs = runs;
        this.words = words;
        unknown = words.say("not known");
    }

    /** Returns in which settings, and in which load, they differ. */
    String ofSettings() {
        List<String> differences = names().stream()
                .filter(this::isDifferent)
                .map(name -> name + " (" + String.join("; ", valuesOf(name)) + ")")
                .toList();
        if (names().isEmpty()) {
            return words.say("What these runs were done with is not in their events.");
        }
        if (!differences.isEmpty()) {
            return words.say("These runs differ in {0}.", words.list(differences));
        }
        boolean isAllKnown = names().stream().noneMatch(name -> valuesOf(name).contains(unknown));
        return isAllKnown
                ? words.say("These runs have the same settings and the same load.")
                : words.say("As far as is known, these runs have the same settings and the same load.");
    }

    private boolean isDifferent(String name) {
        return valuesOf(name).stream()
                        .filter(value -> !value.equals(unknown))
                        .distinct()
                        .count()
                > 1;
    }

    private Set<String> names() {
        return runs.stream()
                .flatMap(run -> run.settings().stream())
                .map(Setting::name)
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    private List<String> valuesOf(String name) {
        return runs.stream()
                .map(run -> run.settings().stream()
                        .filter(setting -> setting.name().equals(name))
                        .map(Setting::value)
                        .findFirst()
                        .orElse(unknown))
                .toList();
    }

    /** Returns the main figures side by side, of the runs that came to their end. */
    List<String> ofResults() {
        List<RunSummary> whole = runs.stream().filter(run -> !run.brokeOff()).toList();
        List<String> sentences = new ArrayList<>();
        if (whole.size() > 1) {
            Set<String> labels = whole.stream()
                    .flatMap(run -> run.figures().stream())
                    .map(KeyFigure::label)
                    .collect(Collectors.toCollection(LinkedHashSet::new));
            labels.forEach(
                    label -> sentences.add(ReportTranslator.capitalized(label) + ": " + figures(whole, label) + "."));
        }
        sentences.addAll(brokenOff());
        return sentences;
    }

    /** Returns which runs did not come to their end. */
    List<String> brokenOff() {
        return runs.stream()
                .filter(RunSummary::brokeOff)
                .map(run -> words.say("{0} broke off: its figures are no match for the others.", run.name()))
                .toList();
    }

    private String figures(List<RunSummary> runs, String label) {
        return runs.stream()
                .flatMap(run -> run.figures().stream()
                        .filter(figure -> figure.label().equals(label))
                        .map(figure -> words.say("{0} in {1}", figure.value(), run.name())))
                .collect(Collectors.joining(", "));
    }
}
