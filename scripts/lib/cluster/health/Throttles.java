package scripts.lib.cluster.health;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import scripts.lib.core.kafka.PartitionReplicas;
import scripts.lib.core.peers.BrokerSettings;

/**
 * Finds the replication throttles that delay a recovery or a restart. A reassignment often leaves one behind. A
 * throttle needs both a rate on the broker and a list of replicas on the topic.
 *
 * @param settings the settings of the running brokers
 */
record Throttles(Map<Integer, BrokerSettings> settings, Set<Integer> restarting) {
    private static final String FOLLOWER_RATE = "follower.replication.throttled.rate";
    private static final String LEADER_RATE = "leader.replication.throttled.rate";

    /** @param isCatchingUp false if the throttle would apply only during the restart */
    private record Throttle(int broker, String rateSetting, boolean isCatchingUp) {}

    /** Returns true if {@link #describe} needs the settings of this partition's topic. */
    boolean mayApplyTo(PartitionReplicas partition) {
        return !candidatesFor(partition).isEmpty();
    }

    List<String> describe(
            List<PartitionReplicas> partitions, Map<String, Map<String, String>> topicSettings, KafkaTools tools) {
        Map<Throttle, Integer> counts = new LinkedHashMap<>();
        for (PartitionReplicas partition : partitions) {
            candidatesFor(partition).stream()
                    .filter(throttle ->
                            isListed(throttle, partition, topicSettings.getOrDefault(partition.topic(), Map.of())))
                    .forEach(throttle -> counts.merge(throttle, 1, Integer::sum));
        }

        List<String> notes = new ArrayList<>();
        counts.forEach((throttle, count) -> {
            String effect = throttle.isCatchingUp
                    ? ", a replica is catching up under the replication throttle of broker " + throttle.broker
                    : ", the replication throttle of broker " + throttle.broker
                            + " can stall writes for seconds after the stop, and slow the recovery";
            notes.add("In " + HealthText.count(count, "partition") + effect + ". To remove that throttle, run: "
                    + tools.deleteSetting(throttle.broker, settings.get(throttle.broker), throttle.rateSetting));
        });
        return notes;
    }

    /** After a change of the leader, a throttle briefly holds back even a follower that was in sync. */
    private Set<Throttle> candidatesFor(PartitionReplicas partition) {
        Set<Throttle> throttles = new LinkedHashSet<>();
        for (int broker : partition.replicas()) {
            if (partition.leader() >= 0
                    && settings.containsKey(broker)
                    && !partition.isr().contains(broker)) {
                throttles.add(new Throttle(broker, FOLLOWER_RATE, true));
                throttles.add(new Throttle(partition.leader(), LEADER_RATE, true));
            }
        }

        boolean isRestarted =
                partition.replicas().size() > 1 && !Collections.disjoint(partition.replicas(), restarting);
        for (int broker : isRestarted ? partition.replicas() : List.<Integer>of()) {
            Stream.of(FOLLOWER_RATE, LEADER_RATE)
                    .filter(rate -> !throttles.contains(new Throttle(broker, rate, true)))
                    .forEach(rate -> throttles.add(new Throttle(broker, rate, false)));
        }
        throttles.removeIf(throttle -> !hasRate(throttle));
        return throttles;
    }

    private boolean hasRate(Throttle throttle) {
        String rate = settings.getOrDefault(throttle.broker, BrokerSettings.UNKNOWN)
                .values()
                .get(throttle.rateSetting);
        return rate != null && !rate.equals(String.valueOf(Long.MAX_VALUE));
    }

    private static boolean isListed(Throttle throttle, PartitionReplicas partition, Map<String, String> topic) {
        String own = partition.partition().partition() + ":" + throttle.broker;
        return Stream.of(topic.getOrDefault(throttle.rateSetting.replace(".rate", ".replicas"), "")
                        .split(","))
                .map(String::strip)
                .anyMatch(entry -> entry.equals("*") || entry.equals(own));
    }
}
