package scripts.perf;

import static org.junit.jupiter.api.Assertions.*;

import java.io.*;
import java.nio.file.*;
import java.util.*;
import java.util.Properties;
import java.util.Set;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;
import scripts.PerfTest;
import scripts.lib.core.cli.Cli;
import scripts.lib.steps.perftest.Connector;
import scripts.lib.steps.perftest.PerfVerdictTest;
import scripts.lib.steps.perftest.TestLoads;
import support.ApacheTool;
import support.TestCluster;

/**
 * Runs the same command lines with Apache's own tool and with perf: both succeed or both fail, and stdout has the same
 * lines except for the numbers.
 */
@Tag("records")
class PerfDropInTest {
    private static final String PLAIN = "--topic dropin --num-records 20 --throughput -1 --record-size 10 ",
            B = "--bootstrap-server {b} ";
    /** Command lines that both accept. {d} is a folder with files. */
    private static final List<String> GOOD = List.of(
            PLAIN + B,
            PLAIN + "--command-property bootstrap.servers={b}",
            PLAIN + "--producer-props bootstrap.servers={b} acks=1 linger.ms=50",
            "--producer-props bootstrap.servers={b} batch.size=16384 acks=1 linger.ms=50 --topic dropin --num-records"
                    + " 20 --throughput -1 --record-size 10",
            PLAIN + "--command-config {d}/client.properties",
            PLAIN + "--producer.config {d}/client.properties --producer-props acks=1",
            PLAIN + B + "--command-property bootstrap.servers=localhost:1",
            PLAIN + B + "--command-config {d}/wrong.properties",
            "--topic=dropin --num-records=20 --throughput=-1 --record-size=10 --bootstrap-server={b}",
            "--topic dropin --num-records 20 --throughput 1000 --record-size 10 " + B,
            "--topic dropin --num-records 20 --throughput 500.5 --record-size 10 " + B,
            "--topic dropin --num-records 20 --throughput -1 --payload-monotonic " + B,
            "--topic dropin --num-records 20 --throughput -1 --payload-file {d}/lines " + B,
            "--topic dropin --num-records 20 --throughput -1 --payload-file {d}/commas --payload-delimiter , " + B,
            "--topic dropin --num-records 1500 --throughput 1000 --record-size 10 --warmup-records 250"
                    + " --reporting-interval 100 "
                    + B,
            "--topic dropin --num-records 300 --throughput 1000 --record-size 10 --reporting-interval 100 " + B,
            PLAIN + B + "--print-metrics",
            PLAIN + B + "--key-distribution range --record-key-range 5",
            PLAIN + B + "--key-distribution random --record-key-range 5 --random-seed 7",
            PLAIN + B + "--key-distribution none",
            PLAIN + B + "--transactional-id dropin-tx",
            PLAIN + B + "--transaction-duration-ms 10",
            PLAIN + B + "--command-property transactional.id=dropin-tx2",
            PLAIN + B + "--topic dropin --num-records 30 --num-records 20 --record-size 5 --throughput 1000",
            PLAIN + B
                    + "--transactional-id dropin-tx3 --transaction-duration-ms 100 --command-property"
                    + " compression.type=lz4");
    /** Command lines that both refuse. */
    private static final List<String> BAD = List.of(
            PLAIN.replace("--topic dropin", "") + B,
            PLAIN.replace("--num-records 20", "") + B,
            PLAIN.replace("--throughput -1", "") + B,
            PLAIN.replace("--record-size 10", "") + B,
            PLAIN.replace(" 20", " 0") + B,
            PLAIN.replace(" 20", " many") + B,
            PLAIN.replace("-1", "fast") + B,
            PLAIN.replace("size 10", "size 0") + B,
            PLAIN + B + "--payload-monotonic",
            PLAIN.replace("--record-size 10", "--payload-file {d}/none") + B,
            PLAIN.replace("--record-size 10", "--payload-file {d}/empty") + B,
            PLAIN + B + "--command-property acks",
            PLAIN + B + "--command-property acks=7",
            PLAIN + B + "--warmup-records 20",
            PLAIN + B + "--reporting-interval 0",
            PLAIN + B + "--record-key-range 5",
            PLAIN + B + "--key-distribution random",
            PLAIN + B + "--key-distribution range --record-key-range 0",
            PLAIN + B + "--transaction-duration-ms 0",
            PLAIN + B + "--producer-props acks=1 --command-property acks=1",
            PLAIN + B + "--command-config {d}/none",
            PLAIN + B + "--no-such-option");

