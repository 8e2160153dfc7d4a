package scripts.lab;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import scripts.CheckReplicas;
import scripts.FailoverMatrix;
import scripts.Health;
import scripts.Lab;
import scripts.ResilientProducer;
import scripts.common.connection.ReachTest;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Invocation;
import support.ChildArchive;
import support.DashboardProcess;
import support.PlantedBrokers;
import support.Repository;
import support.TestCluster;
import support.TestCluster.Run;

/** Runs the lab, the matrix and the checks on a cluster that is already running. */
@Tag("faults")
class RunningClusterTest {
    private static final String PASSWORD = "made-up-7";
    private static final String TOKEN = "x7Kq9Zr2Lw";
    private static final String EXTERNAL = " --runtime external -b " + Cli.Common.LAB_NODES;
    private static final String MATRIX = "--fault kill-leader --kill-command true --start-command true";

    @TempDir
    Path directory;

    @BeforeEach
    @AfterEach
    void restoreCluster() throws Exception {
        System.clearProperty("KAFKA_BOOTSTRAP");
        TestCluster.healthy();
    }

    @Test
    void aDataDirectoryOverridesTheVariable() throws Exception {
        String topic = "in-data-directory";
        TestCluster.createTopic(topic, "--partitions", "1");
        run(ResilientProducer::run, "--count 1 --topic", topic).exits(Cli.OK);

        try (var notKafka = new ReachTest.Planted(ReachTest.Kind.STRANGE)) {
            // Picocli reads a system property as it reads the environment.
            System.setProperty("KAFKA_BOOTSTRAP", notKafka.address());

            run(Health::run, "--data-dir", TestCluster.DATA).exits(Cli.OK);
            run(CheckReplicas::run, "--data-dir", TestCluster.DATA, "--topic", topic)
                    .exits(Cli.OK);
            try (var dashboard = new DashboardProcess(
                    Map.of("KAFKA_BOOTSTRAP", notKafka.address()), "--data-dir", TestCluster.DATA)) {
                TestCluster.await("the overview", () -> dashboard.overview().isPresent());
            }
        } finally {
            TestCluster.deleteTopics(List.of(topic));
        }
    }

    /** The step's title repeats the commands' token, so that the same run shows how the events are masked. */
    @Tag("nightly")
    @Test
    void theLabLimitsItsCommands() throws Exception {
        assertCommandsTimeOut(Lab::run, "--records 50", scenario("step Log in with " + TOKEN, "kill 3", "start 3"));
        assertMasked(out(), "events.jsonl");
    }

    @Tag("nightly")
    @Test
    void theMatrixLimitsItsCommands() throws Exception {
        assertCommandsTimeOut(FailoverMatrix::run, "--rate 50 --fault-duration 100ms", "--fault=kill-leader");
    }

    private void assertCommandsTimeOut(TestCluster.Script command, String options, String fault) throws Exception {
        String line = options + " --timeout 5s" + EXTERNAL;

        Run run = run(command, line, fault, slowCommand("kill", 8), slowCommand("start", 8), "--out=" + out());

        assertTrue(run.exits(Cli.MISSED).err().contains("finish within --timeout"), run.err());
        for (String action : List.of("kill", "start")) {
            assertEquals(List.of("began"), Files.readAllLines(directory.resolve(action)), action);
        }
    }

    /** The command notes its progress in a file. Only its first call is slow, so that the cleanup doesn't wait. */
    private String slowCommand(String action, int seconds) {
        String file = Invocation.quote(directory.resolve(action).toString());
        return "--%1$s-command=%3$s test -e %2$s || { echo began; sleep %4$d && echo ended; } > %2$s"
                .formatted(action, file, "PASSWORD=" + PASSWORD + " TOKEN=" + TOKEN, seconds);
    }

    /** The lab waits three minutes for the node. The test then starts it, or the recovery would wait as long again. */
    @Tag("nightly")
    @Test
    void aStartCommandWithoutAnEffectIsIncomplete() throws Exception {
        int node = TestCluster.follower();
        String[] arguments = words(
                "--records 50 --rate 5 --start-command true" + EXTERNAL,
                "--kill-command=kill -KILL " + TestCluster.pids().get(node),
                scenario("kill " + node, "start " + node),
                "--out=" + out());

        TestCluster.Child lab = TestCluster.child(Lab.class, arguments);
        try {
            while (lab.process().isAlive() && !lab.text().contains("Timed out after 180 s")) {
                lab.process().waitFor(1, TimeUnit.SECONDS);
            }
            TestCluster.startNode(String.valueOf(node)).exits(Cli.OK);

            assertEquals(Cli.INCOMPLETE, lab.awaitExit(), lab.text());
            assertTrue(lab.text().contains("The start command succeeded"), lab.text());
        } finally {
            lab.process().destroy();
        }
    }

