package scripts.lib.cluster.health;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.core.kafka.PartitionReplicas;

/** What the running brokers showed when they were asked about their partitions, and tried at their addresses. */
record ReplicaSurvey(
        ReplicationProbe.Demand demand,
        Map<TopicPartition, PartitionEvidence> evidence,
        List<BrokerAddresses> addresses) {
    static final ReplicaSurvey NONE = new ReplicaSurvey(ReplicationProbe.Demand.ONE_SAMPLE, Map.of(), List.of());

    static ReplicaSurvey take(
            HealthConnection connection,
            ExecutorService executor,
            List<BrokerStatus> running,
            PartitionQuery partitions,
            List<BrokerAddressQuery> addressQueries,
            ReplicationProbe.Demand demand)
            throws ExecutionException, InterruptedException {
        List<Node> brokers = running.stream().map(BrokerStatus::node).toList();
        try (BrokerOffsets offsets = new BrokerOffsets(connection, brokers, executor)) {
            Map<TopicPartition, PartitionEvidence> evidence = ReplicationQuery.run(offsets, partitions, demand);
            List<BrokerAddresses> addresses = new ArrayList<>();
            for (BrokerAddressQuery query : addressQueries) {
                addresses.add(query.run(running, offsets, partitions.partitions(), evidence));
            }
            return new ReplicaSurvey(demand, evidence, addresses);
        }
    }

    boolean hasSlowFollower(PartitionReplicas partition) {
        return evidence.getOrDefault(partition.partition(), PartitionEvidence.NONE)
                .paces()
                .containsValue(PartitionEvidence.Pace.BEHIND);
    }
}
