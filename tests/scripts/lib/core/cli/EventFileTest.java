package scripts.lib.core.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import support.TestCluster;

/** Tests the file behind --events. */
class EventFileTest {
    @TempDir
    Path directory;

    @Test
    void longLinesOfTwoWritersDoNotMix() throws Exception {
        Path file = directory.resolve("events");
        String first = "a".repeat(50_000);
        String second = "b".repeat(50_000);

        TestCluster.concurrently(() -> append(file, first), () -> append(file, second));

        List<String> lines = Files.readAllLines(file);
        assertEquals(
                List.of(200, 200), List.of(Collections.frequency(lines, first), Collections.frequency(lines, second)));
    }

    private static void append(Path file, String line) throws IOException {
        EventFile events = new EventFile();
        for (int i = 0; i < 200; i++) {
            events.appendLine(file.toFile(), line);
        }
        events.release();
    }

    @Test
    void aRotatedFileIsCreatedAgain() throws Exception {
        Path file = directory.resolve("events");
        EventFile events = new EventFile();
        events.appendLine(file.toFile(), "before");
        Files.move(file, directory.resolve("rotated"));

        TestCluster.await("a new file", () -> {
            events.appendLine(file.toFile(), "after");
            return Files.exists(file);
        });

        events.release();
        assertEquals("after\n", Files.readString(file));
    }

    @Test
    void anEventIsNotQueuedUnlessItHasAReader() {
        List<Runnable> queued = new ArrayList<>();
        Cli.Common common = new Cli.Common();
        common.spec = CommandLine.Model.CommandSpec.create();
        common.writer = queued::add;

        common.emit("ack", "seq", 1);
        assertEquals(0, queued.size());

        common.json = true;
        common.emit("ack", "seq", 2);
        assertEquals(1, queued.size());
    }
}
