package scripts.lib.cluster.health;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.cluster.health.PartitionEvidence.Pace;
import scripts.lib.core.connection.OffsetRequests;
import scripts.lib.core.connection.OffsetRequests.Answer;
import scripts.lib.core.connection.OffsetRequests.End;
import scripts.lib.core.kafka.PartitionReplicas;

/**
 * Asks each partition's leader to answer for it, and its in-sync replicas to reach a sample of its end. The ISR alone
 * proves little, because Kafka keeps a follower in it for 30 s after that follower was last level with the leader.
 * Use one instance for one attempt.
 */
final class ReplicationProbe {
    /** With acks=all, sound followers need less than a third of this time even on a very busy machine. */
    static final Duration CATCH_UP_LIMIT = Duration.ofSeconds(2);

    /** A slow follower is level just after each of its fetches. The pause lets it fall behind again. */
    private static final Duration PAUSE_BETWEEN_SAMPLES = Duration.ofSeconds(2);

    private static final long POLL_INTERVAL_MS = 50;

    /** How often the replicas must reach the end of each partition. */
    enum Demand {
        LEADERS_ONLY(0),
        ONE_SAMPLE(1),
        TWO_SAMPLES(2);

        private final int samples;

        Demand(int samples) {
            this.samples = samples;
        }
    }

    private final OffsetSource source;
    private final List<PartitionReplicas> partitions;

    private final Map<TopicPartition, Answer> leaderAnswers = new HashMap<>();
    private final Map<BrokerReplica, Pace> paces = new HashMap<>();
    private final Set<Integer> misrouted = new TreeSet<>();

    /** These brokers have given a follower's offset, so an error of theirs isn't a rejection of the request. */
    private final Set<Integer> cooperative = new TreeSet<>();

    private final Map<TopicPartition, Long> sampledEnds = new HashMap<>();
    private final Set<TopicPartition> grown = new HashSet<>();

    ReplicationProbe(OffsetSource source, List<PartitionReplicas> partitions) {
        this.source = source;
        this.partitions =
                partitions.stream().filter(PartitionReplicas::isOnline).toList();
    }

    Map<TopicPartition, PartitionEvidence> run(Demand demand) throws InterruptedException {
        askLeaders();

        for (PartitionReplicas partition : partitions) {
            if (demand != Demand.LEADERS_ONLY && partition.isr().size() > 1) {
                reachableIsr(partition)
                        .forEach(replica -> paces.put(
                                replica, misrouted.contains(replica.broker()) ? Pace.UNOBSERVABLE : Pace.KEEPS_UP));
            }
        }
        for (int sample = 0; sample < demand.samples && paces.containsValue(Pace.KEEPS_UP); sample++) {
            if (sample > 0) {
                source.sleepMs(PAUSE_BETWEEN_SAMPLES.toMillis());
            }
            sampleAndAwaitReplicas();
        }

        Map<TopicPartition, PartitionEvidence> evidence = new HashMap<>();
        partitions.forEach(partition -> evidence.put(partition.partition(), evidenceFor(partition)));
        return evidence;
    }

    /**
     * Each broker is also asked for one partition that it only follows. If it answers for that too, a proxy passes the
     * requests to the leaders, and every follower would look level.
     */
    private void askLeaders() throws InterruptedException {
        Map<BrokerReplica, Integer> epochs = new HashMap<>();
        Map<Integer, BrokerReplica> decoys = new HashMap<>();
        for (PartitionReplicas partition : partitions) {
            if (source.brokers().contains(partition.leader())) {
                epochs.put(leaderOf(partition), OffsetRequests.ANY_EPOCH);
                reachableIsr(partition).stream()
                        .filter(replica -> replica.broker() != partition.leader())
                        .forEach(replica -> decoys.putIfAbsent(replica.broker(), replica));
            }
        }
        decoys.values().forEach(replica -> epochs.put(replica, OffsetRequests.ANY_EPOCH));

        Map<BrokerReplica, Answer> answers = source.ask(End.HIGH_WATERMARK, epochs);
        for (PartitionReplicas partition : partitions) {
            if (answers.containsKey(leaderOf(partition))) {
                leaderAnswers.put(partition.partition(), answers.get(leaderOf(partition)));
            }
        }

        // During a change of leader, two brokers can answer too, but in different epochs.
        for (BrokerReplica decoy : decoys.values()) {
            Answer own = answers.get(decoy);
            Answer leaders = leaderAnswers.get(decoy.partition());
            if (own.hasOffset() && leaders.hasOffset() && own.epoch() == leaders.epoch()) {
                misrouted.add(decoy.broker());
            }
        }
    }

