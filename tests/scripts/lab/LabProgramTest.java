package scripts.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.jr.ob.JSON;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import scripts.FailoverMatrix;
import scripts.Lab;
import scripts.lib.core.cli.Cli;
import support.ChildArchive;
import support.TestCluster;
import support.ThirdPartyClients;

/** Runs the lab with user programs. Most tests use resilient-producer or resilient-consumer as that program. */
@Tag("faults")
class LabProgramTest {
    /** The timeout command exits with this code after it has stopped its child. */
    private static final int TIMEOUT_EXIT_CODE = 124;

    @TempDir
    Path directory;

    private static String producerCommand(String... options) {
        return scriptCommand("scripts.ResilientProducer", options);
    }

    private static String scriptCommand(String script, String... options) {
        String java = ChildArchive.java().stream()
                .map(argument -> "'" + argument + "'")
                .collect(Collectors.joining(" "));
        return java + " " + script + " --topic {topic} -b {bootstrap} " + String.join(" ", options);
    }

    private String[] labArgs(String command, String... extraArgs) {
        return TestCluster.with(
                extraArgs,
                "--producer-command",
                command,
                "--records",
                "1000",
                "--out",
                directory.resolve("run").toString(),
                "--data-dir",
                TestCluster.DATA);
    }

    private Map<String, Object> verdict() throws Exception {
        return JSON.std.mapFrom(directory.resolve("run/verdict.json").toFile());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "no-such-program {topic} |        | The program 'no-such-program' wasn't found. Check the command in"
                        + " --producer-command.",
                "' '                     |        | --producer-command is empty. Specify the program to run.",
                "cat                     | --processed | The --processed pattern '5' has no capturing group. Put"
                        + " parentheses around the record's ID, as in 'order (\\S+) stored'.",
                "cat                     | --rate | --rate applies only to the built-in producer. Remove either --rate"
                        + " or --producer-command."
            })
    void rejectsInvalidProgramOptionsBeforeStarting(String command, String option, String expectedError) {
        String[] extraArgs = option == null ? new String[0] : new String[] {option, "5"};

        TestCluster.Run run =
                TestCluster.run(Lab::run, labArgs(command, extraArgs)).exits(Cli.USAGE);

        assertEquals(expectedError + "\n", run.err());
        assertFalse(Files.exists(directory.resolve("run")), "the lab must not create any directory");
    }

    @ParameterizedTest
    @ValueSource(strings = {"embedded", "docker"})
    void rejectsUnknownNodeBeforeStartingCluster(String runtime) throws Exception {
        Path scenario = Files.writeString(directory.resolve("f"), "kill 4");
        Path data = directory.resolve("data");
        String dataOption = runtime.equals("embedded") ? " --data-dir " + data : "";

        TestCluster.Run run = TestCluster.run(
                Lab::run,
                ("--runtime " + runtime + " --scenario " + scenario + dataOption + " --out " + directory + "/run")
                        .split(" "));

        String expectedError = scenario + ", line 1: The cluster has no node 4. Use one of its node IDs: 1, 2, 3.\n";
        assertEquals(List.of(Cli.USAGE, expectedError), List.of(run.code(), run.err()));
        assertFalse(
                Files.exists(directory.resolve("run")) || Files.exists(data), "the lab must not create any directory");
    }

    @Test
    void rejectsMemberStepsWithUserConsumers() {
        String[] args = {
            "--scenario",
            "zombie",
            "--consumer-command",
            "cat",
            "--out",
            directory.resolve("run").toString()
        };

        TestCluster.Run run = TestCluster.run(Lab::run, args).exits(Cli.USAGE);

        assertTrue(run.err().startsWith("The scenario uses `pause-member`, "), run.err());
        assertFalse(Files.exists(directory.resolve("run")), "the lab must not create any directory");
    }

    @Tag("nightly")
    @Test
    void userProducerAndGroupPassThroughAKill() throws Exception {
        TestCluster.healthy();
        Path scenario = Files.writeString(
                directory.resolve("s.txt"),
                "kill coordinator:lab as dead\nawait caught-up\nstart dead\nawait in-sync\n");
        String consumerCommand = scriptCommand("scripts.ResilientConsumer", "--group {group}");
        Path junit = directory.resolve("junit.xml");
        String[] options = {"--consumer-command", consumerCommand, "--scenario", "" + scenario, "--junit", "" + junit};

        TestCluster.run(Lab::run, labArgs(producerCommand("--rate 20"), options))
                .exits(Cli.OK);

        assertTrue(Files.readString(junit).contains(" failures=\"0\" errors=\"0\""), Files.readString(junit));
        assertEquals("pass", verdict().get("verdict"));
        Map<?, ?> consumers = (Map<?, ?>) ((List<?>) verdict().get("consumers")).get(0);
        assertEquals(List.of("pass", 0), List.of(consumers.get("verdict"), consumers.get("skipped")));
        assertTrue((int) consumers.get("committed") > 0, consumers.toString());
    }

    /** The consumers receive every record that they commit, so only their output reveals the unprocessed records. */
    @Test
    @Order(Integer.MAX_VALUE) // This consumer never leaves its group, so a later lab would wait for it.
    void passesUserProducerAndDetectsUnprocessedRecords() throws Exception {
        TestCluster.healthy();
        Path scenario =
                Files.writeString(directory.resolve("s.txt"), "pause 1 for 1s\nawait writes\nawait caught-up\n");
        String consumerCommand = ThirdPartyClients.lossyConsumerCommand(directory);
        String uniqueArgs = "--count 999999990";
        String[] options = {
            "--consumer-command", consumerCommand, "--processed", "done (\\S+)", "--scenario", scenario.toString()
        };

        TestCluster.Run run = TestCluster.run(Lab::run, labArgs(producerCommand("--rate 20", uniqueArgs), options))
                .exits(Cli.ANOMALY);

        Map<?, ?> delivery = (Map<?, ?>) ((List<?>) verdict().get("topics")).get(0);
        assertEquals(
                List.of("pass", "all"),
                List.of(delivery.get("verdict"), verdict().get("acks")));
        assertTrue((int) verdict().get("acknowledged") > 0, verdict().toString());
        assertFalse(TestCluster.isRunning(uniqueArgs));

        // The number of unreported records depends on how long the run takes, so the noun may be singular.
        String verdict =
                "FAIL: the consumer group committed offsets for (1 record|[\\d,]+ records) that the program didn't"
                        + " report as processed\\.";
        assertTrue(run.out().lines().anyMatch(line -> line.matches(verdict)), run.out());
    }

    /** A client may run until the lab stops it, or may give up earlier. No acknowledged record may be lost. */
    @Tag("soak") // Repeats the same lab with four clients.
    @ParameterizedTest
    @ValueSource(strings = {"kcat", "kafka-python", "confluent", "kafkajs"})
    void thirdPartyClientsLoseNoRecordsInClassicScenario(String client) throws Exception {
        String command = ThirdPartyClients.producerCommand(client, directory);
        TestCluster.healthy();

        TestCluster.Run run = TestCluster.run(Lab::run, labArgs(command, "--wait-duration", "1s"));

        assertTrue(Set.of(Cli.OK, Cli.MISSED).contains(run.code()), "exit " + run.code() + ": " + verdict());
        assertEquals(List.of("all", 0), List.of(verdict().get("acks"), verdict().get("lost")));
        assertTrue((int) verdict().get("acknowledged") > 0, verdict().toString());

        String notebook = Files.readString(directory.resolve("run/notebook.md"));
        assertTrue(notebook.contains("| 2 | kill node "), notebook);
    }

    /** A client that gives up loses no acknowledged records, but its exit counts as an impact of the fault. */
    @Tag("nightly")
    @Test
    void failsRunIfProgramExitsEarly() throws Exception {
        TestCluster.healthy();
        Path scenario = Files.writeString(directory.resolve("s.txt"), "pause 1 for 100ms\nwait 8s\n");
        String awaitFault = "until grep -q '\"type\":\"fault\"' '" + directory.resolve("run/events.jsonl")
                + "'; do sleep 0.2; done";
        String command =
                producerCommand("--rate 20") + " & " + awaitFault + "; kill $!; wait; exit " + TIMEOUT_EXIT_CODE;

        TestCluster.Run run = TestCluster.run(Lab::run, labArgs(command, "--scenario", scenario.toString()));

        assertEquals(Cli.MISSED, run.code(), run.toString());
        assertTrue(run.out().contains("Your producer exited on its own at "), run.out());
        assertEquals(
                List.of("fail", 0), List.of(verdict().get("verdict"), verdict().get("lost")));
        assertEquals(TIMEOUT_EXIT_CODE, ((Map<?, ?>) verdict().get("program")).get("exitCode"));
    }

    @Tag("nightly")
    @Test
    void reportsProgramThatExitsWithoutWriting() throws Exception {
        TestCluster.healthy();

        TestCluster.Run run = TestCluster.run(Lab::run, labArgs("echo I am done; exit 3"));

        assertTrue(run.exits(Cli.INCOMPLETE).err().contains("I am done"), run.err());
    }

    @Test
    void ctrlCStopsUserProgram() throws Exception {
        TestCluster.healthy();
        String uniqueArgs = "--count 999999992";
        TestCluster.Child lab = TestCluster.child(Lab.class, labArgs(producerCommand("--rate 20", uniqueArgs)));
        Path events = directory.resolve("run/events.jsonl");
        TestCluster.await(
                "the first acknowledged record",
                () -> !lab.process().isAlive()
                        || Files.exists(events) && Files.readString(events).contains("\"type\":\"ack\""));

        assertEquals(Cli.INTERRUPTED, lab.interrupt(), lab.text());
        assertFalse(TestCluster.isRunning(uniqueArgs));
    }

    @Tag("nightly")
    @Test
    void failoverMatrixMeasuresUserProducerAfterLeaderKill() throws Exception {
        TestCluster.healthy();

        TestCluster.Run run = TestCluster.run(
                FailoverMatrix::run,
                "--producer-command",
                producerCommand("--rate 20"),
                "--fault",
                "kill-leader",
                "--fault-duration",
                "500ms",
                "--out",
                directory.resolve("m").toString(),
                "--data-dir",
                TestCluster.DATA);

        assertEquals(Cli.OK, run.code(), run.toString());
        assertTrue(
                run.out().contains("own") && run.out().contains(": acks=all, idempotent (apache-kafka-java "),
                run.out());
    }
}
