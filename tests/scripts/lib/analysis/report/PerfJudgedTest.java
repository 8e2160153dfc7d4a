package scripts.lib.analysis.report;

import static org.junit.jupiter.api.Assertions.*;

import java.io.*;
import java.nio.file.*;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.*;
import org.HdrHistogram.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InterruptException;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;
import scripts.lib.steps.perftest.Connector;
import scripts.lib.steps.perftest.Formats;
import scripts.lib.steps.perftest.Latencies;
import scripts.lib.steps.perftest.LoadSummary;
import scripts.lib.steps.perftest.PerfVerdictTest;
import scripts.lib.steps.perftest.TestLoads;
import support.KnownProducer;
import support.TestCluster;
import toolkit.EventSchema;

/**
 * Proves which records and which time perf's figures cover: the last commit, outstanding records, the warm-up, the
 * garbage collections of the client itself.
 */
@Tag("slow")
class PerfJudgedTest {
    private static final String LOAD = "--topic t --throughput 1000 --record-size 10 ";

    private static TestCluster.Run run(Producer<byte[], byte[]> producer, String args) {
        return PerfVerdictTest.run(TestLoads.stubbed(producer, null), args);
    }

    private static double recordsPerSec(String line) {
        return Double.parseDouble(line.replaceAll("(?s).* sent, ([0-9.]+) records/sec.*", "$1"));
    }

    private static void pause(int ms) {
        long until = System.nanoTime() + ms * 1_000_000L;
        for (long left; (left = until - System.nanoTime()) > 0; ) LockSupport.parkNanos(left);
    }

    private static boolean hasAcknowledgedAll(KnownProducer producer) {
        return !producer.acknowledged.contains(0L);
    }

    /** Waits until perf has written a number of intervals that do or don't belong to the steady state. */
    private static void awaitWindows(Path events, boolean isSteady, int count) {
        String field = "\"steady\":" + isSteady;
        assertDoesNotThrow(() -> TestCluster.await(
                count + " intervals with " + field,
                () -> Files.exists(events)
                        && Files.readAllLines(events).stream()
                                        .filter(line -> line.contains(field))
                                        .count()
                                >= count));
    }

    private static void awaitAcknowledgements(KnownProducer producer) {
        assertDoesNotThrow(() -> TestCluster.await("the acknowledgements", () -> hasAcknowledgedAll(producer)));
    }

    /** Delays each commit, and close(). */
    private static class Slow extends PerfVerdictTest.OnePartition {
        private final int commitMs;
        private final int closeMs;

        Slow(int commitMs, int closeMs) {
            this.commitMs = commitMs;
            this.closeMs = closeMs;
        }

        @Override
        public void beginTransaction() {}

        @Override
        public void commitTransaction() {
            pause(commitMs);
        }

        @Override
        public void close(Duration timeout) {
            if (!closed()) pause(closeMs);
            super.close(timeout);
        }
    }

    @Test
    void throughputIncludesTheLastCommitAndTheClose() {
        String unlimited = "--topic t --num-records 2000 --throughput -1 --record-size 10 ";
        for (String slow : List.of("commit", "close")) {
            boolean commit = slow.equals("commit");
            String args = unlimited + (commit ? "--transactional-id x " : "") + "--slo throughput=4000";
            TestCluster.Run run = run(commit ? new Slow(600, 0) : new Slow(0, 600), args);
            assertEquals(15, run.code(), slow + ": " + run);
            assertTrue(recordsPerSec(run.out()) <= 2000 / 0.6, slow + ": " + run.out());
        }
        run(new Slow(0, 0), unlimited + "--slo throughput=1").exits(0);
    }

    @Test
    void theSteadyStateEndsWithTheLastCommitAsWell() {
        TestCluster.Run run = run(
                new Slow(600, 0),
                "--topic t --num-records 2000 --throughput -1 --record-size 10 --transactional-id x --warmup-records"
                        + " 100 --slo throughput=4000");
        assertEquals(15, run.code(), run.toString());
        for (String line : run.out().lines().filter(l -> l.contains("99.9th")).toList())
            assertTrue(recordsPerSec(line) <= 2000 / 0.6, line);
    }

