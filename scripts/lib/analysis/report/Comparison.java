package scripts.lib.analysis.report;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Describes how several runs differ in their settings and in their results. */
final class Comparison {
    private final List<RunSummary> runs;
    private final ReportTranslator translator;
    private final String unknownValue;

    Comparison(List<RunSummary> runs, ReportTranslator translator) {
        this.runs = runs;
        this.translator = translator;
        unknownValue = translator.translate("web.compare.unknown");
    }

    /** Returns a sentence that lists the settings that differ. The size of the load test counts as a setting. */
    String describeSettings() {
        Set<String> names = settingNames();
        if (names.isEmpty()) {
            return translator.translate("compare.settings-unknown");
        }

        List<String> differences = new ArrayList<>(names.stream()
                .filter(name -> differ(settingValues(name)))
                .map(name -> name + " (" + String.join("; ", settingValues(name)) + ")")
                .toList());
        differences.addAll(differingKafkaSettings(RunSummary::topicSettings));
        int brokerDifferences =
                differingKafkaSettings(Comparison::brokerSettings).size();
        if (brokerDifferences > 0) {
            differences.add(translator.translate("compare.broker-settings", brokerDifferences));
        }
        if (!differences.isEmpty()) {
            return translator.translate("compare.differ", translator.list(differences));
        }

        boolean areAllKnown =
                names.stream().noneMatch(name -> settingValues(name).contains(unknownValue))
                        && runs.stream()
                                .allMatch(run -> run.topicSettings().isPresent()
                                        && brokerSettings(run).isPresent());
        return areAllKnown ? translator.translate("compare.same") : translator.translate("compare.same-as-known");
    }

    /** Returns a sentence with the values of the broker settings that differ. They are too many for the headline. */
    Optional<String> describeBrokerSettings() {
        List<String> differences = differingKafkaSettings(Comparison::brokerSettings);
        return differences.isEmpty()
                ? Optional.empty()
                : Optional.of(translator.translate("compare.broker-settings-differ", translator.list(differences)));
    }

    /** Every cluster that the lab starts changes some settings, so an empty map means that none were recorded. */
    private static Optional<Map<String, String>> brokerSettings(RunSummary run) {
        return Optional.of(run.brokerSettings()).filter(settings -> !settings.isEmpty());
    }

    /** Returns entries such as "flush.messages (1; default)". A run records only the settings that it changes. */
    private List<String> differingKafkaSettings(Function<RunSummary, Optional<Map<String, String>>> recorded) {
        List<Optional<Map<String, String>>> settingsByRun =
                runs.stream().map(recorded).toList();
        Set<String> names = settingsByRun.stream()
                .flatMap(settings -> settings.orElse(Map.of()).keySet().stream())
                .collect(Collectors.toCollection(TreeSet::new));

        String defaultValue = translator.translate("compare.default");
        List<String> differences = new ArrayList<>();
        for (String name : names) {
            List<String> values = settingsByRun.stream()
                    .map(settings -> settings.map(known -> known.getOrDefault(name, defaultValue))
                            .orElse(unknownValue))
                    .toList();
            if (differ(values)) {
                differences.add(name + " (" + String.join("; ", values) + ")");
            }
        }
        return differences;
    }

    private boolean differ(List<String> values) {
        long knownValues = values.stream()
                .filter(value -> !value.equals(unknownValue))
                .distinct()
                .count();
        return knownValues > 1;
    }

    private Set<String> settingNames() {
        return runs.stream()
                .flatMap(run -> run.settings().stream())
                .map(RunSetting::name)
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    private List<String> settingValues(String settingName) {
        return runs.stream().map(run -> settingValue(run, settingName)).toList();
    }

    private String settingValue(RunSummary run, String settingName) {
        return run.settings().stream()
                .filter(setting -> setting.name().equals(settingName))
                .map(RunSetting::value)
                .findFirst()
                .orElse(unknownValue);
    }

    /** Compares the key figures of the completed runs, and names the aborted and unfinished runs. */
    List<String> describeResults() {
        List<RunSummary> completed =
                runs.stream().filter(run -> !run.aborted() && !run.isRunning()).toList();
        List<String> sentences = new ArrayList<>();
        if (completed.size() > 1) {
            Set<String> labels = completed.stream()
                    .flatMap(run -> run.figures().stream())
                    .map(KeyFigure::heading)
                    .collect(Collectors.toCollection(LinkedHashSet::new));
            for (String label : labels) {
                sentences.add(ReportTranslator.capitalize(label) + ": " + listFigures(completed, label) + ".");
            }
        }

        sentences.addAll(describeAbortedRuns());
        for (RunSummary run : runs) {
            if (run.isRunning()) {
                sentences.add(translator.translate("pending.run", run.name()));
            }
        }
        return sentences;
    }

    /** Returns a sentence for each run that was aborted. */
    List<String> describeAbortedRuns() {
        return runs.stream()
                .filter(RunSummary::aborted)
                .map(run -> translator.translate("compare.aborted", run.name()))
                .toList();
    }

    private String listFigures(List<RunSummary> completed, String label) {
        return completed.stream()
                .flatMap(run -> run.figures().stream()
                        .filter(figure -> figure.heading().equals(label))
                        .map(figure -> translator.translate("compare.value-in", figure.value(), run.name())))
                .collect(Collectors.joining(", "));
    }
}
