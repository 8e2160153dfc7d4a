package support;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import scripts.CrashTest;
import scripts.lib.core.events.Event;

/** A run of crash-test in its own process. The text contains both stdout and stderr. */
public record CrashTestOutcome(Path out, int code, String text) {
    private static final Duration PATIENCE = Duration.ofMinutes(10);

    public static TestCluster.Child start(Path out, List<String> args) throws Exception {
        return start(out, args, Map.of());
    }

    private static TestCluster.Child start(Path out, List<String> args, Map<String, String> variables)
            throws Exception {
        List<String> all = new ArrayList<>(List.of("--out", out.toString()));
        all.addAll(args);
        Map<String, String> environment = new HashMap<>(variables);
        environment.put("KRAFT_LAB_HOME", TestCluster.HOME.toString());
        return TestCluster.child(environment, CrashTest.class, all.toArray(String[]::new));
    }

    public static CrashTestOutcome run(Path out, List<String> args) throws Exception {
        return run(out, args, Map.of());
    }

    public static CrashTestOutcome run(Path out, List<String> args, Map<String, String> variables) throws Exception {
        TestCluster.Child child = start(out, args, variables);
        int code = child.awaitExit(PATIENCE);
        return new CrashTestOutcome(out, code, child.text());
    }

    /** Also checks the events against their documented schema. */
    public CrashTestOutcome exits(int expected) throws Exception {
        assertEquals(expected, code, text);
        var events = TestCluster.events(Files.readAllLines(out.resolve("events.jsonl")));
        assertEquals(
                "crash-test",
                TestCluster.ofType(events, "crash-test-verdict").get(0).get("source"));
        return this;
    }

    public String lastLine() {
        return text.strip().lines().reduce((first, second) -> second).orElse("");
    }

    public Event verdict() throws IOException {
        return new Event(JSON.std.mapFrom(out.resolve("verdict.json").toFile()));
    }

    public Event fault(String title) throws IOException {
        return verdict().objects("faults").stream()
                .filter(row -> row.text("fault").equals(title))
                .findFirst()
                .orElseThrow(() -> new AssertionError("There is no row '" + title + "' in " + text));
    }

    /**
     * Compares the lost IDs with the application's own log. An outage can also reset a call that the server has already
     * handled, so the application may log a record as dropped although it was stored.
     */
    public void assertLostExactlyTheDroppedRecords(List<String> storedIds) throws IOException {
        Set<String> expected = Files.readAllLines(out.resolve("app-1.log")).stream()
                .filter(line -> line.startsWith("Dropped "))
                .map(line -> line.substring("Dropped ".length()))
                .filter(id -> !storedIds.contains(id))
                .collect(Collectors.toSet());
        Set<String> lost = Files.readAllLines(out.resolve("missing.txt")).stream()
                .map(line -> line.replaceFirst("\t.*", ""))
                .collect(Collectors.toSet());

        assertEquals(expected, lost, text);
        assertEquals(expected.size(), verdict().whole("lost"), text);
    }

    public String report() throws IOException {
        return Files.readString(out.resolve("report.html"));
    }
}
