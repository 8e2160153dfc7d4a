package scripts.lib.steps.perftest;

import static org.junit.jupiter.api.Assertions.*;

import java.io.*;
import java.nio.file.*;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.*;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;
import scripts.PerfTest;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.util.Daemons;
import support.Golden;
import support.Inconclusive;
import support.KnownProducer;
import support.TestCluster;

/** Tests perf on a real broker that is paused, reads back what perf wrote, and loses some of it. */
@Tag("records")
class PerfBrokerTest {
    private static final int PAUSE_MS = 3_000;
    private static final int RECORDS_BEFORE_PAUSE = 1_000;

    /** The broker's timestamps and the log's start time are rounded to milliseconds. */
    private static final int ROUNDING_MS = 5;

    /** A response comes after the broker's append and before the end of perf's callback, however busy the machine. */
    @Test
    void responseTimeThroughAPausedBrokerAgreesWithTheBrokersOwnClock(@TempDir Path folder) throws Exception {
        TestCluster.healthy();
        int paused = TestCluster.follower();
        long pid = ((Number) TestCluster.node(paused).get("pid")).longValue();
        String topic = "truth";
        try (Admin admin = TestCluster.admin()) {
            admin.createTopics(List.of(new NewTopic(topic, Map.of(0, List.of(paused)))
                            .configs(Map.of("message.timestamp.type", "LogAppendTime", "min.insync.replicas", "1"))))
                    .all()
                    .get();
        }

        int n = 5_000;
        double[] acknowledgedMs = new double[n];
        Path log = folder.resolve("x.hlog");
        Connector perf = perfThatPauses(pid, acknowledgedMs);
        String load = "--topic " + topic + " --num-records " + n + " --throughput 1000 --record-size 200";
        String more =
                " -b " + Cli.Common.LAB_NODES + " --hdr-log " + log + " --command-property acks=1 buffer.memory=262144";

        LoadSummary s = TestLoads.measure(perf, load + more);
        assertEquals(n, s.records());

        // With one producer and one partition, the offset is the record's number.
        double[] appendedMs = appended(topic, n);
        TestCluster.deleteTopics(List.of(topic));
        TestCluster.awaitInSync();

        double startMs = startMs(log);
        double[] leastMs = sortedLatenciesMs(appendedMs, startMs + ROUNDING_MS);
        double[] mostMs = sortedLatenciesMs(acknowledgedMs, startMs - ROUNDING_MS);
        assertTrue(leastMs[n - 1] > 0.8 * PAUSE_MS, "The pause must delay an append: " + leastMs[n - 1]);
        new KnownProducer.Truth(leastMs, mostMs).assertMeasured(s.response(), "response");

        // The buffer holds at most 1.3 s of records. The others wait before send(), which the service time omits.
        double hiddenMs = (s.response().getMean() - s.service().getMean()) / 1000;
        assertTrue(hiddenMs > 100, "The mean wait before send() was " + hiddenMs + " ms.");
    }

    /** Returns a connector whose producer pauses a process once, and notes when each callback has returned. */
    private static Connector perfThatPauses(long pid, double[] acknowledgedMs) {
        return new Connector() {
            @Override
            public Producer<byte[], byte[]> producer(Properties properties) {
                return new KafkaProducer<>(properties, new ByteArraySerializer(), new ByteArraySerializer()) {
                    private int sent;

                    @Override
                    public Future<RecordMetadata> send(ProducerRecord<byte[], byte[]> record, Callback callback) {
                        int index = sent++;
                        if (index == RECORDS_BEFORE_PAUSE) {
                            flush(); // This ensures that the producer is connected.
                            signal("STOP", pid);
                            CompletableFuture.delayedExecutor(PAUSE_MS, TimeUnit.MILLISECONDS, Daemons.NEW_THREAD)
                                    .execute(() -> signal("CONT", pid));
                        }

                        return super.send(record, (metadata, exception) -> {
                            callback.onCompletion(metadata, exception);
                            acknowledgedMs[index] = System.currentTimeMillis();
                        });
                    }
                };
            }
        };
    }

    /** Returns the times from when each record was due, at one record per millisecond. */
    private static double[] sortedLatenciesMs(double[] timesMs, double startMs) {
        return IntStream.range(0, timesMs.length)
                .mapToDouble(i -> timesMs[i] - (startMs + i))
                .sorted()
                .toArray();
    }

    private static double startMs(Path log) throws IOException {
        try (Stream<String> lines = Files.lines(log)) {
            return lines.filter(l -> l.startsWith("#[StartTime:"))
                            .map(l -> l.replaceAll("[^0-9]*([0-9.]+).*", "$1"))
                            .mapToDouble(Double::parseDouble)
                            .findFirst()
                            .orElseThrow()
                    * 1000;
        }
    }

    private static double[] appended(String topic, int n) {
        double[] at = new double[n];
        TopicPartition p = new TopicPartition(topic, 0);
        try (var consumer = new KafkaConsumer<>(
                Map.of("bootstrap.servers", (Object) Cli.Common.LAB_NODES),
                new ByteArrayDeserializer(),
                new ByteArrayDeserializer())) {
            consumer.assign(List.of(p));
            consumer.seekToBeginning(List.of(p));
            for (int read = 0; read < n; )
                for (ConsumerRecord<byte[], byte[]> r : consumer.poll(Duration.ofSeconds(10))) {
                    at[(int) r.offset()] = r.timestamp();
                    read++;
                }
        }
        return at;
    }

