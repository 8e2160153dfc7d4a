package scripts.lib.cluster.health;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/** Fetches every partition that the principal is allowed to describe, and the min ISR of selected topics. */
final class PartitionQuery {
    private final Admin admin;
    private final Map<String, List<TopicPartitionInfo>> partitionsByTopic = new TreeMap<>();
    private int hiddenConfigCount;

    PartitionQuery(Admin admin) {
        this.admin = admin;
    }

    /** Fetches the partitions of all topics, including internal topics. Call this before the other methods. */
    void run() throws Exception {
        ListTopicsOptions options = new ListTopicsOptions().listInternal(true);
        Set<String> topics = admin.listTopics(options).names().get();

        for (var response : admin.describeTopics(topics).topicNameValues().entrySet()) {
            try {
                partitionsByTopic.put(
                        response.getKey(), response.getValue().get().partitions());
            } catch (ExecutionException e) {
                if (!isTopicDeleted(e)) {
                    throw e;
                }
            }
        }
    }

    Set<String> topics() {
        return partitionsByTopic.keySet();
    }

    /** Returns the number of topics whose min ISR {@link #partitionsWithMinIsr} wasn't allowed to read. */
    int hiddenConfigCount() {
        return hiddenConfigCount;
    }

    Set<Integer> brokersWithReplicas() {
        Set<Integer> brokers = new TreeSet<>();
        for (TopicPartitionInfo partition : allPartitions()) {
            brokers.addAll(sortedIds(partition.replicas()));
        }
        return brokers;
    }

    /**
     * Returns the brokers that host replicas but don't share an ISR with another broker. An ISR with a single member
     * doesn't count, because no other broker confirms that the member is alive.
     */
    Set<Integer> outOfSyncBrokers() {
        Set<Integer> outOfSync = brokersWithReplicas();
        for (TopicPartitionInfo partition : allPartitions()) {
            for (Node replica : partition.replicas()) {
                if (partition.isr().size() > 1 && partition.isr().contains(replica)) {
                    outOfSync.remove(replica.id());
                }
            }
        }
        return outOfSync;
    }

    /** Returns all partitions. Fetches a topic's min ISR only if one of its partitions matches the predicate. */
    List<PartitionReplicas> partitionsWithMinIsr(Predicate<PartitionReplicas> needsMinIsr) throws Exception {
        List<PartitionReplicas> partitions = new ArrayList<>();
        for (var topic : partitionsByTopic.entrySet()) {
            for (TopicPartitionInfo partition : topic.getValue()) {
                partitions.add(toReplicas(topic.getKey(), partition));
            }
        }

        List<String> selectedTopics = partitions.stream()
                .filter(needsMinIsr)
                .map(PartitionReplicas::topic)
                .distinct()
                .toList();
        Map<String, Integer> minIsrs = fetchMinIsrs(selectedTopics);

        partitions.replaceAll(partition ->
                partition.withMinIsr(minIsrs.getOrDefault(partition.topic(), PartitionReplicas.UNKNOWN_MIN_ISR)));
        return partitions;
    }

    private Map<String, Integer> fetchMinIsrs(List<String> topics) throws Exception {
        Map<String, Integer> minIsrs = new TreeMap<>();
        if (topics.isEmpty()) {
            return minIsrs;
        }

        List<ConfigResource> resources = topics.stream()
                .map(topic -> new ConfigResource(ConfigResource.Type.TOPIC, topic))
                .toList();
        for (var response : admin.describeConfigs(resources).values().entrySet()) {
            try {
                ConfigEntry minIsr = response.getValue().get().get(TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG);
                minIsrs.put(response.getKey().name(), Integer.valueOf(minIsr.value()));
            } catch (ExecutionException e) {
                if (e.getCause() instanceof AuthorizationException) {
                    hiddenConfigCount++;
                } else if (!isTopicDeleted(e)) {
                    throw e;
                }
            }
        }
        return minIsrs;
    }

    private List<TopicPartitionInfo> allPartitions() {
        return partitionsByTopic.values().stream().flatMap(List::stream).toList();
    }

    private static PartitionReplicas toReplicas(String topic, TopicPartitionInfo partition) {
        boolean hasLeader = partition.leader() != null && !partition.leader().isEmpty();
        List<Integer> isr = sortedIds(partition.isr());
        List<Integer> eligibleLeaders = isr.isEmpty() ? sortedIds(partition.elr()) : isr;

        return new PartitionReplicas(
                new TopicPartition(topic, partition.partition()),
                hasLeader ? partition.leader().id() : PartitionReplicas.NO_LEADER_ID,
                isr,
                sortedIds(partition.replicas()),
                eligibleLeaders,
                PartitionReplicas.UNKNOWN_MIN_ISR);
    }

    private static List<Integer> sortedIds(List<Node> nodes) {
        return nodes == null ? List.of() : nodes.stream().map(Node::id).sorted().toList();
    }

    private static boolean isTopicDeleted(ExecutionException e) {
        return e.getCause() instanceof UnknownTopicOrPartitionException;
    }
}
