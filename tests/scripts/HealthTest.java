package scripts;

import static org.junit.jupiter.api.Assertions.*;

import java.io.IOException;
import java.nio.file.*;
import java.util.*;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.*;
import scripts.lib.cluster.embedded.NodeSpec;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Connection;
import support.Repository;
import support.TestCluster;

/**
 * Breaks a cluster with dedicated controllers and logins in ten ways, and compares what health prints first with the
 * table in docs/your-cluster.md.
 */
@Tag("shapes")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class HealthTest {
    private static final Path PAGE = Repository.ROOT.resolve("docs/your-cluster.md");
    private static final String ADDRESS = "[\\w.]+:\\d+";

    private final Path data = TestCluster.HOME.resolve("healthy");
    private final Path settings = data.resolve("kafka02/server.properties");

    @BeforeAll
    void start() throws Exception {
        TestCluster.down();
        assertSucceeds(
                Cluster::run,
                "up",
                "--timeouts=fast",
                "--brokers=3",
                "--controllers=3",
                "--security=sasl",
                "--data-dir=" + data);
        assertSucceeds(CreateTopic::run, as("client", "orders", "--partitions=6"));
        Cli.Common common = Connection.of("health", TestCluster.quiet(), event -> {}, List.of(as("client")));
        try (Admin admin = common.admin()) {
            admin.createTopics(List.of(new NewTopic("audit", Map.of(0, List.of(3)))))
                    .all()
                    .get();
        }
    }

    @AfterAll
    void end() {
        TestCluster.run(Cluster::run, "down", "--data-dir=" + data);
    }

    private static TestCluster.Run assertSucceeds(TestCluster.Script script, String... args) {
        TestCluster.Run run = TestCluster.run(script, args);
        assertEquals(0, run.code(), run.toString());
        return run;
    }

    /** Returns the arguments of a script that a user runs, whose client properties are in the data directory. */
    private String[] as(String user, String... args) {
        String config = data.resolve(user + ".properties").toString();
        return TestCluster.with(args, "-b", Cli.Common.LAB_NODES, "--command-config", config);
    }

    private void kill(String... args) {
        assertSucceeds(KillNode::run, TestCluster.with(args, "--force", "--data-dir=" + data));
    }

    private void startAgain(String... nodes) {
        assertSucceeds(KillNode::run, TestCluster.with(nodes, "--restore", TestCluster.PATIENT, "--data-dir=" + data));
    }

    /** Waits until health prints the first line that the table has for a fault, and ends with its exit code. */
    private TestCluster.Run assertFirstLine(String fault, String user, String... options) throws Exception {
        String[] row = Files.readAllLines(PAGE).stream()
                .filter(line -> line.startsWith("| " + fault))
                .map(line -> line.split(" *\\| *"))
                .findFirst()
                .orElseThrow();
        String expected = row[3] + " " + row[2].replaceAll(ADDRESS, "HOST:PORT");
        AtomicReference<TestCluster.Run> last = new AtomicReference<>();
        try {
            TestCluster.await(fault, () -> {
                last.set(TestCluster.run(Health::run, as(user, options)));
                String first = last.get().out().lines().findFirst().orElse("");
                return expected.equals(last.get().code() + " " + first.replaceAll(ADDRESS, "HOST:PORT"));
            });
        } catch (AssertionError e) {
            fail("expected: " + expected + "\nbut was: " + last, e);
        }
        return last.get();
    }

    @Test
    @Order(1)
    void allIsWellIsSaidToWhoMaySeeAll() throws Exception {
        assertEquals(1, assertFirstLine("nothing", "client").out().lines().count());
        assertFirstLine("permissions", "consumer");
    }

    @Test
    @Order(2)
    void aDeadVoterIsNamed() throws Exception {
        kill("13");
        assertFirstLine("a voter", "client");
        assertEquals(
                12, TestCluster.run(Health::run, as("client", "--restart=12")).code());
        String ports = TestCluster.run(WatchIsr::run, as("client", "--once")).out();
        assertTrue(ports.contains("ports: answers 1,2,3,11,12, refuses 13\n"), ports);
        startAgain("13");
        kill("13", "--mode=pause");
        assertFirstLine("a frozen voter", "client");
        startAgain("13");
    }

    @Test
    @Order(3)
    void aDeadBrokerIsNamedAndWhatMayNotFollowIt() throws Exception {
        kill("2", "--mode=stop");
        String screen = assertFirstLine("a broker", "client").out();
        assertTrue(screen.contains("start node 2") && screen.endsWith("\n1 partition is healthy.\n"), screen);
        assertFirstLine("a rolling restart", "client", "--restart=1");
        TestCluster.Run run = TestCluster.run(Health::run, as("client", "--json"));
        Map<String, Object> event = run.events().get(0);
        assertEquals(6, ((List<?>) event.get("partitionFaults")).size(), run.toString());
        kill("1");
        assertFirstLine("two brokers", "client");
    }

    /** The broker has its partitions on a second disk, of which it notices within seconds that it is gone. */
    @Test
    @Order(4)
    void aDiskThatFailsIsNamed() throws Exception {
        Path disk = addDisk();
        startAgain("1", "2");
        assertFirstLine("nothing", "client");
        Path gone = Files.move(disk, data.resolve("gone"));
        String screen = assertFirstLine("a disk of several", "client").out();
        assertTrue(screen.contains(disk + "  see to the disk, then restart node 2"), screen);
        kill("2", "--mode=stop");
        Files.move(gone, disk);
    }

    private Path addDisk() throws IOException {
        Path first = data.resolve("kafka02/data");
        Path second = Files.createDirectories(data.resolve("second"));
        String identity = Files.readString(first.resolve("meta.properties"));
        String other = identity.replaceFirst("directory.id=.*", "directory.id=" + Uuid.randomUuid());
        Files.writeString(second.resolve("meta.properties"), other);
        try (Stream<Path> files = Files.list(first)) {
            for (Path file : files.filter(each -> each.getFileName().toString().startsWith("orders-"))
                    .toList()) {
                Files.move(file, second.resolve(file.getFileName()));
            }
        }
        edit("(?m)^log.dirs=.*", "$0," + second);
        return second;
    }

    private void edit(String pattern, String replacement) throws IOException {
        Files.writeString(settings, Files.readString(settings).replaceFirst(pattern, replacement));
    }

    @Test
    @Order(5)
    void aWrongAddressIsToldFromADeadBroker() throws Exception {
        edit("(?m)^(advertised.listeners=.*):\\d+$", "$1:1");
        startAgain("2", "--no-wait");
        assertFirstLine("`advertised.listeners`", "client");
        kill("2", "--mode=stop");
        edit("(?m)^(advertised.listeners=.*):1$", "$1:" + NodeSpec.clientPort(2));
        startAgain("2");
    }

    @Test
    @Order(6)
    void aPartitionWithoutALeaderIsTheWorst() throws Exception {
        kill("3");
        String screen = assertFirstLine("the only replica", "client").out();
        assertTrue(screen.contains("\naudit   0 "), screen);
        startAgain("3");
        assertFirstLine("nothing", "client");
    }

    @Test
    @Order(7)
    void aLostQuorumSaysWhichControllersToStart() throws Exception {
        kill("12", "13");
        assertFirstLine("two of three voters", "client");
        assertEquals(
                12, TestCluster.run(Health::run, as("client", "--restart=1")).code());
    }
}
