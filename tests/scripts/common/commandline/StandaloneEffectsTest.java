package scripts.common.commandline;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.ProducerInterceptor;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.CreateTopic;
import scripts.PerfTest;
import scripts.ResilientProducer;
import scripts.WatchIsr;
import scripts.lib.core.cli.Cli;
import support.Inconclusive;
import support.TestCluster;
import support.TestCluster.Run;

/**
 * Pins the effects of options that a comparison of two releases' output can't see, such as the keys of records. It
 * calls only {@code run(out, err, args)}, so it doesn't depend on the design of the standalone scripts.
 */
@Tag("records")
class StandaloneEffectsTest {
    private static final String TOPIC = "standalone-effects";
    private static final List<ProducerRecord<Object, Object>> SENT = new CopyOnWriteArrayList<>();

    private static volatile Map<String, ?> clientConfig;

    @TempDir
    Path directory;

    @BeforeAll
    static void createTopic() throws Exception {
        TestCluster.healthy();
        TestCluster.createTopic(TOPIC, "--partitions", "1", "--if-not-exists");
    }

    @Test
    void perfBuildsRecordsFromItsOptions() throws Exception {
        Path payloads = Files.writeString(directory.resolve("payloads"), "a;b");

        perf("--keys 2 --payload-delimiter ; --payload-file", payloads.toString())
                .exits(Cli.OK);

        assertEquals(
                Set.of("a", "b"), SENT.stream().map(sent -> text(sent.value())).collect(Collectors.toSet()));
        assertEquals(Set.of("key-0", "key-1"), Set.copyOf(keys()));
    }

    @Test
    void theSeedDeterminesTheRandomKeys() {
        String options = "--record-size 9 --key-distribution random --record-key-range 7";
        perf(options).exits(Cli.OK);
        List<String> defaultKeys = keys();
        assertEquals(7, Set.copyOf(defaultKeys).size());

        perf(options + " --random-seed 0").exits(Cli.OK);
        assertEquals(defaultKeys, keys());

        perf(options + " --random-seed 1").exits(Cli.OK);
        assertNotEquals(defaultKeys, keys());
    }

    @Test
    void perfWaitsForItsStartTime() throws Exception {
        Inconclusive.ask("the start time", Duration.ofSeconds(2), lead -> {
            Instant start = Instant.now().plus(lead);
            Run run = perf("--record-size 9 --start-at " + start);

            assertTrue(Instant.now().isAfter(start), run.toString());
            Inconclusive.throwIf(run.code() == Cli.USAGE, "the start time passed while perf connected");
            return run.exits(Cli.OK);
        });
    }

    @Test
    void perfIsInconclusiveIfItCannotReadItsRecordsBack() throws Exception {
        Inconclusive.ask("records that aren't read back", Duration.ofSeconds(1), timeout -> {
            Run run = perf("--record-size 9 --e2e --timeout " + timeout.toMillis() + "ms");

            Inconclusive.throwIf(
                    run.code() == Cli.UNREACHABLE || run.code() == Cli.ALL_FAILED,
                    "the timeout expired before the first acknowledgment");
            return run.exits(Cli.INCOMPLETE);
        });
    }

    @Test
    void perfFailsIfItCannotWriteAFile() {
        assumeTrue(Files.exists(Path.of("/dev/full")), "This system has no /dev/full.");

        perf("--record-size 9 --hdr-log /dev/full").exits(Cli.FAILED);
    }

    @Test
    void anInvalidTopicIsAUsageError() {
        perf("--record-size 9 --topic a/b").exits(Cli.USAGE);
        TestCluster.run(CreateTopic::run, "a/b").exits(Cli.USAGE);
        TestCluster.run(CreateTopic::run, "rejected", "--config", "retention.ms=long")
                .exits(Cli.USAGE);
    }

    @Test
    void resilientProducerAppliesItsOptions() throws Exception {
        Path events = directory.resolve("events.jsonl");

        produce(
                        ResilientProducer::run,
                        "--count 1 --mode naive --send-timeout 77s --run-id R --producer-id P --events",
                        events.toString())
                .exits(Cli.OK);

        assertTrue(keys().get(0).startsWith("R/P/"), keys().toString());
        assertEquals("false", text(clientConfig.get("enable.idempotence")));
        assertEquals("77000", text(clientConfig.get("max.block.ms")));
        assertFalse(TestCluster.events(Files.readAllLines(events)).isEmpty());
    }

    @Test
    void watchIsrShowsInternalTopicsOnlyOnRequest() throws Exception {
        // The search for a group's coordinator creates the offsets topic.
        try (Admin admin = TestCluster.admin()) {
            admin.listConsumerGroupOffsets(TOPIC).all().get();
        }

        String offsets = "__consumer_offsets";
        TestCluster.await(
                "the offsets topic",
                () -> TestCluster.run(WatchIsr::run, "--once", "--internal")
                        .exits(Cli.OK)
                        .out()
                        .contains(offsets));
        assertFalse(TestCluster.run(WatchIsr::run, "--once").exits(Cli.OK).out().contains(offsets));
    }

    private static Run perf(String options, String... more) {
        return produce(PerfTest::run, "--num-records 200 --throughput -1 " + options, more);
    }

    private static Run produce(TestCluster.Script script, String options, String... more) {
        SENT.clear();
        String line = "--command-property interceptor.classes=" + Recorder.class.getName() + " --topic " + TOPIC + " "
                + options;
        return TestCluster.run(script, TestCluster.with(line.split(" "), more));
    }

    private static List<String> keys() {
        return SENT.stream().map(sent -> text(sent.key())).toList();
    }

    private static String text(Object value) {
        return value instanceof byte[] bytes ? new String(bytes, UTF_8) : String.valueOf(value);
    }

    /**
     * Collects the sent records, and removes their headers so that {@code --e2e} can't recognize them.
     */
    public static final class Recorder implements ProducerInterceptor<Object, Object> {
        @Override
        public void configure(Map<String, ?> config) {
            clientConfig = config;
        }

        @Override
        public ProducerRecord<Object, Object> onSend(ProducerRecord<Object, Object> sent) {
            SENT.add(sent);
            return new ProducerRecord<>(sent.topic(), sent.partition(), sent.key(), sent.value());
        }

        @Override
        public void close() {}
    }
}
