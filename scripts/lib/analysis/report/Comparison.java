package scripts.lib.analysis.report;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.config.ConfigDef;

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

    /**
     * The lab's runs differ in their settings. A user's pipelines record few of those, and drills are about their
     * stalls, so those come first.
     */
    String headline() {
        boolean arePipelines =
                runs.stream().allMatch(run -> run.settings().stream().noneMatch(this::isScenario));
        boolean haveObjectives = runs.stream()
                .allMatch(run ->
                        run.tables().stream().anyMatch(table -> table.type().equals("slo-table")));
        Optional<String> heading = runs.stream()
                .flatMap(run -> run.figures().stream())
                .filter(figure -> figure.seconds() >= 0 && (arePipelines || haveObjectives))
                .max(Comparator.comparingDouble(KeyFigure::seconds))
                .map(longest -> ReportTranslator.capitalize(longest.heading()));
        return describeResults().stream()
                .filter(sentence -> heading.filter(sentence::startsWith).isPresent())
                .findFirst()
                .orElse(describeSettings());
    }

    private boolean isScenario(RunSetting setting) {
        return setting.name().equals(translator.translate("setting.scenario"));
    }

    /** Returns the sentences that follow the headline. */
    List<String> details() {
        List<String> sentences = describeResults();
        sentences.addFirst(describeSettings());
        sentences.remove(headline());
        return sentences;
    }

    /** Returns a sentence that lists the settings that differ. The size of the load test counts as a setting. */
    private String describeSettings() {
        Set<String> names = settingNames();
        if (names.isEmpty()) {
            return translator.translate("compare.settings-unknown");
        }

        List<String> differences = describeDifferences(names, this::settingValues);
        differences.addAll(differingKafkaSettings(RunSummary::topicSettings));
        differingClientSettings("producer")
                .forEach(entry -> differences.add(translator.translate("compare.producer-setting", entry)));
        differingClientSettings("consumer")
                .forEach(entry -> differences.add(translator.translate("compare.consumer-setting", entry)));
        int brokerDifferences =
                differingKafkaSettings(Comparison::brokerSettings).size();
        if (brokerDifferences > 0) {
            differences.add(translator.translate("compare.broker-settings", brokerDifferences));
        }
        if (!differences.isEmpty()) {
            return translator.translate("compare.differ", translator.list(differences));
        }

        List<String> withoutTimeouts = runsWithUnknownTimeouts();
        if (!withoutTimeouts.isEmpty()) {
            return translator.translate("compare.timeouts-unknown", translator.list(withoutTimeouts));
        }

        boolean areAllKnown =
                names.stream().noneMatch(name -> settingValues(name).contains(unknownValue))
                        && runs.stream()
                                .allMatch(run -> run.topicSettings().isPresent()
                                        && brokerSettings(run).isPresent());
        return areAllKnown ? translator.translate("compare.same") : translator.translate("compare.same-as-known");
    }

    /** The broker settings include the timeouts, so the result is empty if every run has recorded those settings. */
    private List<String> runsWithUnknownTimeouts() {
        if (runs.stream().allMatch(run -> brokerSettings(run).isPresent())) {
            return List.of();
        }

        String timeouts = translator.translate("setting.timeouts");
        return runs.stream()
                .filter(run -> settingValue(run, timeouts).equals(unknownValue))
                .map(RunSummary::name)
                .toList();
    }

    /** Returns a sentence with the values of the broker settings that differ. They are too many for the headline. */
    Optional<String> describeBrokerSettings() {
        List<String> differences = differingKafkaSettings(Comparison::brokerSettings);
        return differences.isEmpty()
                ? Optional.empty()
                : Optional.of(translator.translate("compare.broker-settings-differ", translator.list(differences)));
    }

    /** The comparison already has an entry for acks. */
    private List<String> differingClientSettings(String client) {
        ConfigDef known = client.equals("producer") ? ProducerConfig.configDef() : ConsumerConfig.configDef();
        return differingKafkaSettings(
                        run -> Optional.ofNullable(run.clientSettings().get(client)), known.defaultValues())
                .stream()
                .filter(entry -> !entry.startsWith("acks "))
                .toList();
    }

    /** Every cluster that the lab starts changes some settings, so an empty map means that none were recorded. */
    private static Optional<Map<String, String>> brokerSettings(RunSummary run) {
        return Optional.of(run.brokerSettings()).filter(settings -> !settings.isEmpty());
    }

    private List<String> differingKafkaSettings(Function<RunSummary, Optional<Map<String, String>>> recorded) {
        return differingKafkaSettings(recorded, Map.of());
    }

    /**
     * Returns entries such as "flush.messages (1; default)". A run records only the settings that it changes.
     *
     * @param defaults is empty for brokers and topics, whose defaults depend on the cluster's version
     */
    private List<String> differingKafkaSettings(
            Function<RunSummary, Optional<Map<String, String>>> recorded, Map<String, Object> defaults) {
        Set<String> names = runs.stream()
                .flatMap(run -> recorded.apply(run).orElse(Map.of()).keySet().stream())
                .collect(Collectors.toCollection(TreeSet::new));

        Function<String, String> defaultOf = name -> switch (defaults.get(name)) {
            case null -> translator.translate("compare.default");
            case List<?> _ -> translator.translate("compare.default");
            case Object value -> value.toString();
        };
        Function<String, List<String>> values = name -> runs.stream()
                .map(recorded)
                .map(settings ->
                        settings.isEmpty() ? unknownValue : settings.get().getOrDefault(name, defaultOf.apply(name)))
                .toList();
        return describeDifferences(names, values);
    }

    /** Returns an entry for each setting that has more than one known value. */
    private List<String> describeDifferences(Set<String> names, Function<String, List<String>> valuesByName) {
        List<String> differences = new ArrayList<>();
        for (String name : names) {
            List<String> values = valuesByName.apply(name);
            Set<String> knownValues = new TreeSet<>(values);
            knownValues.remove(unknownValue);
            if (knownValues.size() > 1) {
                differences.add(name + " (" + String.join("; ", values) + ")");
            }
        }
        return differences;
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
    private List<String> describeResults() {
        List<RunSummary> completed =
                runs.stream().filter(run -> !run.aborted() && !run.isRunning()).toList();
        List<String> sentences = new ArrayList<>();
        if (completed.size() > 1) {
            valuesByHeading(completed).forEach((heading, values) -> sentences.add(heading + ": " + values + "."));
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

    private Map<String, String> valuesByHeading(List<RunSummary> completed) {
        Map<String, String> values = new LinkedHashMap<>();
        for (RunSummary run : completed) {
            for (KeyFigure figure : run.figures()) {
                String value = translator.translate("compare.value-in", figure.value(), run.name());
                values.merge(ReportTranslator.capitalize(figure.heading()), value, (all, next) -> all + ", " + next);
            }
        }
        return values;
    }
}
