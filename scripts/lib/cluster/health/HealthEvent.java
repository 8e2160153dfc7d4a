package scripts.lib.cluster.health;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import scripts.lib.core.events.EventFields;
import scripts.lib.core.kafka.AffectedPartition;

/** Builds the {@code health} event. Unlike the text output, the event lists every unhealthy node and partition. */
public final class HealthEvent {
    private HealthEvent() {}

    public static Map<String, Object> fields(ClusterHealth health, Optional<RestartVerdict> restart) {
        QuorumHealth quorum = health.quorum();
        List<AffectedPartition> partitionProblems = health.partitionProblems();
        List<EventFields> nodeEntries =
                health.nodeProblems().stream().map(HealthEvent::nodeFields).toList();
        List<EventFields> partitionEntries = partitionProblems.stream()
                .map(problem -> partitionFields(problem, health))
                .toList();
        List<EventFields> topicEntries =
                health.blockedTopics().stream().map(HealthEvent::topicFields).toList();
        List<String> unchecked =
                health.unchecked().stream().map(Unchecked::describe).toList();

        EventFields fields = new EventFields()
                .with("state", overallState(health))
                .with("summary", new HealthSummary(health, partitionProblems).describe())
                .with("controller", quorum.controller())
                .with("voters", quorum.voters())
                .with("deadVoters", quorum.absentVoters())
                .with("brokers", health.brokers())
                .with("topics", health.topicCount())
                .with("partitions", health.partitions().size())
                .with("nodeFaults", nodeEntries)
                .with("partitionFaults", partitionEntries)
                .with("topicFaults", topicEntries)
                .with("reassignments", health.reassignmentCount())
                .with("notShown", unchecked)
                .with("notes", health.notes());
        restart.ifPresent(verdict -> fields.with("restart", restartFields(verdict)));
        return fields.asMap();
    }

    private static String overallState(ClusterHealth health) {
        if (health.quorum().isLost()) {
            return "no-quorum";
        }
        if (health.hasProblems()) {
            return "wrong";
        }
        return health.isFullyChecked() ? "well" : "incomplete";
    }

    private static EventFields nodeFields(NodeProblem problem) {
        return new EventFields()
                .with("node", problem.node())
                .with("fault", problem.kind().toString())
                .with("where", problem.location())
                .with("help", problem.advice());
    }

    private static EventFields topicFields(BlockedTopic blocked) {
        return new EventFields()
                .with("topic", blocked.topic().topicName)
                .with("replicationFactor", blocked.replicationFactor())
                .with("help", blocked.advice());
    }

    private static EventFields partitionFields(AffectedPartition problem, ClusterHealth health) {
        EventFields fields = new EventFields();
        problem.eventFields().forEach(fields::with);
        return fields.with("help", health.advice(problem));
    }

    private static EventFields restartFields(RestartVerdict verdict) {
        List<EventFields> topics = new ArrayList<>();
        for (var topic : verdict.unwritableCountsByTopic().entrySet()) {
            topics.add(new EventFields().with("topic", topic.getKey()).with("partitions", topic.getValue()));
        }

        return new EventFields()
                .with("node", verdict.nodes().first())
                .with("nodes", List.copyOf(verdict.nodes()))
                .with("harmless", verdict.isHarmless())
                .with("quorumHolds", verdict.isQuorumKnownToHold())
                .with("linksChecked", verdict.health().links().isPresent())
                .with("stops", topics)
                .with("reason", verdict.describe());
    }
}
