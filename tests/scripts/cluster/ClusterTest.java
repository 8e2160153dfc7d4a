package scripts.cluster;

import static org.junit.jupiter.api.Assertions.*;
import static support.TestCluster.cluster;

import java.io.*;
import java.net.*;
import java.nio.channels.*;
import java.nio.file.*;
import java.util.*;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.common.Node;
import org.junit.jupiter.api.*;
import scripts.Cluster;
import scripts.FindController;
import scripts.KillNode;
import scripts.lib.cluster.embedded.NodeSpec;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.os.LocalProcess;
import support.TestCluster;
import support.TestOrder;

/** cluster: up, down, status, logs. Runs after the others, because its second half needs the shared cluster's ports. */
@Tag("lab")
@Order(TestOrder.STOPS_SHARED_CLUSTER)
class ClusterTest {
    private static Set<Integer> registered() throws Exception {
        try (Admin admin = TestCluster.admin()) {
            return new TreeSet<>(
                    admin.describeCluster().nodes().get().stream().map(Node::id).toList());
        }
    }

    @Test
    @Order(1)
    void threeBrokersAreRegisteredAndStatusSaysSo() throws Exception {
        TestCluster.healthy();
        assertEquals(Set.of(1, 2, 3), registered());
        try (Admin admin = TestCluster.admin()) {
            assertEquals(
                    Set.of(1, 2, 3),
                    Set.copyOf(admin.describeMetadataQuorum().quorumInfo().get().voters().stream()
                            .map(QuorumInfo.ReplicaState::replicaId)
                            .toList()));
        }
        TestCluster.Run status = cluster(TestCluster.DATA, "status").exits(0);
        for (int id : NodeSpec.IDS)
            assertTrue(
                    status.out()
                            .lines()
                            .anyMatch(l -> l.matches(
                                    NodeSpec.name(id) + " +" + id + " +\\d+ +up +" + NodeSpec.clientPort(id) + " .*")),
                    status.out());
        assertEquals(
                List.of("up fast", "up fast", "up fast"),
                cluster(TestCluster.DATA, "status", "--json").events().stream()
                        .map(e -> e.get("state") + " " + e.get("timeouts"))
                        .toList());
    }

    @Test
    @Order(2)
    void aSecondUpChangesNothing() throws Exception {
        TestCluster.healthy();
        Map<Integer, Object> pids = TestCluster.pids();
        TestCluster.Run up = cluster(TestCluster.DATA, "up").exits(0);
        assertEquals("Already up: " + Cli.Common.LAB_NODES + "\n", up.out());
        assertEquals(pids, TestCluster.pids());
        cluster(TestCluster.DATA, "up", "--timeouts", "default").exits(12);
        TestCluster.Run larger =
                cluster(TestCluster.DATA, "up", "--heap", "640m").exits(12);
        assertTrue(larger.err().contains("is already running with --heap 512m"), larger.err());
        assertEquals(pids, TestCluster.pids());
    }

    @Test
    @Order(2)
    void upSaysWhenTheEnvironmentNamesAnotherCluster() throws Exception {
        TestCluster.healthy();
        try {
            System.setProperty("KAFKA_BOOTSTRAP", "prod:9092"); // picocli reads it as it reads the environment
            String err = cluster(TestCluster.DATA, "up").err();
            assertTrue(err.startsWith("KAFKA_BOOTSTRAP points to another cluster (prod:9092), "), err);
            System.setProperty("KAFKA_BOOTSTRAP", "localhost:29292");
            String hint = cluster(TestCluster.DATA, "up").err();
            assertTrue(hint.matches("To watch it in a browser, run: .*dashboard.* -b \\S+ --data-dir .*\\R"), hint);
        } finally {
            System.clearProperty("KAFKA_BOOTSTRAP");
        }
    }

    @Test
    @Order(3)
    void upStartsAKilledNodeAgain() throws Exception {
        TestCluster.healthy();
        Map<Integer, Object> pids = TestCluster.pids();
        assertEquals(0, TestCluster.killNode("2", "--force").code());
        assertTrue(TestCluster.isFree(29292) && TestCluster.isFree(29293), "killed, and the ports are still taken");
        TestCluster.Run status = cluster(TestCluster.DATA, "status").exits(10);
        assertTrue(
                status.out()
                        .lines()
                        .anyMatch(l -> l.startsWith("kafka02") && l.contains("down") && l.contains("fault: kill")),
                status.out());
        TestCluster.Run up =
                cluster(TestCluster.DATA, "up", "--timeouts", "fast").exits(0);
        assertTrue(up.out().startsWith("Up in "), up.out());
        assertTrue(up.err().contains(" has had a 'kill' fault since "), up.err());
        assertEquals(Set.of(1, 2, 3), registered());
        Map<Integer, Object> after = TestCluster.pids();
        assertEquals(List.of(pids.get(1), pids.get(3)), List.of(after.get(1), after.get(3)));
        assertNotEquals(pids.get(2), after.get(2));
    }

