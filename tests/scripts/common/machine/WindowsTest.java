package scripts.common.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import scripts.CheckDelivery;
import scripts.CheckReplicas;
import scripts.Cluster;
import scripts.CreateTopic;
import scripts.FailoverMatrix;
import scripts.FindController;
import scripts.KillNode;
import scripts.Lab;
import scripts.PerfTest;
import scripts.PowerOff;
import scripts.ProbeCluster;
import scripts.Report;
import scripts.ResilientProducer;
import scripts.WatchIsr;
import scripts.lib.clients.group.ConcurrentLedgerWriters;
import scripts.lib.cluster.embedded.NodeSpec;
import scripts.lib.core.cli.Cli;
import support.TestCluster;
import support.TestRun;
import support.Wine;

/**
 * Runs the lab, the standalone scripts and the checks with a Windows JDK under {@link Wine}. Every socket operation
 * passes through Wine's server, so a cluster needs the whole machine.
 */
@Tag("windows")
@Tag("weekly")
class WindowsTest {
    private static final String TOPIC = "on-windows";
    private static final int NODES = 3;

    private static Wine wine;

    @BeforeAll
    static void startWine() throws Exception {
        TestRun.needs("cluster");
        wine = new Wine();
    }

    @AfterEach
    void deleteCluster() throws Exception {
        if (Files.exists(wine.file("home/cluster/cluster.json"))) {
            wine.run(Cli.OK, Cluster.class, "delete", "--force");
        }
    }

    @AfterAll
    static void stopWine() throws Exception {
        if (wine != null) {
            wine.close();
        }
    }

    @Test
    void classicLabPassesFromTheCatalogAndCleansUp() throws Exception {
        String output = wine.runWithJBang(Cli.OK, "lab", "--records", "2000", "--out", "classic");

        assertTrue(output.lines().anyMatch(line -> line.startsWith("PASS: ")), output);
        assertTrue(output.contains("(TerminateProcess)"), output);
        assertEquals(0, readJson(wine.file("classic/verdict.json")).get("lost"));
        assertNothingIsLeft();

        wine.run(Cli.OK, Report.class, "classic", "--out", "again.html");
        assertTrue(Files.readString(wine.file("again.html")).contains("critical_data"));
    }

    /** A missing line would make the check report a record as skipped. */
    @Test
    void membersDoNotOverwriteEachOthersLedgerLines() throws Exception {
        List<TestCluster.Child> writers = new ArrayList<>();
        for (int number = 0; number < ConcurrentLedgerWriters.PROCESSES; number++) {
            writers.add(wine.start(ConcurrentLedgerWriters.class, "members.jsonl", String.valueOf(number)));
        }
        for (TestCluster.Child writer : writers) {
            assertEquals(Cli.OK, writer.awaitExit(Duration.ofMinutes(5)), writer.text());
        }

        long processed = Files.readAllLines(wine.file("members.jsonl")).stream()
                .filter(line -> line.contains("\"processed\":"))
                .count();
        assertEquals(ConcurrentLedgerWriters.RECORDS, processed);
    }

    /** The quotes in the command must reach cmd.exe unchanged. */
    @Tag("soak")
    @Test
    void userProducerLosesRecordsToAnIsolatedLeader() throws Exception {
        String program = "\"" + Wine.java() + "\" scripts.ResilientProducer --topic \"{topic}\" -b {bootstrap}"
                + " --rate 100 --acks 1";
        String[] scenario = {"--scenario", "isolated-leader", "--producer-command", program};

        String output = runLab(Cli.ANOMALY, "isolated", scenario);

        assertTrue(output.contains("Set acks=all."), output);
        assertTrue((int) readJson(wine.file("isolated/verdict.json")).get("lost") > 0, output);
        assertEquals(0, wine.countJvms(), "the producer, the nodes and the proxy should be stopped");
    }

    @Tag("soak")
    @Test
    void killedMemberAndPowerCutLoseNothing() throws Exception {
        Files.writeString(
                wine.file("faults.txt"),
                "add-member\r\nkill-member\r\npower-off 2\r\nawait writes\r\nstart 2\r\nawait in-sync\r\n");

        String output = runLab(Cli.OK, "power", "--scenario", "faults.txt");

        assertTrue(output.lines().anyMatch(line -> line.startsWith("PASS: ")), output);
        assertNothingIsLeft();
    }

    @Test
    void faultsThatNeedSignalsAreRefusedBeforeAnythingStarts() throws Exception {
        for (String scenario : List.of("pause-leader", "rolling-restart", "slow-follower")) {
            String output = runLab(Cli.USAGE, "refused", "--scenario", scenario);
            assertTrue(output.endsWith("Run the cluster in Docker, or run kraft-lab in WSL 2."), output);
        }

        // Docker can neither pause a member of the group nor cut a node's power.
        for (String scenario : List.of("zombie", "last-replica-standing")) {
            String output = runLab(Cli.USAGE, "refused", "--scenario", scenario);
            assertTrue(output.endsWith("cleanly. Run kraft-lab in WSL 2."), output);
        }

        String output = wine.run(Cli.USAGE, FailoverMatrix.class, "--fault", "kill-leader", "--out", "matrix");
        assertTrue(output.contains("Kafka can't do on Windows"), output);

        assertFalse(Files.exists(wine.file("refused")));
        assertNothingIsLeft();
    }

