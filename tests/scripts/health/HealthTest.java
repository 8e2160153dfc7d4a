package scripts.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.RetriableException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import scripts.Cluster;
import scripts.CreateTopic;
import scripts.Health;
import scripts.KillNode;
import scripts.WatchIsr;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Connection;
import scripts.lib.core.kafka.ClusterNodes;
import support.Inconclusive;
import support.LagWatch;
import support.OwnCluster;
import support.Repository;
import support.SoundCluster;
import support.TestCluster;

/**
 * Injects faults into a cluster with dedicated controllers and SASL authentication, and compares the first line that
 * health prints with the samples in docs/guides/health.md and in this class. The tests share the cluster and depend on
 * their order.
 */
@Tag("shapes")
@Tag("nightly")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class HealthTest {
    private static final Path DOCUMENTATION = Repository.ROOT.resolve("docs/guides/health.md");
    private static final List<Integer> NODES = List.of(1, 2, 3, 11, 12, 13);
    private static final String ADDRESS_REGEX = "[\\w.]+:\\d+";

    /** These rows continue the guide's table. Each has the fault, the first line of output and the exit code. */
    private static final String FURTHER_SAMPLES = """
        | None | The cluster is healthy. It has 7 partitions in 2 topics on 3 brokers. The quorum has 3 voters and can \
        survive 1 voter failure. | 0 |
        | A voter is down | Voter 13 is dead, so the quorum can't survive another voter failure. | 15 |
        | A voter is paused | Voter 13 does not follow the active controller, so the quorum can't survive another \
        voter failure. | 15 |
        | Two brokers are down | 6 partitions are under min ISR, so writes with acks=all fail. Brokers 1, 2 are dead. \
        | 15 |
        | A broker has lost one of its disks | Broker 2 has an offline log directory. 6 partitions are at min ISR. | \
        15 |
        | `advertised.listeners` is wrong | Broker 2 advertises an address that cannot be reached from here. | 15 |
        | A partition's only replica is down | 1 partition has no leader. Broker 3 is dead. 6 partitions are at min \
        ISR. | 15 |
        | The user lacks permissions | No problem was found in 7 partitions in 2 topics. Not checked: the quorum, the \
        disks and any hidden topics (the principal needs DESCRIBE on the cluster); the settings for consumer groups \
        and transactions (the principal needs DESCRIBE_CONFIGS on the cluster). | 14 |
        """;

    private final Path dataDir = TestCluster.HOME.resolve("healthy");
    private final OwnCluster cluster = new OwnCluster(dataDir);
    private final Path broker2Config = dataDir.resolve("kafka02/server.properties");

    /** These nodes have a fault at the moment. */
    private Set<Integer> absent = Set.of();

    @BeforeAll
    void startCluster() throws Exception {
        cluster.up("--timeouts=fast", "--brokers=3", "--controllers=3", "--security=sasl");

        assertSucceeds(CreateTopic::run, asUser("client", "orders", "--partitions=6"));
        Cli.Common common = Connection.of("health", TestCluster.quiet(), event -> {}, List.of(asUser("client")));
        try (Admin admin = common.admin()) {
            admin.createTopics(List.of(new NewTopic("audit", Map.of(0, List.of(3)))))
                    .all()
                    .get();
        }
    }

    @AfterAll
    void stopCluster() {
        TestCluster.run(Cluster::run, "down", "--data-dir=" + dataDir);
    }

    private static TestCluster.Run assertSucceeds(TestCluster.Script script, String... args) {
        TestCluster.Run run = TestCluster.run(script, args);
        assertEquals(Cli.OK, run.code(), run.toString());
        return run;
    }

    /** Adds the options that connect as the given user, using that user's properties from the data directory. */
    private String[] asUser(String user, String... args) {
        String config = dataDir.resolve(user + ".properties").toString();
        return TestCluster.with(args, "-b", cluster.bootstrap(), "--command-config", config);
    }

    /** Kafka needs seconds to notice a fault, and health must not call the cluster healthy meanwhile. */
    private void kill(String... args) {
        assertSucceeds(KillNode::run, TestCluster.with(args, "--force", "--data-dir=" + dataDir));
        TestCluster.Run run = TestCluster.run(Health::run, asUser("client"));
        assertNotEquals(Cli.OK, run.code(), run.toString());
    }

    /** Waits until Kafka's own admin client shows that exactly these nodes have left the ISRs or the quorum. */
    private void awaitWithout(Integer... nodes) throws Exception {
        absent = Set.of(nodes);
        Cli.Common common = Connection.of("health", TestCluster.quiet(), event -> {}, List.of(asUser("client")));
        try (Admin admin = common.admin()) {
            TestCluster.await("a cluster without the nodes " + absent, () -> {
                try {
                    return areIsrsWithout(admin, absent) && isQuorumWithout(admin, absent);
                } catch (ExecutionException e) {
                    assertInstanceOf(RetriableException.class, e.getCause());
                    return false;
                }
            });
        }
    }

    private static boolean areIsrsWithout(Admin admin, Set<Integer> absent) throws Exception {
        return admin.describeTopics(List.of("orders", "audit")).allTopicNames().get().values().stream()
                .flatMap(topic -> topic.partitions().stream())
                .allMatch(partition -> {
                    Set<Integer> expected = new TreeSet<>(ClusterNodes.ids(partition.replicas()));
                    expected.removeAll(absent);
                    return expected.isEmpty()
                            ? partition.leader() == null
                            : partition.leader() != null
                                    && expected.equals(Set.copyOf(ClusterNodes.ids(partition.isr())));
                });
    }

    private static boolean isQuorumWithout(Admin admin, Set<Integer> absent) throws Exception {
        QuorumInfo quorum = admin.describeMetadataQuorum().quorumInfo().get();
        List<Integer> lagging = LagWatch.laggingVoters(quorum);
        return quorum.voters().stream()
                .map(QuorumInfo.ReplicaState::replicaId)
                .allMatch(voter -> lagging.contains(voter) == absent.contains(voter));
    }

    private void restore(String... nodes) {
        assertSucceeds(
                KillNode::run, TestCluster.with(nodes, "--restore", TestCluster.PATIENT, "--data-dir=" + dataDir));
    }

    /** Runs health, and compares its first line and its exit code with the sample for the fault. */
    private TestCluster.Run assertOutput(String fault, String user, String... options) throws Exception {
        String[] row = Stream.concat(Files.readAllLines(DOCUMENTATION).stream(), FURTHER_SAMPLES.lines())
                .filter(line -> line.startsWith("| " + fault))
                .map(line -> line.split(" *\\| *"))
                .findFirst()
                .orElseThrow();
        String expectedLine = row[2];
        String expectedExitCode = row[3];
        String expected = expectedExitCode + " " + expectedLine.replaceAll(ADDRESS_REGEX, "HOST:PORT");

        var client = new SoundCluster(cluster.bootstrap(), Optional.of(dataDir.resolve("client.properties")));
        return Inconclusive.ask(fault, () -> {
            try (LagWatch watch = new LagWatch(client.clientProperties())) {
                TestCluster.Run run = TestCluster.run(Health::run, asUser(user, options));
                String firstLine = run.out().lines().findFirst().orElse("");
                String actual = run.code() + " " + firstLine.replaceAll(ADDRESS_REGEX, "HOST:PORT");

                boolean hasSoundNodeLagged =
                        NODES.stream().anyMatch(node -> !absent.contains(node) && watch.hasLagged(node));
                Inconclusive.throwIf(
                        !actual.equals(expected) && run.code() != Cli.OK && hasSoundNodeLagged,
                        "a node without a fault fell behind");
                assertEquals(expected, actual, run.toString());
                return run;
            }
        });
    }

    @Test
    @Order(1)
    void reportsHealthyClusterOnlyWithFullPermissions() throws Exception {
        awaitWithout();
        assertEquals(1, assertOutput("None", "client").out().lines().count());
        assertOutput("The user lacks permissions", "consumer");
    }

    @Test
    @Order(2)
    void reportsDeadAndPausedVoters() throws Exception {
        kill("13");
        awaitWithout(13);
        assertOutput("A voter is down", "client");
        assertEquals(
                Cli.REFUSED,
                TestCluster.run(Health::run, asUser("client", "--restart=12")).code());

        String watchOutput =
                TestCluster.run(WatchIsr::run, asUser("client", "--once")).out();
        assertTrue(watchOutput.contains("ports: answers 1,2,3,11,12, refuses 13\n"), watchOutput);
        restore("13");

        kill("13", "--mode=pause");
        awaitWithout(13);
        assertOutput("A voter is paused", "client");
        restore("13");
    }

    @Test
    @Order(3)
    void reportsDeadBrokersAndUnsafeRestart() throws Exception {
        kill("2", "--mode=stop");
        awaitWithout(2);
        String output = assertOutput("One broker is down", "client").out();
        assertTrue(output.contains("start node 2") && output.endsWith("\n1 partition is healthy.\n"), output);

        assertOutput("You pass `--restart 1` while broker 2 is down", "client", "--restart=1");

        TestCluster.Run run = TestCluster.run(Health::run, asUser("client", "--json"));
        Map<String, Object> event = run.events().get(0);
        assertEquals(6, ((List<?>) event.get("partitionFaults")).size(), run.toString());

        kill("1");
        awaitWithout(1, 2);
        assertOutput("Two brokers are down", "client");
    }

    /** The broker's partitions are on a second log directory. The broker notices its removal within seconds. */
    @Test
    @Order(4)
    void reportsOfflineLogDirectory() throws Exception {
        Path disk = addLogDir();
        restore("1", "2");
        awaitWithout();
        assertOutput("None", "client");

        Path movedDisk = Files.move(disk, dataDir.resolve("gone"));
        awaitWithout(2);
        String output =
                assertOutput("A broker has lost one of its disks", "client").out();
        assertTrue(output.contains(disk + "  see to the disk, then restart node 2"), output);

        kill("2", "--mode=stop");
        Files.move(movedDisk, disk);
    }

    /** Gives the stopped broker 2 a second log directory, and moves its partitions of the orders topic there. */
    private Path addLogDir() throws IOException {
        Path firstLogDir = dataDir.resolve("kafka02/data");
        Path secondLogDir = Files.createDirectories(dataDir.resolve("second"));
        String metaProperties = Files.readString(firstLogDir.resolve("meta.properties"));
        String withNewDirectoryId = metaProperties.replaceFirst("directory.id=.*", "directory.id=" + Uuid.randomUuid());
        Files.writeString(secondLogDir.resolve("meta.properties"), withNewDirectoryId);

        try (Stream<Path> files = Files.list(firstLogDir)) {
            List<Path> partitions = files.filter(
                            file -> file.getFileName().toString().startsWith("orders-"))
                    .toList();
            for (Path partition : partitions) {
                Files.move(partition, secondLogDir.resolve(partition.getFileName()));
            }
        }

        editBroker2Config("(?m)^log.dirs=.*", "$0," + secondLogDir);
        return secondLogDir;
    }

    private void editBroker2Config(String pattern, String replacement) throws IOException {
        Files.writeString(broker2Config, Files.readString(broker2Config).replaceFirst(pattern, replacement));
    }

    @Test
    @Order(5)
    void distinguishesWrongAdvertisedAddressFromDeadBroker() throws Exception {
        editBroker2Config("(?m)^(advertised.listeners=.*):\\d+$", "$1:1");
        restore("2", "--no-wait");
        awaitWithout();
        assertOutput("`advertised.listeners` is wrong", "client");

        kill("2", "--mode=stop");
        editBroker2Config("(?m)^(advertised.listeners=.*):1$", "$1:" + cluster.clientPort(2));
        restore("2");
    }

    @Test
    @Order(6)
    void reportsLeaderlessPartitionAsMostSevere() throws Exception {
        kill("3");
        awaitWithout(3);
        String output =
                assertOutput("A partition's only replica is down", "client").out();
        assertTrue(output.contains("\naudit   0 "), output);

        restore("3");
        awaitWithout();
        assertOutput("None", "client");
    }

    @Test
    @Order(7)
    void namesControllersToStartWhenQuorumIsLost() throws Exception {
        kill("12", "13");
        absent = Set.of(12, 13);
        assertOutput("Two of three voters are down", "client");
        assertEquals(
                Cli.REFUSED,
                TestCluster.run(Health::run, asUser("client", "--restart=1")).code());
    }
}
