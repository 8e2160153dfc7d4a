package scripts.killnode;

import static org.junit.jupiter.api.Assertions.*;

import java.io.*;
import java.nio.charset.StandardCharsets;
import java.nio.file.*;
import java.time.*;
import java.time.temporal.ChronoUnit;
import java.util.*;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.*;
import org.junit.jupiter.api.*;
import scripts.CheckReplicas;
import scripts.KillNode;
import scripts.PerfTest;
import scripts.lib.cluster.embedded.LocalNode;
import scripts.lib.cluster.embedded.NodeFileTest;
import scripts.lib.cluster.embedded.NodeLog;
import scripts.lib.cluster.embedded.NodeSpec;
import support.Ports;
import support.TestCluster;
import support.TestEngine;

/** Runs kill-node and start-node on containers: each mode has its effect as Kafka and as the engine report it. */
@Tag("docker")
@Tag("nightly")
class DockerFaultsTest {
    private static final Duration ENGINE_CLOCK_SKEW = Duration.ofMillis(500);
    private static final String TOPIC = "docker-faults";
    private static final String NETWORKS =
            "{{range $n, $c := .NetworkSettings.Networks}}{{$n}}:{{join $c.Aliases \",\"}} {{end}}";

    @BeforeEach
    void healthy() throws Exception {
        TestEngine.up();
        TestCluster.createTopic(TOPIC, "--partitions", "3", "--if-not-exists");
    }

    private static TestCluster.Run killNode(String... args) {
        return TestCluster.run(KillNode::run, TestCluster.with(args, "--runtime", "docker"));
    }

    private static TestCluster.Run startNode(int id) {
        return TestCluster.run(KillNode::run, "" + id, "--restore", TestCluster.PATIENT, "--runtime", "docker");
    }

    /** Returns the output of a kill-node that chooses its runtime itself. --data-dir would rule out Docker. */
    private static String killNodeWithHome(Path home, String... args) throws Exception {
        TestCluster.Child child = TestCluster.child(Map.of("KRAFT_LAB_HOME", home.toString()), KillNode.class, args);
        assertEquals(0, child.awaitExit(), child.text());
        return child.text();
    }

    private static String state(int id) {
        return TestEngine.inspect(NodeSpec.name(id), "{{.State.Status}}");
    }

    private static boolean answers(int id) {
        return Ports.answers("localhost", NodeSpec.clientPort(id), 1000);
    }

    private static boolean inEveryIsr(int id) throws Exception {
        try (Admin admin = TestCluster.admin()) {
            return admin.describeTopics(List.of(TOPIC)).allTopicNames().get().get(TOPIC).partitions().stream()
                    .allMatch(p -> p.isr().stream().anyMatch(n -> n.id() == id));
        }
    }

    private static boolean inNoIsr(int id) throws Exception {
        try (Admin admin = TestCluster.admin()) {
            return admin.describeTopics(List.of(TOPIC)).allTopicNames().get().get(TOPIC).partitions().stream()
                    .noneMatch(p -> p.isr().stream().anyMatch(n -> n.id() == id));
        }
    }

    private static void comesBack(int id) throws Exception {
        TestCluster.Run started = startNode(id).exits(0);
        assertEquals(NodeSpec.name(id) + " restored\n", started.out());
        assertEquals("running", state(id));
        assertTrue(answers(id), "its port");
        TestCluster.await("node " + id + " in every ISR", () -> inEveryIsr(id));
    }

    private static void isInTheNetwork(int id) {
        String networks = TestEngine.inspect(NodeSpec.name(id), NETWORKS);
        boolean alias = networks.startsWith("kraft-lab_default:") && networks.contains(NodeSpec.name(id));
        assertTrue(alias, "the others find it by its alias: " + networks);
    }

    @Test
    @Order(1)
    void theRunningContainersAreFoundByThemselves() throws Exception {
        Path none = TestCluster.HOME.resolve("none");
        String output = killNodeWithHome(none, "controller", "--dry-run");
        assertTrue(
                output.startsWith("Runtime: docker\nWould kill node " + TestCluster.controller() + " ("
                        + NodeSpec.name(TestCluster.controller()) + "), the active controller."),
                output);

        TestCluster.run(KillNode::run, "controller", "--dry-run", "--data-dir", none.toString())
                .exits(10);
        TestCluster.Run embedded = TestCluster.run(
                KillNode::run,
                "1",
                "--dry-run",
                "--runtime",
                "embedded",
                "--data-dir",
                TestCluster.HOME.resolve("none").toString());
        assertEquals(10, embedded.code(), embedded.toString());
    }

