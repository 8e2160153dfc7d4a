package scripts.resilientproducer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.CreateTopic;
import scripts.lib.core.cli.OutputQueue;
import support.ChildArchive;
import support.TestCluster;

/** Runs resilient-producer with a real pipe that isn't read for a while. */
@Tag("records")
class SlowReaderTest {
    private static final String TOPIC = "slow-reader";

    @TempDir
    Path directory;

    private Process producer;

    @BeforeEach
    void createTopic() throws Exception {
        TestCluster.healthy();
        TestCluster.run(CreateTopic::run, TOPIC, "--partitions=1", "--if-not-exists")
                .exits(0);
    }

    @AfterEach
    void stopProducer() {
        producer.destroyForcibly();
    }

    private void startUnread(String limit) throws Exception {
        List<String> command = new ArrayList<>(ChildArchive.java());
        command.addAll(List.of("scripts.ResilientProducer", "--json", "--topic=" + TOPIC, "--rate=10000", limit));
        command.addAll(List.of("--ledger=" + directory.resolve("ledger"), "--events=" + directory.resolve("events")));
        producer = new ProcessBuilder(command)
                .redirectError(directory.resolve("err").toFile())
                .start();
    }

    private String read(String name) throws Exception {
        return Files.exists(directory.resolve(name)) ? Files.readString(directory.resolve(name)) : "";
    }

    private static long count(Stream<String> lines, String part) {
        return lines.filter(line -> line.contains(part)).count();
    }

    @Test
    void theProducerWaitsForItsReaderAtTheEnd() throws Exception {
        startUnread("--count=2000");
        TestCluster.await("the end of the ledger", () -> read("ledger").contains("\"end\":true"));
        assertFalse(producer.waitFor(3, TimeUnit.SECONDS), "The producer didn't wait.");

        assertEquals(2_000, count(producer.inputReader(UTF_8).lines(), "\"type\":\"ack\""));
        assertEquals(0, producer.waitFor());
    }

    @Test
    void anAbsentReaderStopsTheSendsAndSigtermLeavesWholeFiles() throws Exception {
        startUnread("--duration=10m");
        TestCluster.await("the backpressure", () -> read("err").contains("sending below --rate"));

        // Unlike Process.destroy, this leaves the pipe open.
        producer.toHandle().destroy();
        assertTrue(producer.waitFor(1, TimeUnit.MINUTES));

        long acknowledged = count(read("ledger").lines(), "\"offset\"");
        assertTrue(acknowledged >= OutputQueue.CAPACITY);
        assertTrue(read("ledger").contains("\"end\":true"));
        assertEquals(acknowledged, count(read("events").lines(), "\"type\":\"ack\""));
        assertTrue(read("err").contains(acknowledged + " acknowledged"), read("err"));
        assertTrue(read("err").contains("The rest of the output was dropped"), read("err"));
    }
}
