package scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.jr.ob.JSON;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.events.Event;
import support.ChildArchive;
import support.CrashTestOutcome;
import support.SampleApp;
import support.TestCluster;

/**
 * Runs crash-test on applications of different kinds, each with a short scenario on one node. These tests cover what a
 * run observes and does. CrashTestSimulationTest and JudgementTest cover how it waits and judges.
 */
@Tag("apps")
@Tag("nightly")
class CrashTestVerdictsTest {
    private static final List<String> TOPIC = List.of("--output", "out");

    @TempDir
    Path directory;

    /** The directory's name needs quoting in a shell. */
    private Path out() {
        return directory.resolve("it's a $run");
    }

    private List<String> arguments(String steps, List<String> options, String traits) throws Exception {
        Path scenario =
                Files.writeString(directory.resolve("scenario.txt"), "set nodes 1\n" + steps.replace(';', '\n'));
        List<String> all = new ArrayList<>(List.of("--scenario", scenario.toString(), "--input", "in"));
        if (!options.contains("--rate")) {
            all.addAll(List.of("--rate", "20"));
        }
        all.addAll(options);
        all.add("--");
        all.addAll(ChildArchive.java());
        all.addAll(List.of(SampleApp.class.getName(), "{state}"));
        all.addAll(List.of(traits.split(" ")));
        return all;
    }

    private CrashTestOutcome run(String steps, List<String> options, String traits) throws Exception {
        return CrashTestOutcome.run(out(), arguments(steps, options, traits));
    }

    private static List<String> topicAnd(String options) {
        List<String> all = new ArrayList<>(TOPIC);
        all.addAll(List.of(options.split(" ")));
        return all;
    }

    /** The application also fails unless the coordinators exist before it starts. */
    @Test
    void aTransactionalApplicationThatDropsTheKeysPassesExactlyOnce() throws Exception {
        String steps = "crash app with writes held for 1s;crash app before commit;crash app after commit;pause app;"
                + "drop commit after it is written once";

        CrashTestOutcome run = run(
                        steps, topicAnd("--guarantee exactly-once"), "transactional needs-coordinators rekey")
                .exits(Cli.OK);

        assertTrue(run.text().contains("the records were identified by the IDs in their values"), run.text());
        List<Map<String, Object>> events = TestCluster.events(Files.readAllLines(out().resolve("events.jsonl")));
        assertEquals("EndTxn", TestCluster.ofType(events, "wire-fault").get(0).get("request"));
    }

    @Test
    void aDuplicateFailsExactlyOnce() throws Exception {
        List<String> options = List.of("--output-command", "cat {state}/rows", "--guarantee", "exactly-once");
        CrashTestOutcome run = run("crash app before commit", options, "sink").exits(Cli.ANOMALY);

        List<String> rows = Files.readAllLines(out().resolve("state-1/rows"));
        assertEquals(rows.size() - Set.copyOf(rows).size(), run.verdict().whole("duplicated"));
        assertEquals(0, run.verdict().whole("lost"));
    }

    @Test
    void aCountThatACrashResetsIsAWrongFinalValue() throws Exception {
        CrashTestOutcome run = run("crash app", topicAnd("--compare final-values"), "counts-in-memory")
                .exits(Cli.ANOMALY);

        assertEquals(1, run.verdict().whole("wrong"));
        String example = run.verdict().list("firstWrong").get(0).toString();
        assertTrue(example.contains(String.valueOf(run.verdict().whole("input"))), example);
    }

    @Test
    void aRecordThatEndsInADeclaredRetryTopicIsLost() throws Exception {
        CrashTestOutcome run = run("crash app", topicAnd("--output later --output-delay 1s"), "retries")
                .exits(Cli.ANOMALY);

        run.assertLostExactlyTheDroppedRecords(List.of());
        assertTrue(run.text().contains("to later, which it also reads"), run.text());
    }