    @Test
    @Order(4)
    void logsPrintsTheLastLines() throws Exception {
        TestCluster.healthy();
        TestCluster.Run logs =
                cluster(TestCluster.DATA, "logs", "kafka01", "-n", "5").exits(0);
        assertEquals(5, logs.out().lines().count(), logs.out());
        assertTrue(TestCluster.log(1).contains(logs.out()), logs.out());
        assertEquals(2, cluster(TestCluster.DATA, "logs", "kafka04").code());
        assertEquals(2, cluster(TestCluster.DATA, "logs").code());
    }

    // ---- With the shared cluster down ----

    @Test
    @Order(5)
    void downEndsAllThree() throws Exception {
        TestCluster.healthy();
        TestCluster.Run down = cluster(TestCluster.DATA, "down").exits(0);
        assertTrue(down.out().startsWith("Stopped 3 nodes."), down.out());
        assertEquals(List.of(), TestCluster.processesOf(Path.of(TestCluster.DATA)));
        for (int port : TestCluster.ports()) assertTrue(TestCluster.isFree(port), "port " + port);
        assertEquals(10, cluster(TestCluster.DATA, "status").code());
        assertEquals("Nothing was running.\n", cluster(TestCluster.DATA, "down").out());
        TestCluster.Run none = TestCluster.run(FindController::run, "--timeout", "5s");
        assertEquals(10, none.code(), none.toString());
        assertEquals(1, none.err().lines().count(), none.err());
    }

    @Test
    @Order(6)
    void aTakenPortIsNamedWithItsProcessAndANewClusterHasOthers() throws Exception {
        TestCluster.down(); // This test occupies a default port itself.
        Path home = TestCluster.HOME.resolve("taken");
        Path data = home.resolve("cluster");
        String who = " is in use by process " + ProcessHandle.current().pid() + " (java). ";
        String[] up = {"up", "--nodes", "1", "--timeouts", "fast"};
        try (ServerSocket neighbour = listen(29192)) {
            TestCluster.Run given =
                    cluster(data, TestCluster.with(up, "--port-base", "29192")).exits(1);
            assertTrue(given.err().startsWith("Port 29192" + who), given.err());
            assertEquals(1, given.err().lines().count(), given.err());
            assertEquals(List.of(), TestCluster.processesOf(data));

            TestCluster.Run free = cluster(data, up).exits(0);
            assertTrue(free.err().startsWith("Port 29192" + who), free.err());
            assertTrue(
                    free.err().contains(". The new cluster will use ports starting at 28192 instead.\n"), free.err());
            assertTrue(free.out().endsWith(": localhost:28192\n"), free.out());
            TestCluster.Child its = TestCluster.child(Map.of("KRAFT_LAB_HOME", home.toString()), FindController.class);
            assertEquals(0, its.awaitExit(), its.text());
            assertEquals("1\n", its.text());
        }
        cluster(data, "down").exits(0);
        try (ServerSocket neighbour = listen(28192)) {
            TestCluster.Run old = cluster(data, "up").exits(1);
            assertTrue(old.err().startsWith("Port 28192" + who), "with data it keeps its own: " + old.err());
        }
        assertEquals(List.of(), TestCluster.processesOf(data));
    }

    private static ServerSocket listen(int port) throws Exception {
        ServerSocket socket = new ServerSocket();
        socket.setReuseAddress(true);
        socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        return socket;
    }

    /** All homes begin with the same ports. */
    @Tag("nightly")
    @Test
    @Order(6)
    void aHomeWhoseClusterIsDownRefusesAnotherHomesNodes() throws Exception {
        TestCluster.healthy();
        Path home = TestCluster.HOME.resolve("without");
        String said = "belongs to another KRAFT_LAB_HOME";
        for (boolean hasNode : List.of(false, true)) {
            Path node = home.resolve("cluster/kafka01/node.json");
            Process ended = new ProcessBuilder("true").start();
            ended.waitFor();
            if (hasNode) Files.createDirectories(node.getParent());
            if (hasNode) Files.writeString(node, "{\"pid\":" + ended.pid() + "}");
            TestCluster.Child find = TestCluster.child(Map.of("KRAFT_LAB_HOME", home.toString()), FindController.class);
            assertEquals(Cli.REFUSED, find.awaitExit(), find.text());
            assertTrue(find.text().contains(said), find.text());
            Files.deleteIfExists(node);
        }
        Files.deleteIfExists(home.resolve("cluster/kafka01"));

        TestCluster.Child up = TestCluster.child(
                Map.of("KRAFT_LAB_HOME", home.toString()), Cluster.class, "up", "--data-dir", TestCluster.DATA);
        assertEquals(0, up.awaitExit(), up.text());
        assertFalse(up.text().contains(said), "the command names its cluster: " + up.text());

        TestCluster.Run status = cluster(home.resolve("cluster"), "status").exits(10);
        assertTrue(
                status.err().contains(" is in use by the cluster in " + TestCluster.DATA + " (started by "),
                status.err());
        assertFalse(status.err().contains("cluster down"), "nobody is told to end it: " + status.err());
    }

