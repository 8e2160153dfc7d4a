package scripts.cluster;

import static org.junit.jupiter.api.Assertions.*;
import static support.TestCluster.cluster;

import java.nio.file.*;
import java.util.*;
import java.util.concurrent.*;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.*;
import scripts.CheckDelivery;
import scripts.CreateTopic;
import scripts.FindController;
import scripts.KillNode;
import scripts.WatchIsr;
import scripts.lib.cluster.leaders.LeaderWatch;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Connection;
import scripts.lib.steps.resilientproducer.SendSummary;
import scripts.lib.steps.resilientproducer.Sender;
import scripts.lib.steps.resilientproducer.TestSenders;
import support.OwnCluster;
import support.TestCluster;

/** Tests a cluster with dedicated controllers: what scripts show of it, and what clients notice of its controllers. */
@Tag("shapes")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("nightly")
class ClusterShapesTest {
    private static final String TOPIC = "shaped";

    private final Path data = TestCluster.HOME.resolve("shaped");
    private final OwnCluster cluster = new OwnCluster(data);
    private final ExecutorService background = Executors.newCachedThreadPool();
    private final List<Map<String, Object>> events = Collections.synchronizedList(new ArrayList<>());
    private Path ledger;
    private Sender producer;
    private Future<SendSummary> producing;

    @BeforeAll
    void dedicated() throws Exception {
        cluster.up("--timeouts", "fast", "--brokers", "3", "--controllers", "3");
        assertEquals(0, cluster.run(CreateTopic::run, TOPIC).code());
    }

    @AfterAll
    void end() {
        background.shutdownNow();
        cluster(data, "down").exits(0);
    }

    private TestCluster.Run killNode(String... args) {
        TestCluster.Run run = TestCluster.run(KillNode::run, TestCluster.with(args, "--data-dir", data.toString()));
        assertEquals(0, run.code(), run.toString());
        return run;
    }

    @BeforeEach
    void produce() throws Exception {
        ledger = TestCluster.HOME.resolve("shaped-" + System.nanoTime() + ".jsonl");
        String[] args = {"--topic", TOPIC, "--rate", "100", "--ledger", ledger.toString()};
        producer = TestSenders.quiet(cluster.withAddress(args));
        producing = background.submit(producer::produce);
        awaitWrites();
    }

    private void awaitWrites() throws Exception {
        long now = System.nanoTime();
        TestCluster.await("the producer's partitions", () -> producer.partitions() == 8);
        for (int p = 0; p < 8; p++) assertTrue(producer.awaitAckAfter(p, now, TestCluster.PATIENCE), "partition " + p);
    }

    /** Ends the producer, and has its ledger checked. Returns the longest gap between acknowledgements, in ms. */
    private long stopProducer() throws Exception {
        awaitWrites();
        producer.stop();
        SendSummary sent = producing.get(1, TimeUnit.MINUTES);
        assertEquals(List.of(sent.sent(), 0L, 0L), List.of(sent.acknowledged(), sent.failed(), sent.indeterminate()));
        cluster.run(CheckDelivery::run, ledger.toString()).exits(0);
        return sent.longestGap().length().toMillis();
    }

    private int controller() {
        return Integer.parseInt(cluster.run(FindController::run).out().strip());
    }

    @Order(1)
    @Test
    void brokersAndControllersAreShownApart() throws Exception {
        String status = cluster(data, "status").exits(0).out();
        String brokerRow = "kafka03 +3 .* " + cluster.clientPort(3) + " .*";
        String controllerRow = "kafka11 +11 .* " + cluster.controllerPort(11) + " .*\\(controller\\).*";
        assertTrue(status.matches("(?s).*" + brokerRow + controllerRow), status);
        String isr = cluster.run(WatchIsr::run, "--once").out();
        assertTrue(isr.contains("dedicated controllers 11,12,13\nbrokers 1,2,3\n"), isr);
        String impact = killNode("controller", "--dry-run").err();
        assertTrue(
                impact.contains("2 of 3 voters remain") && impact.contains(" 0 fall under min ISR and 0 go"), impact);
        assertTrue(controller() > 10);
        stopProducer();
    }

