package scripts.crashtest.faults.eachcall;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static scripts.crashtest.faults.FaultScript.assertContains;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FatesTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        ids | out b | once | 1 | ok
        ids | out c | lost | 0 | LOST
        ids | out b b | duplicated | 2 | twice
        exactly-once | out b b b | duplicated | 3 | 3 TIMES
        audit | out b; audit b | once | 1 | ok
        dlq | dlq b | dead-letter | 1 | dead
        dlq | out b; dlq b | dead-letter | 1 | dead
        dlq | dlq b b | duplicated | 2 | twice
        dual | out b; insert b | once | 1 | ok
        dual | insert b | partial | 0 | PARTIAL
        dual | out c | lost | 0 | LOST
        http | out c | lost | 0 | LOST
        http | rejected b | not-accepted | 0 | refused
        http | unanswered b | not-accepted | 0 | refused
        http | rejected b; out b | once | 1 | ok
        http dual | rejected b; insert b | not-accepted | 0 | refused
        http dual | unanswered b; insert b | partial | 0 | PARTIAL
        http records | unanswered b | not-accepted | 0 | refused
        http records | unanswered b; out b | unknown | 1 | ?
        one-key | out c b | reordered | 1 | ORDER
        one-key | out b c b d | duplicated | 2 | twice
        """)
    void aCellShowsWhatBecameOfItsRecord(String options, String output, String result, long copies, String text) {
        PlantedTable run = PlantedTable.ofCell(options, "error", "end; " + output);

        assertEquals(result, run.cells());
        assertEquals(copies, run.table().rows().get(0).cells().get(0).copies());
        assertEquals(List.of("1 db: INSERT", text), run.table().table().get(1));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        records | out b b | out b b | once
        records | out b b | out b | lost
        records | out b b | out b b b | duplicated
        records audit | out b; audit b | out b; audit b | once
        records audit | out b; audit b | out b b | lost
        records dlq | out b | dlq b | dead-letter
        records dlq | out b | out b; dlq b | dead-letter
        records dlq | out b b | out b b; dlq b | dead-letter
        records dlq | out b | out b b; dlq b | duplicated
        records dlq | out no-id | dlq b b | dead-letter
        records | out no-id | out no-id | unknown
        records | out b; abort | out c | unknown
        final-values | out b | out b b | unknown
        """)
    void aFinishedReferenceRunSetsTheExpectedCopies(String options, String reference, String output, String result) {
        assertEquals(
                result,
                PlantedTable.ofCell(options, "error", "end; " + output, reference)
                        .cells());
    }

    @ParameterizedTest
    @CsvSource({"out b, stored once", "out b b, stored twice", "out c, LOST"})
    void aTableOfCrashesSpellsOutItsResults(String output, String text) {
        assertEquals(
                List.of(List.of("CRASH BEFORE", "RESULT"), List.of("db: INSERT", text)),
                PlantedTable.ofCell("ids", "crash", "kill; end; " + output)
                        .table()
                        .table());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        ids | out b |
        dual | out b | PARTIAL:
        one-key | out c b | ORDER:
        dlq | dlq b | dead:
        http | rejected b | refused:
        records | out no-id | ?:
        """)
    void theLegendExplainsAnAbbreviatedResult(String options, String output, String line) {
        assertContains(
                line,
                PlantedTable.ofCell(options, "error", "end; " + output).table().legend());
    }
}
