package toolkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.Outages;
import scripts.Report;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.events.Event;
import support.Repository;
import support.TestCluster;

/** Runs the manual's recipe for CI in a shell, and compares its stall with the append times in the log. */
@Tag("screen")
@Tag("nightly")
class GameDayTest {
    private static final String TOPIC = "game_day";

    /** This allows for a busy machine. */
    private static final double TOLERANCE_MS = 500;

    @TempDir
    Path directory;

    @Test
    void theRecipeReportsTheGapInTheLog() throws Exception {
        TestCluster.healthy();
        int controller = TestCluster.controller();
        String replicas = controller + ":" + (controller % 3 + 1) + ":" + ((controller + 1) % 3 + 1);
        TestCluster.createTopic(
                TOPIC, "--replica-assignment", replicas, "--config", "message.timestamp.type=LogAppendTime");

        try {
            PipelineTest.bash("cd '" + directory + "'\n" + recipe().replace("test_topic", TOPIC))
                    .exits(Cli.OK);
            assertResults(stallInLogMs(distinctAppendTimesMs()));
        } finally {
            TestCluster.deleteTopics(List.of(TOPIC));
        }
    }

    private void assertResults(long gapMs) throws Exception {
        String events = directory.resolve("events.jsonl").toString();
        var outages = TestCluster.ofType(
                TestCluster.run(Outages::run, events, "--json").events(), "outage");

        assertTrue(gapMs > 3_000, "The kill didn't stall the partition.");
        assertEquals(1, outages.size());
        assertEquals(
                gapMs, new Event(outages.get(0)).object("gap").orElseThrow().number("ms"), TOLERANCE_MS);

        String junit = Files.readString(directory.resolve("outages.xml"));
        assertTrue(junit.contains("in-sync=60s") && junit.contains("stall=20s"), junit);
        assertFalse(junit.contains("<failure") || junit.contains("<error"), junit);

        TestCluster.run(Outages::run, events, "--slo", "stall=2s", "--events", events)
                .exits(Cli.MISSED);
        Path report = directory.resolve("report.html");
        TestCluster.run(Report::run, events, "--out", report.toString());
        assertTrue(Files.readString(report).contains("stall=2s"));
    }

    private static String recipe() throws Exception {
        String page = Files.readString(Repository.ROOT.resolve("docs/guides/failover-drill.md"));
        return page.split("```bash\n")[2].split("```")[0];
    }

    /**
     * The stall ends with an acknowledgement, which waits for the follower's first fetch from the new leader. A broker
     * reads a connection's next request only after it has responded, so the second append marks that moment.
     */
    private static long stallInLogMs(List<Long> times) {
        int resumed = IntStream.range(1, times.size())
                .boxed()
                .max(Comparator.comparing(i -> times.get(i) - times.get(i - 1)))
                .orElseThrow();
        return times.get(resumed + 1) - times.get(resumed - 1);
    }

    private static List<Long> distinctAppendTimesMs() throws Exception {
        var partition = new TopicPartition(TOPIC, 0);
        Map<String, Object> config =
                Map.of("bootstrap.servers", "localhost:" + TestCluster.ports().get(0), "auto.offset.reset", "earliest");
        List<Long> times = new ArrayList<>();
        try (var consumer = new KafkaConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.assign(List.of(partition));
            long end = consumer.endOffsets(List.of(partition)).get(partition);
            TestCluster.await("the end of the log", () -> {
                consumer.poll(Duration.ofSeconds(1)).forEach(record -> times.add(record.timestamp()));
                return consumer.position(partition) >= end;
            });
        }
        return times.stream().distinct().toList();
    }
}
