package scripts.lib.cluster.health;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import scripts.lib.cluster.health.NodeProblem.Kind;
import scripts.lib.core.kafka.ImpactModel;
import scripts.lib.core.kafka.PartitionReplicas;

/**
 * Finds the partitions of a node that have enough in-sync replicas for its restart according to the metadata, but not
 * according to the brokers' own answers.
 */
final class RestartRisks {
    private final ClusterHealth health;
    private final int node;
    private final Set<Integer> down;
    private final Set<Integer> withoutListener;
    private final Set<Integer> withWrongAddress;

    private final List<PartitionReplicas> endangered = new ArrayList<>();
    private final Set<Integer> slowFollowers = new TreeSet<>();
    private final Set<Integer> unusableLeaders = new TreeSet<>();
    private final Set<Integer> unprovenLeaders = new TreeSet<>();

    RestartRisks(ClusterHealth health, int node) {
        this.health = health;
        this.node = node;
        down = health.downBrokers();
        withoutListener = health.nodesWithProblem(Kind.MISSING_LISTENER::equals);
        withWrongAddress = health.nodesWithProblem(Kind.UNREACHABLE_LEADER::equals);

        ImpactModel during = health.modelWithout(node, down);
        for (PartitionReplicas partition : health.partitions()) {
            if (!down.contains(node) && partition.replicas().contains(node) && partition.isWritableIn(during)) {
                check(partition, during);
            }
        }
    }

    /** Returns the partitions in which the restart is known to put writes at risk. */
    List<PartitionReplicas> endangered() {
        return endangered;
    }

    /** Returns the brokers that would lead one of the node's partitions, but haven't shown that they serve clients. */
    Set<Integer> unprovenLeaders() {
        return unprovenLeaders;
    }

    /** Returns clauses such as "broker 3 doesn't keep up". */
    List<String> causes() {
        List<String> causes = new ArrayList<>();
        if (!slowFollowers.isEmpty()) {
            String verb = slowFollowers.size() == 1 ? " doesn't" : " don't";
            causes.add(HealthText.nodes("broker", slowFollowers) + verb + " keep up with the leaders");
        }
        for (int leader : unusableLeaders) {
            String who = withoutListener.contains(leader) ? "this client" : "the other brokers";
            causes.add(who + " can't reach broker " + leader + ", which would be the leader");
        }
        return causes;
    }

    private void check(PartitionReplicas partition, ImpactModel during) {
        List<Integer> leaders = possibleLeaders(partition);
        List<Integer> unusable = leaders.stream()
                .filter(id -> withoutListener.contains(id) || withWrongAddress.contains(id))
                .toList();
        boolean needsSlowFollower =
                !health.replication().withoutLagging(partition).isWritableIn(during);

        if (needsSlowFollower || !unusable.isEmpty()) {
            endangered.add(partition);
            unusableLeaders.addAll(unusable);
            partition.isr().stream()
                    .filter(id -> needsSlowFollower
                            && id != node
                            && health.replication().isLagging(partition, id))
                    .forEach(slowFollowers::add);
        }

        boolean isUnserved = health.replication().unserved().contains(partition.partition());
        leaders.stream()
                .filter(id -> health.uncertainBrokers().contains(id) || (isUnserved && id == partition.leader()))
                .forEach(unprovenLeaders::add);
    }

    /**
     * Kafka keeps a leader, or replaces it with the first in-sync replica of the assignment. A lagging or silent
     * replica may have left the ISR by then, so the one after it counts too.
     */
    private List<Integer> possibleLeaders(PartitionReplicas partition) {
        // The metadata omits a leader that lacks this client's listener.
        Stream<Integer> current = partition.leader() >= 0
                ? Stream.of(partition.leader())
                : partition.isr().stream().filter(id -> id != node && withoutListener.contains(id));
        List<Integer> candidates = Stream.concat(current, partition.replicas().stream())
                .filter(id -> id != node && partition.isr().contains(id))
                .filter(id -> !down.contains(id) || health.uncertainBrokers().contains(id))
                .distinct()
                .toList();

        List<Integer> leaders = new ArrayList<>();
        for (int candidate : candidates) {
            leaders.add(candidate);
            if (!down.contains(candidate) && !health.replication().isLagging(partition, candidate)) {
                break;
            }
        }
        return leaders;
    }
}
