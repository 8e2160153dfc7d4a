package scripts.lib.steps.perftest;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.*;

import java.io.*;
import java.lang.management.ManagementFactory;
import java.nio.file.*;
import java.time.*;
import java.util.*;
import java.util.concurrent.*;
import java.util.stream.*;
import org.HdrHistogram.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;
import support.KnownProducer;
import support.TestCluster;

/** Tests that perf measures the truth, against a producer of known delays, and that the load is the one asked for. */
@Tag("slow")
class PerfTruthTest {
    private static LoadSummary measure(KnownProducer stub, String line) throws Exception {
        return TestLoads.measure(TestLoads.stubbed(stub, null), line);
    }

    private static int run(KnownProducer stub, StringWriter err, String line) {
        return TestLoads.run(TestLoads.stubbed(stub, null), TestCluster.quiet(), new PrintWriter(err), line.split(" "));
    }

    private static KnownProducer failingThreeInTen() {
        return new KnownProducer(-1, null) {
            @Override
            public Exception failure(int i) {
                return i % 10 < 3 ? new RecordTooLargeException("no") : null;
            }
        };
    }

    /** The client says "Failed to allocate 80 bytes within the configured max blocking time 60000 ms." */
    @Test
    void aFullBufferIsCalledWhatItIs() throws Exception {
        KnownProducer stub = new KnownProducer(-1, null) {
            @Override
            public Exception failure(int i) {
                return new org.apache.kafka.clients.producer.BufferExhaustedException("Failed to allocate");
            }
        };
        StringWriter err = new StringWriter();
        String line = "--topic t --num-records 5 --throughput 1000 --record-size 10 -b localhost:1";
        assertEquals(16, run(stub, err, line));
        String first = "(?s)The first timeout occurred after a send had waited \\d+\\.\\d s\\.\n.*";
        assertTrue(err.toString().matches(first), err.toString());
        String all = "Every send failed (5 with an acknowledgement timeout). There is no response from localhost:1.\n";
        assertTrue(err.toString().contains(all), err.toString());
    }

    /** Else it prints "0 records sent" until delivery.timeout.ms has passed. */
    @Test
    void silenceIsExplainedBeforeItsEnd() throws Exception {
        String explanation = "Z. There is no response from localhost:1.\n";
        StringWriter err = new StringWriter();
        KnownProducer stub = new KnownProducer(-1, null) {
            private final List<Callback> pending = new ArrayList<>();

            @Override
            public Future<RecordMetadata> send(ProducerRecord<byte[], byte[]> record, Callback callback) {
                pending.add(callback);
                return null;
            }

            @Override
            public void flush() {
                await("the explanation", () -> err.toString().contains(explanation));
                pending.forEach(callback -> callback.onCompletion(null, null));
            }
        };

        String line = "--topic t --num-records 5 --throughput 1000 --record-size 10 -b localhost:1";
        assertEquals(0, run(stub, err, line), "" + err);
        assertTrue(
                err.toString().matches("(?s).*No record has been acknowledged since \\S+" + explanation + ".*"),
                "" + err);
    }

    private static void await(String what, Callable<Boolean> condition) {
        assertDoesNotThrow(() -> TestCluster.await(what, condition));
    }

    @Test
    void knownDelaysAreMeasured() throws Exception {
        KnownProducer stub = new KnownProducer(-1, null);
        LoadSummary s = measure(stub, "--topic t --num-records 2000 --throughput 1000 --record-size 10");

        stub.service(1000).assertMeasured(s.service(), "service");
        stub.response(1000).assertMeasured(s.response(), "response");
        assertTrue(
                s.service().getMaxValue() >= 40_000 && s.service().getMinValue() >= 3_000,
                "the delays are 3 and 40 ms");
    }

    @Test
    void whatABlockedSendHeldUpIsInTheResponseTime() throws Exception {
        KnownProducer stub = new KnownProducer(500, Duration.ofSeconds(1));
        LoadSummary s = measure(stub, "--topic t --num-records 2000 --throughput 1000 --record-size 10");

        stub.response(1000).assertMeasured(s.response(), "response");
        stub.service(1000).assertMeasured(s.service(), "service");

        double hiddenMs = (s.response().getMean() - s.service().getMean()) / 1000;
        assertTrue(hiddenMs > 200, "Half of the records waited 0.5 s on average before send(): " + hiddenMs);
    }

