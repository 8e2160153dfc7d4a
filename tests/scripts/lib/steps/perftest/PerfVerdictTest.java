package scripts.lib.steps.perftest;

import static org.junit.jupiter.api.Assertions.*;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.*;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.*;
import java.util.*;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.*;
import org.HdrHistogram.Histogram;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.errors.*;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.metrics.KafkaMetric;
import org.apache.kafka.common.metrics.Measurable;
import org.apache.kafka.common.metrics.MetricConfig;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.Test;
import scripts.lib.core.cli.Cli;
import support.Golden;
import support.KnownProducer;
import support.TestCluster;

/**
 * Tests what perf concludes from its measurements, against clients of known behaviour: exit codes, objectives, records
 * that were read back or read twice.
 */
@Tag("slow")
public class PerfVerdictTest {
    private static final TopicPartition P = new TopicPartition("t", 0);
    private static final String LOAD = "--topic t --num-records 100 --throughput 1000 --record-size 10 ";
    private static final int TRANSACTION_MS = 100;
    private static final int COMMIT_MS = 30;

    /** Acknowledges or fails each record; its topic has one partition. */
    public static class OnePartition extends KnownProducer {
        public OnePartition() {
            super(-1, null);
        }

        @Override
        public List<PartitionInfo> partitionsFor(String topic) {
            return List.of(new PartitionInfo(topic, 0, null, null, null));
        }
    }

    /** Returns a producer that fails a percentage of its records. */
    private static OnePartition failing(int percent) {
        return new OnePartition() {
            @Override
            public Exception failure(int i) {
                return i % 100 < percent ? new RecordTooLargeException("no") : null;
            }
        };
    }

    /** Returns a consumer that has nothing to read. */
    public static MockConsumer<byte[], byte[]> consumer() {
        MockConsumer<byte[], byte[]> consumer = new MockConsumer<>("latest");
        consumer.updateEndOffsets(Map.of(P, 0L));
        return consumer;
    }

    /** Runs perf with clients of a test's own. */
    public static TestCluster.Run run(Connector perf, String args) {
        return TestCluster.run(
                (out, err, words) -> TestLoads.run(perf, out, err, words),
                args.trim().split(" +"));
    }

    private static TestCluster.Run run(OnePartition producer, String args) {
        return run(TestLoads.stubbed(producer, consumer()), args);
    }

    @Test
    void theReaderUsesTheChosenIsolationLevel() throws Exception {
        Properties used = new Properties();
        Connector connector = new TestLoads.Offline() {
            @Override
            public Producer<byte[], byte[]> producer(Properties properties) {
                return new OnePartition();
            }

            @Override
            public org.apache.kafka.clients.consumer.Consumer<byte[], byte[]> consumer(Properties properties) {
                used.putAll(properties);
                return PerfVerdictTest.consumer();
            }
        };

        run(
                connector,
                "--topic t --num-records 1 --throughput -1 --record-size 100 --e2e --timeout 1ms"
                        + " --command-property isolation.level=read_committed");

        assertEquals("read_committed", used.get("isolation.level"));
    }

    /** A record may still be late, which looks the same as a loss. */
    @Test
    void whatWasAcknowledgedAndDoesNotComeIsIncompleteAndCostsNoResult() throws Exception {
        for (String acks : List.of("all", "0")) {
            String args = LOAD + "--e2e --timeout 500ms --json --command-property acks=" + acks;
            TestCluster.Run run = run(new OnePartition(), args).exits(14);
            assertTrue(run.err().contains("with 100 acknowledged records missing and 0 duplicates.\n"), run.err());
            Golden.compare("perf-e2e", run);
            Map<String, Object> summary = run.event("perf-summary");
            assertEquals(List.of(100, 100), List.of(summary.get("records"), summary.get("missing")));
        }
    }

    /** A script that is composed of perf goes on: the clients would, too. */
    @Test
    void whatHasConnectedIsClosedWhenAnotherClientCannot() {
        List<OnePartition> producers = new ArrayList<>();
        Connector perf = new TestLoads.Offline() {
            @Override
            public Producer<byte[], byte[]> producer(Properties properties) {
                producers.add(new OnePartition() {
                    @Override
                    public List<PartitionInfo> partitionsFor(String topic) {
                        if (producers.size() == 3) throw new TimeoutException("no metadata");
                        return super.partitionsFor(topic);
                    }
                });
                return producers.get(producers.size() - 1);
            }
        };
        assertEquals(10, run(perf, LOAD + "--producers 3").code());
        assertEquals(3, producers.stream().filter(MockProducer::closed).count());
    }

