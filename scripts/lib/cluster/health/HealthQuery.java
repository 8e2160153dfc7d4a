package scripts.lib.cluster.health;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BiFunction;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Node;
import scripts.lib.core.connection.ClusterChoice;
import scripts.lib.core.connection.ClusterConnection;
import scripts.lib.core.connection.ConnectedAdmin;
import scripts.lib.core.connection.Endpoint;
import scripts.lib.core.forecast.Progress;
import scripts.lib.core.kafka.ClusterState;
import scripts.lib.core.kafka.MinIsrCap;
import scripts.lib.core.kafka.NodeView;
import scripts.lib.core.kafka.PortState;
import scripts.lib.core.observer.ClusterObserver;
import scripts.lib.core.peers.BrokerSettings;
import scripts.lib.core.peers.Peers;

/**
 * Fills a {@link HealthSnapshot} with a cluster's quorum, brokers and partitions. Once the brokers are listed, a
 * failed request doesn't abort the check. It is reported as {@link Unchecked}.
 */
public final class HealthQuery {
    /** A request that hangs if one particular node fails gets this many attempts, instead of all of --timeout. */
    private static final int ATTEMPTS_PER_NODE = 3;

    private static final Duration SOURCE_SEARCH_LIMIT = Duration.ofSeconds(5);

    private final HealthConnection connection;
    private final Admin admin;
    private final ExecutorService executor;
    private final Set<Integer> restarting;
    private final List<Unchecked> unchecked = new ArrayList<>();

    private HealthQuery(HealthConnection connection, Admin admin, ExecutorService executor, Set<Integer> restarting) {
        this.connection = connection;
        this.admin = admin;
        this.executor = executor;
        this.restarting = restarting;
    }

    /** @param dataDir the directory of the local cluster, which may or may not be the cluster that is checked */
    public static ClusterHealth run(ClusterConnection cluster, Set<Integer> restarting, Path dataDir) throws Exception {
        try {
            return observe(
                    cluster, restarting, dataDir, (snapshot, tools) -> HealthRules.judge(snapshot, restarting, tools));
        } catch (ClusterChoice.Ambiguous e) {
            return ClusterHealth.ofSeparateClusters(AddressSurvey.explain(e, cluster));
        }
    }