    @Test
    void objectivesAreJudgedByTheResponseTime() {
        for (boolean blocked : List.of(true, false)) {
            LoadSummary s = oneSecondWithResponseTime(Duration.ofMillis(blocked ? 500 : 3));
            for (String text : List.of("p95=400ms", "p95=0.4s", "p95=400000us", "avg=100ms")) {
                Objective o = new ObjectiveParser().convert(text);
                assertEquals(blocked, o.missed(s).isPresent(), text + ", blocked: " + blocked + ", " + o.value(s));
            }
            assertNull(
                    new ObjectiveParser().convert("service-p90=100ms").missed(s).orElse(null));
            assertNull(new ObjectiveParser().convert("failed=0").missed(s).orElse(null));
            assertNotNull(
                    new ObjectiveParser().convert("throughput=5000").missed(s).orElse(null));
            assertNotNull(
                    new ObjectiveParser().convert("e2e-p50=1s").missed(s).orElse(null),
                    "what was not measured was not kept");
        }
    }

    /** Returns a computed run of 1000 records, each with a service time of 3 ms. */
    private static LoadSummary oneSecondWithResponseTime(Duration responseTime) {
        LoadSummary summary = TestLoads.summary(1000, 1, 3);
        Histogram responseUs = new Histogram(3);
        responseUs.recordValueWithCount(TimeUnit.MICROSECONDS.convert(responseTime), summary.records());
        summary.latencies().put(LatencyKind.RESPONSE, responseUs);
        return summary;
    }

    @Test
    void failedSendsAreTimedApart() throws Exception {
        String load = "--topic t --num-records 100 --throughput 1000 --record-size 10 --warmup-records 51";
        StringWriter err = new StringWriter();
        run(failingThreeInTen(), err, load);
        LoadSummary s = measure(failingThreeInTen(), load);
        assertEquals(
                List.of(70L, 30L, 70L, 70L),
                List.of(
                        s.records(),
                        s.failed(),
                        s.service().getTotalCount(),
                        s.response().getTotalCount()));
        assertEquals(List.of(35L, 14L), List.of(s.steady().records(), s.steady().failed()), "of the indices 51 to 99");
        Histogram failed = s.latencies().get(LatencyKind.FAILED);
        assertTrue(failed.getMinValue() >= 3_000 && failed.getMaxValue() >= 3_000, "they fail after 3 ms");
        assertEquals(
                1,
                err.toString()
                        .lines()
                        .filter(l -> l.equals("RecordTooLargeException occurred for the first time: no"))
                        .count(),
                err.toString());
        for (LoadSummary judged : List.of(s, s.steady()))
            assertNotNull(
                    new ObjectiveParser().convert("failed=0").missed(judged).orElse(null));
    }

    @Test
    void keysAreAsAsked() throws Exception {
        KnownProducer stub = new KnownProducer(-1, null);
        measure(stub, "--topic t --num-records 20000 --throughput -1 --record-size 100 --keys 100");
        Map<String, Long> keys = stub.records.stream()
                .collect(Collectors.groupingBy(r -> new String(r.key(), UTF_8), Collectors.counting()));
        assertEquals(100, keys.size());
        assertTrue(keys.values().stream().allMatch(n -> n > 100 && n < 300), "evenly: " + keys);
        assertTrue(stub.records.stream().allMatch(r -> r.value().length == 100));
    }

    @Test
    void durationEndsTheRun() throws Exception {
        Connector perf = TestLoads.stubbed(new KnownProducer(-1, null), null);
        String load = "--topic t --duration 1s --throughput 500 --record-size 10 --json --reporting-interval 100";

        long startNanos = System.nanoTime();
        TestCluster.Run run = PerfVerdictTest.run(perf, load).exits(0);

        int records = (int) run.event("perf-summary").get("records");
        assertSentAllDueRecords(500, records, Duration.ofSeconds(1), startNanos);
        assertEquals(
                records,
                TestCluster.ofType(run.events(), "perf-window").stream()
                        .mapToInt(window -> (int) window.get("records"))
                        .sum());
    }