    @Test
    void failedSendsMissAnObjective() {
        for (int failed : List.of(0, 2, 10))
            for (String slo : List.of("p99=600s", "p95=600s", "max=600s", "failed=2")) {
                boolean missed = failed == 10 || failed == 2 && !slo.startsWith("p95") && !slo.startsWith("failed");
                TestCluster.Run run = run(failing(failed), LOAD + "--slo " + slo + ",failed=10");
                assertEquals(missed ? 15 : 0, run.code(), failed + " failed, " + slo + ": " + run);
                assertEquals(
                        missed,
                        run.err()
                                .contains("The SLO " + slo + " was missed. "
                                        + (slo.startsWith("failed")
                                                ? "The measured value was 10.00."
                                                : failed + " sends failed.")),
                        run.err());
            }
    }

    @Test
    void aFailedSendMissesTheDefaultObjectiveEvenDuringTheWarmUp() {
        for (String options :
                List.of("", "--slo p50=600s", "--warmup-records 10", "--warmup-records 10 --slo failed=1")) {
            run(failing(2), LOAD + options).exits(Cli.MISSED);
        }
        run(failing(2), LOAD + "--slo failed=2").exits(Cli.OK);
    }

    @Test
    void anInterruptLeavesRecordsUnreadInsteadOfMissing() throws Exception {
        OnePartition producer = new OnePartition();
        StringWriter events = new StringWriter();
        PrintWriter closed = new PrintWriter(events) {
            @Override
            public boolean checkError() {
                return producer.acknowledged.size() > 10;
            }
        };
        String load =
                "--topic t --duration 10m --throughput 100 --record-size 10 --reporting-interval 100 --e2e --json";

        TestLoads.run(TestLoads.stubbed(producer, consumer()), closed, TestCluster.quiet(), load.split(" "));

        assertTrue(events.toString().matches("(?s).*\"missing\":0,\"unread\":[1-9].*"), events.toString());
    }

    @Test
    void theBufferIsNamedOnlyIfRecordsWaitedThere() {
        for (double queuedMs : List.of(96.0, 9000.0)) {
            OnePartition producer = new OnePartition();
            Map.of("record-queue-time-avg", queuedMs, "request-latency-avg", 4000.0)
                    .forEach((name, ms) -> {
                        MetricName id = new MetricName(name, "producer-metrics", "", Map.of());
                        Measurable value = (config, now) -> ms;
                        producer.setMockMetrics(
                                id, new KafkaMetric(new Object(), id, value, new MetricConfig(), Time.SYSTEM));
                    });

            TestCluster.Run run = run(producer, LOAD + "--throughput -1").exits(Cli.OK);

            assertEquals(queuedMs > 4000, run.err().contains("producer's buffer"), run.err());
        }
    }

    @Test
    void theSteadyStateHasItsOwnSummaryEvent() throws Exception {
        List<Map<String, Object>> summaries = TestCluster.ofType(
                run(new OnePartition(), LOAD + "--warmup-records 30 --json").events(), "perf-summary");
        assertEquals(
                Arrays.asList(100, null, 70, true),
                summaries.stream()
                        .flatMap(s -> Stream.of(s.get("records"), s.get("steady")))
                        .toList());
    }

    /** A trillion records were due and could not be sent. Each counts, but counting one by one would take hours. */
    @Test
    void whatCouldNotBeSentIsCountedInNoTime() throws Exception {
        OnePartition stub = new OnePartition() {
            @Override
            public Future<RecordMetadata> send(
                    ProducerRecord<byte[], byte[]> record, org.apache.kafka.clients.producer.Callback callback) {
                LockSupport.parkNanos(2_100_000_000L);
                return super.send(record, callback);
            }
        };
        Connector perf = TestLoads.stubbed(stub, null);
        String load = "--topic t --duration 1s --throughput 1e12 --record-size 10";

        Histogram response = assertTimeoutPreemptively(TestCluster.PATIENCE, () -> TestLoads.measure(perf, load))
                .response();

        double end = response.getMaxValue() / 1e3;
        assertEquals(1_000_000_000_000L, response.getTotalCount());
        for (int p : List.of(1, 25, 50, 75, 99))
            assertEquals(
                    end - 1000 + 10 * p,
                    response.getValueAtPercentile(p) / 1e3,
                    0.01 * end,
                    "they waited 1.1 to 2.1 s, evenly: p" + p);
    }

