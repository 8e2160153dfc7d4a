package scripts.lib.checks.replicas;

import java.io.IOException;
import java.nio.file.*;
import java.util.*;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Node;
import scripts.lib.core.cli.Terminal;
import scripts.lib.core.connection.ClusterConnection;
import scripts.lib.core.util.Notices;

/** Compares the replicas of topics, on the disks of the lab's own nodes, else as each node serves its own. */
public class ReplicaCheck {
    private static final int MOST_TRIES = 5;

    private final ClusterConnection connection;
    private final Notices notices;
    private final Collection<String> topics;
    private final Path dataDir;
    private final ReplicaVerdict verdict = new ReplicaVerdict();
    private ReplicaQuery query;

    /** @param topics none: all  @param dataDir of the lab's nodes, which may be another cluster's */
    public ReplicaCheck(ClusterConnection connection, Notices notices, Collection<String> topics, Path dataDir) {
        this.connection = connection;
        this.notices = notices;
        this.topics = topics;
        this.dataDir = dataDir;
    }

    public ReplicaVerdict compareAll() throws Exception {
        Terminal screen = Terminal.on(notices.err());
        try (Admin admin = connection.admin();
                ReplicaSource source = source(admin)) {
            query = new ReplicaQuery(admin);
            List<ReplicaQuery.Partition> partitions = partitions();
            for (int i = 0; i < partitions.size(); i++) {
                screen.bar(
                        (double) i / partitions.size(), partitions.get(i).task().partition());
                compare(partitions.get(i), source);
            }

            // A finding already rules out a PASS, and its broker may not respond.
            if (topics.isEmpty() && verdict.findings().isEmpty() && query.hidesTopicsBesides(partitions)) {
                verdict.addHiddenTopics();
            }
        } finally {
            screen.close();
        }
        return verdict;
    }

    protected List<ReplicaQuery.Partition> partitions() throws Exception {
        return query.partitions(topics);
    }

    /** Returns the disks of the cluster's nodes if they are here, else the nodes themselves. */
    private ReplicaSource source(Admin admin) throws Exception {
        String cluster = admin.describeCluster().clusterId().get();
        DiskSource disks = new DiskSource(dataDir.toAbsolutePath().normalize(), cluster);
        if (!disks.isEmpty()) return disks;
        notices.say(
                "The cluster's data directories weren't found locally, so each replica is fetched from its broker.");
        return new FetchSource(connection, cluster);
    }

    private void compare(ReplicaQuery.Partition partition, ReplicaSource source) throws Exception {
        for (int tries = 1; ; tries++) {
            try {
                compareOnce(partition, source);
                return;
            } catch (NoSuchFileException deleted) { // by retention or compaction, meanwhile
                if (tries == MOST_TRIES) throw deleted;
            }
        }
    }

    private void compareOnce(ReplicaQuery.Partition partition, ReplicaSource source) throws Exception {
        List<ReplicaFinding> findings = new ArrayList<>();
        Map<Integer, ReplicaLog> logs = new TreeMap<>();
        try {
            for (Node node : partition.replicas()) {
                source.open(partition, node)
                        .ifPresentOrElse(
                                log -> logs.put(node.id(), log), () -> findings.add(source.absent(partition, node)));
            }
            findings.addAll(differences(partition, logs));
            long bytes = logs.values().stream().mapToLong(ReplicaLog::read).sum();
            if (findings.isEmpty()) {
                verdict.add(partition, findings, bytes);
                return;
            }
            query.inSync(partition).ifPresent(inSync -> {
                findings.replaceAll(finding -> inSync.contains(finding.node()) ? finding : finding.outOfSync());
                verdict.add(partition, findings, bytes);
            });
        } finally {
            for (ReplicaLog log : logs.values()) log.close();
        }
    }

    private static List<ReplicaFinding> differences(ReplicaQuery.Partition partition, Map<Integer, ReplicaLog> logs)
            throws IOException {
        return partition.isCompacted()
                ? new CompactedComparison(partition.task(), logs).run()
                : new ReplicaComparison(partition.task(), logs).run();
    }
}
