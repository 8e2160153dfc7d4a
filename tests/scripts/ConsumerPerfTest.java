package scripts;

import static org.junit.jupiter.api.Assertions.*;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteBufferDeserializer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.lib.cluster.embedded.NodeSpec;
import scripts.lib.core.cli.Cli;
import support.ApacheTool;
import support.TestCluster;

/** Runs consumer-perf and Apache's own tool on the same topic, and plants what Apache's does not see. */
@Tag("records")
class ConsumerPerfTest {
    private static final int RECORDS = 3000;
    private static final String B = "--bootstrap-server {b} ";
    private static final String ALL = B + "--topic consumed --num-records " + RECORDS + " ";
    /** Command lines that both accept. {d} is a folder with files. */
    private static final List<String> GOOD = List.of(
            ALL,
            ALL + "--hide-header --date-format HH:mm --command-property client.id=a --command-property check.crcs=true",
            B + "--include consume[d] --messages " + RECORDS + " --fetch-size 20000 --socket-buffer-size 65536",
            ALL + "--show-detailed-stats --reporting-interval 1 --consumer.config {d}/client.properties",
            ALL + "--print-metrics --command-config {d}/client.properties --group consumed-metrics");
    /** Command lines that both refuse. */
    private static final List<String> BAD = List.of(
            B + "--topic consumed",
            B + "--num-records 1",
            ALL + "--messages 1",
            ALL + "--include consumed",
            ALL + "--reporting-interval 0",
            ALL + "--command-config {d}/none",
            ALL + "--command-config {d}/client.properties --consumer.config {d}/client.properties",
            ALL + "--date-format bad",
            ALL + "--no-such-option");

    @TempDir
    static Path folder;

    @BeforeAll
    static void fill() throws Exception {
        TestCluster.healthy();
        TestCluster.createTopic("consumed", "--partitions", "3");
        load("consumed", RECORDS);
        Files.writeString(folder.resolve("client.properties"), "max.poll.records=400\n");
    }

    private static void load(String topic, int records) {
        String line = "--topic " + topic + " --num-records " + records + " --throughput -1 --record-size 100";
        TestCluster.run(PerfTest::run, words(B + line)).exits(0);
    }

    private static String[] words(String line) {
        return line.replace("{b}", Cli.Common.LAB_NODES)
                .replace("{d}", folder.toString())
                .trim()
                .split(" +");
    }

    private static TestCluster.Run ours(String line) {
        return TestCluster.run(ConsumerPerf::run, words(line));
    }

    // ---- Beside Apache's tool ----

    /** Returns the different lines without what may differ: numbers, except for how much was read in all. */
    private static List<String> shape(String out) {
        return out.lines()
                .filter(line -> !line.contains("deprecated"))
                .map(ConsumerPerfTest::shapeOfLine)
                .distinct()
                .toList();
    }

    private static String shapeOfLine(String line) {
        if (line.contains(":{")) {
            return line.replaceAll(" +: .*", "").replaceAll("\\d+", "N"); // a metric
        }
        String shape = line.replaceAll("\\d+\\.\\d{4}\\b", "D").replaceAll("\\d+", "N");
        String[] columns = line.split(", ");
        boolean isTotal = shape.endsWith("D") && !columns[1].equals("0");
        return isTotal ? shape + ": " + columns[2] + " MB, " + columns[4] + " records" : shape;
    }

    @Test
    void whatApachesToolDoesConsumerPerfDoes() throws Exception {
        ApacheTool tool = new ApacheTool("ConsumerPerformance");
        List<String> wrong = new ArrayList<>();
        for (String line : GOOD) {
            TestCluster.Run theirs = tool.run(words(line));
            TestCluster.Run ours = ours(line.replace("consumed-metrics", "consumed-metrics2"));
            if (theirs.code() != 0 || ours.code() != 0 || !shape(theirs.out()).equals(shape(ours.out()))) {
                wrong.add(line + "\nApache's: " + theirs + "\nconsumer-perf: " + ours);
            }
        }
        for (String line : BAD) {
            TestCluster.Run theirs = tool.run(words(line));
            TestCluster.Run ours = ours(line);
            boolean isOneSentence =
                    ours.err().lines().count() == 1 && ours.out().isEmpty();
            if (theirs.code() == 0 || ours.code() != 2 || !isOneSentence) {
                wrong.add(line + "\nApache's: " + theirs + "\nconsumer-perf: " + ours);
            }
        }
        assertEquals(List.of(), wrong);
    }

    /** Apache's tool turns off Kafka's default check of the CRCs, and would create a mistyped topic. */
    @Test
    void theConsumerHasTheSettingsOfApachesToolAndCommitsItsLastOffsets() throws Exception {
        Properties ours = new Properties();
        ConsumerPerf script = new ConsumerPerf() {
            @Override
            Consumer<ByteBuffer, ByteBuffer> consumer(Properties properties) {
                ours.putAll(properties);
                return super.consumer(properties);
            }
        };
        String[] words = words(ALL + "--group compared");

        TestCluster.run((out, err, args) -> script.common.run(script, out, err, args), words)
                .exits(0);

        Properties theirs = new ApacheTool("ConsumerPerformance").clientProperties(words);
        assertEquals(
                Set.of("check.crcs", "allow.auto.create.topics"),
                ApacheTool.differences(ConsumerConfig.configDef(), theirs, ours));
        try (Admin admin = TestCluster.admin()) {
            var committed = admin.listConsumerGroupOffsets("compared")
                    .partitionsToOffsetAndMetadata()
                    .get();
            assertEquals(
                    RECORDS,
                    committed.values().stream()
                            .mapToLong(OffsetAndMetadata::offset)
                            .sum());
        }
    }

    // ---- What Apache's tool gets wrong, or does not see ----

