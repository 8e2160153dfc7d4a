package scripts.lib.cluster.health;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import scripts.lib.core.connection.OffsetRequests;
import scripts.lib.core.connection.OffsetRequests.Answer;
import scripts.lib.core.connection.OffsetRequests.End;
import scripts.lib.core.kafka.PartitionReplicas;

/** One partition on the brokers 1 to 3, on a simulated clock. A follower has the records up to its latest fetch. */
final class SimulatedReplicas implements OffsetSource, ReplicationQuery.Metadata {
    static final TopicPartition PARTITION = new TopicPartition("t", 0);
    static final List<Integer> BROKERS = List.of(1, 2, 3);

    private static final long REQUEST_MS = 5;

    long nowMs = 100_000;
    long writeIntervalMs = 100;
    int leader = 1;
    int epoch = 4;
    boolean isDeleted;
    boolean routesToLeader;
    Set<Integer> reachable = Set.copyOf(BROKERS);

    /** The followers that don't fetch continuously. */
    final Map<Integer, Long> fetchIntervalsMs = new HashMap<>();

    final Map<Integer, Errors> logEndErrors = new HashMap<>();
    final Map<Integer, Errors> highWatermarkErrors = new HashMap<>();

    /** What happens at which time. */
    final NavigableMap<Long, Runnable> events = new TreeMap<>();

    private List<PartitionReplicas> known = describe();

    static PartitionReplicas partition(int leader, List<Integer> replicas, int minIsr) {
        List<Integer> isr = replicas.stream().sorted().toList();
        return new PartitionReplicas(PARTITION, leader, isr, replicas, isr, minIsr, List.of(), List.of());
    }

    private List<PartitionReplicas> describe() {
        return isDeleted ? List.of() : List.of(partition(leader, BROKERS, 2));
    }

    @Override
    public List<PartitionReplicas> partitions() {
        return known;
    }

    @Override
    public void refresh(Set<String> topics) {
        known = describe();
    }

    @Override
    public Set<Integer> brokers() {
        return reachable;
    }

    @Override
    public Map<BrokerReplica, Answer> ask(End end, Map<BrokerReplica, Integer> epochs) {
        sleepMs(REQUEST_MS);
        Map<BrokerReplica, Answer> answers = new HashMap<>();
        epochs.forEach((replica, expected) ->
                answers.put(replica, answer(end, routesToLeader ? leader : replica.broker(), expected)));
        return answers;
    }

    private Answer answer(End end, int broker, int expectedEpoch) {
        Errors error = (end == End.LOG_END ? logEndErrors : highWatermarkErrors).get(broker);
        if (error != null) {
            return Answer.failed(error);
        } else if (isDeleted) {
            return Answer.failed(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        } else if (expectedEpoch != OffsetRequests.ANY_EPOCH && expectedEpoch < epoch) {
            return Answer.failed(Errors.FENCED_LEADER_EPOCH);
        } else if (end == End.HIGH_WATERMARK && broker != leader) {
            return Answer.failed(Errors.NOT_LEADER_OR_FOLLOWER);
        }

        long fetchedMs = broker == leader ? nowMs : nowMs - nowMs % fetchIntervalsMs.getOrDefault(broker, 1L);
        return new Answer(Errors.NONE, fetchedMs / writeIntervalMs, epoch);
    }

    @Override
    public long nowMs() {
        return nowMs;
    }

    @Override
    public void sleepMs(long durationMs) {
        nowMs += durationMs;
        while (!events.isEmpty() && events.firstKey() <= nowMs) {
            events.pollFirstEntry().getValue().run();
        }
    }
}