    /** The record from the retry topic is committed in the input before its write is held. */
    @Test
    void aRetriedRecordDoesNotEndTheHoldOnWrites() throws Exception {
        CrashTestOutcome run =
                run("crash app with writes held for 2s", TOPIC, "retries-all").exits(Cli.OK);

        String hold = Files.readAllLines(out().resolve("history.jsonl")).stream()
                .filter(line -> line.contains("\"op\":\"hold\""))
                .findFirst()
                .orElseThrow();
        assertTrue(new Event(JSON.std.mapFrom(hold)).whole("durationMs") >= 2_000, run.text());
    }

    /** The application also waits for its first input before it subscribes, as Spark does. */
    @Test
    void outputInNewPartitionsAndAfterTheCommitIsFound() throws Exception {
        run("drop commit after it is written once", TOPIC, "fetches-lazily adds-partitions delays-output")
                .exits(Cli.OK);
    }

    @Test
    void aSinkThatCommitsFirstLosesRecords() throws Exception {
        List<String> options = List.of("--output-command", "cat {state}/rows");
        CrashTestOutcome run = run(
                        "crash app with writes held;crash app after commit",
                        options,
                        "sink commits-first announces-start new-protocol")
                .exits(Cli.ANOMALY);

        long rows = Files.readAllLines(out().resolve("state-1/rows")).size();
        assertEquals(
                run.verdict().whole("input") - rows,
                run.fault("Crash after a commit").whole("lost"));
        assertEquals("skipped", run.fault("Crash with unacknowledged writes").text("result"));
        assertTrue(run.text().contains("before it had stored it. Wait for the writes"), run.text());
    }