    /** The dead node's replicas are read as well, on the disk of its container. */
    private static void assertReplicasAreTheSame() throws Exception {
        Path empty = Files.createTempDirectory(TestCluster.HOME, "elsewhere");
        String elsewhere = empty.toString();
        TestCluster.Run run = TestCluster.run(CheckReplicas::run, "--topic", TOPIC, "--data-dir", elsewhere, "--json");
        assertEquals(0, run.code(), run.toString());
        Map<String, Object> verdict = run.events().get(0);
        assertEquals(List.of(9, 9), List.of(verdict.get("replicas"), verdict.get("same")), verdict.toString());
        assertTrue(((Number) verdict.get("bytes")).longValue() > 3 * 300 * 100, verdict.toString());
    }

    /** Returns what --explain says of a container's log. */
    private static String explained(int id) throws IOException {
        String log = TestEngine.docker("logs", NodeSpec.name(id)).out();
        StringWriter said = new StringWriter();
        NodeLog.explain(new ByteArrayInputStream(log.getBytes(StandardCharsets.UTF_8)), 1000, new PrintWriter(said));
        return said.toString();
    }

    /** Returns the last two lines that a controller's log has on a broker. */
    private static String lastOf(int id, int controller) throws IOException {
        List<String> lines = explained(controller)
                .lines()
                .filter(line -> line.contains("roker " + id + " "))
                .toList();
        return String.join("\n", lines.subList(Math.max(0, lines.size() - 2), lines.size()));
    }

    /** The image has elections, leaders and ISRs in files of their own, unless the compose file asks for them. */
    private static void assertLogExplains(int controller) throws IOException {
        String said = explained(controller);
        for (String what : List.of(
                "Node " + controller + " became the active controller",
                "became the leader of " + TOPIC,
                "The in-sync replicas of " + TOPIC)) {
            assertTrue(said.contains(what), what + " is not in: " + said);
        }
    }

    @Test
    @Order(2)
    void killIsTimedByTheEngine() throws Exception {
        String load = "--topic " + TOPIC + " --num-records 300 --record-size 100 --throughput -1";
        TestCluster.run(PerfTest::run, load.split(" ")).exits(0);
        int id = killedController();
        TestCluster.await("node " + id + " out of every ISR", () -> inNoIsr(id));
        assertLogExplains(TestCluster.controller());
        assertReplicasAreTheSame();
        TestCluster.Run again = killNode("" + id).exits(1);
        assertTrue(again.err().contains(NodeSpec.name(id) + " is already down"), again.err());
        assertEquals(12, killNode("" + (id % 3 + 1)).code(), "the quorum would be lost");
        comesBack(id);
    }

    /** Kills the controller, checks the event's time against the engine's, and returns the node's id. */
    private static int killedController() throws Exception {
        int id = TestCluster.controller();
        Instant before = Instant.now().truncatedTo(ChronoUnit.MILLIS);
        TestCluster.Run run = killNode("controller", "--json").exits(0);
        Map<String, Object> fault = run.events().get(0);
        assertEquals(
                List.of("fault", id, "kill", "docker"),
                List.of(fault.get("type"), fault.get("node"), fault.get("mode"), fault.get("runtime")));
        assertEquals("exited 137", TestEngine.inspect(NodeSpec.name(id), "{{.State.Status}} {{.State.ExitCode}}"));
        Instant at = Instant.parse((String) fault.get("at")),
                finished = Instant.parse(TestEngine.inspect(NodeSpec.name(id), "{{.State.FinishedAt}}"));

        // The event has the engine's time. If the engine hadn't recorded the exit yet, it has the time of the request.
        assertFalse(at.isBefore(before), at + " is before the command started at " + before);
        assertFalse(at.isAfter(finished.plus(ENGINE_CLOCK_SKEW)), at + " is after the container's exit at " + finished);
        return id;
    }

