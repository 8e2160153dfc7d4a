package scripts.lib.experiments.drill;

import static scripts.lib.experiments.drill.ShippedCluster.MIN_ISR;
import static scripts.lib.experiments.drill.ShippedCluster.OFFSETS_FACTOR;
import static scripts.lib.experiments.drill.ShippedCluster.TOPIC_FACTOR;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import scripts.lib.experiments.engine.LabJournal;

/**
 * Says which topics have so few replicas that the loss of one broker stops their writes until it returns.
 *
 * @param ofTopics names the settings of the lab's topics, if they are such topics
 * @param ofOffsets does the same for the topic of the groups' offsets
 */
public record ReplicaShortage(Optional<String> ofTopics, Optional<String> ofOffsets) {
    private static final int KAFKAS_OFFSETS_FACTOR = 3;

    /** Finds nothing on a cluster whose settings are unknown. */
    public static ReplicaShortage of(LabJournal run) {
        if (run.brokerSettings.isEmpty() || run.topicReplicas.isEmpty()) {
            return new ReplicaShortage(Optional.empty(), Optional.empty());
        }

        int minIsr = number(run.brokerSettings, MIN_ISR, 1);
        String acks = run.clientSettings.producer().orElse(Map.of()).getOrDefault("acks", "all");
        int offsetReplicas = number(run.brokerSettings, OFFSETS_FACTOR, KAFKAS_OFFSETS_FACTOR);
        return new ReplicaShortage(
                find(TOPIC_FACTOR, run.topicReplicas.getAsInt(), acks.equals("1") ? 1 : minIsr)
                        .map(settings -> run.text("slo.few-replicas", settings)),
                find(OFFSETS_FACTOR, offsetReplicas, minIsr)
                        .map(settings -> run.text("slo.few-offset-replicas", settings)));
    }

    private static int number(Map<String, String> settings, String name, int byDefault) {
        String value = settings.getOrDefault(name, "");
        return value.matches("\\d{1,4}") ? Integer.parseInt(value) : byDefault;
    }

    private static Optional<String> find(String name, int replicas, int needed) {
        String minIsr = replicas > 1 ? ", " + MIN_ISR + "=" + needed : "";
        return Optional.of(name + "=" + replicas + minIsr).filter(_ -> replicas <= needed);
    }

    public List<String> sentences() {
        return Stream.concat(ofTopics.stream(), ofOffsets.stream()).toList();
    }
}