    /** Perf stops sending after twice its duration, so only a run that took that long may leave records unsent. */
    static void assertSentAllDueRecords(long due, long sent, Duration duration, long startNanos) {
        boolean wasCutOff = System.nanoTime() - startNanos >= 2 * duration.toNanos();
        assertTrue(wasCutOff ? sent > 0 && sent <= due : sent == due, sent + " of " + due + " records were sent.");
    }

    /**
     * HdrHistogram's own log processor computes the same percentiles from the log, to the last digit, as perf has.
     */
    @Test
    void othersReadTheLog(@TempDir Path folder) throws Exception {
        Path log = folder.resolve("x.hlog");
        String load = "--topic t --num-records 1500 --throughput 1000 --record-size 10 --reporting-interval 100";
        KnownProducer stub = new KnownProducer(100, Duration.ofMillis(300)) {
            /** Waits for one interval per 140 records, so that even a busy machine logs ten intervals. */
            @Override
            public Future<RecordMetadata> send(ProducerRecord<byte[], byte[]> record, Callback callback) {
                if (records.size() % 140 == 0) {
                    await("the next interval", () -> intervals(log).size() >= records.size() / 140);
                }
                return super.send(record, callback);
            }
        };
        LoadSummary s = measure(stub, load + " --hdr-log " + log);

        for (LatencyKind kind : List.of(LatencyKind.SERVICE, LatencyKind.RESPONSE)) {
            boolean service = kind == LatencyKind.SERVICE;
            Path theirs = folder.resolve("theirs-" + kind);
            List<String> args = new ArrayList<>(
                    List.of("-i", log.toString(), "-o", theirs.toString(), "-outputValueUnitRatio", "1000"));
            if (!service) args.addAll(List.of("-tag", "response"));
            HistogramLogProcessor processor = new HistogramLogProcessor(args.toArray(String[]::new));
            processor.start();
            processor.join();
            ByteArrayOutputStream own = new ByteArrayOutputStream();
            s.latencies().get(kind).outputPercentileDistribution(new PrintStream(own, false, UTF_8), 5, 1000.0);
            List<String> expected = own.toString(UTF_8).lines().toList();
            List<String> got = Files.readAllLines(Path.of(theirs + ".hgrm")).stream()
                    .filter(l -> !l.matches("#\\[(Overall|StartTime).*"))
                    .toList();
            assertEquals(expected, got, kind.tag);
            assertTrue(
                    got.size() > 30
                            && got.contains(String.format(
                                    "#[Max     = %12.3f, Total count    = %12d]",
                                    s.latencies().get(kind).getMaxValue() / 1000.0, 1500)),
                    got.toString());
            List<String> intervals = intervals(theirs);
            assertTrue(intervals.size() >= 10, intervals.toString());
        }
    }

    private static List<String> intervals(Path log) throws IOException {
        return Files.readAllLines(log).stream().filter(l -> l.matches("\\d.*")).toList();
    }

    /** The CPU time of a recording is measured by bench/RecordCost.java. */
    @Test
    void recordingALatencyAllocatesNothing() {
        Tally tally = new Tally(LatencyKind.SERVICE, LatencyKind.RESPONSE);
        var threads = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
        int count = 1_000_000;
        recordLatencies(tally, count); // The first recordings load classes.

        long bytesBefore = threads.getCurrentThreadAllocatedBytes();
        recordLatencies(tally, count);
        long bytes = threads.getCurrentThreadAllocatedBytes() - bytesBefore;

        assertTrue(bytes < count / 100, count + " recordings allocated " + bytes + " bytes");
    }

    private static void recordLatencies(Tally tally, int count) {
        long now = System.nanoTime();
        for (int i = 0; i < count; i++) {
            tally.acknowledged(now, now - i * 997L % 80_000_000, now - i * 991L % 90_000_000, 1000);
        }
    }
}
