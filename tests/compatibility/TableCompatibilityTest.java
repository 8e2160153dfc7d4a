package compatibility;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import scripts.lib.core.cli.Secrets;
import scripts.lib.core.events.Event;
import scripts.lib.crashtest.faults.eachcall.PlantedTable;
import scripts.lib.crashtest.history.History;
import scripts.lib.crashtest.history.HistoryFile;
import scripts.lib.crashtest.run.Families;

/** Lets both versions check the same planted table of calls. */
@Tag("releases")
class TableCompatibilityTest {
    @TempDir
    Path directory;

    @Change
    void aDeadLetterDoesNotHideADuplicate(Version version) throws Exception {
        var table = PlantedTable.ofCell("records dlq exactly-once", "error", "end; out b b c d; dlq b", "out b c d");

        assertEquals(version.expects("pass", "fail"), check(version, table).text("verdict"));
    }

    @Change
    void aDeadLetterIsNotADuplicate(Version version) throws Exception {
        var table = PlantedTable.ofCell("records dlq", "error", "end; out b c d; dlq b", "out b c d");

        Event cell =
                check(version, table).objects("calls").get(0).objects("cells").get(0);

        assertEquals(version.expects("duplicated", "dead-letter"), cell.text("result"));
        assertEquals(version.expects(2L, 1L), cell.whole("copies"));
    }

    @Change
    void aPauseThatNeverHappenedDoesNotFailTheRun(Version version) throws Exception {
        var table = PlantedTable.of("one-key", "table pause INSERT; cell b 1 pause not-reached; out b c b d");

        assertEquals(version.expects("fail", "pass"), check(version, table).text("verdict"));
    }

    private Event check(Version version, PlantedTable table) throws Exception {
        store(table.history(), directory);
        return new CrashInternals(version.release()).checkHistory(directory);
    }

    private static void store(History history, Path run) throws IOException {
        try (HistoryFile file = new HistoryFile(Files.createDirectories(run), Families.CODEC, new Secrets())) {
            history.replay((entry, period) -> file.accept(entry));
        }

        for (int index = 0; index < history.references.size(); index++) {
            store(history.references.get(index), HistoryFile.referenceDirectory(run, index + 1));
        }
    }
}
