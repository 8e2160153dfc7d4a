package scripts.lib.core.forecast;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.core.kafka.ImpactModel;
import scripts.lib.core.kafka.PartitionReplicas;
import scripts.lib.core.peers.Mismatch;

/**
 * The snapshot from which {@link StopForecast} predicts a stop.
 *
 * @param cluster the voters, the brokers that are down, and the known faults of the links
 * @param mismatches the connections that the nodes' settings are suspected to prevent
 * @param uncleanTopics the topics that allow unclean elections
 * @param doubtful the brokers that are neither provably serving nor provably down
 * @param withoutListener the running brokers that have no address for this client
 */
public record StopEvidence(
        ImpactModel cluster,
        List<Mismatch> mismatches,
        List<PartitionReplicas> partitions,
        Set<String> uncleanTopics,
        Set<Integer> doubtful,
        Set<Integer> withoutListener,
        Survey survey) {

    /**
     * What the brokers showed when they were asked about their replicas. That takes seconds, so only health asks.
     *
     * @param withWrongAddress the brokers from which the others couldn't fetch
     * @param lagging the in-sync replicas of each partition that don't keep up with its leader
     * @param unserved the partitions for which the leader didn't respond
     */
    public record Survey(
            Set<Integer> withWrongAddress, Map<TopicPartition, Set<Integer>> lagging, Set<TopicPartition> unserved) {
        public static final Survey NONE = new Survey(Set.of(), Map.of(), Set.of());

        Set<Integer> laggingIn(PartitionReplicas partition) {
            return lagging.getOrDefault(partition.partition(), Set.of());
        }
    }
}
