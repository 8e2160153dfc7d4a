package scripts.lib.steps.killnode;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.errors.AuthorizationException;
import scripts.lib.core.kafka.ClusterNodes;
import scripts.lib.core.kafka.MinIsrCap;
import scripts.lib.core.kafka.MinIsrs;
import scripts.lib.core.kafka.PartitionReplicas;
import scripts.lib.core.peers.Peers;

/**
 * The topics that the principal can describe.
 *
 * @param hiddenCount how many other topics the searched brokers store
 * @param unclean the topics that allow unclean elections
 * @param unlisted the in-sync brokers that have no address for this client
 */
record TopicEvidence(List<PartitionReplicas> partitions, int hiddenCount, Set<String> unclean, Set<Integer> unlisted) {
    /** @param disks the brokers whose log directories are searched for hidden topics */
    static TopicEvidence query(Admin admin, Peers peers, List<Integer> disks, int timeoutMs)
            throws ExecutionException, InterruptedException {
        // Kafka silently omits the topics that the principal can't describe, but it lists their log directories.
        Set<String> hidden = ClusterNodes.topicsOnDisk(admin, disks);
        Set<String> names = admin.listTopics(new ListTopicsOptions().listInternal(true))
                .names()
                .get();
        hidden.removeAll(names);

        MinIsrs minIsrs = MinIsrs.query(admin, names, timeoutMs).withDefault(peers.highestMinIsr());
        if (minIsrs.hasFailure(AuthorizationException.class)) {
            String reason = "the principal needs DESCRIBE_CONFIGS on the topics to read their min ISR";
            throw new ExecutionException(new AuthorizationException(reason));
        } else if (!minIsrs.failures().isEmpty()) {
            throw minIsrs.failures().values().iterator().next();
        }

        List<PartitionReplicas> partitions = new ArrayList<>();
        Set<Integer> unlisted = new TreeSet<>();
        for (TopicDescription topic :
                new TreeMap<>(admin.describeTopics(names).allTopicNames().get()).values()) {
            for (var partition : topic.partitions()) {
                partitions.add(PartitionReplicas.of(topic.name(), partition));
                partition.isr().stream()
                        .filter(node -> node.isEmpty() && partition.isr().size() > 1)
                        .forEach(node -> unlisted.add(node.id()));
            }
        }

        MinIsrCap cap = minIsrs.queryCap(admin, partitions, timeoutMs);
        partitions.replaceAll(partition -> minIsrs.applyTo(partition, cap));
        Set<String> unclean = minIsrs.topicsWith(MinIsrs.Policy::allowsUncleanElection);
        return new TopicEvidence(partitions, hidden.size(), unclean, unlisted);
    }

    /** Returns the brokers that host a replica, but that no other broker has in an ISR. */
    Set<Integer> outsideSharedIsrs() {
        Set<Integer> brokers = new TreeSet<>();
        partitions.forEach(each -> brokers.addAll(each.replicas()));
        partitions.stream()
                .filter(each -> each.isr().size() > 1)
                .forEach(each -> each.isr().forEach(brokers::remove));
        return brokers;
    }

    /**
     * Returns why nothing can be predicted for these partitions, if that is so.
     *
     * @param unlistedTargets the failing nodes that look like controllers. A partition that one leads seems offline.
     */
    Optional<String> findObstacle(boolean isApacheKafka, List<Integer> listedBrokers, List<Integer> unlistedTargets) {
        if (partitions.stream().anyMatch(each -> unlistedTargets.stream().anyMatch(each.replicas()::contains))) {
            return Optional.of("a node has replicas, but is starting or lacks the listener that you connected to");
        }
        if (!partitions.stream().allMatch(each -> each.followsKafkasRules(isApacheKafka, listedBrokers))) {
            return Optional.of("the server's metadata doesn't follow Apache Kafka's rules");
        }
        return Optional.of("the broker doesn't report min.insync.replicas")
                .filter(reason ->
                        partitions.stream().anyMatch(each -> each.minIsr() == PartitionReplicas.UNKNOWN_MIN_ISR));
    }
}
