package scripts.lib.checks.replicas;

import java.util.*;
import java.util.concurrent.ExecutionException;
import java.util.stream.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.connection.KafkaSettings;
import scripts.lib.core.kafka.ClusterNodes;

/** Asks the cluster which replicas there are to compare, and up to where. */
public final class ReplicaQuery {
    /** A partition and the nodes that have it. @param range what is to be fetched of it */
    public record Partition(
            ReplicaComparison.Task task, FetchedReplica.Range range, List<Node> replicas, boolean isCompacted) {}

    private final Admin admin;

    ReplicaQuery(Admin admin) {
        this.admin = admin;
    }

    /** Returns the partitions of these topics, or of all, also internal ones; those without a leader have no end. */
    List<Partition> partitions(Collection<String> wanted) throws Exception {
        Set<String> all = admin.listTopics(new ListTopicsOptions().listInternal(true))
                .names()
                .get();
        List<String> unknown =
                wanted.stream().filter(topic -> !all.contains(topic)).toList();
        if (!unknown.isEmpty()) {
            throw new Cli.Exit(
                    1,
                    "The cluster has no topic named " + Cli.printable(String.join(" or ", unknown))
                            + ". Specify existing topics with --topic.");
        }

        Collection<String> names = wanted.isEmpty() ? all : wanted;
        Collection<TopicDescription> topics =
                admin.describeTopics(names).allTopicNames().get().values();
        Set<String> compacted = compacted(names);
        Map<TopicPartition, Long> starts = offsets(topics, OffsetSpec.earliest());
        Map<TopicPartition, Long> ends = offsets(topics, OffsetSpec.latest());
        List<Partition> partitions = new ArrayList<>();
        for (TopicDescription topic : topics) {
            for (TopicPartitionInfo info : topic.partitions()) {
                TopicPartition name = new TopicPartition(topic.name(), info.partition());
                int leader = info.leader() == null || info.leader().isEmpty()
                        ? -1
                        : info.leader().id();
                long end = ends.getOrDefault(name, -1L);
                var task = new ReplicaComparison.Task(name.toString(), end, leader, inSync(info));
                var range = new FetchedReplica.Range(name, topic.topicId(), starts.getOrDefault(name, 0L), end);
                partitions.add(new Partition(task, range, info.replicas(), compacted.contains(topic.name())));
            }
        }
        return partitions;
    }

    /** Kafka silently omits the topics that an ACL hides, although it lists their log directories. */
    boolean hidesTopicsBesides(List<Partition> visible) throws InterruptedException {
        try {
            List<Integer> brokers =
                    ClusterNodes.ids(admin.describeCluster().nodes().get());
            Set<String> unseen = ClusterNodes.topicsOnDisk(admin, brokers);
            visible.forEach(each -> unseen.remove(each.range().partition().topic()));
            return ClusterNodes.isAnyHidden(admin, unseen);
        } catch (ExecutionException logDirsUnavailable) {
            // Hosted services don't let their users describe the log directories.
            return false;
        }
    }

    /** Returns which nodes are in the ISR by now; empty if the topic was deleted since, or made again. */
    Optional<Set<Integer>> inSync(Partition partition) throws Exception {
        TopicPartition name = partition.range().partition();
        try {
            TopicDescription topic = admin.describeTopics(List.of(name.topic()))
                    .allTopicNames()
                    .get()
                    .get(name.topic());
            return Optional.of(topic)
                    .filter(same -> same.topicId().equals(partition.range().topic()))
                    .map(same -> inSync(same.partitions().get(name.partition())));
        } catch (ExecutionException e) {
            if (e.getCause() instanceof UnknownTopicOrPartitionException) return Optional.empty();
            throw e;
        }
    }

    private static Set<Integer> inSync(TopicPartitionInfo partition) {
        return partition.isr().stream().map(Node::id).collect(Collectors.toSet());
    }

    private Set<String> compacted(Collection<String> topics) throws Exception {
        List<ConfigResource> resources = topics.stream()
                .map(topic -> new ConfigResource(ConfigResource.Type.TOPIC, topic))
                .toList();
        return admin.describeConfigs(resources).all().get().entrySet().stream()
                .filter(topic -> KafkaSettings.require(topic.getValue(), "cleanup.policy")
                        .contains("compact"))
                .map(topic -> topic.getKey().name())
                .collect(Collectors.toSet());
    }

    /** Returns these offsets of partitions with a leader. The latest that a consumer may read is the high watermark. */
    private Map<TopicPartition, Long> offsets(Collection<TopicDescription> topics, OffsetSpec which) throws Exception {
        Map<TopicPartition, OffsetSpec> asked = new HashMap<>();
        for (TopicDescription topic : topics) {
            topic.partitions().stream()
                    .filter(partition ->
                            partition.leader() != null && !partition.leader().isEmpty())
                    .forEach(p -> asked.put(new TopicPartition(topic.name(), p.partition()), which));
        }
        ListOffsetsResult offsets = admin.listOffsets(asked);
        Map<TopicPartition, Long> found = new HashMap<>();
        for (TopicPartition partition : asked.keySet()) {
            try {
                found.put(partition, offsets.partitionResult(partition).get().offset());
            } catch (ExecutionException silent) {
                // then it is reported as one that could not be compared
            }
        }
        return found;
    }
}
