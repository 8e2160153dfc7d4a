package scripts.lib.cluster.health;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.core.connection.Endpoint;
import scripts.lib.core.connection.OffsetRequests.Answer;
import scripts.lib.core.kafka.PartitionReplicas;
import scripts.lib.core.kafka.PortState;

/** Tries the addresses from which the brokers fetch, and collects the evidence for {@link BrokerAddresses}. */
final class BrokerAddressQuery {
    private final BrokerQuery brokerQuery;
    private final PortKnocks firstKnocks = new PortKnocks();

    /** The attempts start at once, so that a firewall's silence passes while the quorum is watched. */
    BrokerAddressQuery(BrokerQuery brokerQuery, List<BrokerStatus> brokers) {
        this.brokerQuery = brokerQuery;
        firstKnocks.start(separateAddresses(brokers));
    }

    BrokerAddresses run(
            List<BrokerStatus> running,
            BrokerOffsets offsets,
            List<PartitionReplicas> partitions,
            Map<TopicPartition, PartitionEvidence> evidence)
            throws ExecutionException, InterruptedException {
        Map<Node, PortState> ports = knock(running);

        // A broker that has stopped since it was probed refuses too.
        Set<Integer> refusing = ports.keySet().stream()
                .filter(address -> ports.get(address) == PortState.CLOSED)
                .map(Node::id)
                .collect(Collectors.toSet());
        boolean isSuspicious = !refusing.isEmpty() && ports.containsValue(PortState.OPEN);
        List<Integer> stillRunning =
                brokerQuery.probeAgain(running, broker -> isSuspicious && refusing.contains(broker.id())).stream()
                        .filter(BrokerStatus::responds)
                        .map(BrokerStatus::id)
                        .toList();
        ports.keySet().removeIf(address -> !stillRunning.contains(address.id()));

        Set<Integer> fetchedFrom = new TreeSet<>();
        BrokerAddresses byPorts = new BrokerAddresses(stillRunning, ports, Set.of());
        for (int broker : stillRunning) {
            Map<TopicPartition, Answer> led = replicatedPartitionsOf(broker, partitions, evidence);
            if (!byPorts.isProven(broker) && !led.isEmpty() && offsets.hasCommittedAsLeader(broker, led)) {
                fetchedFrom.add(broker);
            }
        }
        return new BrokerAddresses(stillRunning, ports, fetchedFrom);
    }

    /** A broker may have been starting during the first attempt, so a refusal is tried again. */
    private Map<Node, PortState> knock(List<BrokerStatus> running) {
        List<Node> separate = separateAddresses(running);
        firstKnocks.start(separate);
        List<Node> refused = separate.stream()
                .filter(address -> firstKnocks.stateOf(address) == PortState.CLOSED)
                .toList();
        PortKnocks secondKnocks = new PortKnocks().start(refused);

        Map<Node, PortState> ports = new LinkedHashMap<>();
        for (BrokerStatus broker : running) {
            addressOf(broker).ifPresent(address -> ports.put(address, PortState.OPEN));
        }
        for (Node address : separate) {
            ports.put(address, (refused.contains(address) ? secondKnocks : firstKnocks).stateOf(address));
        }
        return ports;
    }

    /** If the brokers use this client's listener, their probes have already shown that it accepts connections. */
    private List<Node> separateAddresses(List<BrokerStatus> brokers) {
        return brokers.stream()
                .flatMap(broker ->
                        addressOf(broker)
                                .filter(address -> !Endpoint.address(address).equals(broker.address()))
                                .stream())
                .toList();
    }

    private Optional<Node> addressOf(BrokerStatus broker) {
        return brokerQuery.settingsOf(broker.id()).interBrokerAddress(broker.node());
    }

    /** If such a partition has committed a record under this leader, a follower must have fetched that record. */
    private static Map<TopicPartition, Answer> replicatedPartitionsOf(
            int leader, List<PartitionReplicas> partitions, Map<TopicPartition, PartitionEvidence> evidence) {
        Map<TopicPartition, Answer> highWatermarks = new HashMap<>();
        for (PartitionReplicas partition : partitions) {
            if (partition.leader() == leader && partition.isr().size() > 1) {
                evidence.getOrDefault(partition.partition(), PartitionEvidence.NONE)
                        .leaderAnswer()
                        .filter(answer -> answer.hasOffset() && answer.offset() > 0)
                        .ifPresent(answer -> highWatermarks.put(partition.partition(), answer));
            }
        }
        return highWatermarks;
    }
}
