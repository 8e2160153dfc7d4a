package scripts.lib.cluster.health;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.internals.Topic;
import scripts.lib.cluster.health.BlockedTopic.InternalTopic;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.kafka.PartitionReplicas;
import scripts.lib.core.util.Phrases;

/** Describes what would surprise someone in a failover test, although it isn't a problem now. */
final class FailoverNotes {
    private static final int MAX_NAMES = 5;

    private FailoverNotes() {}

    /**
     * @param plannedWithOneReplica the internal topics that don't exist yet, and that will get only one replica
     * @param unclean the topics that allow unclean elections
     */
    static List<String> of(
            List<PartitionReplicas> partitions,
            List<Integer> servingBrokers,
            List<InternalTopic> plannedWithOneReplica,
            Set<String> unclean,
            KafkaTools tools) {
        List<String> notes = new ArrayList<>();
        for (InternalTopic topic : InternalTopic.values()) {
            String effect = " only one replica, so " + topic.feature + " can stop if one broker fails. ";
            boolean hasOneReplica = partitions.stream()
                    .anyMatch(partition -> partition.topic().equals(topic.topicName)
                            && partition.replicas().size() == 1);
            if (hasOneReplica && servingBrokers.size() > 1) {
                notes.add(topic.topicName + " has" + effect + "Add replicas with kafka-reassign-partitions.sh.");
            } else if (plannedWithOneReplica.contains(topic)) {
                notes.add(topic.topicName + " will get" + effect + "Raise " + topic.replicationSetting + ".");
            }
        }

        List<String> unreplicated = partitions.stream()
                .filter(partition -> partition.replicas().size() == 1 && !Topic.isInternal(partition.topic()))
                .map(partition -> Cli.printable(partition.topic()))
                .distinct()
                .toList();
        if (!unreplicated.isEmpty() && servingBrokers.size() > 1) {
            boolean isOne = unreplicated.size() == 1;
            notes.add((isOne ? "Topic " : "Topics ") + Phrases.firstOf(unreplicated, MAX_NAMES)
                    + (isOne ? " has" : " have")
                    + " only one replica, so a partition goes offline if its broker fails. Add replicas with"
                    + " kafka-reassign-partitions.sh.");
        }

        if (!unclean.isEmpty()) {
            notes.add("An unclean election can destroy acknowledged records in " + Phrases.firstOf(unclean, MAX_NAMES)
                    + ". To prevent that, set unclean.leader.election.enable=false.");
        }

        long displaced = partitions.stream()
                .filter(partition -> couldMoveBack(partition, servingBrokers))
                .count();
        if (displaced > 0) {
            notes.add("In " + HealthText.count(displaced, "partition") + ", the leader hasn't moved back to the"
                    + " preferred replica. By default, Kafka does that every five minutes. To do it now, run: "
                    + tools.electPreferredLeaders());
        }
        return notes;
    }

    /** Returns the notes that advise moving replicas. Without a quorum, none can be moved. */
    static List<String> aboutPlacement(
            List<PartitionReplicas> partitions,
            List<BrokerStatus> brokers,
            QuorumHealth quorum,
            List<NodeProblem> problems) {
        List<String> notes = new ArrayList<>();
        if (!quorum.isLost()) {
            aboutRacks(partitions, brokers).ifPresent(notes::add);
            aboutDeadBrokers(partitions, problems).ifPresent(notes::add);
        }
        return notes;
    }

    /** Names the topics that have all replicas of a partition in one rack, although the cluster has several. */
    private static Optional<String> aboutRacks(List<PartitionReplicas> partitions, List<BrokerStatus> brokers) {
        Map<Integer, String> racks = brokers.stream()
                .filter(broker -> broker.node().hasRack())
                .collect(Collectors.toMap(
                        BrokerStatus::id, broker -> broker.node().rack()));
        List<String> topics = partitions.stream()
                .filter(partition ->
                        partition.replicas().size() > 1 && racks.keySet().containsAll(partition.replicas()))
                .filter(partition ->
                        partition.replicas().stream().map(racks::get).distinct().count() == 1)
                .map(partition -> Cli.printable(partition.topic()))
                .distinct()
                .toList();
        if (topics.isEmpty() || Set.copyOf(racks.values()).size() < 2) {
            return Optional.empty();
        }

        return Optional.of("In " + Phrases.firstOf(topics, MAX_NAMES) + ", a partition has all of its replicas in one"
                + " rack, so it goes offline if that rack fails. Move a replica with kafka-reassign-partitions.sh.");
    }

    /** No request tells whether a dead broker will return. */
    private static Optional<String> aboutDeadBrokers(List<PartitionReplicas> partitions, List<NodeProblem> problems) {
        List<Integer> dead = problems.stream()
                .filter(problem -> problem.kind() == NodeProblem.Kind.DEAD_BROKER)
                .map(NodeProblem::node)
                .filter(id -> partitions.stream()
                        .anyMatch(partition -> partition.replicas().contains(id)))
                .toList();
        String condition = dead.size() == 1 ? " is gone for good, move its" : " are gone for good, move their";
        return dead.isEmpty()
                ? Optional.empty()
                : Optional.of("If " + HealthText.nodes("broker", dead) + condition
                        + " replicas with kafka-reassign-partitions.sh.");
    }

    private static boolean couldMoveBack(PartitionReplicas partition, List<Integer> servingBrokers) {
        return partition.leader() >= 0
                && partition.replicas().stream()
                        .limit(1)
                        .anyMatch(preferred -> preferred != partition.leader()
                                && partition.isr().contains(preferred)
                                && servingBrokers.contains(preferred));
    }
}
