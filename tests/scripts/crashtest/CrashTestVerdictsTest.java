package scripts.crashtest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.jr.ob.JSON;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.events.Event;
import support.ChildArchive;
import support.CrashTestOutcome;
import support.SampleApp;
import support.TestCluster;

/**
 * Runs crash-test on applications of different kinds, most with a short scenario on one node. These tests cover what a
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
        all.addAll(List.of("--rate", "20"));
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
    void aFilterWithRepeatedKeysIsComparedWithAReferenceRun() throws Exception {
        Path file = Files.write(
                directory.resolve("input.txt"),
                IntStream.range(0, 200)
                        .mapToObj(number -> "k" + number % 7 + ":<v" + number)
                        .toList());
        List<String> options = topicAnd("--output-delay 2s --input-file " + file);
        CrashTestOutcome run = run("crash app with writes held for 1s", options, "filter commits-first")
                .exits(Cli.ANOMALY);

        assertEquals("records", run.verdict().text("compare"));
        assertEquals(200, run.verdict().whole("input"));
        assertTrue(run.fault("Crash with unacknowledged writes for 1 s").whole("lost") > 0, run.text());
        assertEquals(0, run.fault("No fault").whole("lost"));
        assertTrue(run.report().contains("&lt;v") && !run.report().contains("<v"));
    }

    /** This is the only run in which records vanish between the first and the second read of the output. */
    @Test
    void aPowerCutIsBlamedOnKafka() throws Exception {
        CrashTestOutcome run = run("power-off all;start all;await caught-up", topicAnd("--output-delay 2s"), "plain")
                .exits(Cli.ANOMALY);

        assertTrue(run.text().contains("and later lost it"), run.text());
    }

    @Test
    void aCrashLoopEndsTheRunAndShowsTheEscapedOutput() throws Exception {
        CrashTestOutcome run = run("crash app", TOPIC, "dies-after-restart").exits(Cli.ANOMALY);

        assertTrue(run.lastLine().contains("crash loop at offset"), run.text());
        assertTrue(run.text().contains("poisoned \\u001b[31m<b>"), run.text());
        assertTrue(run.report().contains("[31m&lt;b&gt;"));
    }

    @Test
    void theDefaultScenarioRestartsADeadConsumerAndFindsTheLossOfOneAck() throws Exception {
        List<String> all = arguments("", topicAnd("--output-delay 2s"), "one-ack outlives-consumer");
        CrashTestOutcome run =
                CrashTestOutcome.run(out(), all.subList(2, all.size())).exits(Cli.ANOMALY);

        assertEquals("needed a restart", run.fault("Rejected write").text("note"));
        assertEquals(0, run.fault("Rejected write").whole("lost"), run.text());
        assertTrue(run.fault("Isolation of the output's leader").whole("lost") > 0, run.text());
        assertTrue(run.text().contains("Use acks=all."), run.text());
    }

    @Test
    void aProgramThatIgnoresTheProxyIsNamed() throws Exception {
        Path scenario = Files.writeString(directory.resolve("scenario.txt"), "set nodes 1\ncrash app\n");
        List<String> all = List.of(
                "--scenario",
                scenario.toString(),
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
