package scripts.lib.analysis.report;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import scripts.WatchIsr;
import scripts.lib.cluster.health.TopicDetails;
import scripts.lib.core.cli.ClusterNodes;

/**
 * The dashboard's figures and its table of topics. A null value is shown as unknown.
 *
 * @param controller the active controller, or -1 if there is none or if the cluster doesn't reveal it
 * @param leaderless whether the quorum is known to have no leader
 * @param outdated whether the leaders and ISRs are only the last known ones
 */
public record ClusterOverview(
        long brokersOnline,
        int brokers,
        int controller,
        boolean leaderless,
        boolean outdated,
        WatchIsr.ReplicaCounts total,
        List<Topic> topics) {

    public record Topic(String name, Integer minIsr, List<Partition> partitions) {}

    public record Partition(
            int id, Integer leader, List<Integer> replicas, List<Integer> inSync, Long records, Long bytes) {}

    private static final Duration MAX_METADATA_AGE = Duration.ofSeconds(5);

    /** @param metadataAge the time since a broker last described the topics */
    static ClusterOverview of(WatchIsr.Snapshot seen, Duration metadataAge, TopicDetails details) {
        // Before Kafka 4.0, a fenced broker appears only in the lists of replicas.
        Set<Integer> brokers = new HashSet<>(seen.nodes().keySet());
        brokers.removeAll(seen.controllers());
        seen.partitions().forEach(partition -> brokers.addAll(ClusterNodes.ids(partition.replicas())));

        // A dead broker keeps its leaderships and stays in the ISRs until a controller fences it.
        long online = seen.brokers().stream().filter(id -> responds(seen, id)).count();
        boolean isLeaderless = seen.quorum().isLeaderless();
        boolean isOutdated =
                isLeaderless || online < seen.brokers().size() || metadataAge.compareTo(MAX_METADATA_AGE) > 0;

        return new ClusterOverview(
                online,
                brokers.size(),
                seen.controller(),
                isLeaderless,
                isOutdated,
                seen.total(),
                topicsOf(seen, details));
    }

    /** Leaves out the partitions whose leader is missing or down, because a request for them would only time out. */
    static Map<TopicPartition, Integer> respondingLeaders(WatchIsr.Snapshot seen) {
        Map<TopicPartition, Integer> leaders = new HashMap<>();
        seen.topics().forEach((topic, partitions) -> {
            for (TopicPartitionInfo partition : partitions) {
                Integer leader = leaderOf(partition);
                if (leader != null && responds(seen, leader)) {
                    leaders.put(new TopicPartition(topic, partition.partition()), leader);
                }
            }
        });
        return leaders;
    }

    private static List<Topic> topicsOf(WatchIsr.Snapshot seen, TopicDetails details) {
        Set<TopicPartition> measurable = respondingLeaders(seen).keySet();

        List<Topic> topics = new ArrayList<>();
        seen.topics().forEach((name, partitions) -> {
            List<Partition> rows = new ArrayList<>();
            for (TopicPartitionInfo partition : partitions) {
                var key = new TopicPartition(name, partition.partition());
                TopicDetails known = measurable.contains(key) ? details : TopicDetails.UNKNOWN;
                rows.add(new Partition(
                        key.partition(),
                        leaderOf(partition),
                        ClusterNodes.ids(partition.replicas()),
                        ClusterNodes.ids(partition.isr()),
                        known.records().get(key),
                        known.bytes().get(key)));
            }

            // The lab watches its topics before it creates them.
            if (!rows.isEmpty()) {
                topics.add(new Topic(name, details.minIsrs().get(name), rows));
            }
        });
        return topics;
    }

    /** A broker that lacks the client's listener isn't probed, so its registration has to be trusted. */
    private static boolean responds(WatchIsr.Snapshot seen, int nodeId) {
        return seen.nodes().getOrDefault(nodeId, WatchIsr.Port.ANSWERS) == WatchIsr.Port.ANSWERS;
    }

    private static Integer leaderOf(TopicPartitionInfo partition) {
        Node leader = partition.leader();
        return leader == null || leader.isEmpty() ? null : leader.id();
    }
}
