package scripts.lib.cluster.health;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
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

    private static boolean couldMoveBack(PartitionReplicas partition, List<Integer> servingBrokers) {
        return partition.leader() >= 0
                && partition.replicas().stream()
                        .limit(1)
                        .anyMatch(preferred -> preferred != partition.leader()
                                && partition.isr().contains(preferred)
                                && servingBrokers.contains(preferred));
    }
}
