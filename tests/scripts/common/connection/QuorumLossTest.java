package scripts.common.connection;

import static org.junit.jupiter.api.Assertions.*;

import java.nio.file.*;
import java.time.Instant;
import java.util.*;
import org.junit.jupiter.api.*;
import scripts.CreateTopic;
import scripts.FindController;
import scripts.ProbeCluster;
import scripts.ProbeTest;
import scripts.WatchIsr;
import scripts.lib.cluster.embedded.NodeSpec;
import scripts.lib.cluster.probe.ProbeAnswer;
import scripts.watchisr.WatchTest;
import support.TestCluster;
import support.TestOrder;

/** One loss of the quorum, and what scripts print of it: while two of three nodes are dead, and when they are back. */
@Tag("faults")
@Order(TestOrder.NEEDS_UNUSED_CLUSTER)
public class QuorumLossTest {
    private static final Path EVENTS = TestCluster.HOME.resolve("quorum-loss.jsonl");

    /** The topic that create-topic requests without a quorum. Brokers may create it when they have one again. */
    public static final String NOT_YET_CREATED = "without_quorum";

    private static ProbeTest.State before;
    private static int first, second, survivor;

    @BeforeAll
    static void loseTheQuorum() throws Exception {
        ProbeTest.probeAll();
        TestCluster.createTopic("test_topic", "--if-not-exists");
        before = ProbeTest.State.now();

        first = TestCluster.follower();
        assertEquals(0, TestCluster.killNode("" + first).code());
        TestCluster.Run watch = until(0, "under-replicated", "30s");
        assertTrue(
                watch.out()
                        .lines()
                        .anyMatch(l -> l.contains("URP 8")
                                && l.contains("in-sync replicas 16 of 24")
                                && l.contains(first + " left 8")),
                watch.out());
        assertEquals(16, isr().get("inSync"));

        second = TestCluster.controller();
        survivor = 6 - first - second;
        assertEquals(12, TestCluster.killNode("controller").code(), "not without --force");
        assertEquals(0, TestCluster.killNode("controller", "--force").code());
        assertTrue(until(0, "no-quorum", "30s").out().contains("quorum lost, metadata frozen since "));
    }

    private static TestCluster.Run until(int code, String condition, String timeout) {
        return WatchTest.until(code, condition, timeout, EVENTS);
    }

    private static Map<String, Object> isr() throws Exception {
        TestCluster.Run once = TestCluster.run(WatchIsr::run, "--once", "--json", "--topic", "test_topic");
        return once.events().get(0);
    }

    @Test
    @Order(1)
    void theStandaloneScriptsReportTheLoss() {
        TestCluster.concurrently(
                this::findControllerNamesWhoAnswers,
                this::watchIsrShowsFrozenMetadata,
                this::watchIsrEmitsFrozenMetadata,
                () -> until(15, "in-sync", "2s"),
                this::nothingIsCreated,
                this::theLastNodeIsNotKilled);
    }

    private void findControllerNamesWhoAnswers() throws Exception {
        Map<String, String> home = Map.of("KRAFT_LAB_HOME", TestCluster.HOME.toString());
        TestCluster.Child find = TestCluster.child(home, FindController.class, "--timeout", "4s", "--json");
        assertEquals(11, find.awaitExit(TestCluster.BELOW_DEFAULT_TIMEOUT), find.text());
        String answering = survivor + " at localhost:" + NodeSpec.clientPort(survivor);
        assertTrue(
                find.text()
                        .contains("the quorum is lost. 1 of 3 voters responded (" + answering
                                + "), and a majority needs 1 more"),
                find.text());
        List<String> printed =
                find.text().lines().filter(line -> line.startsWith("{")).toList();
        Map<String, Object> controller = TestCluster.events(printed).get(0);
        assertEquals(
                List.of(-1, List.of(survivor)), List.of(controller.get("controller"), controller.get("answering")));
    }

    private void watchIsrShowsFrozenMetadata() throws Exception {
        TestCluster.Run once = TestCluster.run(WatchIsr::run, "--once", "--topic", "test_topic");
        assertEquals(0, once.code(), once.toString());
        for (String shown : List.of("metadata frozen since", "last known: ", "answers " + survivor)) {
            assertTrue(once.out().contains(shown), shown + " in " + once.out());
        }
    }

    private void watchIsrEmitsFrozenMetadata() throws Exception {
        Map<String, Object> isr = isr();
        assertNotNull(isr.get("frozenSince"), isr.toString());
        assertEquals(List.of(-1, List.of(survivor)), List.of(isr.get("controller"), isr.get("answering")));
    }

    private void nothingIsCreated() {
        TestCluster.Run create = TestCluster.run(CreateTopic::run, NOT_YET_CREATED, "--timeout", "3s");
        assertEquals(11, create.code(), create.toString());
        assertTrue(create.err().contains("hasn't been created, but the request may still take effect"), create.err());
    }

