package scripts.crashtest;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.jr.ob.JSON;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import scripts.Report;
import scripts.crashtest.history.HistoryFile;
import scripts.crashtest.report.ResultBuilder;
import scripts.crashtest.report.ResultJson;
import scripts.crashtest.run.Families;
import scripts.lib.core.cli.Secrets;
import scripts.lib.core.events.Event;
import support.CrashCells;
import support.Repository;
import support.TestCluster;

/** Reads the histories that releases of crash-test have stored. */
class ReleasedHistoryTest {
    private static final Path RELEASE = Repository.ROOT.resolve("tests/released/7785764");

    /** The file has a line for each kind of entry, and for each constant of an enum. */
    @Test
    void everyEntryKeepsItsNamesAndValues(@TempDir Path copy) throws Exception {
        try (HistoryFile file = new HistoryFile(copy, Families.CODEC, new Secrets())) {
            HistoryFile.read(RELEASE.resolve("entries"), Families.CODEC).replay((entry, period) -> file.accept(entry));
        }

        List<String> released = Files.readAllLines(RELEASE.resolve("entries").resolve(HistoryFile.NAME));
        List<String> written = Files.readAllLines(copy.resolve(HistoryFile.NAME));
        assertEquals(released.size(), written.size());
        for (int line = 0; line < released.size(); line++) {
            Map<String, Object> expected = JSON.std.mapFrom(released.get(line));
            Map<String, Object> actual = new HashMap<>(JSON.std.mapFrom(written.get(line)));
            actual.keySet().retainAll(expected.keySet());
            assertEquals(expected, actual);
        }
    }

    @Test
    void aByteOrderMarkHidesNoEntry(@TempDir Path copy) throws Exception {
        String text = Files.readString(RELEASE.resolve("entries").resolve(HistoryFile.NAME));
        Files.writeString(copy.resolve(HistoryFile.NAME), "\ufeff" + text);
        List<Object> entries = new ArrayList<>();

        HistoryFile.read(copy, Families.CODEC).replay((entry, period) -> entries.add(entry));

        assertEquals(text.lines().count(), entries.size());
    }

    @Test
    void aServedReportKnowsEveryEventOfARun() throws Exception {
        String run = RELEASE.resolve("crash-test-ids").toString();
        TestCluster.Child server = TestCluster.child(Report.class, "--serve", "--port", "0", run);

        TestCluster.await(
                "the page", () -> !server.process().isAlive() || server.text().contains("is running"));

        try {
            URI address = URI.create(server.text()
                    .lines()
                    .filter(line -> line.startsWith("http"))
                    .findFirst()
                    .orElseThrow());
            Event data = new Event(JSON.std.mapFrom(
                    new GZIPInputStream(address.resolve("data").toURL().openStream())));

            assertEquals(Map.of(), data.objects("runs").get(0).value("undrawn"));
        } finally {
            server.interrupt();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "7785764/crash-test-ids",
                "7785764/crash-test-records",
                "61cc165/crash-test-calls",
                "18f7ec8/crash-test-traces",
                "a9c9444/crash-test-timeouts",
                "2b2f54e/crash-test-keyed",
                "cfab036/crash-test-updates",
                "b3b9fad/crash-test-points",
                "f32adf4f/crash-test",
                "b6def437/crash-test"
            })
    void aStoredRunGetsTheSameVerdictAgain(String name) throws Exception {
        Path run = RELEASE.resolveSibling(name);
        Event stored = new Event(JSON.std.mapFrom(run.resolve("verdict.json").toFile()));

        Event judged = judge(run);

        assertEquals(stored.text("verdict"), judged.text("verdict"));
        assertEquals(stored.list("firstLost"), judged.list("firstLost"));
        List<Event> crashes = stored.has("crashPoints") ? stored.objects("crashPoints") : CrashCells.of(stored);
        assertEquals(describe(crashes), describe(CrashCells.of(judged)));
        assertEquals(countsOfRows(stored), countsOfRows(judged));
        for (String count : List.of("input", "lost", "duplicated", "wrong")) {
            assertEquals(stored.whole(count), judged.whole(count), count);
        }

        // A run that tested only crashes stored no table of calls.
        if (stored.has("calls")) {
            assertEquals(stored.list("calls"), judged.list("calls"));
        }
    }

    /** The table has 6 rows for 88 records, so it would fail if it were checked as a journal. */
    @Test
    void aStoredKeyedTableIsStillJudgedByItsKeys() throws Exception {
        Event judged = judge(RELEASE.resolveSibling("2b2f54e/crash-test-keyed"));

        assertEquals("pass", judged.text("verdict"));
        assertEquals(0, judged.whole("staleRows"));
        assertEquals(Map.of("the sink", 6), judged.value("outputs"));
    }

    /** The history marks the records that were given the key of an earlier one, which may replace it unseen. */
    @Test
    void aStoredHistoryWithMarkedUpdatesCountsTheSameReplacements() throws Exception {
        Event judged = judge(RELEASE.resolveSibling("cfab036/crash-test-updates"));

        assertEquals(Map.of("arrived", 59, "lost", 0, "replaced", 39), judged.value("records"));
    }

    private static Event judge(Path run) throws Exception {
        Map<String, Object> fields = ResultJson.write(
                        ResultBuilder.from(Families.judge(HistoryFile.read(run, Families.CODEC))))
                .asMap();
        return new Event(JSON.std.mapFrom(JSON.std.asString(fields)));
    }

    private static List<List<Object>> describe(List<Event> crashes) {
        return crashes.stream()
                .map(crash -> Stream.of("target", "call", "id", "result", "copies", "marks")
                        .<Object>map(crash::value)
                        .toList())
                .toList();
    }

    private static List<String> countsOfRows(Event verdict) {
        return verdict.objects("faults").stream()
                .map(row -> row.text("result") + " " + row.whole("lost") + " " + row.whole("duplicated"))
                .toList();
    }
}
