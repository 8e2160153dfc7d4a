package scripts.lib.cluster.health;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import scripts.lib.core.cli.Cli;

/** Queries a cluster's quorum, brokers and partitions in parallel, and combines the results. */
public final class HealthQuery {
    /** With these settings, the client soon gives up on an unresponsive broker and tries another one. */
    private static final Object[] FAIL_FAST_CONFIG = {
        "request.timeout.ms", 3000,
        "socket.connection.setup.timeout.ms", 1000,
        "reconnect.backoff.ms", 3000,
        "reconnect.backoff.max.ms", 3000
    };

    private final Cli.Common common;
    private final Optional<Integer> nodeToRestart;

    public HealthQuery(Cli.Common common, Optional<Integer> nodeToRestart) {
        this.common = common;
        this.nodeToRestart = nodeToRestart;
    }

    public ClusterHealth run() throws Exception {
        ExecutorService executor = Executors.newCachedThreadPool();
        Admin admin = common.admin(FAIL_FAST_CONFIG);
        try (QuorumQuery quorumQuery = new QuorumQuery(common, FAIL_FAST_CONFIG)) {
            Future<QuorumHealth> quorum = executor.submit(quorumQuery::run);

            PartitionQuery partitionQuery = new PartitionQuery(admin);
            Future<?> partitionsFetched = executor.submit(() -> {
                partitionQuery.run();
                return null;
            });

            BrokerQuery brokerQuery = new BrokerQuery(admin, executor);
            try {
                brokerQuery.run(() -> {
                    quorum.get();
                    return quorumQuery;
                });
            } catch (ExecutionException e) {
                // The quorum query may throw a more specific error, such as an authentication failure.
                quorum.get();
                throw e;
            }

            partitionsFetched.get();
            return combine(quorum.get(), quorumQuery, brokerQuery, partitionQuery);
        } finally {
            executor.shutdownNow();
            admin.close(Duration.ZERO);
        }
    }

    private ClusterHealth combine(
            QuorumHealth quorum, QuorumQuery quorumQuery, BrokerQuery brokerQuery, PartitionQuery partitionQuery)
            throws Exception {
        Set<Integer> outOfSync = partitionQuery.outOfSyncBrokers();
        List<NodeProblem> problems = new ArrayList<>(brokerQuery.problems());
        problems.addAll(findUnlistedDeadBrokers(brokerQuery.brokerIds(), outOfSync));
        for (int id : quorum.absentVoters()) {
            AbsentVoter voter = new AbsentVoter(id, quorumQuery.addressOf(id), brokerQuery.addressOf(id));
            voter.addTo(problems, outOfSync.contains(id));
        }
        problems.sort(Comparator.comparing(NodeProblem::kind).thenComparing(NodeProblem::node));

        Set<Integer> brokers = new TreeSet<>(brokerQuery.brokerIds());
        brokers.addAll(partitionQuery.brokersWithReplicas());

        Set<Integer> down = NodeProblem.downBrokers(problems);
        List<PartitionReplicas> partitions = partitionQuery.partitionsWithMinIsr(needsMinIsr(down));
        List<String> notShown = describeMissingPermissions(quorumQuery, brokerQuery, partitionQuery);
        return new ClusterHealth(quorum, List.copyOf(brokers), problems, partitions, notShown);
    }

    /** A fully replicated partition always meets its min ISR, so the value matters only if it loses a replica. */
    private Predicate<PartitionReplicas> needsMinIsr(Set<Integer> down) {
        return partition ->
                partition.liveIsr(down).size() < partition.replicas().size()
                        || nodeToRestart.filter(partition.replicas()::contains).isPresent();
    }

    /**
     * Finds the dead brokers that the cluster doesn't list. Before version 4.0, Kafka doesn't list dead brokers. All
     * versions also omit live brokers that lack the client's listener, so an unlisted broker counts as dead only if it
     * is out of sync.
     */
    private static List<NodeProblem> findUnlistedDeadBrokers(List<Integer> listed, Set<Integer> outOfSync) {
        return outOfSync.stream()
                .filter(id -> !listed.contains(id))
                .map(id -> new NodeProblem(NodeProblem.Kind.DEAD_BROKER, id, ""))
                .toList();
    }

    private static List<String> describeMissingPermissions(
            QuorumQuery quorumQuery, BrokerQuery brokerQuery, PartitionQuery partitionQuery) {
        List<String> notShown = new ArrayList<>();
        if (quorumQuery.isAccessDenied() || brokerQuery.isAccessDenied()) {
            notShown.add("the quorum, the disks and further topics (the principal needs DESCRIBE on the cluster)");
        }

        Set<String> hiddenTopics = new TreeSet<>(brokerQuery.topicsOnDisk());
        hiddenTopics.removeAll(partitionQuery.topics());
        if (!hiddenTopics.isEmpty()) {
            int total = hiddenTopics.size() + partitionQuery.topics().size();
            notShown.add(hiddenTopics.size() + " of " + total + " topics (the principal needs DESCRIBE on them)");
        }

        int hiddenConfigs = partitionQuery.hiddenConfigCount();
        if (hiddenConfigs > 0) {
            notShown.add("min ISR of " + hiddenConfigs + " topics (the principal needs DESCRIBE_CONFIGS on them)");
        }
        return notShown;
    }
}