    @Test
    @Order(3)
    void stopLetsTheNodeShutDownInOrder() throws Exception {
        int controller = TestCluster.controller();
        int id = controller % 3 + 1;
        assertEquals(
                NodeSpec.name(id) + " stopped\n",
                killNode("" + id, "--mode", "stop").out());
        assertEquals("exited 143", TestEngine.inspect(NodeSpec.name(id), "{{.State.Status}} {{.State.ExitCode}}"));
        // In the controller's log: at SIGTERM, log4j stops as well, and the node's own may lack its end. A node that
        // only vanished is fenced when its session has timed out.
        String left = "(?s).*Broker " + id + " (was fenced|began its controlled shutdown)\\.";
        TestCluster.await("it has left", () -> lastOf(id, controller).matches(left));
        assertFalse(lastOf(id, controller).contains("timed out"), explained(controller));
        comesBack(id);
    }

    @Test
    @Order(4)
    void aPausedNodeLeavesTheIsrAndComesBack() throws Exception {
        int id = TestCluster.follower();
        assertEquals(
                NodeSpec.name(id) + " paused\n",
                killNode("" + id, "--mode", "pause").out());
        assertEquals("paused", state(id));
        TestCluster.await("node " + id + " out of every ISR", () -> inNoIsr(id));
        TestCluster.Run again = killNode("" + id, "--mode", "pause").exits(1);
        assertTrue(
                again.err()
                        .contains("is already paused. To restore it, run './jbang start-node --runtime docker " + id),
                again.err());
        comesBack(id);
    }

    @Test
    @Order(5)
    void aDisconnectedNodeLeavesTheIsrAndItsPortComesBack() throws Exception {
        int id = TestCluster.follower();
        String name = NodeSpec.name(id);
        assertEquals(
                name + " disconnected\n",
                killNode("" + id, "--mode", "disconnect").out());
        assertEquals("running", TestEngine.inspect(name, "{{.State.Status}} " + NETWORKS), "and in no network");
        assertFalse(LocalNode.isOpen(NodeSpec.clientPort(id)), "its port goes with the network");
        TestCluster.await("node " + id + " out of every ISR", () -> inNoIsr(id));
        TestCluster.Run again = killNode("" + id, "--mode", "disconnect").exits(1);
        assertTrue(again.err().contains("is already disconnected"), again.err());
        comesBack(id);
        isInTheNetwork(id);
    }

    @Test
    @Order(6)
    void aFaultForAWhileIsUndoneOnCtrlCToo() throws Exception {
        isUndoneOnCtrlC("disconnect");
    }

    private static void isUndoneOnCtrlC(String mode) throws Exception {
        int id = TestCluster.follower();
        String name = NodeSpec.name(id), state = "{{.State.Status}} {{gt (len .NetworkSettings.Networks) 0}}";
        TestCluster.Child child =
                TestCluster.child(KillNode.class, "" + id, "--for", "60s", "--mode", mode, "--runtime", "docker");
        TestCluster.await(
                "the " + mode,
                () -> !child.process().isAlive() || child.text().contains("The fault will be undone in"));
        assertNotEquals("running true", TestEngine.inspect(name, state));
        assertEquals(130, child.interrupt(), child.text());
        assertTrue(child.text().contains("Restored node " + id + " (" + name + ")."), child.text());
        assertEquals("running true", TestEngine.inspect(name, state));
        TestCluster.await("it answers", () -> answers(id));
        TestCluster.awaitInSync();
    }

