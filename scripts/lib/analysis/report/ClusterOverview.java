package scripts.lib.analysis.report;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.cluster.health.TopicDetails;
import scripts.lib.core.kafka.AffectedPartition;
import scripts.lib.core.kafka.PartitionReplicas;
import scripts.lib.core.kafka.PartitionState;
import scripts.lib.steps.watchisr.Finding;
import scripts.lib.steps.watchisr.Findings;
import scripts.lib.steps.watchisr.ReplicaCounts;
import scripts.lib.steps.watchisr.Snapshot;

/**
 * The dashboard's headline, figures and table of topics. The page only displays them, and shows a null value as
 * unknown.
 *
 * @param controller the active controller, or -1 if there is none or if the cluster doesn't reveal it
 * @param leaderless whether the quorum is known to have no leader
 * @param outdated whether no broker has described the topics for a while
 * @param notes the progress of recoveries, and anything that is unknown
 * @param topics the topics, worst first
 */
public record ClusterOverview(
        long brokersOnline,
        int brokers,
        int controller,
        boolean leaderless,
        boolean outdated,
        ReplicaCounts total,
        String severity,
        List<Message> headline,
        List<Message> notes,
        List<Topic> topics) {
    /** The report's messages that start with this prefix translate the sentences of watch-isr. */
    private static final String MESSAGE_PREFIX = "web.finding.";

    public record Message(String key, List<Object> arguments) {
        public static List<Message> of(List<Finding> findings) {
            return findings.stream()
                    .map(finding ->
                            new Message(MESSAGE_PREFIX + finding.sentence().key(), finding.arguments()))
                    .toList();
        }
    }

    /**
     * @param state the state of the worst partition
     * @param minIsr the highest effective min ISR of the partitions
     * @param partitions the partitions, worst first
     */
    public record Topic(
            String name,
            State state,
            List<Integer> replicationFactors,
            Integer minIsr,
            int outOfSync,
            List<Partition> partitions) {}

    /** @param leader the leader's ID, or -1 if there is none */
    public record Partition(
            int id,
            State state,
            Integer leader,
            List<Integer> replicas,
            List<Integer> adding,
            List<Integer> inSync,
            Long records,
            Long bytes) {}

    public record State(String name, boolean blocksWrites) {
        static final State UNKNOWN = new State("unknown", false);

        static State of(PartitionState state) {
            return new State(state.toString(), state.blocksWrites());
        }
    }

    private static final Duration MAX_METADATA_AGE = Duration.ofSeconds(5);

    /** @param metadataAge the time since a broker last described the topics */
    static ClusterOverview of(Snapshot seen, Duration metadataAge, TopicDetails details) {
        long online = seen.brokers().stream().filter(seen::responds).count();
        boolean isOutdated =
                metadataAge.compareTo(MAX_METADATA_AGE.plus(seen.watched().pause())) > 0;

        var findings = new Findings(seen);
        List<Topic> topics = topicsOf(seen, details);
        return new ClusterOverview(
                online,
                seen.allBrokers().size(),
                seen.controller(),
                seen.quorum().isLeaderless(),
                isOutdated,
                seen.total(),
                severityOf(seen, findings),
                Message.of(findings.headline()),
                Message.of(findings.notes()),
                topics);
    }

    /** Returns the headline's CSS class. A reassignment alone isn't a problem. */
    private static String severityOf(Snapshot seen, Findings findings) {
        if (!seen.alive()
                || seen.allAffected().stream()
                        .anyMatch(partition -> partition.state().blocksWrites())) {
            return Severity.FAIL.toString();
        }
        boolean isHealthy =
                findings.headline().stream().allMatch(finding -> finding.sentence() == Finding.Sentence.REASSIGNED);
        return (isHealthy ? Severity.PASS : Severity.INCOMPLETE).toString();
    }

    /** Leaves out the partitions whose leader is missing or down, because a request for them would only time out. */
    static Map<TopicPartition, Integer> respondingLeaders(Snapshot seen) {
        Map<TopicPartition, Integer> leaders = new HashMap<>();
        for (PartitionReplicas partition : seen.watched().partitions()) {
            if (hasRespondingLeader(partition, seen)) {
                leaders.put(partition.partition(), partition.leader());
            }
        }
        return leaders;
    }

    private static boolean hasRespondingLeader(PartitionReplicas partition, Snapshot seen) {
        return partition.leader() >= 0 && seen.responds(partition.leader());
    }

    private static List<Topic> topicsOf(Snapshot seen, TopicDetails details) {
        Map<PartitionReplicas, AffectedPartition> judged = new LinkedHashMap<>();
        seen.affected().forEach(partition -> judged.put(partition.replicas(), partition));
        for (PartitionReplicas partition : seen.watched().partitions()) {
            judged.computeIfAbsent(
                    partition,
                    _ -> new AffectedPartition(partition, PartitionState.HEALTHY, partition.isr(), List.of()));
        }
        var byTopic = judged.keySet().stream().collect(Collectors.groupingBy(PartitionReplicas::topic));
        Map<String, ReplicaCounts> counts = seen.countsByTopic();

        List<Topic> topics = new ArrayList<>();
        for (String name : seen.topicsWorstFirst()) {
            List<Partition> rows = new ArrayList<>();
            for (PartitionReplicas partition : byTopic.getOrDefault(name, List.of())) {
                TopicDetails known = hasRespondingLeader(partition, seen) ? details : TopicDetails.UNKNOWN;
                rows.add(partitionRow(judged.get(partition), seen.isUnderstood(), known));
            }

            // The lab watches its topics before it creates them.
            if (!rows.isEmpty()) {
                topics.add(topicRow(name, byTopic.get(name), counts.get(name), rows));
            }
        }
        return topics;
    }

    private static Topic topicRow(
            String name, List<PartitionReplicas> partitions, ReplicaCounts counts, List<Partition> rows) {
        var factors = partitions.stream()
                .map(PartitionReplicas::replicationFactor)
                .distinct()
                .sorted();
        int minIsr =
                partitions.stream().mapToInt(PartitionReplicas::minIsr).max().orElseThrow();
        return new Topic(
                name,
                rows.get(0).state(),
                factors.toList(),
                minIsr == PartitionReplicas.UNKNOWN_MIN_ISR ? null : minIsr,
                counts.replicas() - counts.inSync(),
                rows);
    }

    private static Partition partitionRow(AffectedPartition judged, boolean isUnderstood, TopicDetails details) {
        PartitionReplicas partition = judged.replicas();
        TopicPartition key = partition.partition();
        int leader = judged.state() == PartitionState.NO_LEADER ? PartitionReplicas.NO_LEADER_ID : partition.leader();
        boolean isLeaderHidden = leader < 0 && judged.state() != PartitionState.NO_LEADER;
        return new Partition(
                key.partition(),
                !isUnderstood && judged.state() == PartitionState.HEALTHY ? State.UNKNOWN : State.of(judged.state()),
                isLeaderHidden ? null : leader,
                partition.replicas(),
                partition.adding(),
                judged.liveIsr(),
                details.records().get(key),
                details.bytes().get(key));
    }
}