    /** The sample is the highest end of any in-sync replica. That is the leader's, unless it can't be asked. */
    private void sampleAndAwaitReplicas() throws InterruptedException {
        Map<BrokerReplica, Answer> answers = askForLogEnds(paces.keySet().stream()
                .filter(replica -> paces.get(replica) == Pace.KEEPS_UP)
                .toList());
        long deadlineMs = source.nowMs() + CATCH_UP_LIMIT.toMillis();
        recordSample(answers);
        for (PartitionReplicas partition : partitions) {
            reachableIsr(partition).stream()
                    .filter(replica -> replica.broker() != partition.leader() && answers.containsKey(replica))
                    .filter(replica -> answers.get(replica).hasOffset())
                    .forEach(replica -> cooperative.add(replica.broker()));
        }

        List<BrokerReplica> waiting = settle(answers);
        boolean isLastChance = false;
        while (!waiting.isEmpty() && !isLastChance) {
            // Only a request that is sent after the deadline can show that a replica has missed it.
            source.sleepMs(POLL_INTERVAL_MS);
            isLastChance = source.nowMs() >= deadlineMs;
            waiting = settle(askForLogEnds(waiting));
        }
        waiting.forEach(replica -> paces.put(replica, Pace.BEHIND));
    }

    private Map<BrokerReplica, Answer> askForLogEnds(List<BrokerReplica> replicas) throws InterruptedException {
        Map<BrokerReplica, Integer> epochs = new HashMap<>();
        for (BrokerReplica replica : replicas) {
            Answer leaders = leaderAnswers.get(replica.partition());
            epochs.put(replica, leaders != null && leaders.hasOffset() ? leaders.epoch() : OffsetRequests.ANY_EPOCH);
        }
        return source.ask(End.LOG_END, epochs);
    }

    private void recordSample(Map<BrokerReplica, Answer> answers) {
        Map<TopicPartition, Long> ends = new HashMap<>();
        answers.forEach((replica, answer) -> {
            if (answer.hasOffset()) {
                ends.merge(replica.partition(), answer.offset(), Math::max);
            }
        });

        ends.forEach((partition, end) -> {
            if (end > sampledEnds.getOrDefault(partition, end)) {
                grown.add(partition);
            }
            sampledEnds.put(partition, end);
        });
    }

    /** Records each final answer, and returns the replicas that may still reach the sample. */
    private List<BrokerReplica> settle(Map<BrokerReplica, Answer> answers) {
        List<BrokerReplica> waiting = new ArrayList<>();
        answers.forEach((replica, answer) -> {
            Pace pace = paceOf(replica, answer);
            if (pace == Pace.BEHIND) {
                waiting.add(replica);
            } else {
                paces.put(replica, pace);
            }
        });
        return waiting;
    }

    private Pace paceOf(BrokerReplica replica, Answer answer) {
        if (answer.hasOffset()) {
            return answer.offset() >= sampledEnds.getOrDefault(replica.partition(), 0L) ? Pace.KEEPS_UP : Pace.BEHIND;
        }

        return switch (answer.error()) {
            // The replica hasn't heard of its leader's epoch yet.
            case UNKNOWN_LEADER_EPOCH -> Pace.BEHIND;
            case FENCED_LEADER_EPOCH -> Pace.NEW_EPOCH;
            case NETWORK_EXCEPTION, REQUEST_TIMED_OUT, KAFKA_STORAGE_ERROR -> Pace.FAILED;
            // The broker may not have created the replica's log yet.
            case NOT_LEADER_OR_FOLLOWER, UNKNOWN_TOPIC_OR_PARTITION ->
                cooperative.contains(replica.broker()) ? Pace.BEHIND : Pace.UNOBSERVABLE;
            default -> Pace.UNOBSERVABLE;
        };
    }

    private PartitionEvidence evidenceFor(PartitionReplicas partition) {
        Map<Integer, Pace> byBroker = new TreeMap<>();
        reachableIsr(partition).stream()
                .filter(paces::containsKey)
                .forEach(replica -> byBroker.put(replica.broker(), paces.get(replica)));
        return new PartitionEvidence(
                Optional.ofNullable(leaderAnswers.get(partition.partition())),
                byBroker,
                grown.contains(partition.partition()));
    }

    private List<BrokerReplica> reachableIsr(PartitionReplicas partition) {
        return partition.isr().stream()
                .filter(source.brokers()::contains)
                .map(broker -> new BrokerReplica(partition.partition(), broker))
                .toList();
    }

    private static BrokerReplica leaderOf(PartitionReplicas partition) {
        return new BrokerReplica(partition.partition(), partition.leader());
    }
}