    @Test
    @Order(7)
    void anInterruptedStopIsUndoneToo() throws Exception {
        int id = TestCluster.controller();
        String since = "" + Instant.now().getEpochSecond(),
                before = TestEngine.inspect(NodeSpec.name(id), "{{.State.StartedAt}}");
        TestCluster.Child child =
                TestCluster.child(KillNode.class, "" + id, "--mode", "stop", "--for", "60s", "--runtime", "docker");
        TestCluster.await(
                "it is being stopped",
                () -> !child.process().isAlive()
                        || !TestEngine.docker(
                                        "events",
                                        "--since",
                                        since,
                                        "--until",
                                        "" + (Instant.now().getEpochSecond() + 1),
                                        "--filter",
                                        "event=kill",
                                        "--filter",
                                        "container=" + NodeSpec.name(id))
                                .out()
                                .isBlank());
        assertEquals(130, child.interrupt(), child.text());
        assertTrue(child.text().contains("Restored node " + id + " (" + NodeSpec.name(id) + ")."), child.text());
        TestCluster.await("it answers", () -> answers(id));
        assertEquals("running", state(id));
        assertNotEquals(
                before,
                TestEngine.inspect(NodeSpec.name(id), "{{.State.StartedAt}}"),
                "it was stopped, and started again");
    }

    /**
     * Files of an embedded cluster that was shut down do not select the embedded runtime; files of one with a broken
     * node do. Nodes that were paused or disconnected can be killed, and start again after both.
     */
    @Test
    @Order(8)
    void ofTwoDeadClustersTheOneThatWasBrokenIsMeant() throws Exception {
        Path home = TestCluster.HOME.resolve("leftover");
        Path file = Files.createDirectories(home.resolve("cluster/kafka01")).resolve("node.json");
        Map<String, Object> json = new LinkedHashMap<>(Map.of(
                "id",
                1,
                "name",
                "kafka01",
                "port",
                NodeSpec.clientPort(1),
                "pid",
                ProcessHandle.current().pid(),
                "started",
                "2024-01-01T00:00:00Z"));
        assertEquals("kafka01 paused\n", killNode("1", "--mode", "pause").out());
        assertEquals(
                "kafka02 disconnected\n",
                killNode("2", "--mode", "disconnect", "--force").out());
        assertEquals(
                "kafka01 killed\nkafka02 killed\nkafka03 killed\n",
                killNode("all", "--force").out());
        for (int id : NodeSpec.IDS) assertEquals("exited", state(id));
        json.put("fault", Map.of("mode", "kill", "since", "2024-01-01T00:00:00Z"));
        NodeFileTest.writeNode(file, json);
        String broken = killNodeWithHome(home, "all", "--restore", "--dry-run");
        assertTrue(broken.startsWith("Runtime: embedded\n"), broken);
        Files.delete(file); // as cluster down does
        String clear = killNodeWithHome(home, "all", "--restore", TestCluster.PATIENT);
        assertTrue(clear.startsWith("Runtime: docker\n"), clear);
        for (int id : NodeSpec.IDS) {
            assertEquals("running", state(id));
            assertTrue(answers(id), "its port");
            isInTheNetwork(id);
            TestCluster.await("node " + id + " in every ISR", () -> inEveryIsr(id));
        }
    }

    @Test
    @Order(9)
    void aLabelledStrangerAndAnUnlabelledNamesakeAreLeftAlone() throws Exception {
        String label = "kraft-lab-stranger", namesake = "kafka04";
        try {
            String sleeper = "run -d --network none --entrypoint sleep --name ";
            for (String container : List.of(label + " --label kraft-lab.node=4", namesake)) {
                String[] run = (sleeper + container + " " + TestEngine.IMAGE + " 300").split(" ");
                assertEquals(0, TestEngine.docker(run).code());
            }
            for (String word : List.of("4", namesake, label)) {
                TestCluster.Run run = killNode(word, "--force").exits(2);
                String expected = word.equals(namesake)
                        ? "The container kafka04 isn't one of the lab's nodes."
                        : "There is no node '" + word + "'. The nodes are 1 (kafka01), 2 (kafka02), 3 (kafka03).";
                assertTrue(run.err().contains(expected), run.err());
            }
            TestCluster.Run all = killNode("all", "--mode", "pause", "--force");
            assertEquals("kafka01 paused\nkafka02 paused\nkafka03 paused\n", all.out());
            assertEquals(
                    "running running",
                    TestEngine.inspect(label, "{{.State.Status}}") + " "
                            + TestEngine.inspect(namesake, "{{.State.Status}}"));
            assertEquals(
                    0,
                    TestCluster.run(KillNode::run, "all", "--restore", "--runtime", "docker")
                            .code());
        } finally {
            TestEngine.docker("rm", "-f", "-v", label, namesake);
        }
    }
}
