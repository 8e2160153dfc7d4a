package scripts.lib.cluster.health;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Node;
import scripts.lib.cluster.health.NodeDiagnosis.ControllerPort;
import scripts.lib.cluster.health.NodeDiagnosis.Evidence;
import scripts.lib.core.connection.ClusterChoice;
import scripts.lib.core.connection.ClusterConnection;
import scripts.lib.core.connection.ConnectedAdmin;
import scripts.lib.core.connection.Endpoint;
import scripts.lib.core.connection.LabCluster;
import scripts.lib.core.kafka.ClusterState;
import scripts.lib.core.kafka.MinIsrCap;
import scripts.lib.core.kafka.NodeView;
import scripts.lib.core.kafka.PortState;
import scripts.lib.core.observer.ClusterObserver;

/**
 * Queries a cluster's quorum, brokers and partitions, and combines the results. Once the brokers are listed, a failed
 * request doesn't abort the check. It is reported as {@link Unchecked}.
 */
public final class HealthQuery {
    /** A request that hangs if one particular node fails gets this many attempts, instead of all of --timeout. */
    private static final int ATTEMPTS_PER_NODE = 3;

    private static final Duration SOURCE_SEARCH_LIMIT = Duration.ofSeconds(5);

    private final HealthConnection connection;
    private final Admin admin;
    private final ExecutorService executor;
    private final Optional<Integer> nodeToRestart;
    private final List<Unchecked> unchecked = new ArrayList<>();

    private HealthQuery(
            HealthConnection connection, Admin admin, ExecutorService executor, Optional<Integer> nodeToRestart) {
        this.connection = connection;
        this.admin = admin;
        this.executor = executor;
        this.nodeToRestart = nodeToRestart;
    }

    /** @param dataDir the directory of the local cluster, which may or may not be the cluster that is checked */
    public static ClusterHealth run(ClusterConnection cluster, Optional<Integer> nodeToRestart, Path dataDir)
            throws Exception {
        try {
            return observe(cluster, nodeToRestart, dataDir);
        } catch (ClusterChoice.Ambiguous e) {
            return ClusterHealth.ofSeparateClusters(AddressSurvey.explain(e.choice));
        }
    }

    private static ClusterHealth observe(ClusterConnection cluster, Optional<Integer> nodeToRestart, Path dataDir)
            throws Exception {
        ExecutorService executor = Executors.newCachedThreadPool();
        try (ClusterObserver observer = ClusterObserver.open(cluster.clients(), ClusterObserver.Scope.QUORUM)) {
            // The first broker may be isolated. The quorum is then late, and the observer finds a current one.
            Node source = observer.await(ClusterState::isConclusive, SOURCE_SEARCH_LIMIT).usableBrokers().stream()
                    .findFirst()
                    .orElse(observer.contact.node());
            HealthConnection connection = new HealthConnection(
                    cluster, Endpoint.address(source), Duration.ofMillis(observer.contact.handshakeMs()));
            Admin admin = connection.newAdmin();
            try {
                ConnectedAdmin.turnTo(admin, source, connection.totalTimeoutMs());
                QuorumQuery quorumQuery = new QuorumQuery(connection, observer, admin);
                return new HealthQuery(connection, admin, executor, nodeToRestart)
                        .query(quorumQuery, observer.contact.view(), dataDir);
            } finally {
                admin.close(Duration.ZERO);
            }
        } finally {
            executor.shutdownNow();
        }
    }