    private void theLastNodeIsNotKilled() throws Exception {
        TestCluster.killNode("" + survivor).exits(12);
        assertTrue(TestCluster.runs(survivor));
    }

    @Test
    @Order(2)
    void findControllerDoesNotCountAnotherKafkaAsAVoter() throws Exception {
        int deadPort = NodeSpec.clientPort(survivor % 3 + 1);
        try (var other = new ReachTest.Planted(ReachTest.Kind.LOST, "nowhere.invalid", deadPort)) {
            String bootstrap = "localhost:" + NodeSpec.clientPort(survivor);

            TestCluster.Run run = TestCluster.run(FindController::run, "-b", bootstrap, "--timeout", "4s", "--json");

            assertEquals(List.of(survivor), run.exits(11).event("controller").get("answering"), run.toString());
        }
    }

    private static String late = "no probe was run";

    @Test
    @Order(3)
    void probeSaysWhatHangs() throws Exception {
        late = ProbeTest.coordinatedBy(survivor, ProbeTest.LONG_AGO);
        String name = ProbeTest.coordinatedBy(survivor, Instant.now());

        TestCluster.concurrently(
                () -> probeWithoutATopic(name),
                this::probeAnExistingTopic,
                this::probeAMissingTopic,
                this::probeWithSideEffects);
    }

    private void probeWithoutATopic(String name) throws Exception {
        ProbeTest.Asked asked = ProbeTest.Asked.probe(name);
        for (String q : List.of("describe cluster", "describe topics"))
            assertEquals(Map.of(ProbeAnswer.NO_NODE, "ok"), asked.of(q), asked.toString());
        for (String q : List.of("metadata quorum", "create topic", "alter config"))
            assertEquals(Map.of(ProbeAnswer.NO_NODE, "hangs"), asked.of(q), asked.toString());
        for (String q : List.of("produce acks=1", "read committed"))
            assertEquals(Map.of(ProbeAnswer.NO_NODE, "not-asked"), asked.of(q), asked.toString());
        assertEquals(
                List.of("ok", "hangs"),
                List.of(
                        asked.of("group coordinator").get(survivor),
                        asked.of("group coordinator").get(second)),
                asked.toString());
        assertTrue(
                asked.of("describe topics", ProbeAnswer.NO_NODE)
                        .detail()
                        .endsWith("of the in-sync ones. Without a controller, this metadata can't be updated."),
                asked.toString());
    }

    private void probeAnExistingTopic() throws Exception {
        ProbeTest.Asked named = ProbeTest.Asked.probe(null, "--topic", ProbeTest.TOPIC);
        assertEquals(Map.of(survivor, "ok", second, "hangs"), named.of("produce acks=1"), named.toString());
        assertEquals(Map.of(survivor, "hangs", second, "hangs"), named.of("produce acks=all"), named.toString());
        assertEquals(Map.of(survivor, "ok", second, "hangs"), named.of("read committed"), named.toString());
        assertTrue(named.of("read committed", survivor).isInvisible(), named.toString());
        assertTrue(named.toString().contains("was acknowledged, but consumers can't see it"), named.toString());
    }

    private void probeAMissingTopic() {
        TestCluster.Run run = TestCluster.run(ProbeCluster::run, "--topic", "not_there");
        assertEquals(11, run.code(), run.toString());
        assertTrue(
                run.out().startsWith("CHECK ")
                        && run.err().startsWith("No active controller was found, and broker " + second),
                run.toString());
    }

    private void probeWithSideEffects() throws Exception {
        ProbeTest.Asked all = ProbeTest.Asked.probe(late, "--all");
        for (String q : List.of("group join", "transaction"))
            assertEquals(Map.of(ProbeAnswer.NO_NODE, "hangs"), all.of(q), all.toString());
    }

    /** What a probe with --all requested does happen now, which shows why the others did not request it. */
    @Test
    @Order(4)
    void itComesBack() throws Exception {
        TestCluster.Run started = TestCluster.startNode("all").exits(0);
        assertEquals(
                Set.of(first, second),
                Set.copyOf(started.out()
                        .lines()
                        .map(l -> Integer.parseInt(l.replaceAll("kafka0(\\d) restored", "$1")))
                        .toList()));
        until(0, "in-sync", "60s");
        Map<String, Object> last = TestCluster.events(Files.readAllLines(EVENTS)).stream()
                .filter(e -> e.get("type").equals("isr"))
                .reduce((a, b) -> b)
                .orElseThrow();
        assertEquals(List.of(24, 24), List.of(last.get("inSync"), last.get("replicas")));

        TestCluster.awaitInSync();
        Set<String> groups = Set.of(late);
        TestCluster.await(
                "the group of --all, and no other",
                () -> ProbeTest.State.now().groups().equals(groups));
        TestCluster.await(
                "the group deleted by a later probe",
                () -> TestCluster.run(ProbeCluster::run).err().contains(late)
                        || ProbeTest.State.now().groups().isEmpty());
        ProbeTest.onlyMarkedRecordsCame(before);
    }
}