    /** Two students, with no other settings than their homes. */
    @Tag("nightly")
    @Test
    @Order(6)
    void aKillInOneHomeLeavesTheOthersNodesAlone() throws Exception {
        TestCluster.healthy();
        Map<Integer, Object> ours = TestCluster.pids();
        int controller = TestCluster.controller();
        Path home = TestCluster.HOME.resolve("neighbour");
        Path theirs = home.resolve("cluster");
        try {
            cluster(theirs, "up", "--timeouts", "fast").exits(0);
            TestCluster.Child kill =
                    TestCluster.child(Map.of("KRAFT_LAB_HOME", "" + home), KillNode.class, "controller");
            assertEquals(0, kill.awaitExit(), kill.text());
            assertEquals(2, TestCluster.processesOf(theirs).size(), kill.text());
            for (int node : ours.keySet()) assertTrue(TestCluster.runs(node), kill.text());
            assertEquals(List.of(ours, controller), List.of(TestCluster.pids(), TestCluster.controller()));
        } finally {
            cluster(theirs, "delete", "--force");
        }
    }

    @Test
    @Order(7)
    void dataOfTwoClustersIsRefused() throws Exception {
        TestCluster.down(); // Data without cluster.json always has the default ports.
        Path data = TestCluster.HOME.resolve("mixed");
        for (int id : List.of(1, 2)) {
            Path folder = data.resolve(NodeSpec.name(id));
            Files.writeString(
                    Files.createDirectories(folder.resolve("data")).resolve("meta.properties"),
                    "version=1\ncluster.id=cluster" + id + "\nnode.id=" + id + "\n");
            Files.writeString(
                    folder.resolve("server.properties"),
                    "log.dirs=" + folder.resolve("data") + "\n"); // as written before node folders had a marker file
        }
        TestCluster.Run up = cluster(data, "up").exits(1);
        assertTrue(
                up.err().contains("have data from different clusters: {cluster1=[kafka01], cluster2=[kafka02]}")
                        && up.err().contains("--fresh"),
                up.err());
        assertEquals(List.of(), TestCluster.processesOf(data));
    }

    /** Returns a 'cluster up' of which the first node's JVM is there; the shell before it has its arguments, too. */
    private static TestCluster.Child starting(Path data) throws Exception {
        TestCluster.Child up = TestCluster.child(Cluster.class, "up", "--data-dir", data.toString());
        TestCluster.await(
                "a node's process",
                () -> !up.process().isAlive()
                        || TestCluster.processesOf(data).stream()
                                .anyMatch(
                                        node -> node.info().command().orElse("").endsWith("java")));
        return up;
    }

    @Test
    @Order(8)
    void whatAKilledUpLeftBehindIsEndedByDown() throws Exception {
        Path data = TestCluster.HOME.resolve("interrupted");
        TestCluster.Child up = starting(data);
        assertTrue(up.process().isAlive(), up.text());
        up.process().destroyForcibly().waitFor();
        assertFalse(TestCluster.processesOf(data).isEmpty());
        TestCluster.Run down = cluster(data, "down").exits(0);
        assertTrue(down.out().matches("Stopped \\d nodes?\\.\\R"), down.out());
        assertTrue(
                down.err().contains("An earlier command was killed while it was creating or deleting that cluster"),
                down.err());
        assertEquals(List.of(), TestCluster.processesOf(data));
        assertFalse(Files.exists(data.resolve("kafka01")), "a part of a cluster is left");
    }

    @Test
    @Order(9)
    void ctrlCWhileStartingEndsWhatWasStarted() throws Exception {
        Path data = TestCluster.HOME.resolve("interrupted");
        TestCluster.Child up = starting(data);
        assertEquals(130, up.interrupt(), up.text());
        TestCluster.await("the nodes' end", () -> TestCluster.processesOf(data).isEmpty());
    }

