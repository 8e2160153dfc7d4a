package scripts.health;

import static org.junit.jupiter.api.Assertions.assertFalse;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import scripts.health.ClusterPlan.Topology;
import support.NodeCertificates;
import support.PlainCluster;
import support.PlainCluster.Port;
import support.TestCluster;

/** Builds the cluster of a plan from plain Kafka nodes. The setup has a listener of its own, which no fault breaks. */
final class SeededCluster {
    static final Port SETUP_PORT = Port.CLIENT;

    private static final String TOPIC = "orders";
    private static final int TWIN_PROCESS = 4;
    private static final int RECORD_BYTES = 1_000;
    private static final int TICKS_PER_SECOND = 20;

    final PlainCluster nodes;
    final Port usersPort;
    final String clusterId = PlainCluster.newId();

    /** The replicas of every partition, including those that a reassignment adds. */
    final Map<TopicPartition, List<Integer>> replicas = new HashMap<>();

    private final ClusterPlan plan;
    private final Path certificates;
    private final ScheduledExecutorService ticker = Executors.newSingleThreadScheduledExecutor();
    private final AtomicInteger sentCount = new AtomicInteger();
    private final Admin admin;
    private final KafkaProducer<byte[], byte[]> producer;

    SeededCluster(ClusterPlan plan, Path directory, Path certificates) {
        this.plan = plan;
        this.certificates = certificates;
        nodes = new PlainCluster(directory);
        usersPort = plan.usesTls() ? Port.TLS : Port.APPS;

        String setup = nodes.addresses(SETUP_PORT, brokers());
        admin = TestCluster.admin(setup);
        producer = new KafkaProducer<>(
                Map.of(
                        "bootstrap.servers",
                        setup,
                        "acks",
                        "1",
                        "max.block.ms",
                        1_000,
                        "delivery.timeout.ms",
                        5_000,
                        "request.timeout.ms",
                        2_000,
                        "reconnect.backoff.max.ms",
                        200),
                new ByteArraySerializer(),
                new ByteArraySerializer());
    }

    int[] brokers() {
        return toArray(plan.topology().brokers());
    }

    void start() throws Exception {
        Topology topology = plan.topology();
        topology.nodes().forEach(node -> configure(node, topology.voters().contains(node)));
        plan.faults().forEach(injection -> injection.fault().configure(this, injection.node()));

        String initialVoters = topology.voters().stream()
                .filter(voter -> topology == Topology.DYNAMIC_QUORUM)
                .map(voter -> nodes.voters(voter) + ":" + PlainCluster.newId())
                .collect(Collectors.joining(","));
        for (int node : topology.nodes()) {
            nodes.format(node, clusterId, initialVoters);
        }
        nodes.start(toArray(topology.nodes()));
        nodes.awaitBrokers(brokers());

        createTopic(TOPIC, plan.assignment());
        var writing = ticker.scheduleAtFixedRate(
                () -> send(plan.recordsPerSecond() / TICKS_PER_SECOND),
                0,
                1_000 / TICKS_PER_SECOND,
                TimeUnit.MILLISECONDS);
        for (ClusterPlan.Injection injection : plan.faults()) {
            injection.fault().inject(this, injection.node());
        }
        assertFalse(writing.isDone(), "The background writes have ended.");
    }

    void delete() throws InterruptedException {
        ticker.shutdownNow();
        producer.close(Duration.ZERO);
        admin.close(Duration.ZERO);
        nodes.killAll();
    }

    private void configure(int node, boolean isVoter) {
        boolean isBroker = plan.topology().brokers().contains(node) || !isVoter;
        List<Port> ports = new ArrayList<>(isBroker ? List.of(usersPort, SETUP_PORT, Port.INTERNAL) : List.of());
        List<String> roles = new ArrayList<>(isBroker ? List.of("broker") : List.of());
        if (isVoter) {
            ports.add(Port.CONTROLLER);
            roles.add("controller");
        }

        int[] voters = toArray(plan.topology().voters());
        String listeners = nodes.listeners(node, ports.toArray(Port[]::new));
        nodes.set(
                node,
                "process.roles=" + String.join(",", roles),
                plan.topology() == Topology.DYNAMIC_QUORUM
                        ? "controller.quorum.bootstrap.servers=" + nodes.addresses(Port.CONTROLLER, voters)
                        : "controller.quorum.voters=" + nodes.voters(voters),
                "listeners=" + listeners,
                "advertised.listeners=" + listeners,
                "replica.high.watermark.checkpoint.interval.ms=1000",
                "ssl.keystore.location=" + keyStore("valid"),
                "ssl.keystore.password=" + NodeCertificates.STORE_PASSWORD);
    }

    Path keyStore(String name) {
        return certificates.resolve(name + ".p12");
    }

    /** Makes a node advertise a port of the given owner for one of its listeners, from its next start. */
    void advertise(int node, Port listener, int owner, Port port) {
        String wrong = nodes.get(node, "advertised.listeners")
                .replace(nodes.listeners(node, listener), listener + "://" + nodes.address(owner, port));
        nodes.set(node, "advertised.listeners=" + wrong);
    }

