package scripts.common.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import scripts.Cluster;
import scripts.CreateTopic;
import scripts.FindController;
import scripts.KillNode;
import scripts.Lab;
import scripts.WatchIsr;
import scripts.lab.LabMysteryRunTest;
import scripts.lib.cluster.embedded.NodeSpec;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.os.LocalProcess;
import support.MacOsImitation;
import support.TestCluster;
import support.TestRun;

/** Runs whole labs, network faults and the first tier of the tests in a {@link MacOsImitation}. */
@Tag("shapes")
@Tag("weekly")
class MacOsImitationTest {
    private static final Duration COMMAND_TIMEOUT = Duration.ofMinutes(8);
    private static final int FIRST_TIER_TIMEOUT_MINUTES = 15;
    private static final String RECORDS = "1000";

    @TempDir
    Path directory;

    private Path dataDir;
    private MacOsImitation mac;

    @BeforeEach
    void createImitation() throws Exception {
        TestRun.needs("cluster");

        // Nodes whose data is below TestCluster.HOME are stopped even if the tests are interrupted.
        dataDir = TestCluster.HOME.resolve("mac-" + directory.getFileName());
        mac = new MacOsImitation(directory.resolve("imitation"));
    }

    @AfterEach
    void deleteClusterAndImitation() throws Exception {
        if (mac == null) {
            return;
        }

        try (MacOsImitation imitation = mac) {
            imitation.stopCommands();
            runOnCluster(Cli.OK, Cluster.class, "delete");
            assertEquals(List.of(), TestCluster.processesOf(dataDir), "the nodes and the forwarder should be stopped");
        }
    }

    /** JUnit's timeout is longer than the child's, so that a hang is reported with the child's output. */
    @Test
    @Tag("soak") // This repeats the whole default tier.
    @Timeout(value = FIRST_TIER_TIMEOUT_MINUTES + 1, unit = TimeUnit.MINUTES)
    void firstTierPassesWithoutLinuxTools() throws Exception {
        TestCluster.Child tests = mac.startFirstTier();

        assertEquals(Cli.OK, tests.awaitExit(Duration.ofMinutes(FIRST_TIER_TIMEOUT_MINUTES)), tests.text());
    }

    @Test
    void classicLabPassesAndNamesTheMachine() throws Exception {
        String output = runLab(Cli.OK, "--wait-duration", "1s");

        assertTrue(output.lines().anyMatch(line -> line.startsWith("PASS: ")), output);
        assertEquals(0, verdict().get("lost"));
        assertEquals(
                LocalProcess.output(List.of("uname", "-n")).strip(), verdict().get("machine"));
    }

    @Test
    void isolatedLeaderLosesRecordsWithAcks1() throws Exception {
        String java = mac.javaCommand().stream().map(word -> "'" + word + "'").collect(Collectors.joining(" "));
        String program = java + " scripts.ResilientProducer --topic {topic} -b {bootstrap} --rate 20 --acks 1";

        String output = runLab(Cli.ANOMALY, "--scenario", "isolated-leader", "--producer-command", program);

        assertTrue(output.lines().anyMatch(line -> line.startsWith("FAIL: ")), output);
        assertTrue(output.contains("Set acks=all."), output);
        assertTrue((int) verdict().get("lost") > 0, verdict().toString());
    }

    /** The solver can name the link only if the forwarder has cut that one direction and no other link. */
    @Test
    void oneWayMysteryCanBeSolved() throws Exception {
        run(Cli.OK, OneWayMystery.class, directory.resolve("run").toString());
    }

    /** The solver has to run inside the imitation, because it queries the cluster. */
    public static final class OneWayMystery {
        private OneWayMystery() {}

        public static void main(String... args) {
            LabMysteryRunTest test = new LabMysteryRunTest();
            test.outDir = Path.of(args[0]);
            try {
                test.assertSolvable("32", "The network between two nodes failed in one direction", Cli.OK);
            } catch (Exception | AssertionError e) {
                e.printStackTrace();
                System.exit(Cli.FAILED);
            }
            System.exit(Cli.OK);
        }
    }

