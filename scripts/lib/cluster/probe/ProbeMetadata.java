package scripts.lib.cluster.probe;

import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.errors.LeaderNotAvailableException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.protocol.Errors;
import scripts.lib.core.connection.Clients;
import scripts.lib.core.connection.NodeClient;
import scripts.lib.core.connection.RoundTrip;
import scripts.lib.core.kafka.ClusterState;
import scripts.lib.core.kafka.PortState;
import scripts.lib.core.kafka.QuorumSample;
import scripts.lib.core.kafka.QuorumStatus;
import scripts.lib.core.observer.ClusterObserver;

/** What the cluster's metadata says, and how much of it cannot be true. */
final class ProbeMetadata {
    static final String GROUPS = "__consumer_offsets";
    static final String TRANSACTIONS = "__transaction_state";
    private static final int MOST_TOPICS = 500;
    private static final int QUORUM_WITHIN_MS = 3_000;
    private static final int ALIVE_WITHIN_MS = 1_000;

    /** A broker, and one of a topic's partitions that it leads. */
    record Led(int node, TopicPartition partition) {}

    private final Duration timeout;
    private final Clients clients;
    private final RoundTrip roundTrip;
    final Set<Integer> silent = new ConcurrentSkipListSet<>();

    /** The silent brokers, and those that reject this client. */
    final Set<Integer> unusable = new ConcurrentSkipListSet<>();

    private volatile List<Integer> brokers = List.of();
    private volatile Set<String> names = Set.of();
    private volatile Map<String, TopicDescription> topics = new ConcurrentSkipListMap<>();
    volatile boolean topicsDescribed;
    volatile boolean hasController;

    ProbeMetadata(Duration timeout, Clients clients, RoundTrip roundTrip) {
        this.roundTrip = roundTrip;
        this.timeout = timeout;
        this.clients = clients;
    }

    ProbeDetail describeCluster(Admin admin) throws Exception {
        Collection<Node> nodes = admin.describeCluster().nodes().get();
        brokers = nodes.stream().map(Node::id).sorted().toList();
        int patience = (int) Math.min(timeout.toMillis(), roundTrip.forHandshakeMs(ALIVE_WITHIN_MS));
        NodeClient.checkAll(clients, nodes, patience).forEach((node, port) -> {
            if (port.hasFailed()) {
                silent.add(node.id());
            }
            if (port != PortState.RESPONDS) {
                unusable.add(node.id());
            }
        });
        return new ProbeDetail.Brokers(brokers, List.copyOf(silent));
    }

    /** Describes the topics that matter here, up to a limit; {@link #withReplicas} adds the details. */
    ProbeDetail describeTopics(Admin admin, String wanted) throws Exception {
        ListTopicsOptions options = new ListTopicsOptions().listInternal(true);
        names = admin.listTopics(options).names().get();
        Stream<String> first =
                Stream.of(GROUPS, TRANSACTIONS, String.valueOf(wanted)).filter(names::contains);
        List<String> some = Stream.concat(first, names.stream().sorted())
                .distinct()
                .limit(MOST_TOPICS)
                .toList();
        topics = new ConcurrentSkipListMap<>(describe(admin, some));
        topicsDescribed = true;
        return ProbeDetail.Simple.NONE;
    }

    /** Adds to the answer on topics how many replicas are in sync, and how many of these are on silent nodes. */
    ProbeAnswer withReplicas(ProbeAnswer answer) {
        if (!answer.isOk()) return answer;
        List<TopicPartitionInfo> partitions = topics.values().stream()
                .flatMap(topic -> topic.partitions().stream())
                .toList();
        List<Integer> inSync = partitions.stream()
                .flatMap(partition -> partition.isr().stream())
                .map(Node::id)
                .toList();
        int replicas = partitions.stream()
                .mapToInt(partition -> partition.replicas().size())
                .sum();
        long dead = inSync.stream().filter(silent::contains).count();
        return answer.withDetail(new ProbeDetail.Replicas(
                Math.min(names.size(), MOST_TOPICS), names.size(), inSync.size(), replicas, dead, !hasController));
    }