    private ClusterHealth query(QuorumQuery quorumQuery, NodeView view, Path dataDir) throws Exception {
        Future<List<NodeProblem>> separate =
                executor.submit(new AddressSurvey(connection, view, executor)::findSeparateClusters);
        BrokerQuery brokerQuery = new BrokerQuery(connection, admin, executor);
        List<BrokerStatus> firstProbes = brokerQuery.run();
        BrokerAddressQuery addressQuery = new BrokerAddressQuery(brokerQuery, firstProbes);
        QuorumHealth quorum = quorumQuery.run();
        quorumQuery.addAdvertisedEndpoints(quorum, brokerQuery::settingsOf);
        unchecked.addAll(quorumQuery.unchecked());
        if (!separate.get().isEmpty()) {
            return ClusterHealth.ofSeparateClusters(separate.get());
        }

        // A broker that is provably alive may only have been slow. One that has stopped fetching may have just died.
        List<BrokerStatus> brokers = brokerQuery.probeAgain(firstProbes, broker -> {
            Progress progress = quorumQuery.progressOf(broker.id());
            return broker.responds() ? progress == Progress.SILENT : progress.provesAlive();
        });
        List<BrokerStatus> running = brokers.stream()
                .filter(broker -> broker.responds() && !broker.node().isFenced())
                .toList();
        List<Integer> serving = running.stream().map(BrokerStatus::id).toList();
        List<Integer> listed = brokers.stream().map(BrokerStatus::id).toList();

        // The ISRs are read last. An earlier ISR could still contain a broker that has been restarted since.
        LogDirQuery logDirs = new LogDirQuery(admin, serving, connection.timeoutForAttemptsMs(ATTEMPTS_PER_NODE));

        // While its connections are busy, the client would turn to any broker, even to one that rejects it.
        logDirs.await();
        PartitionQuery partitions = new PartitionQuery(admin);
        partitions.run();
        ReplicaSurvey survey = ReplicaSurvey.NONE;
        if (!quorum.isLost()) {
            // Read these right after the ISRs. A reassignment that ends in between looks like a missing replica.
            partitions.addReassignments(connection.timeoutForAttemptsMs(ATTEMPTS_PER_NODE));
            survey = ReplicaSurvey.take(
                    connection, executor, running, partitions, addressQuery, demandFor(view, partitions));
        }
        partitions.reportForeign(view.isApacheKafka(), listed);
        unchecked.addAll(logDirs.unchecked());
        findHiddenTopics(logDirs, partitions).ifPresent(unchecked::add);

        boolean areAllTopicsKnown =
                unchecked.isEmpty() && partitions.unchecked().stream().noneMatch(Unchecked::mattersForRestart);
        Map<Node, PortState> controllerPorts = quorumQuery.controllerPorts(quorum.liveVoters());
        controllerPorts.replaceAll((endpoint, port) -> leadsToBroker(endpoint, brokers) ? PortState.CLOSED : port);
        NodeDiagnosis nodes = new NodeDiagnosis(new Evidence(
                quorum,
                quorumQuery::progressOf,
                brokers,
                byVoter(controllerPorts),
                partitions.partitions(),
                MissingListeners.find(connection, view, partitions.partitions(), listed, quorumQuery::progressOf),
                areAllTopicsKnown));
        unchecked.addAll(nodes.unchecked());

        addMinIsrs(partitions, nodes, serving, survey);
        InternalTopicQuery internal = queryInternalTopics(partitions, logDirs, nodes, serving);
        brokerQuery.findUnprovenAddresses(brokers).ifPresent(unchecked::add);
        Set<String> unclean = partitions.findUncleanTopics(connection.requestTimeoutMs());

        List<NodeProblem> problems = new ArrayList<>(nodes.problems());
        problems.replaceAll(quorumQuery::explain);
        problems.addAll(logDirs.problems());
        problems.addAll(quorumQuery.findDuplicateIds());
        VoterAddresses addresses = new VoterAddresses(quorum, controllerPorts);
        problems.addAll(addresses.problems());
        problems.addAll(survey.addresses().problems());

        var findings = new ReplicationFindings(
                partitions.partitions(), survey.evidence(), diagnosedBrokers(nodes, problems, listed));
        problems.addAll(findings.problems());
        unchecked.addAll(findings.unchecked());
        Set<Integer> uncertain = new TreeSet<>(nodes.uncertainBrokers());
        uncertain.addAll(findings.uncertainBrokers());

        KafkaTools tools = connection.tools();
        problems.replaceAll(tools::addCommand);
        problems.sort(Comparator.comparing(NodeProblem::kind).thenComparing(NodeProblem::node));

        List<String> notes =
                FailoverNotes.of(partitions.partitions(), serving, internal.withOneReplica(), unclean, tools);
        notes.addAll(FailoverNotes.aboutPlacement(partitions.partitions(), brokers, quorum, problems));
        notes.addAll(ThrottleNotes.query(connection, admin, brokerQuery::settingsOf, partitions.partitions(), serving));
        addresses.assumption().ifPresent(notes::add);
        notes.addAll(new ReplicationNotes(partitions.partitions(), survey).list(nodeToRestart));
        return new ClusterHealth(
                quorum,
                nodes.brokers(),
                problems,
                uncertain,
                partitions.partitions(),
                Replication.of(partitions.partitions(), survey.evidence()),
                internal.blocked(),
                unchecked,
                LocalLinks.read(dataDir, brokerQuery.clusterId()),
                unclean,
                notes);
    }