    void createTopic(String name, List<List<Integer>> assignment) throws Exception {
        Map<Integer, List<Integer>> byNumber = new HashMap<>();
        for (List<Integer> brokers : assignment) {
            replicas.put(new TopicPartition(name, byNumber.size()), brokers);
            byNumber.put(byNumber.size(), brokers);
        }

        var settings = Map.of("min.insync.replicas", String.valueOf(plan.minIsr()));
        admin.createTopics(List.of(new NewTopic(name, byNumber).configs(settings)))
                .all()
                .get();
        TestCluster.await("the logs of " + name, () -> {
            var directories = admin.describeLogDirs(plan.topology().brokers())
                    .allDescriptions()
                    .get();
            return replicas.keySet().stream()
                    .allMatch(partition -> replicas.get(partition).stream()
                            .allMatch(broker -> directories.get(broker).values().stream()
                                    .anyMatch(directory ->
                                            directory.replicaInfos().containsKey(partition))));
        });
    }

    /** The node becomes the preferred leader, and the last replica leaves unless the node was one already. */
    void moveFirstPartitionTo(int node) throws Exception {
        TopicPartition first = new TopicPartition(TOPIC, 0);
        List<Integer> both = Stream.concat(Stream.of(node), replicas.get(first).stream())
                .distinct()
                .toList();
        var target = new NewPartitionReassignment(
                both.subList(0, plan.assignment().get(0).size()));
        admin.alterPartitionReassignments(Map.of(first, Optional.of(target)))
                .all()
                .get();
        replicas.put(first, both);
    }

    void setOnTopic(String name, String value) throws Exception {
        set(new ConfigResource(ConfigResource.Type.TOPIC, TOPIC), name, value);
    }

    void setOnBroker(int broker, String name, String value) throws Exception {
        set(new ConfigResource(ConfigResource.Type.BROKER, String.valueOf(broker)), name, value);
    }

    private void set(ConfigResource resource, String name, String value) throws Exception {
        var change = new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(resource, List.of(change))).all().get();
    }

    void write(int count) {
        send(count);
        producer.flush();
    }

    /** The cluster may be broken, so a failed record is ignored. */
    @SuppressWarnings("FutureReturnValueIgnored")
    private void send(int count) {
        for (int record = 0; record < count; record++) {
            int partition = sentCount.getAndIncrement() % plan.assignment().size();
            producer.send(new ProducerRecord<>(TOPIC, partition, null, new byte[RECORD_BYTES]));
        }
    }

    void awaitControllerOtherThan(int node) throws Exception {
        TestCluster.await("an active controller other than " + node, () -> activeController() != node);
    }

    /** Restarts a node with closed ports for the other voters, except for the active controller. */
    void forgetFollowingVoters(int node) throws Exception {
        nodes.stop(node);
        awaitControllerOtherThan(node);

        int controller = activeController();
        String setting = plan.topology() == Topology.DYNAMIC_QUORUM
                ? "controller.quorum.bootstrap.servers"
                : "controller.quorum.voters";
        String addresses = nodes.get(node, setting);
        for (int voter : plan.topology().voters()) {
            if (voter != controller && voter != node) {
                addresses = addresses.replace(nodes.address(voter, Port.CONTROLLER), nodes.address(voter, Port.UNUSED));
            }
        }
        nodes.set(node, setting + "=" + addresses);
        nodes.start(node);
        nodes.awaitBrokers(node);
    }

    void awaitOfflineDirectory(int node) throws Exception {
        TestCluster.await(
                "the offline directory of broker " + node,
                () -> admin.describeLogDirs(List.of(node)).allDescriptions().get().get(node).values().stream()
                        .anyMatch(directory -> directory.error() != null));
    }

    /** A second broker with the active controller's ID exits at once, which leaves the cluster sound. */
    void startTwinOf(int node) throws Exception {
        configure(TWIN_PROCESS, false);
        nodes.set(TWIN_PROCESS, "node.id=" + node);
        if (!nodes.isRunning(TWIN_PROCESS)) {
            nodes.deleteLogDirectory(TWIN_PROCESS);
            nodes.format(TWIN_PROCESS, clusterId, "");
            nodes.start(TWIN_PROCESS);
        }

        TestCluster.await(
                "the second process of node " + node,
                () -> !nodes.isRunning(TWIN_PROCESS)
                        || !admin.describeMetadataQuorum()
                                .quorumInfo()
                                .get()
                                .observers()
                                .isEmpty());
    }

    /** Starts a cluster of one node on the ports of this node. */
    void startAlone(int node) throws Exception {
        String listeners = nodes.listeners(node, usersPort, Port.INTERNAL, Port.CONTROLLER);
        nodes.set(
                node,
                "process.roles=broker,controller",
                "listeners=" + listeners,
                "advertised.listeners=" + listeners,
                "controller.quorum.bootstrap.servers=",
                "controller.quorum.voters=" + nodes.voters(node));
        nodes.format(node, PlainCluster.newId(), "");
        nodes.start(node);
        nodes.awaitBrokers(node);
    }

    private int activeController() throws Exception {
        return admin.describeMetadataQuorum().quorumInfo().get().leaderId();
    }

    private static int[] toArray(List<Integer> ids) {
        return ids.stream().mapToInt(Integer::intValue).toArray();
    }
}
