package scripts.lib.cluster.health;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.cluster.health.PartitionEvidence.Pace;
import scripts.lib.core.kafka.ImpactModel;
import scripts.lib.core.kafka.PartitionReplicas;

/**
 * The conclusions from the brokers' own answers about their partitions.
 *
 * @param unserved the partitions that have a leader according to the metadata, but for which it didn't answer
 * @param lagging the in-sync replicas that a restart can't count on
 */
record Replication(Set<TopicPartition> unserved, Map<TopicPartition, Set<Integer>> lagging) {
    static final Replication UNOBSERVED = new Replication(Set.of(), Map.of());

    /**
     * An idle partition can't reveal a slow follower. So if a broker is behind in any partition, its idle replicas
     * count as lagging too, unless it keeps up with the same leader in a busy partition.
     */
    static Replication of(List<PartitionReplicas> partitions, Map<TopicPartition, PartitionEvidence> evidence) {
        Set<Integer> behindSomewhere = new TreeSet<>();
        Set<ImpactModel.Link> working = new HashSet<>();
        for (PartitionReplicas partition : partitions) {
            PartitionEvidence seen = evidence.getOrDefault(partition.partition(), PartitionEvidence.NONE);
            behindSomewhere.addAll(seen.brokersWhosePace(Pace.BEHIND::equals));
            if (seen.hasGrown()) {
                seen.brokersWhosePace(Pace.KEEPS_UP::equals)
                        .forEach(broker -> working.add(new ImpactModel.Link(broker, partition.leader())));
            }
            if (seen.isServed()) {
                behindSomewhere.addAll(partition.missing(Set.of()));
            }
        }

        Replication found = new Replication(new HashSet<>(), new HashMap<>());
        for (PartitionReplicas partition : partitions) {
            if (evidence.containsKey(partition.partition())) {
                found.add(
                        partition,
                        evidence.get(partition.partition()),
                        broker -> behindSomewhere.contains(broker)
                                && !working.contains(new ImpactModel.Link(broker, partition.leader())));
            }
        }
        return found;
    }

    private void add(PartitionReplicas partition, PartitionEvidence seen, IntPredicate isSuspect) {
        TopicPartition name = partition.partition();
        if (!seen.isServed()) {
            unserved.add(name);
        }
        seen.brokersWhosePace(Pace.BEHIND::equals).forEach(broker -> addLagging(name, broker));

        if (seen.isIdle()) {
            partition.isr().stream()
                    .filter(broker -> broker != partition.leader() && isSuspect.test(broker))
                    .forEach(broker -> addLagging(name, broker));
        }
    }

    private void addLagging(TopicPartition partition, int broker) {
        lagging.computeIfAbsent(partition, _ -> new TreeSet<>()).add(broker);
    }
}