    private static ApacheTool tool;

    @BeforeAll
    static void apache() throws Exception {
        tool = new ApacheTool("ProducerPerformance");
        TestCluster.healthy();
        TestCluster.createTopic("dropin", "--if-not-exists");
    }

    @TempDir
    static Path folder;

    private static String[] words(String line) throws IOException {
        Files.writeString(
                folder.resolve("client.properties"), "bootstrap.servers=" + Cli.Common.LAB_NODES + "\nacks=all\n");
        Files.writeString(folder.resolve("wrong.properties"), "bootstrap.servers=localhost:1\n");
        Files.writeString(folder.resolve("lines"), "one\ntwo\nthree\n");
        Files.writeString(folder.resolve("commas"), "one,two,three");
        Files.writeString(folder.resolve("empty"), "");
        String text = line.replace("{b}", Cli.Common.LAB_NODES)
                .replace("{d}", folder.toString())
                .trim();
        return text.isEmpty() ? new String[0] : text.split(" +");
    }

    private static TestCluster.Run apache(String... args) {
        return tool.run(args);
    }

    private static final String INTERVAL =
            "# records sent, .# records/sec (.# MB/sec), .# ms avg latency, .# ms max latency.";

    /**
     * Returns the lines in order, without what may differ: numbers (but not their decimal places), the number of an
     * interval's lines, the number of nodes that were asked, and Apache's remarks, which perf prints to stderr.
     */
    private static List<String> shape(String out) {
        List<String> shape = new ArrayList<>();
        for (String line : out.lines().toList()) {
            if (line.contains("deprecated") || line.startsWith("Option ")) continue;
            if (line.contains(":{"))
                line = line.replaceAll(" +: .*", " :").replaceAll("node-id=node-+\\d+", "node-id="); // a metric
            else
                line = line.replaceAll("\\d+\\.(\\d+)", ".$1")
                        .replaceAll("(?<=\\.)\\d+", "#")
                        .replaceAll("\\b\\d+\\b", "#")
                        .replaceAll(" +", " ");
            String last = shape.isEmpty() ? "" : shape.get(shape.size() - 1);
            boolean again =
                    line.equals(INTERVAL) ? last.equals(line) : line.contains("node-id=") && shape.contains(line);
            if (!again) shape.add(line);
        }
        return shape;
    }

    @Test
    void whatApachesToolDoesPerfDoes() throws Exception {
        List<String> wrong = new ArrayList<>();
        for (String line : GOOD) {
            String difference = difference(line);
            // Whether an interval ends before the warm-up is a matter of milliseconds: one of three pairs has to match.
            for (int i = 0; i < 2 && difference != null; i++) difference = difference(line);
            if (difference != null) wrong.add(difference);
        }
        assertEquals(List.of(), wrong);
    }

    /** Returns what differs, or null if both do the same. */
    private static String difference(String line) throws Exception {
        TestCluster.Run theirs = apache(words(line)), ours = TestCluster.run(PerfTest::run, words(line));
        if (theirs.code() != 0) return "Apache's fails: " + line + "\n" + theirs;
        if (ours.code() != 0) return "perf fails: " + line + "\n" + ours;
        if (shape(theirs.out()).equals(shape(ours.out()))) return null;
        return line + "\nApache's: " + shape(theirs.out()) + "\nperf:     " + shape(ours.out());
    }