    /** Waits briefly for an active controller. If the quorum is withheld, the other checks assume that there is one. */
    ProbeDetail describeQuorum() throws Exception {
        Duration patience = Duration.ofMillis(Math.min(timeout.toMillis(), roundTrip.forHandshakeMs(QUORUM_WITHIN_MS)));
        try (ClusterObserver observer = ClusterObserver.open(clients, ClusterObserver.Scope.QUORUM)) {
            ClusterState state = observer.await(ClusterState::isConclusive, patience);
            hasController = !state.status().isLeaderless()
                    && state.status() != QuorumStatus.UNKNOWN
                    && state.status() != QuorumStatus.FAILED;
            QuorumSample quorum = switch (state.status()) {
                case ACTIVE -> state.sample().orElseThrow();
                case DENIED -> throw Errors.CLUSTER_AUTHORIZATION_FAILED.exception();
                case UNSUPPORTED -> throw new UnsupportedVersionException("The server doesn't describe a quorum.");
                case FAILED -> throw observer.quorumError();
                case NOT_SHOWN, NO_LEADER, LOST, UNKNOWN ->
                    throw new TimeoutException("no active controller responded");
            };
            return new ProbeDetail.Quorum(
                    quorum.leader(),
                    quorum.epoch(),
                    quorum.followers().size(),
                    quorum.voters().size());
        }
    }

    // ---- Topics ----

    Set<String> names() {
        return names;
    }

    boolean has(String topic) {
        return topics.containsKey(topic);
    }

    /** Returns why a topic is not there; whether it is may be unknown. */
    ProbeDetail absence(ProbeDetail reason) {
        return topicsDescribed ? reason : ProbeDetail.Simple.NOT_DESCRIBED;
    }

    TopicDescription topic(String name) {
        return topics.get(name);
    }

    /** Returns a topic that is not internal, or null. */
    String anyTopic() {
        return topics.keySet().stream()
                .filter(topic -> !topic.startsWith("__"))
                .findFirst()
                .orElse(null);
    }

    /** Describes a topic again. Returns whether each broker leads a partition of it. */
    boolean isLedByAll(Admin admin, String name) throws Exception {
        topics.putAll(describe(admin, List.of(name)));
        return has(name) && led(name).size() == brokers.size();
    }

    /** Returns a partition led by each broker, where user topics would have their replicas too, and one more. */
    Map<Integer, List<Integer>> assignment() {
        Map<Integer, List<Integer>> assignment = new HashMap<>();
        for (int partition = 0; partition <= brokers.size(); partition++) {
            List<Integer> replicas = new ArrayList<>(brokers);
            Collections.rotate(replicas, -partition % brokers.size());
            assignment.put(partition, replicas.subList(0, Math.min(3, replicas.size())));
        }
        return assignment;
    }

    /** Returns a partition for each broker that leads one. */
    List<Led> led(String name) {
        Map<Integer, Led> led = new TreeMap<>();
        for (TopicPartitionInfo partition : topic(name).partitions()) {
            if (hasLeader(partition)) {
                int leader = partition.leader().id();
                led.putIfAbsent(leader, new Led(leader, new TopicPartition(name, partition.partition())));
            }
        }
        return List.copyOf(led.values());
    }

    /** Returns the partitions that no broker leads: nobody can write or read these. */
    List<Integer> leaderless(String name) {
        return topic(name).partitions().stream()
                .filter(partition -> !hasLeader(partition))
                .map(TopicPartitionInfo::partition)
                .toList();
    }

    private static boolean hasLeader(TopicPartitionInfo partition) {
        return partition.leader() != null && !partition.leader().isEmpty();
    }

    /** Waits until all partitions have a leader, since an election may be under way. */
    ProbeDetail awaitLeaders(Admin admin, String name, long deadline) throws Exception {
        while (!leaderless(name).isEmpty()) {
            if (System.nanoTime() > deadline) {
                throw new LeaderNotAvailableException(
                        "no leader for partitions " + ProbeDetail.commas(leaderless(name)));
            }
            Thread.sleep(50);
            topics.putAll(describe(admin, List.of(name)));
        }
        return ProbeDetail.Simple.ELECTED;
    }

    private static Map<String, TopicDescription> describe(Admin admin, List<String> names) throws Exception {
        Map<String, TopicDescription> found = new TreeMap<>();
        for (Map.Entry<String, KafkaFuture<TopicDescription>> topic :
                admin.describeTopics(names).topicNameValues().entrySet()) {
            try {
                found.put(topic.getKey(), topic.getValue().get());
            } catch (ExecutionException e) {
                if (!(e.getCause() instanceof UnknownTopicOrPartitionException)) throw e;
            }
        }
        return found;
    }
}
