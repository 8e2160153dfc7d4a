package scripts;

import static org.junit.jupiter.api.Assertions.*;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.*;
import java.util.*;
import java.util.stream.*;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.*;
import scripts.lib.core.cli.Cli;
import support.ChildArchive;
import support.ForeignProducers;
import support.TestCluster;

/** Runs lab with programs of the user's own: here they are resilient-producer and -consumer, as processes. */
@Tag("faults")
@Order(69)
class LabProgramTest {
    @TempDir
    Path folder;

    private static String producer(String... options) {
        return java("scripts.ResilientProducer", options);
    }

    private static String java(String script, String... options) {
        String java = ChildArchive.java().stream().map(word -> "'" + word + "'").collect(Collectors.joining(" "));
        return java + " " + script + " --topic {topic} -b {bootstrap} " + String.join(" ", options);
    }

    private String[] args(String command, String... more) {
        return TestCluster.with(
                more,
                "--producer-command",
                command,
                "--records",
                "1000",
                "--out",
                folder.resolve("run").toString(),
                "--data-dir",
                TestCluster.DATA);
    }

    private Map<String, Object> verdict() throws Exception {
        return JSON.std.mapFrom(folder.resolve("run/verdict.json").toFile());
    }

    /** Returns whether a process has these words among its arguments, which the JVM would cut off. */
    private static boolean isRunning(String mark) {
        String argument = "\0" + mark.replace(' ', '\0') + "\0";
        return ProcessHandle.allProcesses().anyMatch(process -> {
            try {
                return Files.readString(Path.of("/proc/" + process.pid() + "/cmdline"), StandardCharsets.ISO_8859_1)
                        .contains(argument);
            } catch (IOException ended) {
                return false;
            }
        });
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "no-such-program {topic} |        | There is no program 'no-such-program': correct --producer-command.",
                "' '                     |        | --producer-command is empty: name the program to run.",
                "cat                     | --processed | --processed needs a group for the record's id, as in 'order"
                        + " (\\S+) stored': '5' has none.",
                "cat                     | --rate | --rate is for the lab's producer: drop it, or --producer-command."
            })
    void whatCannotBeStartedIsRefusedBeforeAnythingElse(String command, String option, String sentence) {
        String[] more = option == null ? new String[0] : new String[] {option, "5"};
        TestCluster.Run run = TestCluster.run(Lab::run, args(command, more)).exits(2);
        assertEquals(sentence + "\n", run.err());
        assertFalse(Files.exists(folder.resolve("run")), "nothing was begun");
    }

    @Test
    void aNodeThatTheClusterWillNotHaveIsNamedBeforeItIsStarted() throws Exception {
        Path scenario = Files.writeString(folder.resolve("f"), "kill 4");
        Path data = folder.resolve("data");
        TestCluster.Run run = TestCluster.run(
                Lab::run, ("--scenario " + scenario + " --data-dir " + data + " --out " + folder + "/run").split(" "));
        String refusal = scenario + ", line 1: there is no node 4: they are 1, 2, 3.\n";
        assertEquals(List.of(2, refusal), List.of(run.code(), run.err()));
        assertFalse(Files.exists(folder.resolve("run")) || Files.exists(data), "nothing was begun");
    }

    @Test
    void stepsOnMembersAreNotForAGroupOfYourOwn() {
        String[] args = {
            "--scenario",
            "zombie",
            "--consumer-command",
            "cat",
            "--out",
            folder.resolve("run").toString()
        };
        TestCluster.Run run = TestCluster.run(Lab::run, args).exits(2);
        assertTrue(run.err().startsWith("The scenario has a step pause-member, "), run.err());
        assertFalse(Files.exists(folder.resolve("run")), "nothing was begun");
    }

    @Test
    void theLabRunsAndJudgesIt() throws Exception {
        TestCluster.healthy();
        String mark = "--count 999999990";
        Path scenario = Files.writeString(folder.resolve("s.txt"), "pause 1 for 100ms\nawait writes\n");
        Path junit = folder.resolve("junit.xml");
        String[] options = {"--scenario", scenario.toString(), "--junit", junit.toString()};
        TestCluster.run(Lab::run, args(producer("--rate 100", mark), options)).exits(0);
        assertTrue(Files.readString(junit).contains(" failures=\"0\" errors=\"0\""), Files.readString(junit));
        assertEquals(
                List.of("pass", "all"),
                List.of(verdict().get("verdict"), verdict().get("acks")));
        assertTrue((int) verdict().get("acknowledged") > 0, verdict().toString());
        assertFalse(isRunning(mark));
    }

    @Tag("soak")
    @Test
    void withAcks1ItLosesWhatOnlyTheLeaderHad() throws Exception {
        TestCluster.down(); // the lab starts a cluster with links
        String mark = "--count 999999991";
        Path junit = folder.resolve("junit.xml");
        String[] args = args(
                producer("--rate 100 --acks 1", mark), "--scenario", "isolated-leader", "--junit", junit.toString());
        TestCluster.Run run = TestCluster.run(Lab::run, args).exits(13);
        String reason = "Acknowledged with acks=1, when only the leader had to have them, and lost: ";
        assertTrue(run.out().contains("` shows where. " + reason), run.out());
        String notebook = Files.readString(folder.resolve("run/notebook.md"));
        assertTrue(notebook.contains(reason), notebook);
        assertTrue(notebook.contains(" cut off | "), notebook);
        Map<String, Object> verdict = verdict();
        assertTrue((int) verdict.get("lost") > 0, verdict.toString());
        assertEquals(List.of("fail", "1"), List.of(verdict.get("verdict"), verdict.get("acks")));
        assertTrue(Files.exists(folder.resolve("run/producer.log")));
        assertTrue(Files.readString(junit).contains("name=\"lost\"><failure message="), "in CI as well");
        assertFalse(isRunning(mark));
    }

    /** The lab's own producer is idempotent: it sends the batch again, and the broker keeps one. */
    @Tag("soak")
    @Test
    void aScenarioLosesAnswersOnTheWire() throws Exception {
        TestCluster.healthy();
        Path scenario = Files.writeString(
                folder.resolve("s.txt"), "drop produce after it is written 3 times\nwait 3s\nawait writes\n");
        String[] args = {"--records", "1000", "--scenario", scenario.toString(), "--data-dir", TestCluster.DATA};
        TestCluster.Run run = TestCluster.run(
                Lab::run, TestCluster.with(args, "--out", folder.resolve("run").toString()));
        assertEquals(0, run.code(), run.toString());
        assertTrue(run.out().contains("'drop produce after it is written 3 times' hit 3 requests."), run.out());
        assertEquals(
                List.of("pass", 0), List.of(verdict().get("verdict"), verdict().get("duplicates")));
    }

    @Tag("soak")
    @Test
    void withAcksAllTheSameLosesNothing() throws Exception {
        TestCluster.down();
        String[] args = args(producer("--rate 100"), "--scenario", "isolated-leader");
        TestCluster.run(Lab::run, args).exits(0);
        assertEquals(
                List.of("pass", "all", 0),
                List.of(
                        verdict().get("verdict"),
                        verdict().get("acks"),
                        verdict().get("lost")));
    }

    @Tag("soak")
    @Test
    void aGroupOfYourOwnIsJudgedByWhatItWasDelivered() throws Exception {
        TestCluster.healthy();
        Path scenario = Files.writeString(
                folder.resolve("s.txt"), "kill coordinator:lab as dead\nawait caught-up\nstart dead\nawait in-sync\n");
        String group = java("scripts.ResilientConsumer", "--group {group}");
        String[] args = {"--consumer-command", group, "--records", "1000", "--scenario", scenario.toString()};
        String[] folders = {"--out", folder.resolve("run").toString(), "--data-dir", TestCluster.DATA};
        TestCluster.run(Lab::run, TestCluster.with(args, folders)).exits(0);
        Map<?, ?> consumers = (Map<?, ?>) ((List<?>) verdict().get("consumers")).get(0);
        assertEquals(List.of("pass", 0), List.of(consumers.get("verdict"), consumers.get("skipped")));
        assertTrue((int) consumers.get("committed") > 100, consumers.toString());
    }

    /** They are delivered what they commit, so only their own word shows it. */
    @Tag("soak")
    @Test
    void consumersThatForgetWhatTheyCommitAreFoundByTheirOwnWord() throws Exception {
        TestCluster.healthy();
        Path scenario = Files.writeString(folder.resolve("s.txt"), "pause 1 for 1s\nawait caught-up\n");
        String group = ForeignProducers.forgetfulConsumers(folder);
        String[] args = {"--consumer-command", group, "--processed", "done (\\S+)", "--records", "1000"};
        String[] more = {
            "--scenario", "" + scenario, "--out", "" + folder.resolve("run"), "--data-dir", TestCluster.DATA
        };
        TestCluster.Run run =
                TestCluster.run(Lab::run, TestCluster.with(args, more)).exits(13);
        assertTrue(run.out().contains(" records that they do not say to have processed ("), run.out());
    }

    /** Each ends when it is asked to, or gives up; what it was promised is there. */
    @Tag("soak")
    @ParameterizedTest
    @ValueSource(strings = {"kcat", "kafka-python", "confluent", "kafkajs"})
    void clientsInAnyLanguageGoThroughTheClassicScenario(String client) throws Exception {
        String command = ForeignProducers.command(client, folder);
        TestCluster.healthy();
        TestCluster.Run run = TestCluster.run(Lab::run, args(command, "--wait-duration", "1s"));
        assertTrue(Set.of(Cli.OK, Cli.MISSED).contains(run.code()), "exit " + run.code() + ": " + verdict());
        assertEquals(List.of("all", 0), List.of(verdict().get("acks"), verdict().get("lost")));
        assertTrue((int) verdict().get("acknowledged") > 100, verdict().toString());
        String notebook = Files.readString(folder.resolve("run/notebook.md"));
        assertTrue(notebook.contains("| 2 | kill node "), notebook);
    }

    /** A client that gives up has lost nothing, and yet it is what the fault cost. */
    @Tag("soak")
    @Test
    void aProgramThatEndsByItselfIsAResult() throws Exception {
        TestCluster.healthy();
        Path scenario = Files.writeString(
                folder.resolve("s.txt"), "kill controller as dead\nwait 8s\nstart dead\nawait in-sync\n");
        String command = "timeout 25 " + producer("--rate 100");
        TestCluster.Run run = TestCluster.run(Lab::run, args(command, "--scenario", scenario.toString()));
        assertEquals(15, run.code(), run.toString());
        assertTrue(run.out().contains("Your program ended by itself at "), run.out());
        assertEquals(
                List.of("fail", 0), List.of(verdict().get("verdict"), verdict().get("lost")));
        assertEquals(124, ((Map<?, ?>) verdict().get("program")).get("exitCode"));
    }

    @Tag("soak")
    @ParameterizedTest
    @ValueSource(strings = {"echo I am done; exit 3", "sleep 999999993"})
    void aProgramThatWritesNothingIsSaidToDoSo(String command) throws Exception {
        TestCluster.healthy();
        TestCluster.Run run = TestCluster.run(Lab::run, args(command)).exits(14);
        assertTrue(run.err().contains(command.startsWith("echo") ? "I am done" : "Nothing of 'sleep"), run.err());
        assertFalse(isRunning("sleep 999999993"));
    }

    @Tag("soak")
    @Test
    void ctrlCEndsItAsWell() throws Exception {
        TestCluster.healthy();
        String mark = "--count 999999992";
        TestCluster.Child lab = TestCluster.child(Lab.class, args(producer("--rate 100", mark)));
        Path events = folder.resolve("run/events.jsonl");
        TestCluster.await(
                "its first record",
                () -> !lab.process().isAlive()
                        || Files.exists(events) && Files.readString(events).contains("\"type\":\"ack\""));
        assertEquals(130, lab.interrupt(), lab.text());
        assertFalse(isRunning(mark));
    }

    @Tag("soak")
    @Test
    void aCellOfTheMatrixSaysWhatADeadLeaderCostsIt() throws Exception {
        TestCluster.healthy();
        TestCluster.Run run = TestCluster.run(
                FailoverMatrix::run,
                "--producer-command",
                producer("--rate 100"),
                "--fault",
                "kill-leader",
                "--fault-duration",
                "500ms",
                "--out",
                folder.resolve("m").toString(),
                "--data-dir",
                TestCluster.DATA);
        assertEquals(0, run.code(), run.toString());
        assertTrue(
                run.out().contains("own") && run.out().contains(": acks=all, idempotent (apache-kafka-java "),
                run.out());
    }
}
