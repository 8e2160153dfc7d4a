package scripts.lib.cluster.health;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ListPartitionReassignmentsOptions;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.PartitionReassignment;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import scripts.lib.core.cli.MinIsrCap;
import scripts.lib.core.cli.MinIsrSetting;

/** Fetches every partition that the principal is allowed to describe, with its reassignment and its min ISR. */
final class PartitionQuery {
    private final Admin admin;
    private final Set<String> topics = new TreeSet<>();
    private final List<PartitionReplicas> partitions = new ArrayList<>();
    private final List<Unchecked> unchecked = new ArrayList<>();
    private boolean isListed;

    PartitionQuery(Admin admin) {
        this.admin = admin;
    }

    /** Fetches the partitions of all topics, including internal topics. Call this before the other methods. */
    void run() throws InterruptedException {
        try {
            topics.addAll(admin.listTopics(new ListTopicsOptions().listInternal(true))
                    .names()
                    .get());
            isListed = true;
        } catch (ExecutionException e) {
            unchecked.add(Unchecked.of("the topics", Unchecked.reasonFor(e, "the principal needs DESCRIBE on them")));
            return;
        }

        Map<String, Integer> failuresByReason = new TreeMap<>();
        for (var response : new TreeMap<>(admin.describeTopics(topics).topicNameValues()).entrySet()) {
            try {
                for (TopicPartitionInfo partition : response.getValue().get().partitions()) {
                    partitions.add(toReplicas(response.getKey(), partition));
                }
            } catch (ExecutionException e) {
                countFailure(failuresByReason, e, "the principal needs DESCRIBE on them");
            }
        }
        addUnchecked("the partitions", failuresByReason);
    }

    Set<String> topics() {
        return topics;
    }

    /** Returns false if the request for the list of topics failed. */
    boolean isListed() {
        return isListed;
    }

    List<PartitionReplicas> partitions() {
        return partitions;
    }

    List<Unchecked> unchecked() {
        return unchecked;
    }

    /** Marks the replicas that a reassignment is adding. This needs an active controller. */
    void addReassignments(int timeoutMs) throws InterruptedException {
        if (partitions.stream()
                .allMatch(partition ->
                        partition.isr().size() == partition.replicas().size())) {
            return;
        }

        try {
            var options = new ListPartitionReassignmentsOptions().timeoutMs(timeoutMs);
            Map<TopicPartition, PartitionReassignment> reassignments =
                    admin.listPartitionReassignments(options).reassignments().get();

            partitions.replaceAll(partition -> {
                PartitionReassignment reassignment = reassignments.get(partition.partition());
                return reassignment == null ? partition : partition.withAdding(reassignment.addingReplicas());
            });
        } catch (ExecutionException e) {
            // The forecast of a restart counts only in-sync replicas, so a reassignment doesn't change it.
            unchecked.add(new Unchecked("the reassignments", Unchecked.reasonFor(e, Unchecked.NEEDS_DESCRIBE), false));
        }
    }

    /**
     * Adds the min ISR to each topic that has a matching partition.
     *
     * @param futureLeaders the brokers whose own defaults count too. The defaults differ during a rolling change.
     */
    void addMinIsrs(Predicate<PartitionReplicas> needsMinIsr, MinIsrCap cap, List<Integer> futureLeaders)
            throws InterruptedException {
        List<ConfigResource> selected = partitions.stream()
                .filter(needsMinIsr)
                .map(partition -> new ConfigResource(ConfigResource.Type.TOPIC, partition.topic()))
                .distinct()
                .toList();
        Map<String, Integer> minIsrs = selected.isEmpty() ? Map.of() : fetchMinIsrs(selected, futureLeaders);

        boolean dependsOnCap = partitions.stream()
                .anyMatch(partition -> minIsrs.getOrDefault(partition.topic(), 0)
                        > partition.replicas().size());
        if (dependsOnCap && cap == MinIsrCap.UNKNOWN) {
            String subject = "whether a min ISR above the number of replicas blocks writes";
            unchecked.add(new Unchecked(subject, "the brokers' version is unknown", false));
        }

        partitions.replaceAll(partition ->
                partition.withMinIsr(minIsrs.getOrDefault(partition.topic(), PartitionReplicas.UNKNOWN_MIN_ISR), cap));
    }

    private Map<String, Integer> fetchMinIsrs(List<ConfigResource> selected, List<Integer> futureLeaders)
            throws InterruptedException {
        Map<String, Integer> minIsrs = new TreeMap<>();
        Map<String, Integer> failuresByReason = new TreeMap<>();
        Set<String> withBrokerDefault = new TreeSet<>();

        for (var response : admin.describeConfigs(selected).values().entrySet()) {
            try {
                Config settings = response.getValue().get();
                OptionalInt minIsr = MinIsrSetting.of(settings);
                if (minIsr.isEmpty()) {
                    failuresByReason.merge("the broker doesn't report it", 1, Integer::sum);
                    continue;
                }

                minIsrs.put(response.getKey().name(), minIsr.getAsInt());
                if (!MinIsrSetting.isSetOnTopic(settings)) {
                    withBrokerDefault.add(response.getKey().name());
                }
            } catch (ExecutionException e) {
                countFailure(failuresByReason, e, "the principal needs DESCRIBE_CONFIGS on them");
            }
        }

        addUnchecked("the min ISR", failuresByReason);

        if (!withBrokerDefault.isEmpty() && !futureLeaders.isEmpty()) {
            int highest = fetchHighestDefault(futureLeaders);
            withBrokerDefault.forEach(topic -> minIsrs.merge(topic, highest, Math::max));
        }
        return minIsrs;
    }

    private int fetchHighestDefault(List<Integer> brokerIds) throws InterruptedException {
        try {
            return MinIsrSetting.highestDefault(admin, brokerIds);
        } catch (ExecutionException e) {
            String reason = Unchecked.reasonFor(e, Unchecked.NEEDS_DESCRIBE_CONFIGS);
            unchecked.add(Unchecked.of("the default min ISR of each broker", reason));
            return PartitionReplicas.UNKNOWN_MIN_ISR;
        }
    }

    /** A topic that was deleted in the meantime isn't a failure. */
    private static void countFailure(Map<String, Integer> failuresByReason, ExecutionException e, String ifDenied) {
        if (!(e.getCause() instanceof UnknownTopicOrPartitionException)) {
            failuresByReason.merge(Unchecked.reasonFor(e, ifDenied), 1, Integer::sum);
        }
    }

    private void addUnchecked(String subject, Map<String, Integer> topicCountsByReason) {
        topicCountsByReason.forEach((reason, count) ->
                unchecked.add(Unchecked.of(subject + " of " + HealthText.count(count, "topic"), reason)));
    }

    private static PartitionReplicas toReplicas(String topic, TopicPartitionInfo partition) {
        boolean hasLeader = partition.leader() != null && !partition.leader().isEmpty();
        List<Integer> isr = sortedIds(partition.isr());
        List<Integer> eligibleLeaders = isr.isEmpty() ? sortedIds(partition.elr()) : isr;

        return new PartitionReplicas(
                new TopicPartition(topic, partition.partition()),
                hasLeader ? partition.leader().id() : PartitionReplicas.NO_LEADER_ID,
                isr,
                partition.replicas().stream().map(Node::id).toList(),
                eligibleLeaders,
                PartitionReplicas.UNKNOWN_MIN_ISR,
                List.of());
    }

    private static List<Integer> sortedIds(List<Node> nodes) {
        return nodes == null ? List.of() : nodes.stream().map(Node::id).sorted().toList();
    }
}