    @Test
    void linksWithTlsAreRefusedBeforeAnythingStarts() throws Exception {
        String output = runOnCluster(Cli.USAGE, Cluster.class, "up", "--links", "--security", "tls");

        assertTrue(output.startsWith("Network faults (--links) don't work with TLS on this machine."), output);
        assertFalse(Files.exists(dataDir.resolve("cluster.json")));
    }

    /** The two checks share one cluster, to keep the test short. */
    @Test
    void isolatesAControllerWithSaslAndRestartsItDespiteCtrlC() throws Exception {
        runOnCluster(Cli.OK, Cluster.class, "up", "--links", "--security", "sasl", "--timeouts", "fast");
        List<String> rules = Files.readAllLines(dataDir.resolve("links/rules"));
        assertTrue(rules.contains("by-client-id"), rules.toString());
        assertFalse(
                Files.readString(dataDir.resolve("links/process")).contains("null"),
                "the forwarder should be identified by more than its PID");
        runAsAdmin(CreateTopic.class, "linked", "--partitions", "3", TestCluster.PATIENT);

        String controller = findController();
        runOnCluster(Cli.OK, KillNode.class, controller, "--mode", "isolate", TestCluster.PATIENT);
        runAsAdmin(WatchIsr.class, "--topic", "linked", "--until", "under-replicated", TestCluster.PATIENT);
        assertNotEquals(controller, findController());

        runOnCluster(Cli.OK, KillNode.class, controller, "--restore", TestCluster.PATIENT);
        awaitInSync();
        assertNodeSurvivesCtrlCDuringItsStart(controller);
    }

    private void assertNodeSurvivesCtrlCDuringItsStart(String node) throws Exception {
        runOnCluster(Cli.OK, KillNode.class, node, "--force", TestCluster.PATIENT);
        long killedPid = recordedPid(node);

        TestCluster.Child startNode =
                mac.start(KillNode.class, node, "--restore", TestCluster.PATIENT, "--data-dir", dataDir.toString());
        TestCluster.await("the node's new JVM", () -> recordedPid(node) != killedPid && isJvm(recordedPid(node)));
        mac.pressCtrlC(startNode);
        assertEquals(Cli.INTERRUPTED, startNode.awaitExit(), startNode.text());

        awaitInSync();
        assertTrue(isJvm(recordedPid(node)), "the node should still be running");
    }

    private long recordedPid(String node) throws IOException {
        Path file = dataDir.resolve(NodeSpec.name(Integer.parseInt(node))).resolve("node.json");
        return ((Number) JSON.std.mapFrom(file.toFile()).get("pid")).longValue();
    }

    private static boolean isJvm(long pid) {
        return ProcessHandle.of(pid)
                .flatMap(process -> process.info().command())
                .filter(command -> command.endsWith("/java"))
                .isPresent();
    }

    private String findController() throws Exception {
        return runAsAdmin(FindController.class, TestCluster.PATIENT)
                .lines()
                .filter(line -> line.matches("\\d+"))
                .findFirst()
                .orElseThrow();
    }

    private void awaitInSync() throws Exception {
        runAsAdmin(WatchIsr.class, "--topic", "linked", "--until", "in-sync", TestCluster.PATIENT);
    }

    private String runLab(int expectedExitCode, String... options) throws Exception {
        String out = directory.resolve("run").toString();
        return runOnCluster(
                expectedExitCode,
                Lab.class,
                TestCluster.with(options, "--timeouts", "fast", "--records", RECORDS, "--out", out));
    }

    private String runAsAdmin(Class<?> script, String... args) throws Exception {
        String settings = dataDir.resolve("client.properties").toString();
        return run(Cli.OK, script, TestCluster.with(args, "--command-config", settings));
    }

    private String runOnCluster(int expectedExitCode, Class<?> script, String... args) throws Exception {
        return run(expectedExitCode, script, TestCluster.with(args, "--data-dir", dataDir.toString()));
    }

    /** Returns the command's stdout and stderr. */
    private String run(int expectedExitCode, Class<?> script, String... args) throws Exception {
        TestCluster.Child command = mac.start(script, args);
        assertEquals(expectedExitCode, command.awaitExit(COMMAND_TIMEOUT), command.text());
        return command.text();
    }

    private Map<String, Object> verdict() throws IOException {
        return JSON.std.mapFrom(directory.resolve("run/verdict.json").toFile());
    }
}
