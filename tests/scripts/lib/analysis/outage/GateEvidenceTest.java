package scripts.lib.analysis.outage;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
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
        assertGate("slowest-record=4s", Cli.MISSED, "was missed for all records, with 6.00 s.");
        assertGate("slowest-record=7s", Cli.OK, "PASS");
    }

    @Test
    void aConsumersStallMissesTheLimitOfStalls() throws Exception {
        soundRun().event(100, "resilient-consumer", "assignment", "group", "g", "member", "m");
        with("change", "assigned", "partitions", List.of(0));
        event(14_000, "resilient-consumer", "processed", "group", "g", "member", "m", "topic", "t", "partition", 0);
        with("offset", 1_000, "records", 1, "from", time(14_000), "sent", time(5_000));

        assertGate("stall=4s", Cli.MISSED, "9.00 s in the consumer group g.");
    }
}
