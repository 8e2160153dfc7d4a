package scripts.lib.cluster.embedded;

import java.io.IOException;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.errors.*;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Session;
import scripts.lib.core.connection.QuorumRequests;
import scripts.lib.core.os.LocalProcess;

/** Changes who votes in a running cluster with a dynamic quorum (KIP-853). */
final class VoterChange {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    /** How far behind an observer may be to become a voter; the quorum's leader waits for the rest. */
    private static final int LAG = 100;

    private final NodeSettings settings;
    private final LocalCluster cluster;
    private final Session session;

    VoterChange(NodeSettings settings, Session session) {
        this.settings = settings;
        this.session = session;
        cluster = settings.cluster();
        if (!cluster.shape().isDynamic()) {
            throw new Cli.Exit(
                    Cli.REFUSED,
                    "This cluster has a static quorum, so you can't change its voters. Run "
                            + DataDirs.quotedCommand(cluster.dataDir, "up", "--fresh")
                            + " to delete it and create a cluster with a dynamic quorum.");
        }
    }

    /** Starts one more dedicated controller, and makes it a voter. */
    void add() throws Exception {
        int id = NodeSpec.CONTROLLERS + 1;
        Set<Integer> taken =
                new HashSet<>(cluster.nodes().stream().map(node -> node.id).toList());
        while (taken.contains(id)) id++;
        try (Admin admin = admin()) {
            quorum(admin); // without a controller nothing is started
            String kafka = cluster.nodes().get(0).spec.kafka();
            int port = NodeSpec.firstPort(cluster.shape().portBase(), id);
            cluster.reshape(cluster.shape().with(new NodeSpec(id, NodeSpec.Role.CONTROLLER, port, "", "", kafka)));
            join(admin, id);
        }
    }

    /** Removes a voter. A dedicated controller ends, and its data is deleted; a combined node stays as a broker. */
    void remove(LocalNode node) throws Exception {
        try (Admin admin = admin()) {
            QuorumInfo quorum = quorum(admin);
            Optional<Uuid> directory = directory(quorum, node);
            if (directory.isPresent()) {
                requireMajorityWithout(node, quorum, quorum.voters().size() - 1);
                removeVoter(admin, node, directory.get());
            } else if (node.spec.isBroker()) {
                throw new Cli.Exit(2, node.name + " is not a voter.");
            }
        }
        ClusterShape shape = cluster.shape();
        if (node.spec.isBroker()) {
            cluster.reshape(shape.with(node.spec.withoutVote()));
            node.write("roles", NodeSpec.Role.BROKER.toString());
        } else {
            end(node);
            cluster.reshape(shape.without(node.id));
        }
    }

    /**
     * Replaces a voter whose disk is lost: it ends, and starts again with an empty disk and another directory id. Where
     * that was interrupted before, it goes on from there.
     */
    void replace(LocalNode node) throws Exception {
        if (!node.spec.isController()) throw new Cli.Exit(2, node.name + " is not a controller.");
        try (Admin admin = admin()) {
            requireReplicas(admin, node);
            QuorumInfo quorum = quorum(admin);
            Optional<Uuid> directory = directory(quorum, node);
            if (directory.isPresent()) {
                requireMajorityWithout(node, quorum, quorum.voters().size()); // which has to agree to the removal
            }
            // First of all, or an empty disk could come back as the voter that it no longer is.
            cluster.reshape(cluster.shape().with(node.spec.withDirectory("")));
            end(node);
            if (directory.isPresent()) removeVoter(admin, node, directory.get());
            join(admin, node.id);
        }
    }

    private Admin admin() throws IOException {
        return cluster.admin(session, session.timeout());
    }