    @Test
    void aFilterWithRepeatedKeysIsComparedWithAReferenceRun() throws Exception {
        Path file = Files.write(
                directory.resolve("input.txt"),
                IntStream.range(0, 200)
                        .mapToObj(number -> "k" + number % 7 + ":<v" + number)
                        .toList());
        CrashTestOutcome run = run(
                        "crash app with writes held for 1s", topicAnd("--input-file " + file), "filter commits-first")
                .exits(Cli.ANOMALY);

        assertEquals("records", run.verdict().text("compare"));
        assertEquals(200, run.verdict().whole("input"));
        assertTrue(run.fault("Crash with unacknowledged writes for 1 s").whole("lost") > 0, run.text());
        assertEquals(0, run.fault("No fault").whole("lost"));
        assertTrue(run.report().contains("&lt;v") && !run.report().contains("<v"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        crash app | --output-delay 1s | filter | add --compare records
        crash app | --output-command false | plain | The output command failed with exit code 1
        delay fetch by 1ms;crash app;await caught-up | --timeout 5s | stalls-after-restart | A fault was still active

        """)
    void missingEvidenceIsIncomplete(String steps, String options, String traits, String reason) throws Exception {
        CrashTestOutcome run = run(steps, topicAnd(options), traits).exits(Cli.INCOMPLETE);

        assertTrue(run.lastLine().startsWith("INCOMPLETE: ") && run.lastLine().contains(reason), run.text());
    }

    @Test
    void aCrashLoopEndsTheRunAndShowsTheEscapedOutput() throws Exception {
        CrashTestOutcome run = run("crash app", TOPIC, "dies-after-restart").exits(Cli.ANOMALY);

        assertTrue(run.lastLine().contains("crash loop at offset"), run.text());
        assertTrue(run.text().contains("poisoned \\u001b[31m<b>"), run.text());
        assertTrue(run.report().contains("[31m&lt;b&gt;"));
    }

    @Test
    void aCrashLoopOnOnePartitionEndsTheRun() throws Exception {
        CrashTestOutcome run =
                run("crash app", topicAnd("--timeout 5s"), "poisoned-partition").exits(Cli.ANOMALY);

        assertTrue(run.lastLine().matches("FAIL: .* at offset \\d+ of in-\\d .*"), run.text());
    }

    @Test
    void exitsDuringAFaultWithACountAreNotACrashLoop() throws Exception {
        run("refuse produce with INVALID_RECORD 8 times", TOPIC, "plain").exits(Cli.OK);
    }

    @Test
    void aDeadConsumerIsRestartedAndThePassSaysSo() throws Exception {
        CrashTestOutcome run = run("refuse produce with INVALID_RECORD once", TOPIC, "outlives-consumer")
                .exits(Cli.OK);

        assertTrue(run.lastLine().endsWith("needed a restart."), run.text());
        assertEquals("needed a restart", run.verdict().objects("faults").get(1).text("note"));
    }

    /** Without --max-stall, the consumer would be restarted after 12 seconds. */
    @Test
    void aDeadConsumerFailsWithMaxStall() throws Exception {
        CrashTestOutcome run = run(
                        "refuse produce with INVALID_RECORD once", topicAnd("--max-stall 15s"), "outlives-consumer")
                .exits(Cli.ANOMALY);

        assertTrue(run.text().contains("longer than --max-stall allows"), run.text());
    }

    @Test
    void aPowerCutIsBlamedOnKafka() throws Exception {
        CrashTestOutcome run =
                run("power-off all;start all;await caught-up", TOPIC, "plain").exits(Cli.ANOMALY);

        assertTrue(run.text().contains("and later lost it"), run.text());
    }

    @Test
    void wireFaultsWithACountShareARowAndAnUnmetExpectationFails() throws Exception {
        String steps = "delay commit by 10ms 5 times;delay produce by 10ms 5 times;expect epoch changed";
        CrashTestOutcome run = run(steps, TOPIC, "plain").exits(Cli.ANOMALY);

        assertEquals(
                2,
                run.fault("delay commit by 10ms 5 times + delay produce by 10ms 5 times")
                        .list("at")
                        .size());
        assertTrue(run.lastLine().contains("expectation"), run.text());
        assertTrue(run.text().contains("auto.offset.reset=latest"), run.text());
    }

    /** At a low rate, the application would rarely be busy. */
    @Test
    void aRecordThatIsMarkedBeforeItIsStoredIsLostWhileBusy() throws Exception {
        List<String> options = List.of("--output-command", "cat {state}/rows", "--rate", "200");
        CrashTestOutcome run =
                run("crash app while busy", options, "sink marks-first").exits(Cli.ANOMALY);

        Set<String> marked = new HashSet<>(Files.readAllLines(out().resolve("state-1/marks")));
        Files.readAllLines(out().resolve("state-1/rows")).forEach(marked::remove);
        assertEquals(marked, Set.copyOf(run.verdict().list("firstLost")));
    }

    @Test
    void theDefaultScenarioIsolatesTheLeaderOfAnApplicationWithOneAck() throws Exception {
        List<String> all = arguments("", TOPIC, "one-ack");
        CrashTestOutcome run =
                CrashTestOutcome.run(out(), all.subList(2, all.size())).exits(Cli.ANOMALY);

        assertTrue(run.fault("Isolation of the output's leader").whole("lost") > 0, run.text());
        assertTrue(run.text().contains("Use acks=all."), run.text());
    }

    @Test
    void aProgramThatIgnoresTheProxyIsNamed() throws Exception {
        List<String> all = List.of(
                "--input",
                "in",
                "--output",
                "out",
                "--startup-timeout",
                "1s",
                "--",
                "sh",
                "-c",
                "echo elsewhere; sleep 999999981");
        CrashTestOutcome run = CrashTestOutcome.run(out(), all).exits(Cli.INCOMPLETE);

        assertTrue(run.lastLine().contains("No client connected") && run.text().contains("  elsewhere"), run.text());
        assertFalse(TestCluster.isRunning("999999981"));
    }

    @Test
    void ctrlCStopsThePausedApplicationAndTheCluster() throws Exception {
        TestCluster.Child child =
                CrashTestOutcome.start(out(), arguments("pause app for 10m", TOPIC, "marked-999999982"));
        Path events = out().resolve("events.jsonl");
        TestCluster.await(
                "the pause",
                () -> !child.process().isAlive()
                        || (Files.exists(events) && Files.readString(events).contains("\"paused\"")));

        assertEquals(Cli.INTERRUPTED, child.interrupt(), child.text());
        assertFalse(TestCluster.isRunning("marked-999999982"));
        assertEquals(List.of(), TestCluster.processesOf(TestCluster.HOME.resolve("crash-test/cluster-1")));
    }
}
