package scripts.lib.steps.perftest;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import support.TestCluster;

/** Tests when perf says that it was the limit. The CPU times are computed, so that the machine has no influence. */
@Tag("slow")
class PerfSaturationTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
        a busy client without a rate   | 1.0 |   0 |   -1 | 1
        a busy client below its rate   | 1.0 |   0 | 1000 | 1
        a client that waits            | 0.1 |   0 |   -1 | 0
        a busy client under a quota    | 1.0 | 500 |   -1 | 0
        """)
    void theSentenceAppearsOnlyIfTheClientWasTheLimit(
            String situation, double cpuShare, double throttledMs, int rate, long sentences) throws Exception {
        TestCluster.Run run = PerfVerdictTest.run(
                        new BusyClient(cpuShare, throttledMs),
                        "--topic t --num-records 20 --record-size 10 --json --throughput " + rate)
                .exits(0);

        long said = run.err()
                .lines()
                .filter(line -> line.startsWith("perf itself was saturated"))
                .count();
        assertEquals(sentences, said, situation + ": " + run.err());
        assertEquals(sentences > 0, run.event("perf-summary").get("clientSaturated"));
    }

    @ParameterizedTest
    @CsvSource({"1000, 1000, false", "1000, 2000, true", "0, -1, false"})
    void aBusyClientWasNotTheLimitIfItKeptItsRateOrSentNothing(double rate, double requestedRate, boolean expected) {
        LoadResult result = new LoadResult(
                TestLoads.summary(rate, 10, 5), Map.of(), Map.of(), LoadResult.GcPauses.NONE, true, List.of());

        assertEquals(expected, result.wasLimitedByClient(requestedRate));
    }
}
