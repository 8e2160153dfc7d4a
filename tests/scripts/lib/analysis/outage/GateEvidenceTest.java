package scripts.lib.analysis.outage;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.Outages;
import scripts.lib.core.cli.Cli;
import support.TestCluster;

/** Changes one thing at a time in a run that passes, with a stall of 3 s after a kill at 5 s. */
class GateEvidenceTest extends OutageEvents {
    @TempDir
    Path directory;

    private OutageEvents soundRun() {
        producer(0, "start", "p").producer(20_000, "end", "p");
        for (int sent = 0; sent < 20_000; sent += 100) {
            ack(0, sent, sent >= 5_000 && sent < 8_000 ? 8_000 : sent + 5).with("producer", "p");
        }
        return restored(12_000, 2).fault(5_000, 2, "kill");
    }

    private void assertGate(String objective, int code, String text) throws Exception {
        assertGate(inOrder().write(directory), objective, code, text);
    }

    private static void assertGate(Path file, String objective, int code, String text) {
        String out = TestCluster.run(Outages::run, file.toString(), "--slo", objective)
                .exits(code)
                .out();
        assertTrue(out.contains(text), out);
    }

    @Test
    void aPassNamesItsTopics() throws Exception {
        soundRun();

        assertGate("stall=4s", Cli.OK, "PASS: Every fault met the SLOs stall=4s. The writes went to t.");
    }

    @Test
    void anUnconfirmedFaultProvesNothingButItsStallStillCounts() throws Exception {
        soundRun().with("confirmed", false);

        assertGate("stall=4s", Cli.INCOMPLETE, "check the command that injects it");
        assertGate("stall=2s", Cli.MISSED, "at least 3.00 s");
    }

    @Test
    void aWriterWithoutALastEventMayHaveMissedAStall() throws Exception {
        soundRun().events.removeIf(event -> "end".equals(event.get("state")));

        assertGate("stall=4s", Cli.INCOMPLETE, "A writer has no last event");
    }

    @Test
    void anUnfinishedLineMayHideAFault() throws Exception {
        Path file = soundRun().inOrder().write(directory);
        Files.writeString(file, "{\"ts\":\"2026", StandardOpenOption.APPEND);

        assertGate(file, "stall=4s", Cli.INCOMPLETE, "ends in the middle of a line");
    }

    @Test
    void aClockThatStepsBackMayHideAStall() throws Exception {
        soundRun().inOrder();
        for (int second : List.of(30, 31, 21, 22)) {
            isr(second * 1_000, 0, 1, 2, 3).with("process", "w", "line", second < 30 ? second - 18 : second - 29);
        }

        assertGate(write(directory), "stall=4s", Cli.INCOMPLETE, "one was set during the run");
    }

    @Test
    void aBacklogMissesOnlyTheLimitOfTheSlowestRecord() throws Exception {
        soundRun().ack(0, 9_000, 15_000).with("producer", "p");

        assertGate("stall=4s", Cli.OK, "PASS");
        assertGate("slowest-record=4s", Cli.MISSED, "was missed for the records, with 6.00 s.");
        assertGate("slowest-record=7s", Cli.OK, "PASS");
    }

    private void member(int at, String type, Object... fields) {
        event(at, "resilient-consumer", type, fields).with("group", "g", "member", "m");
    }

    private void join(int at) {
        member(at, "member", "state", "start");
        member(at + 1, "assignment", "change", "assigned", "partitions", List.of(0));
    }

    private void process(int offset, int sent, int at) {
        member(at, "processed", "topic", "t", "partition", 0, "offset", offset, "records", 1);
        with("from", time(at), "sent", time(sent));
    }

    @Test
    void aConsumersStallCountsEvenIfTheGroupRunsAgainLater() throws Exception {
        soundRun();
        join(100);
        process(1_000, 5_000, 14_000);
        member(15_000, "member", "state", "end");
        join(30_000);

        assertGate("stall=4s", Cli.MISSED, "9.00 s in the consumer group g.");
        assertGate("slowest-record=4s", Cli.MISSED, "9.00 s");
    }

    @Test
    void aRecordThatIsNeverProcessedIsTheSlowest() throws Exception {
        soundRun();
        join(100);
        process(5, 300, 310);

        assertGate("slowest-record=10s", Cli.MISSED, "at least 19.");
        assertGate("stall=10s", Cli.MISSED, "group g, whose events end before it caught up.");
    }

    @Test
    void aGroupThatProcessesNothingProvesNothing() throws Exception {
        soundRun();
        join(100);
        member(20_000, "member", "state", "end");

        assertGate("stall=4s", Cli.INCOMPLETE, "Keep the consumers running");
    }

    @Test
    void aGroupThatLeavesDuringTheFailoverProvesNothing() throws Exception {
        soundRun();
        join(100);
        process(1_000, 4_900, 4_910);
        member(6_000, "member", "state", "end");
        join(19_000);
        process(1_001, 5_000, 19_010);

        assertGate("stall=4s", Cli.INCOMPLETE, "Keep the consumers running");
    }

    @Test
    void aGroupThatEndsBeforeTheFaultProvesNothing() throws Exception {
        soundRun();
        join(100);
        process(1_000, 300, 310);
        member(2_000, "member", "state", "end");

        assertGate("stall=4s", Cli.INCOMPLETE, "The consumers had ended before this fault.");
    }

    @Test
    void aLostLineOfAConsumerIsNoStall() throws Exception {
        soundRun();
        join(100);
        with("process", "c", "line", 1);
        process(1_000, 5_000, 14_000);
        with("process", "c", "line", 90);

        assertGate("stall=4s", Cli.INCOMPLETE, "Some lines are missing");
    }

