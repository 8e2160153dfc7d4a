package scripts.lib.cluster.health;

import java.util.*;
import java.util.concurrent.ExecutionException;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/** Asks for all partitions that the principal may see, and for min ISR where it matters. */
final class PartitionQuery {
    private final Admin admin;
    private final Map<String, List<TopicPartitionInfo>> topics = new TreeMap<>();
    private int topicsWithoutMinIsr;

    PartitionQuery(Admin admin) {
        this.admin = admin;
    }

    /** Asks for the partitions, of internal topics, too. */
    Void ask() throws Exception {
        Set<String> names = admin.listTopics(new ListTopicsOptions().listInternal(true))
                .names()
                .get();
        for (var topic : admin.describeTopics(names).topicNameValues().entrySet()) {
            try {
                topics.put(topic.getKey(), topic.getValue().get().partitions());
            } catch (ExecutionException e) {
                boolean isDeleted = e.getCause() instanceof UnknownTopicOrPartitionException;
                if (!isDeleted) {
                    throw e;
                }
            }
        }
        return null;
    }

    Set<String> topics() {
        return topics.keySet();
    }

    /** Returns how many topics do not show their min ISR to this principal. */
    int topicsWithoutMinIsr() {
        return topicsWithoutMinIsr;
    }

    /** Returns the brokers that hold replicas, and whether another listed broker takes each for alive. */
    Map<Integer, Boolean> replicaNodes() {
        Map<Integer, Boolean> nodes = new TreeMap<>();
        topics.values().stream().flatMap(List::stream).forEach(partition -> {
            for (Node replica : partition.replicas()) {
                boolean isInSync = partition.isr().size() > 1 && partition.isr().contains(replica);
                nodes.merge(replica.id(), isInSync, Boolean::logicalOr);
            }
        });
        return nodes;
    }

    /** Returns the partitions, with the min ISR of those topics that have one for which it matters. */
    List<PartitionReplicas> partitions(Predicate<PartitionReplicas> needsMinIsr) throws Exception {
        Map<String, List<PartitionReplicas>> replicas = new TreeMap<>();
        topics.forEach((topic, partitions) -> replicas.put(
                topic, partitions.stream().map(each -> of(topic, each)).toList()));
        List<String> wanted = replicas.keySet().stream()
                .filter(topic -> replicas.get(topic).stream().anyMatch(needsMinIsr))
                .toList();
        Map<String, Integer> minIsrs = minIsrs(wanted);
        List<PartitionReplicas> all = new ArrayList<>();
        replicas.forEach((topic, partitions) -> {
            for (PartitionReplicas each : partitions) {
                all.add(each.withMinIsr(minIsrs.getOrDefault(topic, 0)));
            }
        });
        return all;
    }

    private static PartitionReplicas of(String topic, TopicPartitionInfo partition) {
        boolean isLed = partition.leader() != null && !partition.leader().isEmpty();
        List<Integer> isr = ids(partition.isr());
        List<Integer> eligible = isr.isEmpty() ? ids(partition.elr()) : isr;
        return new PartitionReplicas(
                new TopicPartition(topic, partition.partition()),
                isLed ? partition.leader().id() : -1,
                isr,
                ids(partition.replicas()),
                eligible,
                0);
    }

    private static List<Integer> ids(List<Node> nodes) {
        return nodes == null ? List.of() : nodes.stream().map(Node::id).sorted().toList();
    }

    private Map<String, Integer> minIsrs(List<String> names) throws Exception {
        Map<String, Integer> minIsrs = new TreeMap<>();
        if (names.isEmpty()) {
            return minIsrs;
        }
        var resources = names.stream().map(name -> new ConfigResource(ConfigResource.Type.TOPIC, name));
        for (var topic : admin.describeConfigs(resources.toList()).values().entrySet()) {
            try {
                ConfigEntry minIsr = topic.getValue().get().get(TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG);
                minIsrs.put(topic.getKey().name(), Integer.valueOf(minIsr.value()));
            } catch (ExecutionException e) {
                boolean isHidden = e.getCause() instanceof AuthorizationException;
                if (!isHidden && !(e.getCause() instanceof UnknownTopicOrPartitionException)) {
                    throw e;
                }
                if (isHidden) {
                    topicsWithoutMinIsr++;
                }
            }
        }
        return minIsrs;
    }
}