    private static QuorumInfo quorum(Admin admin) throws Exception {
        try {
            return QuorumRequests.describe(admin);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof TimeoutException) {
                throw new Cli.Exit(
                        Cli.NO_CONTROLLER,
                        "No active controller was found. Run './jbang find-controller' to see which voters are"
                                + " missing.");
            }
            throw e;
        }
    }

    static void end(LocalNode node) throws Exception {
        Set<ProcessHandle> processes = LocalNode.processes(List.of(node));
        node.noteFault("kill");
        LocalProcess.kill(processes);
        node.delete();
    }

    /**
     * Has the quorum agree to a change. The leader refuses it while a new voter is behind, and while another change or
     * an election is going on: then it is asked again.
     *
     * @param isDone the refusal of a change that an earlier request has made after all
     */
    private static void agree(Supplier<KafkaFuture<Void>> change, Class<? extends Exception> isDone) throws Exception {
        long deadline = System.nanoTime() + LIMIT.toNanos();
        while (true) {
            try {
                change.get().get();
                return;
            } catch (ExecutionException e) {
                if (isDone.isInstance(e.getCause())) return;
                if (!(e.getCause() instanceof RetriableException) || System.nanoTime() > deadline) throw e;
                Thread.sleep(100);
            }
        }
    }

    // ---- Out ----

    private void removeVoter(Admin admin, LocalNode node, Uuid directory) throws Exception {
        agree(() -> admin.removeRaftVoter(node.id, directory).all(), VoterNotFoundException.class);
        report("removed", node, directory);
    }

    /** Returns the id of a voter's metadata directory, or nothing if the node does not vote. */
    private static Optional<Uuid> directory(QuorumInfo quorum, LocalNode node) {
        return quorum.voters().stream()
                .filter(voter -> voter.replicaId() == node.id)
                .map(QuorumInfo.ReplicaState::replicaDirectoryId)
                .findFirst();
    }

    /** Goes by the processes: the quorum itself notices only after seconds that a voter is dead. */
    private void requireMajorityWithout(LocalNode node, QuorumInfo quorum, int voters) {
        long alive = quorum.voters().stream()
                .map(voter -> cluster.node(voter.replicaId()))
                .filter(voter -> voter.id != node.id && voter.isRunning())
                .count();
        if (quorum.voters().size() == 1) {
            throw new Cli.Exit(Cli.REFUSED, node.name + " is the last voter, so it can't be removed from the quorum.");
        }
        if (alive * 2 <= voters) {
            throw new Cli.Exit(
                    Cli.REFUSED,
                    "Without " + node.name + ", " + alive + " of " + voters + " voters would be running, which isn't a"
                            + " majority. Start a stopped voter or add a new one first.");
        }
    }

    /** Refuses to delete the last replica in sync of a partition. */
    private void requireReplicas(Admin admin, LocalNode node) throws Exception {
        Set<String> names = admin.listTopics(new ListTopicsOptions().listInternal(true))
                .names()
                .get();
        List<String> only = new ArrayList<>();
        for (TopicDescription topic :
                admin.describeTopics(names).allTopicNames().get().values()) {
            topic.partitions().stream()
                    .filter(partition -> partition.isr().stream().allMatch(replica -> replica.id() == node.id))
                    .forEach(partition -> only.add(topic.name() + "-" + partition.partition()));
        }
        if (!only.isEmpty()) {
            String partitions = only.size() == 1 ? " partition, " : " partitions, including ";
            throw new Cli.Exit(
                    Cli.REFUSED,
                    node.name + " can't be replaced, because it has the only in-sync replica of " + only.size()
                            + partitions + Cli.printable(only.get(0)) + ".");
        }
    }

    // ---- In ----

    /** Starts a node that has no data, waits until it has caught up as an observer, and makes it a voter. */
    private void join(Admin admin, int id) throws Exception {
        LocalNode node = cluster.node(id);
        NodePorts.requireFree(List.of(node.spec), NodePorts.KEEP_DATA_ADVICE);
        NodePorts.requireFreeBehindLinks(cluster, List.of(node.spec), NodePorts.KEEP_DATA_ADVICE);
        cluster.links().addNewNodes(cluster.shape(), session);
        new NodeStart(settings, session, List.of(node)).run(List.of(node), LIMIT);
        Uuid directory = Uuid.fromString(node.directoryId());
        awaitObserver(admin, node, directory);
        RaftVoterEndpoint endpoint =
                new RaftVoterEndpoint("CONTROLLER", settings.controllerHost(), node.spec.controllerPort());
        agree(() -> admin.addRaftVoter(id, directory, Set.of(endpoint)).all(), DuplicateVoterException.class);
        cluster.reshape(cluster.shape().with(node.spec.withDirectory(directory.toString())));
        report("added", node, directory);
    }

    /** The observer is known by its directory: one that was removed is listed for some time under the same node id. */
    private void awaitObserver(Admin admin, LocalNode node, Uuid directory) throws Exception {
        long deadline = System.nanoTime() + LIMIT.toNanos();
        while (System.nanoTime() < deadline) {
            QuorumInfo quorum = quorum(admin);
            long end = quorum.voters().stream()
                    .mapToLong(QuorumInfo.ReplicaState::logEndOffset)
                    .max()
                    .orElse(0);
            boolean isThere = quorum.observers().stream()
                    .filter(each -> each.replicaDirectoryId().equals(directory))
                    .anyMatch(each -> end - each.logEndOffset() <= LAG);
            if (isThere) return;
            Thread.sleep(50);
        }
        throw new Cli.Exit(
                Cli.MISSED, node.name + " is running, but it didn't catch up with the metadata log in time.");
    }

    private void report(String change, LocalNode node, Uuid directory) {
        session.emit("voter", "node", node.id, "change", change, "directoryId", directory.toString());
        session.print(node.name + " " + change + " as a voter (directory ID " + directory + ")");
    }
}
