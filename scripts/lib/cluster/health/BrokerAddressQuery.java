package scripts.lib.cluster.health;

import java.util.ArrayList;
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
import scripts.lib.core.peers.PortKnocks;

/** Tries one inter-broker listener of each broker, and collects the evidence for {@link BrokerAddresses}. */
final class BrokerAddressQuery {
    private final BrokerQuery brokerQuery;
    private final String listener;
    private final List<Integer> users;
    private final PortKnocks firstKnocks = new PortKnocks();

    private BrokerAddressQuery(BrokerQuery brokerQuery, String listener, List<Integer> users) {
        this.brokerQuery = brokerQuery;
        this.listener = listener;
        this.users = users;
    }

    /**
     * Returns a query for each listener that a broker uses. The attempts start at once, so that a firewall's silence
     * passes while the quorum is watched.
     */
    static List<BrokerAddressQuery> start(BrokerQuery brokerQuery, List<BrokerStatus> brokers) {
        Map<String, List<Integer>> usersByListener = brokers.stream()
                .map(BrokerStatus::id)
                .collect(Collectors.groupingBy(
                        id -> brokerQuery.settingsOf(id).needForReplication().listener()));

        // A broker with unknown settings probably uses the same listener as the others.
        if (usersByListener.size() > 1) {
            usersByListener.remove("");
        }
        List<BrokerAddressQuery> queries = new ArrayList<>();
        usersByListener.forEach((listener, users) -> queries.add(new BrokerAddressQuery(brokerQuery, listener, users)));
        queries.forEach(query -> query.firstKnocks.start(query.separateAddresses(brokers)));
        return queries;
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

        // During a change of the listener, its only user may have a port that no peer needs.
        boolean isChanging = stillRunning.stream()
                .anyMatch(
                        id -> !users.contains(id) && brokerQuery.settingsOf(id).isKnown());
        Set<Integer> fetchedFrom = new TreeSet<>(isChanging && users.size() == 1 ? users : List.of());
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
        return brokerQuery.settingsOf(broker.id()).advertisedAddress(broker.node(), listener);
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
