package scripts.lib.steps.perftest;

import static org.junit.jupiter.api.Assertions.*;

import java.time.*;
import java.util.*;
import org.HdrHistogram.Histogram;
import org.apache.kafka.common.errors.*;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.parallel.Isolated;
import picocli.CommandLine.TypeConversionException;
import scripts.KillNode;
import scripts.PerfTest;
import scripts.lib.core.cli.InputParser;
import scripts.lib.core.cli.Numbers;
import support.KnownProducer;
import support.TestCluster;

/** Tests the percentiles and the durations that perf computes, without a cluster. */
@Isolated("It changes the default locale.")
class MeasureTest {
    @Test
    void percentilesAreOfAllRecordsAndLinesHaveThePointInAnyLocale() {
        Locale before = Locale.getDefault();
        Locale.setDefault(Locale.GERMANY);
        try {
            Histogram us = new Histogram(1, 3_600_000_000L, 3);
            for (int ms = 1; ms <= 1000; ms++) us.recordValue(ms * 1000L);
            Latencies latencies = new Latencies();
            latencies.add(LatencyKind.SERVICE, us);
            for (int i = 0; i < 3; i++)
                latencies
                        .computeIfAbsent(LatencyKind.FAILED, kind -> new Histogram(3))
                        .recordValue(1);
            LoadSummary s = new LoadSummary(2, 1000L * 1_048_576, latencies, null, false, null);
            assertEquals(1000, s.records());
            Map<String, Object> fields = Formats.fields(s);
            Map.of(
                            "p50Ms", 500.0, "p95Ms", 950.0, "p99Ms", 990.0, "p999Ms", 999.0, "p9999Ms", 1000.0, "avgMs",
                            500.5, "maxMs", 1000.0)
                    .forEach((field, ms) -> assertEquals(ms, (double) fields.get(field), ms / 1000, field));
            String line = Formats.summaryLine(s, "");
            assertTrue(line.startsWith("1000 records sent, 500.000000 records/sec (500.00 MB/sec), 500."), line);
            assertTrue(line.matches(PerfRunTest.SUMMARY), line);
            assertTrue(line.endsWith("500 ms 50th, 950 ms 95th, 990 ms 99th, 999 ms 99.9th."), line);
            assertTrue(Formats.summaryLine(s, " steady state").startsWith("1000 steady state records sent, "));
            assertEquals(3, s.failed());
        } finally {
            Locale.setDefault(before);
        }
    }

    /** Percentiles cover all sends: a failed one counts as slower than any that was acknowledged. */
    @Test
    void aPercentileIsOfTheFailedSendsAsWell() {
        for (int[] n : new int[][] {{992, 3, 5, 1}, {987, 8, 5, 0}, {989, 0, 11, 0}, {990, 0, 10, 1}, {1000, 0, 0, 1}
        }) { // fast, late, failed, and whether p99 is kept
            Latencies latencies = new Latencies();
            for (LatencyKind kind : new LatencyKind[] {LatencyKind.SERVICE, LatencyKind.FAILED})
                latencies.put(kind, new Histogram(1, 3_600_000_000L, 3));
            latencies.get(LatencyKind.SERVICE).recordValueWithCount(5_000, n[0]);
            latencies.get(LatencyKind.SERVICE).recordValueWithCount(500_000, n[1]);
            latencies.get(LatencyKind.FAILED).recordValueWithCount(1_000, n[2]);
            LoadSummary s = new LoadSummary(2, 1000, latencies, null, false, null);
            for (String what : List.of("p99=50ms", "service-p99=50ms"))
                assertEquals(
                        n[3] == 1,
                        new ObjectiveParser().convert(what).missed(s).isEmpty(),
                        what + " of " + Arrays.toString(n));
            assertEquals(
                    n[2] == 0,
                    new ObjectiveParser().convert("max=1s").missed(s).isEmpty(),
                    "max of " + Arrays.toString(n));
            assertNull(new ObjectiveParser().convert("p90=50ms").missed(s).orElse(null));
        }
    }

    @Test
    void durationsAreReadInTheirUnits() {
        Map.of(
                        "500ms",
                        500L,
                        "30s",
                        30_000L,
                        "2m",
                        120_000L,
                        "1h",
                        3_600_000L,
                        "7",
                        7_000L,
                        "1.5s",
                        1_500L,
                        "0.25m",
                        15_000L,
                        " 2 S ",
                        2_000L,
                        "5min",
                        300_000L,
                        "1m30s",
                        90_000L)
                .forEach((text, ms) -> assertEquals(Duration.ofMillis(ms), InputParser.parseDuration(text), text));
        for (String bad : List.of("", "s", "-1s", "5 5s", "1d", "1,5s", "ten"))
            assertThrows(TypeConversionException.class, () -> InputParser.parseDuration(bad), bad);
    }

    @Test
    void wholeNumbersAreReadAsPeopleGroupThem() {
        for (String million : List.of("1000000", "1,000,000", "1_000_000", "1 000 000", "1e6", "1E6"))
            assertEquals(1_000_000, Numbers.parseLong(million), million);
        assertEquals(-1, Numbers.parseLong("-1"));
        for (String bad : List.of("", "1,00", "1,000.5", "1.5", "many", "1e30"))
            assertThrows(TypeConversionException.class, () -> Numbers.parseLong(bad), bad);
    }

    @Test
    void aBadDurationIsWrongUsageInOneSentence() {
        TestCluster.Run run = TestCluster.run(KillNode::run, "1", "--for", "soon");
        assertEquals(2, run.code());
        assertTrue(run.err().contains("soon") && run.err().lines().count() == 1, run.err());
    }

    // ---- perf ----

    @Test
    void perfsHelpFitsIn80Columns() {
        List<String> help =
                TestCluster.run(PerfTest::run, "--help").out().lines().toList();
        assertEquals("Examples:", help.get(0));
        assertTrue(help.stream().allMatch(line -> line.length() <= 80), String.join("\n", help));
    }

    /** A record that falls due while send() is blocked is late; it still counts when the time is over. */
    @Test
    @Tag("slow")
    void aStallNearTheEndOfTheDurationIsInTheResponseTime() throws Exception {
        KnownProducer producer = new KnownProducer(500, Duration.ofMillis(1100));
        Connector perf = TestLoads.stubbed(producer, null);
        String load = "--topic t --record-size 10 --throughput 500 --duration 2s";

        long startNanos = System.nanoTime();
        LoadSummary summary = TestLoads.measure(perf, load);

        PerfTruthTest.assertSentAllDueRecords(1000, summary.records(), Duration.ofSeconds(2), startNanos);
        assertEquals(1000, summary.response().getTotalCount());
        producer.service(500).assertMeasured(summary.service(), "service");

        // The second half of the records were due while send() was blocked, so they waited at least 0.1 to 1.1 s.
        String fields = Formats.fields(summary).toString();
        assertTrue(Latencies.ms(summary.response(), "p75") > 550, fields);
        assertTrue(Latencies.ms(summary.response(), "p95") > 950, fields);
    }
}