    /**
     * Acknowledges nothing from a given record on, and fails the rest on close(), as a producer does whose brokers do
     * not answer; or blocks send().
     */
    private static class Silent extends PerfVerdictTest.OnePartition {
        private final int from;
        private final boolean blocks;
        private final List<Callback> left = Collections.synchronizedList(new ArrayList<>());
        private final CountDownLatch reached = new CountDownLatch(1);

        Silent(int from, boolean blocks) {
            this.from = from;
            this.blocks = blocks;
        }

        @Override
        public Future<RecordMetadata> send(ProducerRecord<byte[], byte[]> record, Callback callback) {
            if (records.size() < from) return super.send(record, callback);
            reached.countDown();
            try {
                if (blocks) new CountDownLatch(1).await();
            } catch (InterruptedException e) {
                throw new InterruptException(e);
            }
            // As a buffer that is full: hundreds of thousands would not all be given up by the end of the run.
            if (left.size() > 10_000) LockSupport.parkNanos(1_000_000);
            left.add(callback);
            return null;
        }

        /** Waits until the first records are acknowledged, and either send() blocks or most records are in flight. */
        void awaitSilence() throws Exception {
            TestCluster.await(
                    "unacknowledged records",
                    () -> reached.getCount() == 0 && hasAcknowledgedAll(this) && (blocks || left.size() > 2 * from));
        }

        @Override
        public void close(Duration timeout) {
            if (closed()) return;
            pause(700);
            left.forEach(callback -> callback.onCompletion(null, new KafkaException("Producer is closed forcefully.")));
            super.close(timeout);
        }
    }

    private static LoadSummary interrupted(Silent producer, String args) throws Exception {
        Connector perf = TestLoads.stubbed(producer, null);
        FutureTask<LoadSummary> run = new FutureTask<>(() -> TestLoads.measure(perf, args));
        Thread thread = new Thread(run);
        thread.start();
        producer.awaitSilence();
        pause(300);
        thread.interrupt();
        return run.get(120, TimeUnit.SECONDS);
    }

    @Test
    void whatIsOutstandingAtCtrlCHasItsWaitInThePercentiles(@TempDir Path folder) throws Exception {
        for (String rate : List.of("1000", "-1"))
            for (boolean blocks : List.of(false, true)) {
                if (blocks && rate.equals("-1")) continue; // unlimited: a record is due only when it is sent
                String what = rate + (blocks ? ", send() blocked" : "");
                Path log = folder.resolve("x" + rate + blocks + ".hlog");
                Silent producer = new Silent(100, blocks);
                LoadSummary s = interrupted(
                        producer,
                        "--topic t --num-records 100000000 --record-size 10 --throughput " + rate + " --hdr-log "
                                + log);
                assertEquals(100, s.records(), what + ": only what was acknowledged is a record");
                Histogram judged = s.response();
                assertTrue(judged.getTotalCount() > 250, what + ": " + judged.getTotalCount());
                assertTrue(
                        Latencies.ms(judged, "max") > 900,
                        what + ": they waited 300 ms and while it closed: " + Latencies.ms(judged, "max"));
                assertTrue(Latencies.ms(judged, "p50") > 600, what + ": most of them: " + Latencies.ms(judged, "p50"));
                assertEquals(
                        judged.getTotalCount(),
                        logged(log)
                                .get(rate.equals("-1") ? "service" : "response")
                                .getTotalCount(),
                        what + ": and in the log");
                long left = producer.left.size();
                assertEquals(left, Formats.fields(s).getOrDefault("outstanding", left), what);
            }
    }