    /** Other servers may ignore the replica ID of a request, so their followers aren't asked. */
    private ReplicationProbe.Demand demandFor(NodeView view, PartitionQuery partitions) {
        if (!view.isApacheKafka()) {
            return ReplicationProbe.Demand.LEADERS_ONLY;
        }

        boolean needsFollowers = nodeToRestart.isPresent()
                && partitions.partitions().stream()
                        .anyMatch(partition -> partition.replicas().contains(nodeToRestart.get()));
        return needsFollowers ? ReplicationProbe.Demand.TWO_SAMPLES : ReplicationProbe.Demand.ONE_SAMPLE;
    }

    /** Returns the brokers whose diagnosis already explains why they didn't answer for their partitions. */
    private static Set<Integer> diagnosedBrokers(
            NodeDiagnosis nodes, List<NodeProblem> problems, List<Integer> listed) {
        Set<Integer> diagnosed = new TreeSet<>(nodes.uncertainBrokers());
        diagnosed.retainAll(listed);
        diagnosed.addAll(NodeProblem.unusableBrokers(problems));
        return diagnosed;
    }

    /** A broker's listener accepts the connection, but not a request for a vote. */
    private static boolean leadsToBroker(Node endpoint, List<BrokerStatus> brokers) {
        return brokers.stream()
                .anyMatch(broker ->
                        broker.responds() && LabCluster.leadsTo(broker.address(), Endpoint.address(endpoint)));
    }

    private static Map<Integer, ControllerPort> byVoter(Map<Node, PortState> controllerPorts) {
        Map<Integer, ControllerPort> ports = new TreeMap<>();
        controllerPorts.forEach((node, port) ->
                ports.put(node.id(), new ControllerPort(Endpoint.address(node), port == PortState.OPEN)));
        return ports;
    }

    private static Optional<Unchecked> findHiddenTopics(LogDirQuery logDirs, PartitionQuery partitions) {
        Set<String> hidden = new TreeSet<>(logDirs.topicsOnDisk());
        hidden.removeAll(partitions.topics());
        if (hidden.isEmpty() || !partitions.isListed()) {
            return Optional.empty();
        }

        int total = hidden.size() + partitions.topics().size();
        return Optional.of(
                Unchecked.of(hidden.size() + " of " + total + " topics", "the principal needs DESCRIBE on them"));
    }

    private void addMinIsrs(PartitionQuery partitions, NodeDiagnosis nodes, List<Integer> serving, ReplicaSurvey survey)
            throws InterruptedException {
        int timeoutMs = connection.timeoutForAttemptsMs(ATTEMPTS_PER_NODE);

        // If the brokers cap min ISR, a fully replicated partition meets it, and its value matters only after a loss.
        MinIsrCap cap = serving.isEmpty() ? MinIsrCap.UNKNOWN : MinIsrCap.query(admin, serving.get(0), timeoutMs);
        Set<Integer> down = NodeProblem.downBrokers(nodes.problems());
        partitions.addMinIsrs(
                partition -> cap != MinIsrCap.CAPPED
                        || partition.liveIsr(down).size() < partition.replicas().size()
                        || survey.hasSlowFollower(partition)
                        || nodeToRestart.isPresent(),
                cap,
                nodeToRestart.isPresent() ? serving : List.of(),
                connection.totalTimeoutMs());
        unchecked.addAll(partitions.unchecked());
    }

    /** Kafka also assigns new replicas to fenced brokers, so these count too. */
    private InternalTopicQuery queryInternalTopics(
            PartitionQuery partitions, LogDirQuery logDirs, NodeDiagnosis nodes, List<Integer> serving)
            throws InterruptedException {

        Set<String> existingTopics = new TreeSet<>(partitions.topics());
        existingTopics.addAll(logDirs.topicsOnDisk());

        InternalTopicQuery query = new InternalTopicQuery(existingTopics);
        if (!serving.isEmpty() && partitions.isListed()) {
            query.run(
                    admin, serving.get(0), nodes.brokers().size(), connection.timeoutForAttemptsMs(ATTEMPTS_PER_NODE));
        }
        unchecked.addAll(query.unchecked());
        return query;
    }
}
