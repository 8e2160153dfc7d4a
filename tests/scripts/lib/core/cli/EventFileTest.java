package scripts.lib.core.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import support.TestCluster;

/** Tests the file behind --events. */
class EventFileTest {
    @TempDir
    Path directory;

    @Test
    void longLinesOfTwoWritersDoNotMixAndAreNumbered() throws Exception {
        Path file = directory.resolve("events");

        TestCluster.concurrently(() -> append(file, "a".repeat(50_000)), () -> append(file, "b".repeat(50_000)));

        Map<List<Object>, List<Object>> numbers = new HashMap<>();
        for (String line : Files.readString(file).strip().split("\n+")) {
            Map<String, Object> event = JSON.std.mapFrom(line);
            numbers.computeIfAbsent(List.of(event.get("process"), event.get("text")), _ -> new ArrayList<>())
                    .add(event.get("line"));
        }
        List<Integer> expected = IntStream.rangeClosed(1, 200).boxed().toList();
        assertEquals(List.of(expected, expected), List.copyOf(numbers.values()));
    }

    private static void append(Path file, String text) throws IOException {
        EventFile events = new EventFile();
        for (int i = 0; i < 200; i++) {
            events.append(file.toFile(), event(text));
        }
        events.release();
    }

    private static String event(String text) {
        return "{\"text\":\"" + text + "\"}";
    }

    @Test
    void anEventAfterHalfALineStartsANewOne() throws Exception {
        Path file = Files.writeString(directory.resolve("events"), "{\"half");

        append(file, "whole");

        List<String> lines = Files.readAllLines(file);
        assertEquals(List.of("{\"half", 201), List.of(lines.getFirst(), lines.size()));
        assertEquals("whole", JSON.std.mapFrom(lines.get(1)).get("text"));
    }

    @Test
    void aRotatedFileIsCreatedAgain() throws Exception {
        Path file = directory.resolve("events");
        EventFile events = new EventFile();
        events.append(file.toFile(), event("before"));
        Files.move(file, directory.resolve("rotated"));

        TestCluster.await("a new file", () -> {
            events.append(file.toFile(), event("after"));
            return Files.exists(file);
        });
        events.release();

        assertEquals(1, Files.readAllLines(file).size());
        assertEquals("after", JSON.std.mapFrom(Files.readString(file)).get("text"));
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