    @Test
    void whatIsOutstandingIsSaid() throws Exception {
        Silent producer = new Silent(100, false);
        Connector perf = TestLoads.stubbed(producer, null);
        StringWriter out = new StringWriter(), err = new StringWriter();
        FutureTask<Integer> run = new FutureTask<>(() -> TestLoads.run(
                perf, new PrintWriter(out), new PrintWriter(err), (LOAD + "--num-records 1000000").split(" +")));
        Thread thread = new Thread(run);
        thread.start();
        producer.awaitSilence();
        thread.interrupt();
        assertEquals(130, run.get(120, TimeUnit.SECONDS));
        assertTrue(
                err.toString()
                        .matches("(?s).*Interrupted after 100 records, with \\d+ more still in flight\\."
                                + " The latencies include the time that in-flight records had waited so far\\..*"),
                err.toString());
        assertTrue(out.toString().startsWith("100 records sent, "), out.toString());
    }

    private static Map<String, Histogram> logged(Path log) throws IOException {
        Map<String, Histogram> logged = new TreeMap<>();
        try (HistogramLogReader reader = new HistogramLogReader(log.toFile())) {
            for (Histogram h; (h = (Histogram) reader.nextIntervalHistogram()) != null; )
                logged.computeIfAbsent(h.getTag() == null ? "service" : h.getTag(), tag -> new Histogram(3))
                        .add(h);
        }
        return logged;
    }

    /** Holds back its first records until their latency exceeds that of all others, however slow the machine is. */
    private static class Warming extends PerfVerdictTest.OnePartition {
        private static final int WARM_UP_RECORDS = 30;

        private final long createdNanos = System.nanoTime();
        private final List<Callback> heldBack = new ArrayList<>();
        private final Path events;

        /** Every warm-up record takes longer than this, and no other record does. */
        private volatile int thresholdMs;

        Warming(Path events) {
            this.events = events;
        }

        @Override
        public Future<RecordMetadata> send(ProducerRecord<byte[], byte[]> record, Callback callback) {
            if (heldBack.size() == WARM_UP_RECORDS) {
                return super.send(record, callback);
            }

            heldBack.add(callback);
            return null;
        }