    /** The parts share one cluster, because a start takes long under Wine. */
    @Test
    void standaloneScriptsAndChecksWork() throws Exception {
        wine.run(Cli.OK, Cluster.class, "up", TestCluster.PATIENT);
        assertEquals(NODES, wine.countJvms(), "the nodes should outlive the command that started them");
        wine.run(Cli.OK, CreateTopic.class, TOPIC, "--partitions", "3", TestCluster.PATIENT);

        writeAndCheckRecords();
        killAndRestartController();
        assertOnlyOwnProcessesAreKilled();
        assertKillCommandRunsInCmd();

        String probe = wine.run(Cli.OK, ProbeCluster.class, "--check-timeout", "60s", TestCluster.PATIENT);
        assertTrue(probe.contains("this cluster doesn't allow deleting topics"), probe);

        wine.run(Cli.OK, Cluster.class, "down");
        assertEquals(0, wine.countJvms());
        wine.run(Cli.OK, Cluster.class, "delete");
        assertNothingIsLeft();
    }

    private static void writeAndCheckRecords() throws Exception {
        String[] load = {"--topic", TOPIC, "--num-records", "1000", "--record-size", "100", "--throughput", "-1"};
        wine.run(Cli.OK, PerfTest.class, TestCluster.with(load, "--hdr-log", "perf.hlog", "--ledger", "load.jsonl"));
        assertTrue(Files.readString(wine.file("perf.hlog")).contains("HIST"));
        wine.run(Cli.OK, ResilientProducer.class, "--topic", TOPIC, "--count", "50", "--ledger", "ledger.jsonl");

        String check = wine.run(Cli.OK, CheckDelivery.class, "ledger.jsonl", TestCluster.PATIENT);
        assertTrue(check.contains("had 50 records acknowledged in on-windows; no record was lost"), check);
        check = wine.run(Cli.OK, CheckDelivery.class, "load.jsonl", TestCluster.PATIENT);
        assertTrue(check.contains("contains 1000 of 1000 acknowledged records"), check);
    }

    private static void killAndRestartController() throws Exception {
        String controller = findController();

        String refusal = wine.run(Cli.USAGE, KillNode.class, controller, "--mode", "pause", TestCluster.PATIENT);
        assertTrue(refusal.contains("--mode pause needs a signal that Windows doesn't have."), refusal);

        wine.run(Cli.OK, KillNode.class, controller, "--force", TestCluster.PATIENT);
        assertEquals(NODES - 1, wine.countJvms());
        wine.run(Cli.OK, WatchIsr.class, "--topic", TOPIC, "--until", "under-replicated", TestCluster.PATIENT);
        assertNotEquals(controller, findController());

        wine.run(Cli.OK, KillNode.class, controller, "--restore", TestCluster.PATIENT);
        wine.run(Cli.OK, WatchIsr.class, "--topic", TOPIC, "--until", "in-sync", TestCluster.PATIENT);
        String replicas = wine.run(Cli.OK, CheckReplicas.class, "--topic", TOPIC, TestCluster.PATIENT);
        assertTrue(replicas.contains("9 of 9 replicas"), replicas);
    }

    private static void assertOnlyOwnProcessesAreKilled() throws Exception {
        Path file = wine.file("home/cluster").resolve(NodeSpec.name(1)).resolve("node.json");
        String original = Files.readString(file);

        // Wine presents this permission as an ACL entry for Everyone.
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-rw-rw-"));
        String refusal = wine.run(Cli.REFUSED, KillNode.class, "1", "--force");
        assertTrue(refusal.contains("node.json can be changed by"), refusal);
        wine.run(Cli.REFUSED, Cluster.class, "down");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));

        // With another start time, the running JVM looks like a process that has reused the node's PID.
        String started = (String) readJson(file).get("started");
        Files.writeString(
                file,
                original.replace(started, Instant.parse(started).minusMillis(1).toString()));
        wine.start(KillNode.class, "1", "--force", TestCluster.PATIENT).awaitExit();
        wine.start(PowerOff.class, "1", "--force", TestCluster.PATIENT).awaitExit();
        assertEquals(NODES, wine.countJvms(), "a process with another start time must not be killed");
        Files.writeString(file, original);
    }

    private static void assertKillCommandRunsInCmd() throws Exception {
        // The command leaves the node running, which kill-node notices.
        wine.run(Cli.MISSED, KillNode.class, "2", "--force", "--kill-command", "echo {id}!> \"kill command.txt\"");

        assertEquals("2!", Files.readString(wine.file("kill command.txt")).strip());
    }

    private static String findController() throws Exception {
        return wine.run(Cli.OK, FindController.class, TestCluster.PATIENT)
                .lines()
                .filter(line -> line.matches("\\d+"))
                .findFirst()
                .orElseThrow();
    }

    private static String runLab(int expectedExitCode, String out, String... options) throws Exception {
        String[] args = TestCluster.with(options, "--timeouts", "fast", "--records", "1000", "--out", out);
        return wine.run(expectedExitCode, Lab.class, args);
    }

    private static void assertNothingIsLeft() throws Exception {
        assertEquals(0, wine.countJvms(), "all nodes and clients should be stopped");
        assertFalse(Files.exists(wine.file("home/cluster").resolve(NodeSpec.name(1))), "the data should be deleted");
    }

    private static Map<String, Object> readJson(Path file) throws IOException {
        return JSON.std.mapFrom(file.toFile());
    }
}