    static ClusterHealth observe(
            ClusterConnection cluster,
            Set<Integer> restarting,
            Path dataDir,
            BiFunction<HealthSnapshot, KafkaTools, ClusterHealth> rules)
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
                NodeView view = observer.contact.view();
                var separate = executor.submit(new AddressSurvey(connection, view, executor)::findSeparateClusters);
                HealthQuery query = new HealthQuery(connection, admin, executor, restarting);
                Nodes nodes = query.queryNodes(new QuorumQuery(connection, observer, admin));
                return separate.get().isEmpty()
                        ? rules.apply(query.query(nodes, view, dataDir), connection.tools())
                        : ClusterHealth.ofSeparateClusters(separate.get());
            } finally {
                admin.close(Duration.ZERO);
            }
        } finally {
            executor.shutdownNow();
        }
    }

    /** The queries that have found the nodes, and their results. */
    private record Nodes(
            QuorumQuery quorumQuery,
            QuorumHealth quorum,
            BrokerQuery brokerQuery,
            List<BrokerStatus> brokers,
            List<BrokerAddressQuery> addressQueries) {
        List<BrokerStatus> running() {
            return brokers.stream().filter(BrokerStatus::isServing).toList();
        }

        List<Integer> listed() {
            return brokers.stream().map(BrokerStatus::id).toList();
        }

        Progress progressOf(int node) {
            return QuorumObservation.brokerProgress(quorumQuery.observation(), node);
        }

        Peers peers() {
            Map<Integer, BrokerSettings> settings = new TreeMap<>();
            running().forEach(broker -> settings.put(broker.id(), brokerQuery.settingsOf(broker.id())));
            boolean isDynamic = quorumQuery
                    .observation()
                    .filter(seen -> seen.last().isDynamic())
                    .isPresent();
            return new Peers(
                    quorum.controller(),
                    isDynamic,
                    quorum.voters(),
                    quorum.liveVoters(),
                    quorumQuery.endpoints(),
                    settings);
        }
    }

    private Nodes queryNodes(QuorumQuery quorumQuery) throws Exception {
        BrokerQuery brokerQuery = new BrokerQuery(connection, admin, executor);
        List<BrokerStatus> firstProbes = brokerQuery.run();
        List<BrokerAddressQuery> addressQueries = BrokerAddressQuery.start(brokerQuery, firstProbes);

        QuorumHealth quorum = quorumQuery.run();
        unchecked.addAll(quorumQuery.unchecked());

        // A broker that is provably alive may only have been slow. One that has stopped fetching may have just died.
        List<BrokerStatus> brokers = brokerQuery.probeAgain(firstProbes, broker -> {
            Progress progress = QuorumObservation.brokerProgress(quorumQuery.observation(), broker.id());
            return broker.responds() ? progress == Progress.SILENT : progress.provesAlive();
        });
        return new Nodes(quorumQuery, quorum, brokerQuery, brokers, addressQueries);
    }

    private HealthSnapshot query(Nodes nodes, NodeView view, Path dataDir) throws Exception {
        Peers peers = nodes.peers();
        nodes.quorumQuery.startKnocking(peers.addresses());
        List<Integer> serving = List.copyOf(peers.settings().keySet());

        // The ISRs are read last. An earlier ISR could still contain a broker that has been restarted since.
        LogDirQuery logDirs = new LogDirQuery(admin, serving, connection.timeoutForAttemptsMs(ATTEMPTS_PER_NODE));

        // While its connections are busy, the client would turn to any broker, even to one that rejects it.
        logDirs.await();
        PartitionQuery partitions = new PartitionQuery(admin);
        partitions.run();
        ReplicaSurvey survey = nodes.quorum.isLost() ? ReplicaSurvey.NONE : surveyReplicas(nodes, view, partitions);
        partitions.reportForeign(view.isApacheKafka(), nodes.listed());
        unchecked.addAll(logDirs.unchecked());
        findHiddenTopics(logDirs, partitions).ifPresent(unchecked::add);
        boolean areAllTopicsKnown =
                unchecked.isEmpty() && partitions.unchecked().stream().noneMatch(Unchecked::mattersForRestart);

        Map<Node, PortState> ports = nodes.quorumQuery.controllerPorts(peers.addresses(), nodes.quorum.absentVoters());
        Set<Integer> withoutListener =
                MissingListeners.find(connection, view, partitions.partitions(), nodes.listed(), nodes::progressOf);
        addMinIsrs(partitions, nodes, survey);
        InternalTopicQuery internal = queryInternalTopics(partitions, logDirs, nodes.listed(), serving);
        nodes.brokerQuery.findUnprovenAddresses(nodes.brokers).ifPresent(unchecked::add);

        var topics = new HealthSnapshot.Topics(
                List.copyOf(partitions.partitions()),
                areAllTopicsKnown,
                partitions.findUncleanTopics(connection.requestTimeoutMs()),
                internal.blocked(),
                internal.withOneReplica(),
                ThrottleQuery.run(
                        admin,
                        new Throttles(peers.settings(), restarting),
                        partitions.partitions(),
                        connection.requestTimeoutMs()));
        return new HealthSnapshot(
                nodes.quorum,
                nodes.quorumQuery.observation(),
                nodes.brokers,
                withoutListener,
                peers,
                ports,
                topics,
                survey,
                logDirs.problems(),
                LocalLinks.read(dataDir, nodes.brokerQuery.clusterId()),
                unchecked);
    }

    private ReplicaSurvey surveyReplicas(Nodes nodes, NodeView view, PartitionQuery partitions) throws Exception {
        // Read these right after the ISRs. A reassignment that ends in between looks like a missing replica.
        partitions.addReassignments(connection.timeoutForAttemptsMs(ATTEMPTS_PER_NODE));
        return ReplicaSurvey.take(
                connection, executor, nodes.running(), partitions, nodes.addressQueries, demandFor(view, partitions));
    }

    /** Other servers may ignore the replica ID of a request, so their followers aren't asked. */
    private ReplicationProbe.Demand demandFor(NodeView view, PartitionQuery partitions) {
        if (!view.isApacheKafka()) {
            return ReplicationProbe.Demand.LEADERS_ONLY;
        }

        boolean needsFollowers = partitions.partitions().stream()
                .anyMatch(partition -> !Collections.disjoint(partition.replicas(), restarting));
        return needsFollowers ? ReplicationProbe.Demand.TWO_SAMPLES : ReplicationProbe.Demand.ONE_SAMPLE;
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

    private void addMinIsrs(PartitionQuery partitions, Nodes nodes, ReplicaSurvey survey) throws InterruptedException {
        Peers peers = nodes.peers();
        List<Integer> serving = List.copyOf(peers.settings().keySet());
        int timeoutMs = connection.timeoutForAttemptsMs(ATTEMPTS_PER_NODE);

        // If the brokers cap min ISR, a fully replicated partition meets it, and its value matters only after a loss.
        MinIsrCap cap = serving.isEmpty() ? MinIsrCap.UNKNOWN : MinIsrCap.query(admin, serving.get(0), timeoutMs);
        boolean usesDefaults = partitions.addMinIsrs(
                partition -> cap != MinIsrCap.CAPPED
                        || !partition.hasFullIsr()
                        || !serving.containsAll(partition.isr())
                        || survey.hasSlowFollower(partition)
                        || !restarting.isEmpty(),
                cap,
                restarting.isEmpty() ? 0 : peers.highestMinIsr(),
                connection.totalTimeoutMs());
        unchecked.addAll(partitions.unchecked());
        if (usesDefaults && !restarting.isEmpty()) {
            nodes.brokerQuery.findUnreadDefaults(serving).ifPresent(unchecked::add);
        }
    }

    /** Kafka also assigns new replicas to fenced brokers, so these count too. */
    private InternalTopicQuery queryInternalTopics(
            PartitionQuery partitions, LogDirQuery logDirs, List<Integer> listed, List<Integer> serving)
            throws InterruptedException {

        Set<String> existingTopics = new TreeSet<>(partitions.topics());
        existingTopics.addAll(logDirs.topicsOnDisk());

        Set<Integer> brokers = new TreeSet<>(listed);
        partitions.partitions().forEach(partition -> brokers.addAll(partition.replicas()));

        InternalTopicQuery query = new InternalTopicQuery(existingTopics);
        if (!serving.isEmpty() && partitions.isListed()) {
            query.run(admin, serving.get(0), brokers.size(), connection.timeoutForAttemptsMs(ATTEMPTS_PER_NODE));
        }
        unchecked.addAll(query.unchecked());
        return query;
    }
}