    /** One of two producers is blocked: its share of the warm-up counts as warm-up. */
    @Test
    void whatCouldNotBeSentIsCountedInItsPhase() throws Exception {
        Connector perf = new TestLoads.Offline() {
            private int producers;

            @Override
            public Producer<byte[], byte[]> producer(Properties properties) {
                boolean blocked = producers++ == 0;
                return new OnePartition() {
                    @Override
                    public Future<RecordMetadata> send(
                            ProducerRecord<byte[], byte[]> record,
                            org.apache.kafka.clients.producer.Callback callback) {
                        if (blocked) LockSupport.parkNanos(2_100_000_000L);
                        return super.send(record, callback);
                    }
                };
            }
        };
        LoadSummary s = TestLoads.measure(
                perf,
                "--topic t --duration 1s --throughput 20000 --record-size 10 --producers 2 --warmup-records 6001");
        assertEquals(
                List.of(20_000L, 13_999L),
                List.of(s.response().getTotalCount(), s.steady().response().getTotalCount()));
        assertTrue(s.records() <= 10_001, "The blocked producer sends only one record: " + s.records());
    }

    @Test
    void commitsAreCountedAndTimed() throws Exception {
        int[] commits = {0};
        OnePartition stub = new OnePartition() {
            /** The first send outlasts a transaction, so there are at least two commits at any speed. */
            @Override
            public Future<RecordMetadata> send(
                    ProducerRecord<byte[], byte[]> record, org.apache.kafka.clients.producer.Callback callback) {
                if (records.isEmpty()) {
                    Utils.sleep(TRANSACTION_MS);
                }
                return super.send(record, callback);
            }

            @Override
            public void commitTransaction() {
                commits[0]++;
                Utils.sleep(COMMIT_MS);
            }

            @Override
            public void beginTransaction() {}
        };
        String load = "--topic t --num-records 500 --throughput 1000 --record-size 10 --json";

        long startNanos = System.nanoTime();
        TestCluster.Run run = run(stub, load + " --transaction-duration-ms " + TRANSACTION_MS);
        double elapsedMs = (System.nanoTime() - startNanos) / 1e6;

        Map<String, Object> s = run.exits(0).event("perf-summary");
        assertTrue(commits[0] >= 2, s.toString());
        assertEquals(commits[0], s.get("commits"));
        for (String figure : List.of("commitP50Ms", "commitAvgMs", "commitMaxMs")) {
            assertTrue((double) s.get(figure) > COMMIT_MS - 1, figure + ": " + s);
        }

        // Every transaction but the last stays open for its full duration, and that time isn't part of its commit.
        double accountedMs = (commits[0] - 1) * TRANSACTION_MS + commits[0] * (double) s.get("commitAvgMs");
        assertTrue(accountedMs <= elapsedMs, accountedMs + " ms don't fit into a run of " + elapsedMs + " ms: " + s);
    }

    @Test
    void theSloStillDecidesIfTheReaderClosesThePipe() {
        assertEquals(
                Cli.MISSED,
                runWithClosedPipe(
                        () -> true, TestLoads.stubbed(new OnePartition(), consumer()), "--slo", "throughput=1000000"));
    }

    @Test
    void aClosedPipeHidesNoFailureOfEverySend() {
        AtomicBoolean hasFailed = new AtomicBoolean();
        KnownProducer rejecting = new KnownProducer(-1, null) {
            @Override
            public Exception failure(int i) {
                hasFailed.set(true);
                return new RecordTooLargeException("The record is too large.");
            }
        };

        // A pipe that closes before the first send would end a load in which nothing has failed.
        assertEquals(Cli.ALL_FAILED, runWithClosedPipe(hasFailed::get, TestLoads.stubbed(rejecting, null)));
    }

    private static int runWithClosedPipe(BooleanSupplier isClosed, Connector connector, String... options) {
        PrintWriter closed = new PrintWriter(new StringWriter()) {
            @Override
            public boolean checkError() {
                return isClosed.getAsBoolean();
            }
        };
        String load = "--topic t --duration 10m --throughput 100 --record-size 10 --reporting-interval 100";

        return TestLoads.run(connector, closed, TestCluster.quiet(), TestCluster.with(load.split(" "), options));
    }
}