    @Test
    void theOffsetResetInTheFileApplies() throws Exception {
        Files.writeString(folder.resolve("none.properties"), "group.id=theirs\nauto.offset.reset=none\n");

        TestCluster.Run run = ours(ALL + "--command-config {d}/none.properties --group without-offsets");

        assertTrue(run.code() != Cli.OK && run.err().contains("no reset policy"), run.toString());
    }

    /** Another member of the group holds up the rebalance until it polls again. */
    @Test
    void theTimeOfTheRebalanceIsThatOfTheDelay() throws Exception {
        Map<String, Object> properties = Map.of(
                "bootstrap.servers", Cli.Common.LAB_NODES,
                "group.id", "delayed",
                "enable.auto.commit", "false",
                "heartbeat.interval.ms", "200");
        FutureTask<TestCluster.Run> reading =
                new FutureTask<>(() -> ours(B + "--json --topic consumed --num-records 1 --group delayed"));
        try (var other = new KafkaConsumer<>(properties, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            other.subscribe(Set.of("consumed"));
            TestCluster.await("the other member's partitions", () -> {
                other.poll(Duration.ofMillis(20));
                return other.assignment().size() == 3;
            });
            long began = System.nanoTime();
            new Thread(reading).start();
            TestCluster.await("the rebalance", () -> isRebalancing("delayed"));
            LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
            while (!reading.isDone()) other.poll(Duration.ofMillis(20));
            double upToMs = (System.nanoTime() - began) / 1e6;
            Map<String, Object> summary = last(reading.get());
            double ms = ((Number) summary.get("rebalanceMs")).doubleValue();
            assertTrue(ms >= 1000 && ms < upToMs, ms + " of 1000 to " + upToMs + " ms: " + summary);
        }
    }

    private static boolean isRebalancing(String group) throws Exception {
        try (Admin admin = TestCluster.admin()) {
            var groups = admin.describeConsumerGroups(List.of(group)).all().get();
            return groups.get(group).groupState() == GroupState.PREPARING_REBALANCE;
        }
    }

    private static Map<String, Object> last(TestCluster.Run run) throws Exception {
        List<Map<String, Object>> summaries = TestCluster.ofType(run.events(), "consumer-summary");
        assertEquals(1, summaries.size(), run.toString());
        return summaries.get(0);
    }

    @Test
    void objectivesAndRecordsThatDoNotCome() {
        TestCluster.Run missed = ours(ALL + "--slo throughput=1,mb=100000").exits(15);
        assertTrue(missed.err().startsWith("The SLO mb=100000 was missed. "), missed.err());
        ours(ALL + "--slo throughput=1,mb=0.0001").exits(0);
        TestCluster.Run noLatency = ours(ALL + "--slo p99=1s");
        assertEquals(15, noLatency.code(), "what was written before the run has no latency: " + noLatency);
        TestCluster.Run more = ours(ALL.replace("" + RECORDS, RECORDS + 1 + " --timeout 2000"));
        assertEquals(14, more.code(), more.toString());
        assertTrue(
                more.err().startsWith("The consumer received only " + RECORDS + " of " + (RECORDS + 1) + " records."),
                more.err());
    }

    @Test
    void recordsThatComeTwiceAreOutOfOrder() {
        ConsumerPerf script = new ConsumerPerf() {
            @Override
            Consumer<ByteBuffer, ByteBuffer> consumer(Properties properties) {
                return new Repeating(properties);
            }
        };
        TestCluster.Run run = TestCluster.run((out, err, args) -> script.common.run(script, out, err, args), words(ALL))
                .exits(13);
        assertTrue(run.err()
                .matches("The consumer received \\d+ records? out of order\\. The problem first occurred when"
                        + " offset 0 of consumed-\\d arrived after offset \\d+\\.\\R"));
    }

    /** Returns the first records twice. */
    private static class Repeating extends KafkaConsumer<ByteBuffer, ByteBuffer> {
        private ConsumerRecords<ByteBuffer, ByteBuffer> first;
        private int polls;

        Repeating(Properties properties) {
            super(properties, new ByteBufferDeserializer(), new ByteBufferDeserializer());
        }

        @Override
        public ConsumerRecords<ByteBuffer, ByteBuffer> poll(Duration timeout) {
            if (first != null && polls++ == 0) return first;
            ConsumerRecords<ByteBuffer, ByteBuffer> polled = super.poll(timeout);
            if (first == null && !polled.isEmpty()) first = polled;
            return polled;
        }
    }

    /** Apache's tool reads over it: it does not check CRCs. */
    @Test
    void aFlippedBitIsFound() throws Exception {
        TestCluster.createTopic("flipped", "--partitions", "1");
        load("flipped", 1000);
        for (int id : NodeSpec.IDS) {
            flipABit(Path.of(TestCluster.DATA, NodeSpec.name(id), "data/flipped-0/00000000000000000000.log"));
        }
        try {
            TestCluster.Run run = ours(B + "--topic flipped --num-records 1000").exits(13);
            assertTrue(run.err().startsWith("A record is corrupt: "), run.err());
            TestCluster.Run unchecked =
                    ours(B + "--topic flipped --num-records 1000 --command-property check.crcs=false");
            assertEquals(0, unchecked.code(), unchecked.toString());
        } finally {
            // A node that recovers this log after a kill couldn't replicate the corrupt batch again.
            TestCluster.deleteTopics(List.of("flipped"));
        }
    }

    private static void flipABit(Path log) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(log.toFile(), "rw")) {
            long inValue = file.length() - 2; // the last record's; a byte elsewhere might be a length field
            file.seek(inValue);
            int before = file.read();
            file.seek(inValue);
            file.write(before ^ 1);
        }
    }
}