    @Test
    void endToEndIsWhatAConsumerWaitsAndALossShows() throws Exception {
        TestCluster.healthy();
        TestCluster.createTopic("e2e", "--if-not-exists");
        TestCluster.Run run = TestCluster.run(
                PerfTest::run,
                ("--topic e2e --num-records 1500 --throughput 1000 --record-size 100 --e2e"
                                + " --producers 2 --json --slo throughput=1,e2e-max=600s")
                        .split(" "));
        assertEquals(0, run.code(), run.toString());
        for (String told : List.of("\nresponse ", "\ne2e "))
            assertTrue(run.err().contains(told), told + ": " + run.err());
        Golden.compare("perf-e2e", run);
        Map<String, Object> s = run.events().get(run.events().size() - 1);
        assertEquals(
                List.of(1500, 1500, 0, 0),
                List.of(s.get("records"), s.get("read"), s.get("missing"), s.get("readTwice")));
        double medianMs = (double) s.get("e2eP50Ms");
        assertTrue(medianMs > 0 && medianMs <= (double) s.get("e2eMaxMs"), s.toString());
        assertEquals(
                15,
                TestCluster.run(
                                PerfTest::run,
                                "--topic e2e --num-records 10 --throughput -1 --record-size 100 --slo p50=0us"
                                        .split(" "))
                        .code());

        Inconclusive.ask("ten dropped records", Duration.ofSeconds(2), timeout -> {
            String load = "--topic e2e --num-records 100 --throughput -1 --record-size 100 --e2e --timeout "
                    + timeout.toSeconds() + "s";
            TestCluster.Run lossy = PerfVerdictTest.run(perfThatDropsEveryTenthRecord(), load);
            Inconclusive.throwIf(lossy.code() == Cli.UNREACHABLE, "the timeout expired before the first response");

            Matcher missing = Pattern.compile("with (\\d+) acknowledged records missing")
                    .matcher(lossy.exits(Cli.INCOMPLETE).err());
            assertTrue(missing.find(), lossy.toString());
            int count = Integer.parseInt(missing.group(1));
            Inconclusive.throwIf(count > 10, "the timeout expired before the other records were read");
            assertEquals(10, count);
            return lossy;
        });
    }

    /** The dropped records are acknowledged, but never written. */
    private static Connector perfThatDropsEveryTenthRecord() {
        return new Connector() {
            @Override
            public Producer<byte[], byte[]> producer(Properties properties) {
                return new KafkaProducer<>(properties, new ByteArraySerializer(), new ByteArraySerializer()) {
                    int i;

                    @Override
                    public Future<RecordMetadata> send(ProducerRecord<byte[], byte[]> record, Callback callback) {
                        if (i++ % 10 != 3) return super.send(record, callback);
                        callback.onCompletion(null, null);
                        return null;
                    }
                };
            }
        };
    }

    /**
     * With acks=1 and a follower that no longer fetches, what was acknowledged stays above the high watermark, where no
     * consumer sees it: it is not lost, only not read in time. The min ISR keeps the high watermark in place even if
     * the follower is fenced meanwhile.
     */
    @Test
    void whatIsAboveTheHighWatermarkIsNotLost() throws Exception {
        TestCluster.healthy();
        int leader = TestCluster.controller(), follower = TestCluster.follower();
        long pid = ((Number) TestCluster.node(follower).get("pid")).longValue();
        try (Admin admin = TestCluster.admin()) {
            admin.createTopics(List.of(new NewTopic("above", Map.of(0, List.of(leader, follower)))
                            .configs(Map.of("min.insync.replicas", "2"))))
                    .all()
                    .get();
        }
        Connector perf = new Connector() {
            @Override
            public Producer<byte[], byte[]> producer(Properties properties) {
                return new KafkaProducer<>(properties, new ByteArraySerializer(), new ByteArraySerializer()) {
                    int i;

                    @Override
                    public Future<RecordMetadata> send(ProducerRecord<byte[], byte[]> record, Callback callback) {
                        // By now all are connected and need not ask the paused node.
                        if (i++ == 100) signal("STOP", pid);
                        return super.send(record, callback);
                    }
                };
            }
        };
        String load = "--topic above --num-records 300 --throughput 1000 --record-size 100"
                + " --command-property acks=1 --e2e --timeout 5s";
        try {
            StringWriter err = new StringWriter();
            assertEquals(
                    14,
                    TestLoads.run(
                            perf,
                            TestCluster.quiet(),
                            new PrintWriter(err),
                            (load + " -b " + Cli.Common.LAB_NODES).split(" ")),
                    err::toString);
            assertTrue(
                    err.toString()
                            .matches("(?s).*with ([12]\\d\\d|300) acknowledged records missing"
                                    + " and 0 duplicates\\..*"),
                    err.toString());
        } finally {
            signal("CONT", pid);
            TestCluster.deleteTopics(List.of("above"));
        }
        TestCluster.awaitInSync();
    }

    private static void signal(String signal, long pid) {
        try {
            assertEquals(
                    0,
                    new ProcessBuilder("kill", "-" + signal, "" + pid).start().waitFor());
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