    @Test
    void whatIsComparedIsOrderAndRepetition() {
        String interval = "5 records sent, 50.1 records/sec (0.00 MB/sec), 1.0 ms avg latency, 2.0 ms max latency.\n",
                steady = "In steady state.\n",
                other = "Warmup first 2 records.\n";
        assertEquals(
                shape(interval + steady + interval), shape(interval + interval.replace("5", "71") + steady + interval));
        for (String bad : List.of(
                interval + interval + steady,
                steady + interval,
                interval + steady + steady + interval,
                other + interval + steady + interval))
            assertNotEquals(shape(interval + steady + interval), shape(bad), bad);
        assertTrue(shape(interval).equals(List.of(INTERVAL)), shape(interval).toString());
    }

    @Test
    void whatApachesToolRefusesPerfRefusesInOneSentence() throws Exception {
        List<String> wrong = new ArrayList<>();
        for (String line : BAD) {
            TestCluster.Run theirs = apache(words(line)), ours = TestCluster.run(PerfTest::run, words(line));
            if (theirs.code() == 0) wrong.add("Apache's does it: " + line + "\n" + theirs);
            if (ours.code() != 2
                    || ours.err().lines().count() != 1
                    || !ours.out().isEmpty()) wrong.add("perf: " + line + "\n" + ours);
        }
        assertEquals(List.of(), wrong);
    }

    @Test
    void theProducerHasTheSettingsOfApachesTool() throws Exception {
        for (String line : List.of(PLAIN + B, PLAIN + B + "--transactional-id a --command-property acks=all")) {
            Properties ours = new Properties();
            Connector connector = new TestLoads.Offline() {
                @Override
                public Producer<byte[], byte[]> producer(Properties config) {
                    ours.putAll(config);
                    return new PerfVerdictTest.OnePartition();
                }
            };
            TestLoads.run(connector, TestCluster.quiet(), TestCluster.quiet(), words(line));

            assertEquals(
                    Set.of(),
                    ApacheTool.differences(ProducerConfig.configDef(), tool.clientProperties(words(line)), ours));
        }
    }

    /** Covers the intended differences. */
    @Test
    void wherePerfIsBetter() throws Exception {
        String equals = PLAIN + B + "--command-property client.id=a=b";
        assertNotEquals(0, apache(words(equals)).code(), "a value with = in it");
        assertEquals(0, TestCluster.run(PerfTest::run, words(equals)).code());
        String tooLarge = PLAIN.replace("size 10", "size 2000000").replace("20 ", "2 ") + B;
        TestCluster.Run theirs = apache(words(tooLarge)), ours = TestCluster.run(PerfTest::run, words(tooLarge));
        assertEquals(0, theirs.code());
        assertTrue(theirs.out().contains("NaN ms avg latency"), theirs.out());
        assertEquals(16, ours.code(), ours.toString());
        assertEquals(
                List.of(0, 2),
                List.of(
                        apache(new String[0]).code(),
                        TestCluster.run(PerfTest::run).code()),
                "nothing given: Apache's prints its help");
        assertEquals(
                2,
                TestCluster.run(PerfTest::run, words(PLAIN.replace("-1", "0") + B))
                        .code(),
                "--throughput 0, with which Apache's blocks for ever");
        Locale before = Locale.getDefault();
        try {
            Locale.setDefault(Locale.GERMANY);
            assertTrue(
                    apache(words(PLAIN + B)).out().contains(",00 ms")
                            || apache(words(PLAIN + B)).out().matches("(?s).*\\d,\\d.*"),
                    "the locale's comma");
            assertFalse(TestCluster.run(PerfTest::run, words(PLAIN + B)).out().matches("(?s).*\\d,\\d.*"));
        } finally {
            Locale.setDefault(before);
        }
    }
}
