package scripts.lib.cluster.health;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopicCollection;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.OffsetsForLeaderEpochRequest;
import org.apache.kafka.common.requests.OffsetsForLeaderEpochResponse;
import scripts.lib.core.connection.NodeClient;
import scripts.lib.core.connection.OffsetRequests;
import scripts.lib.core.connection.OffsetRequests.Answer;
import scripts.lib.core.connection.OffsetRequests.End;
import scripts.lib.core.util.AwakeClock;

/** Asks the brokers for offsets in parallel, at the addresses that this client was given. */
final class BrokerOffsets implements OffsetSource, AutoCloseable {
    /** A request for thousands of partitions takes longer than the probe from which the timeout was derived. */
    private static final int TIMEOUTS_PER_REQUEST = 2;

    private final Map<Integer, NodeClient> clients = new TreeMap<>();
    private final ExecutorService executor;
    private final int timeoutMs;

    /** These brokers aren't asked again, because each request could take the whole timeout. */
    private final Set<Integer> silent = ConcurrentHashMap.newKeySet();

    BrokerOffsets(HealthConnection connection, List<Node> brokers, ExecutorService executor) {
        this.executor = executor;
        timeoutMs = connection.timeoutForAttemptsMs(TIMEOUTS_PER_REQUEST);
        for (Node broker : brokers) {
            clients.put(broker.id(), new NodeClient(connection.cluster().clients(), broker));
        }
    }

    @Override
    public Set<Integer> brokers() {
        return clients.keySet();
    }

    @Override
    public Map<BrokerReplica, Answer> ask(End end, Map<BrokerReplica, Integer> epochs) throws InterruptedException {
        Map<Integer, Map<TopicPartition, Integer>> byBroker = new TreeMap<>();
        epochs.forEach((replica, epoch) -> byBroker.computeIfAbsent(replica.broker(), id -> new HashMap<>())
                .put(replica.partition(), epoch));

        List<Callable<Map<BrokerReplica, Answer>>> requests = new ArrayList<>();
        byBroker.forEach((broker, partitions) -> requests.add(() -> askBroker(broker, end, partitions)));

        Map<BrokerReplica, Answer> answers = new HashMap<>();
        for (Future<Map<BrokerReplica, Answer>> response : executor.invokeAll(requests)) {
            try {
                answers.putAll(response.get());
            } catch (ExecutionException e) {
                throw new IllegalStateException("A request for offsets failed.", e.getCause());
            }
        }
        return answers;
    }

    private Map<BrokerReplica, Answer> askBroker(int broker, End end, Map<TopicPartition, Integer> epochs)
            throws InterruptedException {
        Map<TopicPartition, Answer> received = Map.of();
        Errors otherwise = Errors.NETWORK_EXCEPTION;
        try {
            if (!silent.contains(broker)) {
                received = OffsetRequests.ask(clients.get(broker), end, epochs, timeoutMs);
                otherwise = Errors.INVALID_REQUEST;
            }
        } catch (UnsupportedVersionException e) {
            otherwise = Errors.UNSUPPORTED_VERSION;
        } catch (NodeClient.Failure e) {
            if (hasRefusedByDisconnecting(clients.get(broker))) {
                otherwise = Errors.UNSUPPORTED_VERSION;
            } else {
                silent.add(broker);
            }
        }

        Map<BrokerReplica, Answer> answers = new HashMap<>();
        for (TopicPartition partition : epochs.keySet()) {
            answers.put(
                    new BrokerReplica(partition, broker), received.getOrDefault(partition, Answer.failed(otherwise)));
        }
        return answers;
    }

    /** A proxy may close the connection instead of returning an error. Unlike a dead broker, it then responds again. */
    private boolean hasRefusedByDisconnecting(NodeClient client) throws InterruptedException {
        if (!client.wasDisconnected) {
            return false;
        }

        client.wasDisconnected = false;
        try {
            return client.describe(timeoutMs).mayComeFrom(client.node.id());
        } catch (NodeClient.Failure e) {
            return false;
        }
    }

    /**
     * Returns true if one of these partitions has committed a record since the broker became its leader.
     *
     * @param highWatermarks the broker's answers for partitions that it leads
     */
    boolean hasCommittedAsLeader(int broker, Map<TopicPartition, Answer> highWatermarks) throws InterruptedException {
        if (highWatermarks.values().stream().anyMatch(answer -> answer.epoch() == 0 && answer.offset() > 0)) {
            return true;
        }

        var request = OffsetsForLeaderEpochRequest.Builder.forConsumer(previousEpochs(highWatermarks));
        try {
            var response = (OffsetsForLeaderEpochResponse) clients.get(broker).send(request, timeoutMs);
            for (var topic : response.data().topics()) {
                for (var previous : topic.partitions()) {
                    Answer current = highWatermarks.get(new TopicPartition(topic.topic(), previous.partition()));
                    if (current != null && previous.endOffset() >= 0 && previous.endOffset() < current.offset()) {
                        return true;
                    }
                }
            }
            return false;
        } catch (NodeClient.Failure | UnsupportedVersionException e) {
            return false;
        }
    }

    private static OffsetForLeaderTopicCollection previousEpochs(Map<TopicPartition, Answer> current) {
        var topics = new OffsetForLeaderTopicCollection();
        current.forEach((partition, answer) -> {
            if (topics.find(partition.topic()) == null) {
                topics.add(new OffsetForLeaderTopic().setTopic(partition.topic()));
            }
            topics.find(partition.topic())
                    .partitions()
                    .add(new OffsetForLeaderPartition()
                            .setPartition(partition.partition())
                            .setCurrentLeaderEpoch(answer.epoch())
                            .setLeaderEpoch(answer.epoch() - 1));
        });
        return topics;
    }

    @Override
    public long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(AwakeClock.nanoTime());
    }

    @Override
    public void sleepMs(long durationMs) throws InterruptedException {
        TimeUnit.MILLISECONDS.sleep(durationMs);
    }

    @Override
    public void close() {
        clients.values().forEach(NodeClient::close);
    }
}
