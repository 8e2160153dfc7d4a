package scripts.lib.experiments.drill;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import scripts.lib.analysis.outage.OutageGate.Client;
import scripts.lib.experiments.drill.ShippedFile.Kind;
import scripts.lib.experiments.engine.LabJournal;

/** Lists the settings that differ from Kafka's defaults, for a miss that no known cause explains. */
final class ChangedSettings {
    private static final String ONLY_FOR_CONSUMERS = "(group|offsets)\\..*";

    /** The lab's clients use neither transactions nor other kinds of groups, and a run outlasts no retention. */
    private static final String FOR_NEITHER =
            "(transaction.*|share|group\\.(share|streams)|log\\.retention|metrics|num\\.partitions)(\\..*)?";

    private ChangedSettings() {}

    /** @param sides the clients that have missed an objective */
    static Optional<String> describe(Set<Client> sides, LabJournal run) {
        boolean hasProducer = sides.contains(Client.PRODUCER) || sides.contains(Client.ANY);
        boolean hasConsumers = sides.contains(Client.CONSUMERS) || sides.contains(Client.ANY);

        Map<String, String> nodes = new TreeMap<>(run.chosenNodeSettings);
        nodes.keySet()
                .removeIf(name -> name.matches(FOR_NEITHER) || (!hasConsumers && name.matches(ONLY_FOR_CONSUMERS)));

        List<String> sentences = new ArrayList<>();
        if (hasProducer) {
            run.clientSettings
                    .producer()
                    .flatMap(own -> list(Kind.PRODUCER, own, run))
                    .ifPresent(list -> sentences.add(run.text("slo.changed.producer", list)));
        }
        if (hasConsumers) {
            run.clientSettings
                    .consumers()
                    .flatMap(own -> list(Kind.CONSUMER, own, run))
                    .ifPresent(list -> sentences.add(run.text("slo.changed.consumers", list)));
        }
        list(Kind.BROKER, nodes, run).ifPresent(list -> sentences.add(run.text("slo.changed.nodes", list)));

        return Optional.of(run.text("slo.changed") + " " + String.join(" ", sentences))
                .filter(_ -> !sides.isEmpty() && !sentences.isEmpty());
    }

    /** Only the settings that the rules apply are shown, so no secret of --broker-property can appear. */
    private static Optional<String> list(Kind kind, Map<String, String> settings, LabJournal run) {
        Properties properties = new Properties();
        properties.putAll(settings);
        return ShippedFileReader.tuningIn(kind, properties).entrySet().stream()
                .map(setting -> run.text("slo.changed.setting", setting.toString(), kind.defaultOf(setting.getKey())))
                .reduce((first, second) -> first + ", " + second);
    }
}
