package scripts.lib.steps.watchisr;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartitionInfo;
import scripts.lib.core.kafka.PartitionReplicas;

/**
 * The watched topics, as one response describes them.
 *
 * @param partitions the same partitions, with their min ISRs and reassignments
 * @param uncounted the partitions of the internal topics, which appear only if they are unusable
 * @param askedAt when the request was sent, so the partitions were in this state at that time or later
 */
public record WatchedTopics(
        Map<String, List<TopicPartitionInfo>> described,
        List<PartitionReplicas> partitions,
        Set<Gap> gaps,
        List<PartitionReplicas> uncounted,
        Instant askedAt) {
    private static final int PARTITIONS_PER_SECOND = 2_000;
    private static final int MAX_PAUSE_MS = 15_000;

    /** Returns the topics without their min ISRs and reassignments. */
    public static WatchedTopics of(Map<String, List<TopicPartitionInfo>> described) {
        List<PartitionReplicas> partitions = new ArrayList<>();
        described.forEach((topic, infos) -> infos.forEach(info -> partitions.add(PartitionReplicas.of(topic, info))));
        return new WatchedTopics(described, partitions, Set.of(), List.of(), Instant.EPOCH);
    }

    /** Returns how long to wait before the next request, so that watching a large cluster doesn't burden it. */
    public Duration pause() {
        return Duration.ofMillis(Math.min(partitions.size() * 1000L / PARTITIONS_PER_SECOND, MAX_PAUSE_MS));
    }

    /** A reason why the partitions' states may be incomplete. */
    public enum Gap {
        /** The min ISR was read only for the topics in which an ISR lacks a replica. */
        MIN_ISR_SKIPPED,
        MIN_ISR_DENIED,
        REASSIGNMENTS_DENIED,
        REASSIGNMENTS_UNKNOWN,
        FOREIGN_METADATA
    }
}
