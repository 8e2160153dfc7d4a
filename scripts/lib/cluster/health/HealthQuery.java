package scripts.lib.cluster.health;

import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import scripts.lib.core.cli.Cli;

/** Asks a cluster for all that its health depends on, at the same time. */
public final class HealthQuery {
    /** A broker that does not answer is left alone for a while, and the next one asked. */
    private static final Object[] IMPATIENT = {
        "request.timeout.ms", 3000,
        "socket.connection.setup.timeout.ms", 1000,
        "reconnect.backoff.ms", 3000,
        "reconnect.backoff.max.ms", 3000
    };

    private final Cli.Common common;
    private final Optional<Integer> restart;

    /** @param restart the node whose restart is in question */
    public HealthQuery(Cli.Common common, Optional<Integer> restart) {
        this.common = common;
        this.restart = restart;
    }

    public ClusterHealth ask() throws Exception {
        ExecutorService pool = Executors.newCachedThreadPool();
        Admin admin = common.admin(IMPATIENT);
        try (QuorumQuery quorumQuery = new QuorumQuery(common, IMPATIENT)) {
            Future<QuorumHealth> quorum = pool.submit(quorumQuery::ask);
            PartitionQuery partitionQuery = new PartitionQuery(admin);
            Future<?> partitions = pool.submit(partitionQuery::ask);
            BrokerQuery brokerQuery = new BrokerQuery(admin, pool);
            try {
                brokerQuery.ask(() -> {
                    quorum.get();
                    return quorumQuery;
                });
            } catch (ExecutionException e) {
                quorum.get(); // which may know more, such as that the login was refused
                throw e;
            }
            partitions.get();

            Map<Integer, Boolean> holders = partitionQuery.replicaNodes();
            List<NodeProblem> faults = new ArrayList<>(brokerQuery.faults());
            faults.addAll(unlisted(brokerQuery.ids(), holders));
            for (int voter : quorum.get().dead()) {
                boolean isOutOfSync = !holders.getOrDefault(voter, true);
                AbsentVoter absent = new AbsentVoter(voter, quorumQuery.address(voter), brokerQuery.address(voter));
                absent.addTo(faults, isOutOfSync);
            }
            faults.sort(Comparator.comparing(NodeProblem::kind).thenComparing(NodeProblem::node));
            Set<Integer> brokers = new TreeSet<>(brokerQuery.ids());
            brokers.addAll(holders.keySet());
            List<PartitionReplicas> replicas = partitionQuery.partitions(needsMinIsr(NodeProblem.deadBrokers(faults)));
            List<String> notShown = notShown(quorumQuery, brokerQuery, partitionQuery);
            return new ClusterHealth(quorum.get(), List.copyOf(brokers), faults, replicas, notShown);
        } finally {
            pool.shutdownNow();
            admin.close(Duration.ZERO);
        }
    }

    /** A partition whose replicas are all in sync has min ISR, whatever that is. */
    private Predicate<PartitionReplicas> needsMinIsr(Set<Integer> dead) {
        return partition -> partition.inSync(dead).size() < partition.replicas().size()
                || restart.filter(partition.replicas()::contains).isPresent();
    }

    /**
     * Returns the dead among the brokers that are not listed. Kafka before 4.0 lists none that is dead; no version
     * lists one without the listener that was asked.
     */
    private static List<NodeProblem> unlisted(List<Integer> listed, Map<Integer, Boolean> holders) {
        List<NodeProblem> dead = new ArrayList<>();
        holders.forEach((id, isInSync) -> {
            if (!isInSync && !listed.contains(id)) {
                dead.add(new NodeProblem(NodeProblem.Kind.DEAD_BROKER, id, ""));
            }
        });
        return dead;
    }

    private static List<String> notShown(QuorumQuery quorum, BrokerQuery brokers, PartitionQuery partitions) {
        List<String> notShown = new ArrayList<>();
        if (quorum.isHidden() || brokers.isHidden()) {
            notShown.add("the quorum, the disks and further topics (the principal needs DESCRIBE on the cluster)");
        }
        Set<String> hidden = new TreeSet<>(brokers.topicsOnDisk());
        hidden.removeAll(partitions.topics());
        if (!hidden.isEmpty()) {
            notShown.add(hidden.size() + " of "
                    + (hidden.size() + partitions.topics().size()) + " topics (the principal needs DESCRIBE on them)");
        }
        if (partitions.topicsWithoutMinIsr() > 0) {
            notShown.add("min ISR of " + partitions.topicsWithoutMinIsr()
                    + " topics (the principal needs DESCRIBE_CONFIGS on them)");
        }
        return notShown;
    }
}