    @Test
    void aRecordThatWasProcessedBeforeItWasSentProvesAWrongClock() throws Exception {
        soundRun();
        join(100);
        process(1_000, 4_000, 1_000);
        process(1_001, 5_000, 8_500);
        member(20_000, "member", "state", "end");

        assertGate("stall=20s", Cli.INCOMPLETE, "The clocks of the steps disagree");
    }

    /** The watcher's first line stands between two lines that the second process wrote 5 s later. */
    @ParameterizedTest
    @CsvSource({"25000, 0", "20000, 14"})
    void aLateLineProvesAWrongClockOnlyIfNoOtherLineIsPrompt(int secondLineMs, int code) throws Exception {
        soundRun().inOrder();
        event(24_000, "other", "news").with("process", "other", "line", 1);
        event(19_000, "watcher", "news").with("process", "watcher", "line", 1);
        event(24_500, "other", "news").with("process", "other", "line", 2);
        event(secondLineMs, "watcher", "news").with("process", "watcher", "line", 2);
        event(25_500, "other", "news").with("process", "other", "line", 3);

        assertGate(write(directory), "stall=4s", code, code == Cli.OK ? "PASS" : "clocks");
    }

    @Test
    void aDeclaredClientWithoutEventsMayHaveStalled() throws Exception {
        soundRun().event(0, "lab", "experiment", "scenario", "failover", "nodes", 3, "controllers", 0);
        with("objectives", List.of("stall=4s"), "clients", List.of("producer"));
        assertGate("stall=4s", Cli.OK, "PASS");

        events.stream()
                .filter(event -> event.containsKey("clients"))
                .forEach(event -> event.put("clients", List.of("producer", "consumers")));
        assertGate("stall=4s", Cli.INCOMPLETE, "a client whose events are missing");
    }

    /** The user's own group gets its records 3 s after the fault, and commits them after 9 s. */
    @ParameterizedTest
    @CsvSource({"2s, 15, 3.00 s", "5s, 14, between 3.00 s and 9.00 s", "10s, 0, PASS"})
    void aWitnessedGroupsStallLiesBetweenItsDeliveryAndItsCommit(String limit, int code, String text) throws Exception {
        producer(0, "start", "p")
                .producer(20_000, "end", "p")
                .restored(19_000, 2)
                .fault(5_000, 2, "kill");
        for (int offset = 0; offset < 200; offset++) {
            int sent = 100 * offset;
            ack(0, sent, sent + 5).with("producer", "p", "offset", offset);
            witness("delivered", offset, sent, sent >= 5_000 ? Math.max(8_000, sent + 10) : sent + 10);
            witness("committed", offset, sent, sent >= 5_000 ? Math.max(14_000, sent + 20) : sent + 20);
        }
        event(20_500, "lab", "group-stopping", "group", "g");

        assertGate("stall=" + limit, code, text);
    }

    private void witness(String type, int offset, int sent, int at) {
        event(at, "witness", type, "group", "g", "topic", "t", "partition", 0, "offset", offset, "records", 1);
        with("from", time(at), "sent", time(sent));
    }

    @Test
    void aWatcherOfAnotherTopicDoesNotShowTheRecovery() throws Exception {
        soundRun().led(0, 0, 1, 1, 1).with("topic", "other", "replicas", List.of(1));

        assertGate("in-sync=1s,leaders=1s", Cli.INCOMPLETE, "can't prove in-sync=1s, leaders=1s");
    }

    @Test
    void aStallOfRecordsWithoutAPartitionCounts() throws Exception {
        soundRun().stall(-1, 21_000, 51_000).with("writer", "w", "ended", true);

        assertGate("stall=4s", Cli.MISSED, "30.00 s");
    }

    @Test
    void aPauseOfTheWriterWhileTheNodeReturnsMayHideAStall() throws Exception {
        soundRun().events.removeIf(event -> event.get("ts").toString().matches(".*:00:1[3-8]\\..*"));

        assertGate("stall=4s", Cli.INCOMPLETE, "between 3.00 s and 6.10 s");
    }

    @Test
    void aNodeThatStopsMayCauseItsStallAfterTheWriterHasEnded() throws Exception {
        flow(0, 0, 9_000, 100).fault(5_000, 2, "stop");

        assertGate("all-writable=1s", Cli.INCOMPLETE, "Keep a writer sending");
    }

    /** Only the first of two partitions gets records. Both list the killed node until 9 s after the fault. */
    private void watchTwoPartitions() {
        led(0, 0, 1, 1, 1, 2, 3).led(0, 1, 3, 1, 1, 2, 3).fault(5_000, 2, "kill");
        led(14_000, 0, 1, 1, 1, 3)
                .led(14_000, 1, 3, 1, 1, 3)
                .flow(0, 0, 5_000, 100)
                .flow(0, 14_100, 20_000, 100);
    }

    @Test
    void anUnwrittenPartitionWaitsForItsLeaderToo() throws Exception {
        watchTwoPartitions();
        ack(0, 5_000, 14_050);

        assertGate("first-writable=8s", Cli.MISSED, "first-writable=8s was missed");
    }

    @Test
    void aWriterThatNeedsNoFollowerDoesNotWaitForAnUnwrittenPartition() throws Exception {
        watchTwoPartitions();
        flow(0, 5_000, 14_100, 100);

        assertGate("stall=2s", Cli.INCOMPLETE, "between 0.00 s and 9.00 s");
    }
}
