package scripts.lib.cluster.health;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.Node;
import scripts.lib.cluster.health.BlockedTopic.InternalTopic;
import scripts.lib.core.kafka.ImpactModel.LinkFaults;
import scripts.lib.core.kafka.PartitionReplicas;
import scripts.lib.core.kafka.PortState;
import scripts.lib.core.peers.Peers;

/**
 * Everything that {@link HealthQuery} found out. {@link HealthRules} needs nothing else.
 *
 * @param withoutListener the running brokers that lack this client's listener
 * @param controllerPorts how each of the {@link Peers#addresses} reacted to a connection
 * @param disks the log directories that the brokers report as offline or full
 * @param links the faults of the links between nodes, which are known only for the local cluster
 * @param unanswered the parts that the queries couldn't read
 */
record HealthSnapshot(
        QuorumHealth quorum,
        Optional<QuorumObservation> observation,
        List<BrokerStatus> brokers,
        Set<Integer> withoutListener,
        Peers peers,
        Map<Node, PortState> controllerPorts,
        Topics topics,
        ReplicaSurvey survey,
        List<NodeProblem> disks,
        Optional<LinkFaults> links,
        List<Unchecked> unanswered) {

    HealthSnapshot {
        brokers = List.copyOf(brokers);
        withoutListener = Set.copyOf(withoutListener);
        controllerPorts = Map.copyOf(controllerPorts);
        disks = List.copyOf(disks);
        unanswered = List.copyOf(unanswered);
    }

    /**
     * The partitions, and the settings of their topics.
     *
     * @param isComplete whether there are provably no other partitions
     * @param unclean the topics that allow unclean elections
     * @param blocked the internal topics that the cluster is unable to create
     * @param withOneReplica the internal topics that will get one replica
     * @param throttled the settings of each topic to which a throttle may apply
     */
    record Topics(
            List<PartitionReplicas> partitions,
            boolean isComplete,
            Set<String> unclean,
            List<BlockedTopic> blocked,
            List<InternalTopic> withOneReplica,
            Map<String, Map<String, String>> throttled) {}
}