    @Order(2)
    @Test
    void noPartitionNoticesTheDeathOfADedicatedController() throws Exception {
        Cli.Common common =
                Connection.of("watch-leaders", TestCluster.quiet(), events::add, List.of(cluster.withAddress()));
        LeaderWatch leaders = new LeaderWatch(common, common, Set.of(TOPIC), false);
        Future<Boolean> watching = background.submit(leaders::watch);
        TestCluster.await(
                "all leaders",
                () -> TestCluster.ofType(List.copyOf(events), "leader").size() == 8);
        int before = controller();
        killNode("controller");
        TestCluster.await("another controller", () -> {
            List<Map<String, Object>> seen = TestCluster.ofType(List.copyOf(events), "controller");
            int last = (Integer) seen.get(seen.size() - 1).get("controller");
            return last > 0 && last != before;
        });
        stopProducer();
        watching.cancel(true);
        assertEquals(8, TestCluster.ofType(List.copyOf(events), "leader").size(), "no leader has changed");
        killNode("" + before, "--restore", TestCluster.PATIENT);
    }

    @Order(3)
    @Test
    void aVoterIsReplacedUnderAProducer() throws Exception {
        int node = controller();
        String replaced =
                cluster(data, "replace-controller", "" + node).exits(0).out();
        assertTrue(replaced.matches("kafka" + node + " removed as a voter.*\nkafka" + node + " added .*\n"), replaced);
        List<String> members = cluster.run(FindController::run, "--long")
                .out()
                .lines()
                .skip(2)
                .map(line -> line.split(" ")[0])
                .toList();
        assertEquals(members.stream().distinct().toList(), members, "its lost disk is not another node");
        cluster.requireNoProblem();
        assertEquals(
                "kafka14 added as a voter",
                cluster(data, "add-controller").exits(0).out().replaceFirst(" \\(directory ID .*\n", ""));
        cluster.requireNoProblem();
        cluster(data, "remove-controller", "kafka14").exits(0);
        cluster.requireNoProblem();
        stopProducer();
    }

    /** Plants what kill -9 leaves between the old voter's removal and the new one's addition. */
    @Order(4)
    @Test
    void anInterruptedReplacementIsFinishedByTheSameCommand() throws Exception {
        try (Admin admin = cluster.admin()) {
            var voter = admin.describeMetadataQuorum().quorumInfo().get().voters().stream()
                    .filter(each -> each.replicaId() == 13)
                    .findFirst()
                    .orElseThrow();
            admin.removeRaftVoter(13, voter.replicaDirectoryId()).all().get();
        }
        killNode("13", "--force");
        String replaced = cluster(data, "replace-controller", "13").exits(0).out();
        assertTrue(replaced.startsWith("kafka13 added as a voter"), replaced);
        cluster.requireNoProblem();
        stopProducer();
    }

    /** The last one, since it leaves a single voter. */
    @Order(Integer.MAX_VALUE)
    @Test
    void oneVoterTooManyIsNotRemoved() throws Exception {
        killNode("13");
        TestCluster.Run refused = cluster(data, "remove-controller", "12").exits(12);
        assertTrue(refused.err().startsWith("Without kafka12, 1 of 2 voters"), refused.err());
        killNode("13", "--restore", TestCluster.PATIENT);
        cluster(data, "remove-controller", "13").exits(0);
        cluster(data, "remove-controller", "12").exits(0);
        assertEquals(
                "kafka11 is the last voter, so it can't be removed from the quorum.\n",
                cluster(data, "remove-controller", "11").exits(12).err());
        cluster.requireNoProblem();
        stopProducer();
    }

    /** No send may fail and no record may be lost. The gaps depend on the machine, so they are only printed. */
    @Tag("soak") // Repeats the kill ten times.
    @Test
    void tenDeathsOfDedicatedControllersLoseNothing() throws Exception {
        List<Long> gaps = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            if (i > 0) produce();
            int node = controller();
            killNode("controller");
            TestCluster.await("another controller", () -> controller() != node);
            gaps.add(stopProducer());
            killNode("" + node, "--restore", TestCluster.PATIENT);
        }
        Collections.sort(gaps);
        System.out.println("Longest gaps, ms: " + gaps);
    }
}
