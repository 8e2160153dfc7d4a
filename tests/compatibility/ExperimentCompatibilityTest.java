package compatibility;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import scripts.ReachTest;
import scripts.ResilientProducer;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Invocation;
import support.PlantedBrokers;
import support.Repository;
import support.TestCluster;
import support.TestCluster.Run;

/** Shows the intended differences of lab and failover-matrix that need the shared cluster. */
@Tag("releases")
@ExtendWith(RestoredCluster.class)
class ExperimentCompatibilityTest {
    private static final String PASSWORD = "made-up-7";
    private static final String EXTERNAL = " --runtime external -b " + Cli.Common.LAB_NODES;
    private static final String MATRIX = "failover-matrix --fault kill-leader --kill-command true --start-command true";

    @TempDir
    Path directory;

    /** The step's title repeats the commands' password, so that the same run shows how the events are masked. */
    @Tag("nightly")
    @Change
    void theLabLimitsItsCommandsAndNeedsEvidenceOfAKill(Version version) throws Exception {
        String steps = scenario("step Log in with " + PASSWORD, "kill 3", "start 3");

        assertTimeoutAndEvidence(version, "lab --records 50", steps);
        assertMasked(version, out(), "events.jsonl");
    }

    @Tag("nightly")
    @Change
    void theMatrixLimitsItsCommandsAndNeedsEvidenceOfAKill(Version version) throws Exception {
        assertTimeoutAndEvidence(version, "failover-matrix --rate 50 --fault-duration 100ms", "--fault=kill-leader");
    }

    /** The slow commands have no effect either, so one passing run shows both behaviors of the release. */
    private void assertTimeoutAndEvidence(Version version, String command, String fault) throws Exception {
        String line = command + " --timeout 5s" + EXTERNAL;

        Run slow = version.run(line, fault, slowCommand("kill", 8), slowCommand("start", 8), "--out=" + out());

        slow.exits(version.expects(Cli.OK, Cli.MISSED));
        assertEquals(version.expects(false, true), slow.err().contains("finish within --timeout"), slow.err());
        for (String action : List.of("kill", "start")) {
            assertEquals(
                    version.expects(List.of("began", "ended"), List.of("began")),
                    Files.readAllLines(directory.resolve(action)),
                    action);
        }

        if (version == Version.WORKING_TREE) {
            version.run(line + " --kill-command true --start-command true", fault, "--out", directory.resolve("quick"))
                    .exits(Cli.INCOMPLETE);
        }
    }

    /** The command notes its progress in a file. Only its first call is slow, so that the cleanup doesn't wait. */
    private String slowCommand(String action, int seconds) {
        return "--%1$s-command=PASSWORD=%3$s test -e %2$s || { echo began; sleep %4$d && echo ended; } > %2$s"
                .formatted(action, Invocation.quote(directory.resolve(action).toString()), PASSWORD, seconds);
    }

    /** The kill has an effect here, so the slow command belongs to the scenario's own step and not to a recovery. */
    @Tag("nightly")
    @Change
    void theLabLimitsTheCommandOfAStartStep(Version version) throws Exception {
        int node = TestCluster.follower();
        Object pid = TestCluster.pids().get(node);

        Run run = version.run(
                "lab --records 50 --timeout 15s" + EXTERNAL,
                "--kill-command=kill -STOP " + pid,
                slowCommand("start", 20) + "; kill -CONT " + pid,
                scenario("kill " + node, "start " + node),
                "--out=" + out());

        run.exits(version.expects(Cli.OK, Cli.MISSED));
        assertEquals(version.expects(false, true), run.toString().contains("finish within --timeout"), run.toString());
        assertEquals(
                version.expects(List.of("began", "ended"), List.of("began")),
                Files.readAllLines(directory.resolve("start")));
    }

    /** The lab waits three minutes for the node. The test then starts it, or the recovery would wait as long again. */
    @Tag("nightly")
    @Change
    void theLabNeedsEvidenceOfAStart(Version version) throws Exception {
        int node = TestCluster.follower();
        List<String> command = Version.words(
                "lab --records 50 --rate 5 --start-command true" + EXTERNAL,
                "--kill-command=kill -KILL " + TestCluster.pids().get(node),
                scenario("kill " + node, "start " + node),
                "--out=" + out());
        AtomicBoolean isStarted = new AtomicBoolean();

        Run run = version.release().run(command, output -> {
            if (output.contains("Timed out after 180 s") && !isStarted.getAndSet(true)) {
                TestCluster.startNode(String.valueOf(node)).exits(Cli.OK);
            }
            return false;
        });

        run.exits(version.expects(Cli.MISSED, Cli.INCOMPLETE));
        assertEquals(version.expects(false, true), run.out().contains("The start command succeeded"), run.toString());
    }