        @Override
        public void flush() {
            awaitAcknowledgements(this);
            awaitWindows(events, true, 1);

            thresholdMs = (int) TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - createdNanos);
            pause(thresholdMs);
            heldBack.forEach(callback -> callback.onCompletion(null, null));
            super.flush();
        }
    }

    @Test
    void verdictSummaryAndPlotsLeaveTheSameWarmUpOut(@TempDir Path folder) throws Exception {
        Path log = folder.resolve("x.hlog"), events = folder.resolve("events.jsonl");
        Warming producer = new Warming(events);

        // No run can meet this SLO, so the message always shows the value that was checked.
        TestCluster.Run run = run(
                producer,
                LOAD + "--num-records 600 --warmup-records 30 --reporting-interval 50 --slo p99=1ms --hdr-log " + log
                        + " --events " + events);

        assertEquals(15, run.code(), run.toString());
        Matcher checked =
                Pattern.compile("The measured value was (\\d+\\.\\d+)").matcher(run.err());
        assertTrue(checked.find(), run.err());
        assertTrue(Double.parseDouble(checked.group(1)) < producer.thresholdMs, run.err());
        assertTrue(run.err().contains("exclude the warm-up of 30 records"), run.err());
        assertTrue(run.err().matches("(?s).*\nservice +570 .*"), "the table is of what is judged: " + run.err());
        Map<String, Histogram> logged = logged(log);
        for (String tag : List.of("service", "response")) {
            Histogram judged = logged.get(tag);
            assertEquals(570, judged.getTotalCount(), tag);
            assertTrue(judged.getMaxValue() < producer.thresholdMs * 1000L, tag + ": " + judged.getMaxValue());
        }
        List<Map<String, Object>> all = new ArrayList<>();
        for (String line : Files.readAllLines(events)) all.add(com.fasterxml.jackson.jr.ob.JSON.std.mapFrom(line));
        for (Map<String, Object> event : all) EventSchema.validate(event);
        List<Map<String, Object>> windows = TestCluster.ofType(all, "perf-window");
        assertEquals(600, windows.stream().mapToInt(w -> (int) w.get("records")).sum(), "the rate is of all");
        for (Map<String, Object> w : windows) {
            if ((boolean) w.get("steady") && (int) w.get("records") > 0) {
                assertTrue((double) w.get("maxMs") < producer.thresholdMs, "no latency of the warm-up: " + w);
            }
        }
        assertTrue(windows.stream().anyMatch(w -> (boolean) w.get("steady")), windows.toString());
    }

    @Test
    void theReportSaysWhichWindowsAreWarmUp(@TempDir Path folder) throws Exception {
        Path events = folder.resolve("events.jsonl");
        PerfVerdictTest.OnePartition waiting = new PerfVerdictTest.OnePartition() {
            @Override
            public Future<RecordMetadata> send(ProducerRecord<byte[], byte[]> record, Callback callback) {
                if (records.size() == 200) {
                    awaitAcknowledgements(this);
                    awaitWindows(events, false, 2);
                } else if (records.size() == 300) {
                    awaitWindows(events, true, 1);
                }
                return super.send(record, callback);
            }
        };
        run(waiting, LOAD + "--num-records 400 --warmup-records 200 --reporting-interval 50 --events " + events);
        ReportRun page = new ReportRun("run");
        page.files.add(events);
        page.readAll();
        List<String> windows = Files.readAllLines(events).stream()
                .filter(l -> l.contains("perf-window"))
                .toList();
        long cold = windows.stream().filter(l -> l.contains("\"steady\":false")).count();
        assertTrue(cold >= 2 && cold < windows.size(), windows.toString());
        String summed =
                page.forPage(ReportTranslator.ENGLISH).data().get("summed").toString();
        assertTrue(summed.contains("The load test starts with " + cold + " warm-up intervals"), summed);
    }

    @Test
    void theClientsOwnCollectionsAreCountedAndMentioned() throws Exception {
        PerfVerdictTest.OnePartition collecting = new PerfVerdictTest.OnePartition() {
            @Override
            public Future<RecordMetadata> send(ProducerRecord<byte[], byte[]> record, Callback callback) {
                // The run consists almost entirely of collections, so their share is large on any machine.
                System.gc();
                return super.send(record, callback);
            }
        };
        TestCluster.Run run = run(collecting, LOAD + "--num-records 10 --json");
        Map<String, Object> s = run.event("perf-summary");
        EventSchema.validate(s);
        assertTrue((int) s.get("collections") >= 5, s.toString());
        assertTrue((int) s.get("collectionsMs") >= 5, s.toString());
        String said = "The client paused for " + s.get("collections") + " garbage collections (";
        assertTrue(run.err().contains(said), run.err());
        assertTrue(run.err().contains("% of the run time). The latencies include this time."), run.err());
    }

    @Test
    void linesOfThePayloadFileAreApaches(@TempDir Path folder) throws Exception {
        Path file = Files.writeString(folder.resolve("lines"), "one\ntwo\nthree\n");
        String args = "--topic t --num-records 10 --throughput -1 --payload-file " + file;
        List<String> lines =
                run(new PerfVerdictTest.OnePartition(), args).out().lines().toList();
        assertEquals(List.of("Reading payloads from: " + file, "Number of records read: 3"), lines.subList(0, 2));
        assertFalse(
                run(new PerfVerdictTest.OnePartition(), args + " --json").out().contains("payloads"));
    }

    @Test
    void whatABrokerAnswersForgesNoLine() {
        PerfVerdictTest.OnePartition hostile = new PerfVerdictTest.OnePartition() {
            @Override
            public Exception failure(int i) {
                return new org.apache.kafka.common.errors.PolicyViolationException(
                        "no\r\nPASS: \u001b[2Jall is well\u0007");
            }
        };
        TestCluster.Run run = run(hostile, LOAD + "--num-records 10").exits(16);
        assertTrue(run.err().contains("no\\u000d\\u000aPASS: \\u001b[2Jall is well\\u0007"), run.err());
        assertFalse((run.out() + run.err()).chars().anyMatch(c -> c < ' ' && c != '\n'), run.toString());
    }
}
