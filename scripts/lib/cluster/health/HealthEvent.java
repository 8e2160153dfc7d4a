package scripts.lib.cluster.health;

import java.util.*;
import scripts.lib.core.events.EventFields;

/** The answer for programs: one event with every partition that is not healthy. */
public final class HealthEvent {
    private HealthEvent() {}

    /** Returns the fields of the event {@code health}. */
    public static Map<String, Object> fields(ClusterHealth health, Optional<RestartForecast> restart) {
        List<PartitionProblem> partitions = health.partitionFaults();
        QuorumHealth quorum = health.quorum();
        EventFields fields = new EventFields()
                .with("state", state(health))
                .with("summary", new HealthSummary(health, partitions).sentence())
                .with("controller", quorum.controller())
                .with("voters", quorum.voters())
                .with("deadVoters", quorum.dead())
                .with("brokers", health.brokers())
                .with("topics", health.topics())
                .with("partitions", health.partitions().size())
                .with(
                        "nodeFaults",
                        health.nodeFaults().stream().map(HealthEvent::node).toList())
                .with(
                        "partitionFaults",
                        partitions.stream().map(HealthEvent::partition).toList())
                .with("notShown", health.notShown());
        restart.ifPresent(forecast -> fields.with("restart", restart(forecast)));
        return fields.asMap();
    }

    private static String state(ClusterHealth health) {
        if (health.quorum().isLost()) {
            return "no-quorum";
        }
        if (health.isWrong()) {
            return "wrong";
        }
        return health.notShown().isEmpty() ? "well" : "incomplete";
    }

    private static EventFields node(NodeProblem fault) {
        return new EventFields()
                .with("node", fault.node())
                .with("fault", fault.kind().toString())
                .with("where", fault.where())
                .with("help", fault.help());
    }

    private static EventFields partition(PartitionProblem fault) {
        return new EventFields()
                .with("topic", fault.topic())
                .with("partition", fault.number())
                .with("state", fault.state().toString())
                .with("leader", fault.replicas().leader())
                .with("isr", fault.inSync())
                .with("missing", fault.missing())
                .with("minIsr", fault.replicas().minIsr())
                .with("help", fault.help());
    }

    private static EventFields restart(RestartForecast forecast) {
        List<EventFields> topics = new ArrayList<>();
        forecast.byTopic()
                .forEach((topic, partitions) ->
                        topics.add(new EventFields().with("topic", topic).with("partitions", partitions)));
        return new EventFields()
                .with("node", forecast.node())
                .with("harmless", forecast.isHarmless())
                .with("quorumHolds", forecast.quorumHolds())
                .with("stops", topics);
    }
}