    /** The matrix waits several minutes for the node before it checks the records on the other two. */
    @Tag("weekly")
    @Test
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void theMatrixReportsALossEvenIfANodeStaysDown() throws Exception {
        // The followers are paused for a second, so only the leader has its last records when it dies.
        var pids = TestCluster.pids();
        String kill = "all='%s %s %s'; id={id}; set -- $all; shift $((id - 1));"
                        .formatted(pids.get(1), pids.get(2), pids.get(3))
                + " kill -STOP $all; kill -CONT $1; sleep 1; kill -KILL $1; kill -CONT $all; true";

        Run run = run(
                FailoverMatrix::run,
                "--acks 1 --rate 100 --fault kill-leader --fault-duration 100ms --start-command true --json" + EXTERNAL,
                "--kill-command=" + kill,
                "--out=" + out());

        Map<String, Object> result = run.exits(Cli.INCOMPLETE).event("matrix-run");
        assertEquals("fail", result.get("verdict"), run.toString());
        assertTrue((int) result.get("lost") > 0, run.toString());
        assertTrue(run.err().contains("The start command succeeded"), run.err());
    }

    /** The run ends in its first step, because the running cluster lacks the property. */
    @Test
    void theLabMasksAJaasPasswordInABrokerProperty() throws Exception {
        run(
                Lab::run,
                "--records 50 --runtime embedded",
                "--broker-property=sasl.jaas.config=a.PlainLoginModule required user_admin=\"" + PASSWORD + "\";",
                "--data-dir=" + TestCluster.DATA,
                "--out=" + out());

        assertMasked(out(), "notebook.md", "notebook.ipynb");
    }

    @Tag("nightly")
    @Test
    void theMatrixMasksAProgramsPassword() throws Exception {
        String java = ChildArchive.java().stream().map(Invocation::quote).collect(Collectors.joining(" "));
        Path script = Files.writeString(
                directory.resolve("producer.sh"),
                "echo \"$2\"; exec " + java + " " + ResilientProducer.class.getName() + " --rate 20 --topic \"$1\"");
        String program = "PASSWORD=%1$s sh %2$s {topic} %1$s".formatted(PASSWORD, Invocation.quote(script.toString()));

        run(
                        FailoverMatrix::run,
                        "--fault pause-leader --fault-duration 100ms --runtime embedded",
                        "--producer-command=" + program,
                        "--data-dir=" + TestCluster.DATA,
                        "--out=" + out())
                .exits(Cli.OK);

        assertMasked(out(), "matrix.jsonl", "matrix.md", "program.log");
    }

    private static void assertMasked(Path parent, String... names) {
        assertAll(Stream.of(names).map(name -> () -> {
            String text = Files.readString(parent.resolve(name));
            assertFalse(text.contains(PASSWORD), name);
            assertFalse(text.contains(TOKEN), name);
            assertFalse(text.isBlank(), name);
        }));
    }

    @Test
    void theMatrixDoesNotResumeOnAnotherCluster() throws Exception {
        storeMatrixRun(Map.of());
        run(FailoverMatrix::run, MATRIX + EXTERNAL, "--out", directory).exits(Cli.OK);

        try (var other = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_4, 0)) {
            Run run = run(FailoverMatrix::run, MATRIX + " --runtime external -b " + other.address(), "--out", directory)
                    .exits(Cli.USAGE);

            assertTrue(run.err().contains("used cluster"), run.err());
        }
    }

    @Test
    void theMatrixDoesNotResumeWithAnotherStoredOption() throws Exception {
        String program = "true {topic}";
        Map<String, Object> report = Map.of("command", program, "clients", List.of());
        storeMatrixRun(Map.of("acks", "own", "idempotent", false, "rate", 0, "program", report));
        Object[] options = {"--producer-command", program, "--out", directory};

        run(FailoverMatrix::run, MATRIX + EXTERNAL + " --stored first=(.+)", options)
                .exits(Cli.OK);
        run(FailoverMatrix::run, MATRIX + EXTERNAL + " --stored other=(.+)", options)
                .exits(Cli.USAGE);
    }

    /** Stores the only run of {@link #MATRIX}, so that the command has no fault left to inject. */
    private void storeMatrixRun(Map<String, Object> changes) throws IOException {
        Path released = Repository.ROOT.resolve("tests/released/dab7af2/matrix/matrix.jsonl");
        Map<String, Object> run = JSON.std.mapFrom(Files.readAllLines(released).get(1));
        run.put("fault", "kill-leader");
        run.putAll(changes);
        Files.writeString(directory.resolve("matrix.jsonl"), JSON.std.asString(run) + "\n");
    }

    private String scenario(String... steps) throws IOException {
        return "--scenario=" + Files.write(directory.resolve("scenario.txt"), List.of(steps));
    }

    private Path out() {
        return directory.resolve("run");
    }

    private static Run run(TestCluster.Script command, String line, Object... moreArguments) {
        return TestCluster.run(command, words(line, moreArguments));
    }

    /** Splits only the line at its spaces, so the further arguments may contain some. */
    private static String[] words(String line, Object... moreArguments) {
        return TestCluster.with(
                line.split(" "), Stream.of(moreArguments).map(Object::toString).toArray(String[]::new));
    }
}
