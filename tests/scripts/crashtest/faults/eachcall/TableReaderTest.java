package scripts.crashtest.faults.eachcall;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static scripts.crashtest.faults.FaultScript.assertContains;

import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.crashtest.checks.Finding;
import scripts.crashtest.history.History;

class TableReaderTest {
    @Test
    void eachResultIsInTheRowOfItsCallAndTheColumnOfItsFault() {
        PlantedTable run = PlantedTable.of(
                "ids",
                "table crash,error -SELECT INSERT INSERT; point b INSERT; point c INSERT; cell d 3 error;"
                        + " cell - 2 error few-records; out b d d");

        assertEquals(
                List.of(
                        List.of("CALL", "CRASH", "ERROR"),
                        List.of("2 db: INSERT", "ok", "(1)"),
                        List.of("3 db: INSERT", "LOST", "twice")),
                run.table().table());
        assertEquals(
                List.of(new Finding.RepeatStep(1, "inject crash at db: INSERT (2)")),
                run.all(Finding.RepeatStep.class));
    }

    @Test
    void aHistoryFromAnEarlierReleaseHasCrashesWithoutAPlanOrCalls() {
        PlantedTable run = PlantedTable.of("ids", "commit 2; point b INSERT; unreached-point c COMMIT; out c");

        assertEquals(
                List.of(
                        List.of("CRASH BEFORE", "RESULT"),
                        List.of("db: INSERT", "LOST"),
                        List.of("db: COMMIT", "not reached")),
                run.table().table());
        assertEquals(List.of(), run.stories().get(0).lines());
        assertEquals("", run.all(Finding.Cause.class).get(0).text());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        cell c 2 error | skipped ended-early
        cell c 2 error; stall STUCK c | stalled
        cell c 2 error ended-early; stall STUCK c | stalled ended-early
        cell c 2 error; stall STUCK c leaderless | skipped ended-early
        cell z 2 error | skipped ended-early
        """)
    void theLastRecordOfAnAbortedRunIsNotLost(String steps, String cell) {
        PlantedTable run =
                PlantedTable.of("ids", "table error INSERT UPDATE SEND; cell b 1 error; out b; " + steps + "; abort");

        assertEquals("once, " + cell + ", skipped ended-early", run.cells());
    }

    @Test
    void aFinishedCellIsJudgedWhileTheTableContinues() {
        History history = PlantedTable.of("ids", "table error INSERT SEND; cell b 1 error; cell c 2 error; abort")
                .history();

        var reader =
                new TableReader(history, new Fates(history), history.periods().get(1), OptionalInt.of(2));

        assertContains(
                "ID c was lost",
                reader.traced().stream().map(cell -> cell.headline("SEND")).toList());
    }
}
