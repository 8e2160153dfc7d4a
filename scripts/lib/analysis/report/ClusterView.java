package scripts.lib.analysis.report;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartitionInfo;
import scripts.lib.cluster.health.TopicDetails;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Output;
import scripts.lib.core.events.LeaderEvent;
import scripts.lib.core.kafka.ClusterNodes;
import scripts.lib.core.kafka.QuorumSample;
import scripts.lib.steps.killnode.Target;
import scripts.lib.steps.watchisr.Snapshot;

/**
 * What the page shows of the running cluster: what watch-isr sees, and beside it each node's process or container and
 * its voter's lag. Those arrive from other threads, each in its own time.
 */
public final class ClusterView {
    /** A voter's lag is not shown any more when it is older. */
    private static final Duration FRESH = Duration.ofSeconds(3);

    private final Map<Integer, Target> targets = new TreeMap<>();
    /** The last known leaders, by topic and partition. */
    private final Map<String, Map<Integer, Integer>> leaders = new HashMap<>();

    private String runtime;
    private TopicDetails topicDetails = TopicDetails.UNKNOWN;
    private Object metadata;
    private long metadataNanos;
    private QuorumSample quorum;
    private Instant quorumAt = Instant.EPOCH;

    public synchronized void nodes(String runtime, List<Target> nodes) {
        this.runtime = runtime;
        targets.clear();
        nodes.forEach(target -> targets.put(target.id(), target));
    }

    public synchronized void topicDetails(TopicDetails details) {
        topicDetails = details;
    }

    public synchronized void voters(QuorumSample quorum) {
        this.quorum = quorum;
        quorumAt = Instant.now();
    }

    /** Returns an event for each partition that has another leader than before, which is no change to watch-isr. */
    public List<Map<String, Object>> leaderChanges(Snapshot seen) {
        List<Map<String, Object>> changes = new ArrayList<>();
        if (!seen.alive()) {
            return changes;
        }

        seen.topics().forEach((topic, partitions) -> {
            Map<Integer, Integer> known = leaders.computeIfAbsent(topic, unused -> new HashMap<>());
            for (TopicPartitionInfo partition : partitions) {
                int id = partition.partition();
                int leader =
                        partition.leader() == null ? -1 : partition.leader().id();
                if (!Objects.equals(known.put(id, leader), leader)) {
                    List<Integer> isr = ClusterNodes.ids(partition.isr());
                    List<Integer> replicas = ClusterNodes.ids(partition.replicas());
                    changes.add(Cli.newEvent(
                            "dashboard",
                            new LeaderEvent(topic, id, leader, LeaderEvent.UNKNOWN_EPOCH, isr, replicas, true, null)));
                }
            }
        });
        return changes;
    }

    /** Returns the topics that had leaders and no longer exist. Each deletion is returned only once. */
    Set<String> takeDeletedTopics(Snapshot seen) {
        Set<String> deleted = leaders.keySet().stream()
                .filter(topic -> seen.alive() && !seen.topics().containsKey(topic))
                .collect(Collectors.toSet());
        leaders.keySet().removeAll(deleted);
        return deleted;
    }

    /** Returns the cluster as the page gets it. */
    public synchronized Map<String, Object> forPage(Snapshot seen) {
        Map<Integer, QuorumSample.Replica> voters = quorum == null
                ? Map.of()
                : quorum.voters().stream().collect(Collectors.toMap(QuorumSample.Replica::id, voter -> voter));
        boolean isFresh = Duration.between(quorumAt, Instant.now()).compareTo(FRESH) < 0;
        QuorumSample.Replica leader = isFresh ? voters.get(quorum.leader()) : null;
        List<Map<String, Object>> nodes = new ArrayList<>();
        seen.allNodes().forEach(id -> {
            Map<String, Object> node = node(id, seen);
            addVoter(node, voters.get(id), leader);
            nodes.add(node);
        });
        Map<String, Object> cluster = new LinkedHashMap<>();
        cluster.put("nodes", nodes);
        cluster.put("runtime", runtime);
        cluster.put("overview", ClusterOverview.of(seen, metadataAge(seen), topicDetails));
        addQuorum(cluster, seen, voters.isEmpty() ? seen.nodes().keySet() : voters.keySet());
        return cluster;
    }

    /** Snapshots share their map of topics until a new response arrives. */
    private Duration metadataAge(Snapshot seen) {
        if (metadata != seen.topics()) {
            metadata = seen.topics();
            metadataNanos = System.nanoTime();
        }
        return Duration.ofNanos(System.nanoTime() - metadataNanos);
    }

    private Map<String, Object> node(int id, Snapshot seen) {
        Target target = targets.get(id);
        Map<String, Object> node = new LinkedHashMap<>();
        node.put("id", id);
        node.put("port", seen.describePort(id));
        node.put("broker", seen.brokers().contains(id) ? "unfenced" : "fenced");
        node.put("address", target == null ? null : target.host() + ":" + target.port());
        node.put("state", target == null ? null : target.state().toString());
        return node;
    }

    /** Adds a voter's role and, while there is a leader, how far it is behind. */
    private static void addVoter(Map<String, Object> node, QuorumSample.Replica voter, QuorumSample.Replica leader) {
        if (voter == null) {
            node.put("voter", null);
            return;
        }
        if (leader == null) {
            node.put("voter", "voter");
            return;
        }
        node.put("voter", voter.id() == leader.id() ? "leader" : "follower");
        // The leader reports the end offset -1 for a voter that hasn't fetched since the election.
        if (voter.logEndOffset() >= 0) {
            node.put("lag", Math.max(0, leader.logEndOffset() - voter.logEndOffset()));
        }
        if (voter.lastFetchMs() >= 0 && leader.lastFetchMs() >= 0) {
            long behindMs = leader.lastFetchMs() - voter.lastFetchMs();
            node.put("silentMs", Math.max(0, behindMs) / 1_000 * 1_000);
        }
    }

    private static void addQuorum(Map<String, Object> cluster, Snapshot seen, Set<Integer> voters) {
        long answering = voters.stream()
                .filter(id -> seen.nodes().get(id) == Snapshot.Port.ANSWERS)
                .count();
        boolean isLost = !seen.alive();
        cluster.put("voters", voters.size());
        cluster.put("answering", answering);
        cluster.put("lost", isLost);
        cluster.put("frozenSince", isLost ? Output.timestamp(seen.quorum().since()) : null);
        cluster.put("frozenBefore", isLost && seen.quorum().mayBeEarlier());
    }
}