    /** The archive comes from a node's first run, is created when no node runs, and leaves other files alone. */
    @Tag("nightly")
    @Test
    @Order(20)
    void theClassArchiveIsCreatedInTheBackgroundAfterDown() throws Exception {
        TestCluster.down(); // On other ports, up prints an additional line.
        Path home = Files.createDirectories(TestCluster.HOME.resolve("home"));
        Path data = Files.createDirectories(TestCluster.HOME.resolve("theirs"));
        Path theirs = Files.createDirectories(data.resolve("archive")).resolve("thesis.txt");
        Files.writeString(theirs, "theirs");
        Files.writeString(data.resolve("lock"), "theirs");
        atHome(home, data, "up", "To watch it in a browser");
        assertEquals(List.of(), creators(home), "while the nodes run");
        atHome(home, data, "down", "the next start will be faster");
        assertEquals(1, creators(home).size());
        if (Files.exists(Path.of("/proc/self/stat"))) {
            long pid = creators(home).get(0).pid();
            String stat = Files.readString(Path.of("/proc/" + pid + "/stat"));
            assertEquals("19", stat.substring(stat.lastIndexOf(')') + 2).split(" ")[16], "niceness");
        }
        atHome(home, data, "down", "");
        assertEquals(1, creators(home).size(), "a second down creates no second one");
        atHome(home, data, "up", "To watch it in a browser");
        assertEquals(List.of(), creators(home), "it is abandoned when nodes start");
        TestCluster.await(
                "nothing to be left of it", () -> cached(home, ".*jsa.*").isEmpty());
        atHome(home, data, "down", "the next start will be faster");
        TestCluster.await("the archive", () -> !cached(home, ".*[.]jsa").isEmpty());
        Path archive = home.resolve("cache").resolve(cached(home, ".*jsa.*").get(0));
        assertTrue(Files.size(archive) > 1 << 20, archive.toString());
        atHome(home, data, "up", "To watch it in a browser");
        assertTrue(Files.readString(data.resolve("kafka01/node.json")).contains("-XX:SharedArchiveFile=" + archive));
        atHome(home, data, "down", "");
        assertEquals(List.of(), creators(home), "once");

        // A power cut can leave zeroed blocks in the archive.
        byte[] damaged = Files.readAllBytes(archive);
        Arrays.fill(damaged, damaged.length / 8, damaged.length / 2, (byte) 0);
        Files.delete(archive);
        Files.write(archive, damaged);
        atHome(home, data, "up", "To watch it in a browser");
        atHome(home, data, "down", "");
        assertEquals(
                List.of("theirs", "theirs"), List.of(Files.readString(theirs), Files.readString(data.resolve("lock"))));
    }

    private static void atHome(Path home, Path data, String action, String said) throws Exception {
        String[] command = action.equals("up") ? new String[] {"up", "--nodes", "1"} : new String[] {action};
        TestCluster.Child child = TestCluster.child(
                Map.of("KRAFT_LAB_HOME", home.toString()),
                Cluster.class,
                TestCluster.with(command, "--data-dir", data.toString()));
        assertEquals(0, child.awaitExit(), child.text());
        assertTrue(child.text().contains(said), child.text());
        assertEquals(said.isEmpty() ? 1 : 2, child.text().lines().count(), child.text());
    }

    private static List<ProcessHandle> creators(Path home) {
        String mark = "-Dkraft-lab.archive=";
        return LocalProcess.jvmsWith(mark)
                .filter(p -> LocalProcess.markedPath(p, mark).orElseThrow().startsWith(home))
                .toList();
    }

    private static List<String> cached(Path home, String names) throws Exception {
        try (Stream<Path> files = Files.list(home.resolve("cache"))) {
            return files.map(f -> f.getFileName().toString())
                    .filter(f -> f.matches(names))
                    .toList();
        }
    }

    /** Otherwise a node that start-node is starting at that moment would be left running. */
    @Test
    @Order(22)
    void downWaitsForAnotherCommandThatIsAtWork() throws Exception {
        Path data = Files.createDirectories(TestCluster.HOME.resolve("busy"));
        StringWriter out = new StringWriter(), err = new StringWriter();
        Thread down = new Thread(() ->
                Cluster.run(new PrintWriter(out), new PrintWriter(err, true), "down", "--data-dir", data.toString()));
        try (FileChannel channel =
                        FileChannel.open(data.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                FileLock held = channel.lock()) {
            down.start();
            TestCluster.await(
                    "it says that it waits",
                    () -> err.toString().startsWith("Waiting for another command that is using " + data));
            assertEquals("", out.toString());
        }
        down.join(TestCluster.PATIENCE.toMillis());
        assertEquals("Nothing was running.\n", out.toString());
    }

    @Test
    @Order(21)
    void downEndsNobodyWhoOnlyMentionsANode() throws Exception {
        Path data = TestCluster.HOME.resolve("mentioned");
        Process other =
                new ProcessBuilder("sh", "-c", "read line; : -Dkraft-lab.node=" + data.resolve("kafka01")).start();
        try {
            assertEquals(0, cluster(data, "down").code());
            assertTrue(other.isAlive(), "a shell with the words in its text was ended");
        } finally {
            other.destroyForcibly();
        }
    }
}
