package scripts.lib.cluster.health;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import scripts.lib.core.kafka.PartitionReplicas;

/** Finds the replication throttles under which replicas are catching up. A reassignment often leaves one behind. */
final class ThrottleNotes {
    private record Throttle(int broker, String setting) {}

    private ThrottleNotes() {}

    /** A throttle needs both a rate on the broker and a list of replicas on the topic. */
    static List<String> query(
            HealthConnection connection,
            Admin admin,
            IntFunction<BrokerSettings> settings,
            List<PartitionReplicas> partitions,
            List<Integer> serving)
            throws InterruptedException {
        Map<Throttle, List<TopicPartition>> candidates = new LinkedHashMap<>();
        for (PartitionReplicas partition : partitions) {
            for (Throttle throttle : possibleThrottles(partition, serving)) {
                if (settings.apply(throttle.broker).hasThrottle(throttle.setting)) {
                    candidates
                            .computeIfAbsent(throttle, key -> new ArrayList<>())
                            .add(partition.partition());
                }
            }
        }
        if (candidates.isEmpty()) {
            return List.of();
        }

        List<ConfigResource> topics = candidates.values().stream()
                .flatMap(List::stream)
                .map(ThrottleNotes::topicOf)
                .distinct()
                .toList();
        var options = new DescribeConfigsOptions().timeoutMs(connection.requestTimeoutMs());
        var responses = admin.describeConfigs(topics, options).values();

        List<String> notes = new ArrayList<>();
        for (var candidate : candidates.entrySet()) {
            Throttle throttle = candidate.getKey();
            int count = 0;
            for (TopicPartition partition : candidate.getValue()) {
                count += appliesTo(throttle, partition, responses.get(topicOf(partition))) ? 1 : 0;
            }

            if (count > 0) {
                notes.add("In " + HealthText.count(count, "partition") + ", a replica is catching up under the"
                        + " replication throttle of broker " + throttle.broker + ". To remove that throttle, run: "
                        + connection
                                .tools()
                                .deleteSetting(throttle.broker, settings.apply(throttle.broker), throttle.setting));
            }
        }
        return notes;
    }

    /** Kafka doesn't throttle a replica that is in sync. */
    private static Set<Throttle> possibleThrottles(PartitionReplicas partition, List<Integer> serving) {
        Set<Throttle> throttles = new LinkedHashSet<>();
        for (int broker : partition.replicas()) {
            if (partition.leader() >= 0
                    && serving.contains(broker)
                    && !partition.isr().contains(broker)) {
                throttles.add(new Throttle(broker, BrokerSettings.FOLLOWER_THROTTLE));
                throttles.add(new Throttle(partition.leader(), BrokerSettings.LEADER_THROTTLE));
            }
        }
        return throttles;
    }

    private static boolean appliesTo(Throttle throttle, TopicPartition partition, KafkaFuture<Config> topicSettings)
            throws InterruptedException {
        try {
            ConfigEntry replicas = topicSettings.get().get(throttle.setting.replace(".rate", ".replicas"));
            String own = partition.partition() + ":" + throttle.broker;
            return replicas != null
                    && Stream.of(String.valueOf(replicas.value()).split(","))
                            .map(String::strip)
                            .anyMatch(entry -> entry.equals("*") || entry.equals(own));
        } catch (ExecutionException e) {
            return false;
        }
    }

    private static ConfigResource topicOf(TopicPartition partition) {
        return new ConfigResource(ConfigResource.Type.TOPIC, partition.topic());
    }
}
