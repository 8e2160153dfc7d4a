package scripts.lib.cluster.health;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import scripts.lib.cluster.health.NodeProblem.Kind;
import scripts.lib.cluster.health.PartitionEvidence.Pace;
import scripts.lib.core.kafka.PartitionReplicas;
import scripts.lib.core.util.Phrases;

/**
 * Turns the brokers' answers about their partitions into problems and gaps.
 *
 * @param explained the brokers that already have a diagnosis, which explains why they didn't answer
 */
record ReplicationFindings(
        List<PartitionReplicas> partitions, Map<TopicPartition, PartitionEvidence> evidence, Set<Integer> explained) {
    private static final int MAX_NAMES = 3;

    /** With these errors, a broker denies that it can serve the partition. Any other error concerns the request. */
    private static final Set<Errors> DENIALS =
            Set.of(Errors.NOT_LEADER_OR_FOLLOWER, Errors.UNKNOWN_TOPIC_OR_PARTITION, Errors.KAFKA_STORAGE_ERROR);

    List<NodeProblem> problems() {
        Map<Integer, List<TopicPartition>> byLeader = new TreeMap<>();
        for (PartitionReplicas partition : unservedWithoutDiagnosis()) {
            if (isDenied(partition)) {
                byLeader.computeIfAbsent(partition.leader(), id -> new ArrayList<>())
                        .add(partition.partition());
            }
        }

        List<NodeProblem> problems = new ArrayList<>();
        byLeader.forEach((leader, denied) ->
                problems.add(new NodeProblem(Kind.NOT_SERVING, leader, Phrases.firstOf(denied, MAX_NAMES))));
        return problems;
    }

    /** The forecast of a restart judges these partitions itself, because only some of them depend on the node. */
    List<Unchecked> unchecked() {
        Map<String, Integer> countsByReason = new TreeMap<>();
        for (PartitionReplicas partition : unservedWithoutDiagnosis()) {
            if (!isDenied(partition)) {
                countsByReason.merge(describeSilence(partition), 1, Integer::sum);
            }
        }

        List<Unchecked> unchecked = new ArrayList<>();
        countsByReason.forEach((reason, count) -> unchecked.add(
                new Unchecked("whether the leaders serve " + HealthText.count(count, "partition"), reason, false)));

        List<PartitionReplicas> stalled =
                partitions.stream().filter(this::dependsOnSlowFollower).toList();
        if (!stalled.isEmpty()) {
            String subject = "whether writes with acks=all succeed in " + HealthText.count(stalled.size(), "partition");
            unchecked.add(new Unchecked(subject, "too few of the in-sync replicas keep up", false));
        }

        Set<Integer> failed = PartitionEvidence.brokersWhosePace(partitions, evidence, Pace.FAILED);
        failed.removeAll(explained);
        if (!failed.isEmpty()) {
            String subject = "the replicas on " + HealthText.nodes("broker", failed);
            unchecked.add(new Unchecked(subject, "the request for their offsets failed", false));
        }
        return unchecked;
    }

    /** Returns the brokers whose replicas showed neither that they keep up nor that they are behind. */
    Set<Integer> uncertainBrokers() {
        Set<Integer> brokers = PartitionEvidence.brokersWhosePace(partitions, evidence, Pace.FAILED);
        brokers.addAll(PartitionEvidence.brokersWhosePace(partitions, evidence, Pace.NEW_EPOCH));
        return brokers;
    }

    private boolean dependsOnSlowFollower(PartitionReplicas partition) {
        int slow = evidenceFor(partition).brokersWhosePace(Pace.BEHIND::equals).size();
        return slow > 0 && partition.isr().size() - slow < partition.minIsr();
    }

    /** If the metadata omits the leader, it is one of the in-sync replicas. */
    private List<PartitionReplicas> unservedWithoutDiagnosis() {
        return partitions.stream()
                .filter(partition -> evidence.containsKey(partition.partition())
                        && !evidenceFor(partition).isServed())
                .filter(partition -> partition.leader() >= 0
                        ? !explained.contains(partition.leader())
                        : Collections.disjoint(explained, partition.isr()))
                .toList();
    }

    private boolean isDenied(PartitionReplicas partition) {
        return evidenceFor(partition).leaderError().filter(DENIALS::contains).isPresent();
    }

    private String describeSilence(PartitionReplicas partition) {
        String leader = "broker " + partition.leader();
        return evidenceFor(partition)
                .leaderError()
                .map(error -> error == Errors.NETWORK_EXCEPTION
                        ? leader + " stopped responding"
                        : leader + " returned " + error.name())
                .orElse("their leaders weren't reachable when the check began");
    }

    private PartitionEvidence evidenceFor(PartitionReplicas partition) {
        return evidence.getOrDefault(partition.partition(), PartitionEvidence.NONE);
    }
}