    /** The matrix waits three minutes for the node, and the working tree's recovery waits as long again. */
    @Tag("nightly")
    @Change
    void theMatrixNeedsEvidenceOfAStart(Version version) throws Exception {
        for (var node : TestCluster.pids().entrySet()) {
            Files.writeString(
                    directory.resolve("pid-" + node.getKey()), node.getValue().toString());
        }

        Run run = version.run(
                "failover-matrix --fault kill-leader --fault-duration 100ms --rate 5 --repeat 2" + EXTERNAL,
                "--start-command=true",
                "--kill-command=kill -KILL $(cat " + Invocation.quote(directory + "/pid-") + "{id})",
                "--out=" + out());

        run.exits(version.expects(Cli.MISSED, Cli.INCOMPLETE));
        assertEquals(
                version.expects(false, true), run.toString().contains("The start command succeeded"), run.toString());
        assertEquals(version.expects(0L, 1L), countStoredRuns(), run.toString());
        assertFalse(run.err().contains("[2 of "), run.err());
    }

    private long countStoredRuns() throws IOException {
        Path results = out().resolve("matrix.jsonl");
        List<String> lines = Files.exists(results) ? Files.readAllLines(results) : List.of();
        return lines.stream().filter(line -> line.contains("\"verdict\"")).count();
    }

    @Tag("nightly")
    @Change
    void theLabMasksAProgramsPassword(Version version) throws Exception {
        String program = "PASSWORD=" + PASSWORD + " sh -c 'printenv PASSWORD; exit 1' {topic}";

        version.run(
                "lab --records 50 --kill-command true --start-command true" + EXTERNAL,
                "--producer-command=" + program,
                "--junit=" + directory.resolve("junit.xml"),
                "--out=" + out());

        assertEquals(List.of(version.expects(PASSWORD, "***")), Files.readAllLines(out().resolve("producer.log")));
        assertMasked(version, out(), "report.html", "verdict.json", "notebook.md", "notebook.ipynb");
        assertMasked(version, directory, "junit.xml");
    }

    /** The run ends in its first step, because the running cluster lacks the property. */
    @Change
    void theLabMasksAJaasPasswordInABrokerProperty(Version version) throws Exception {
        version.run(
                "lab --records 50 --runtime embedded",
                "--broker-property=sasl.jaas.config=a.PlainLoginModule required user_admin=\"" + PASSWORD + "\";",
                "--data-dir=" + TestCluster.DATA,
                "--out=" + out());

        assertMasked(version, out(), "notebook.md", "notebook.ipynb");
    }

    /** The release masks the password only where it follows its name. */
    @Tag("nightly")
    @Change
    void theMatrixMasksAProgramsPassword(Version version) throws Exception {
        Path script = Files.writeString(
                directory.resolve("producer.sh"),
                "echo \"$2\"; exec " + Inputs.javaCommand() + " " + ResilientProducer.class.getName()
                        + " --rate 20 --topic \"$1\"");
        String program = "PASSWORD=%1$s sh %2$s {topic} %1$s".formatted(PASSWORD, Invocation.quote(script.toString()));

        version.run(
                        "failover-matrix --fault pause-leader --fault-duration 100ms --runtime embedded",
                        "--producer-command=" + program,
                        "--data-dir=" + TestCluster.DATA,
                        "--out=" + out())
                .exits(Cli.OK);

        assertMasked(version, out(), "matrix.jsonl", "matrix.md", "program.log");
    }

    private static void assertMasked(Version version, Path parent, String... names) {
        assertAll(Stream.of(names).map(name -> () -> {
            String text = Files.readString(parent.resolve(name));
            assertEquals(version.expects(true, false), text.contains(PASSWORD), name);
            assertFalse(text.isBlank(), name);
        }));
    }

    @Change
    void theMatrixDoesNotResumeOnAnotherCluster(Version version) throws Exception {
        storeMatrixRun(Map.of());
        version.run(MATRIX + EXTERNAL, "--out", directory).exits(Cli.OK);

        try (var other = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_4, 0)) {
            Run run = version.run(MATRIX + " --runtime external -b " + other.address(), "--out", directory)
                    .exits(version.expects(Cli.OK, Cli.USAGE));

            assertEquals(version.expects(false, true), run.err().contains("used cluster"), run.err());
        }
    }

    @Change
    void theMatrixDoesNotResumeWithAnotherStoredOption(Version version) throws Exception {
        String program = "true {topic}";
        Map<String, Object> report = Map.of("command", program, "clients", List.of());
        storeMatrixRun(Map.of("acks", "own", "idempotent", false, "rate", 0, "program", report));
        Object[] options = {"--producer-command", program, "--out", directory};

        version.run(MATRIX + EXTERNAL + " --stored first=(.+)", options).exits(Cli.OK);
        version.run(MATRIX + EXTERNAL + " --stored other=(.+)", options).exits(version.expects(Cli.OK, Cli.USAGE));
    }

    /** The release turns to a cluster of its own, and finds that the run for such a cluster is already stored. */
    @Change
    void theMatrixDoesNotReplaceAnUnreachableCluster(Version version) throws Exception {
        storeMatrixRun(Map.of("timeouts", "fast"));

        try (var notKafka = new ReachTest.Planted(ReachTest.Kind.STRANGE)) {
            version.run(MATRIX, "-b", notKafka.address(), "--out", directory, "--data-dir", directory.resolve("data"))
                    .exits(version.expects(Cli.OK, Cli.UNREACHABLE));
        }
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
}
