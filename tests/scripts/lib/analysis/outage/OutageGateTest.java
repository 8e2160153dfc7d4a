package scripts.lib.analysis.outage;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.lib.analysis.events.RunEvidence;
import scripts.lib.checks.verdict.Result;
import scripts.lib.core.cli.Output;
import scripts.lib.core.events.Event;

/** Tests the SLOs on a run in which node 2 is killed at 10 s, and returns at 70 s. */
class OutageGateTest {
    private final RunEvidence evidence = new RunEvidence();

    private static String time(int seconds) {
        return Instant.parse("2027-01-05T00:00:00Z").plusSeconds(seconds).toString();
    }

    private void add(int seconds, String source, String type, Object... fields) {
        Map<String, Object> event = Output.ordered("ts", time(seconds), "source", source, "type", type);
        event.putAll(Output.ordered(fields));
        evidence.add("", new Event(event));
    }

    private Result judge(String objective) {
        add(10, "kill-node", "fault", "node", 2, "mode", "kill");
        add(70, "kill-node", "restored", "node", 2);
        var objectives = List.of(new OutageObjective.Parser().convert(objective));
        return OutageGate.resultOf(OutageGate.judge(new OutageAnalysis(evidence).findings, objectives));
    }

    @ParameterizedTest
    @CsvSource({"100, true, 1, PASS", "100, true, 20, FAIL", "100, false, 1, INCOMPLETE", "20, true, 0, INCOMPLETE"})
    void anOlderLoadTestMustSeeTheWholeFault(int seconds, boolean hasSummary, int stallAtReturn, Result expected) {
        add(1, "watch-isr", "isr", "online", 6, "partitions", 6, "underReplicated", 0);
        add(13, "watch-isr", "isr", "online", 6, "partitions", 6, "underReplicated", 6);
        for (int end = 5; end <= seconds; end += 5) {
            add(
                    end,
                    "perf",
                    "perf-window",
                    "records",
                    50,
                    "recordsPerSec",
                    10,
                    "maxMs",
                    5,
                    "ms",
                    5_000,
                    "run",
                    "a",
                    "recordsStalls",
                    true);
        }
        add(13, "perf", "stall", "topic", "t", "partition", 0, "from", time(10), "ms", 3_000);
        if (stallAtReturn > 0) {
            add(
                    71 + stallAtReturn,
                    "perf",
                    "stall",
                    "topic",
                    "t",
                    "partition",
                    0,
                    "from",
                    time(71),
                    "ms",
                    stallAtReturn * 1_000);
        }
        if (hasSummary) {
            add(seconds, "perf", "perf-summary", "run", "a");
        }

        assertEquals(expected, judge("stall=5s"));
    }

    @ParameterizedTest
    @CsvSource({"6, PASS", "1, INCOMPLETE"})
    void onlyAWatcherOfTheSamePartitionsShowsTheRecovery(int partitions, Result expected) {
        add(1, "watch-isr", "isr", "online", 6, "partitions", 6, "underReplicated", 0);
        add(13, "watch-isr", "isr", "online", 6, "partitions", 6, "underReplicated", 6);
        add(75, "watch-isr", "isr", "online", partitions, "partitions", partitions, "underReplicated", 0);

        assertEquals(expected, judge("in-sync=70s"));
    }

    @ParameterizedTest
    @CsvSource({"in-sync=10s, 1, FAIL", "in-sync=12s, 1, INCOMPLETE", "in-sync=10s, 2, INCOMPLETE"})
    void aNodeThatNeverRejoinsMissesTheSloOnceAWatcherHasShownThat(String objective, int liveBroker, Result expected) {
        add(1, "watch-isr", "isr", "online", 6, "partitions", 6, "underReplicated", 0, "brokers", List.of(1, 2));
        add(21, "watch-isr", "isr", "online", 6, "partitions", 6, "underReplicated", 6, "brokers", List.of(liveBroker));

        assertEquals(expected, judge(objective));
    }
}
