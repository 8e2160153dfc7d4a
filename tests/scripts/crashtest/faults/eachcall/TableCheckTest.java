package scripts.crashtest.faults.eachcall;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static scripts.crashtest.faults.FaultScript.assertContains;

import com.fasterxml.jackson.jr.ob.JSON;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import scripts.crashtest.checks.Finding;
import scripts.crashtest.checks.Judgement;
import scripts.crashtest.history.History;
import scripts.crashtest.report.ResultBuilder;
import scripts.crashtest.report.ResultJson;
import scripts.crashtest.run.Families;
import scripts.crashtest.story.Story;
import scripts.lib.checks.verdict.Result;
import scripts.lib.core.events.Event;

class TableCheckTest {
    @Test
    void aRunWithoutCellsHasNoTable() {
        assertEquals(List.of(), PlantedTable.of("ids", "out b c d").all(Finding.class));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        cell b 1 error; cell c 2 error | PASS | despite 2 faults
        cell b 1 error; cell c 2 error no-error | PASS | despite 1 fault,
        cell b 1 error | INCOMPLETE | --fail-fast ended the table
        """)
    void onlyAFinishedTablePassesAndEachResultCountsAsAFault(String cells, Result result, String text) {
        Judgement run = Families.judge(PlantedTable.of("ids", "table error INSERT SEND; out b c d; " + cells)
                .history());

        assertEquals(result, run.result());
        assertContains(text, List.of(run.lastLine()));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        pause | hit b INSERT; call b INSERT 2; cell b 1 pause; out b c b d | FAIL
        pause | hit b INSERT; call b INSERT 2; cell b 1 pause; out b c b c d | PASS
        pause | cell b 1 pause not-reached; out b c b d | PASS
        error | hit b INSERT; cell b 1 error; out b c b d | PASS
        """)
    void onlyAPausedInstanceMustNotRepeatAnOldRecordAfterANewerOne(String fault, String steps, Result result) {
        History history = PlantedTable.of("one-key", "table " + fault + " INSERT; " + steps)
                .history();

        assertEquals(result, Families.judge(history).result());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        ids | end; call b INSERT | may have repeated 'db: INSERT' |
        exactly-once | end; call b INSERT | may have repeated 'db: INSERT' | wasn't checked
        exactly-once | end | |
        """)
    void anUncheckedRepetitionLimitsOnlyAnExactlyOncePass(String options, String steps, String note, String caveat) {
        PlantedTable run = PlantedTable.ofCell(options, "lost-response", steps + "; out b");

        assertContains(note, run.all(Finding.Note.class));
        assertContains(caveat, run.all(Finding.Caveat.class));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        ids | ' To check it, print its rows with --output-command, and use --guarantee exactly-once. \
        For a total, use --compare final-values.'
        http exactly-once | ' To check it, print its rows with --output-command.'
        final-values | ' To check it, print its rows with --output-command.'
        sink exactly-once | ' To check it, make the output command print its rows. \
        For a total, use --compare final-values.'
        sink final-values | ''
        """)
    void theAdviceOnARepetitionNamesNoOptionThatWasGiven(String options, String advice) {
        String steps =
                "table lost-response INSERT UPDATE; deliver b; call b INSERT; hit b UPDATE; cell b 2 lost-response;"
                        + " call b INSERT; call b UPDATE; out b";

        assertContains(
                "an idempotent write." + advice + "]",
                PlantedTable.of(options, steps).all(Finding.Note.class));
    }

    @ParameterizedTest
    @ValueSource(strings = {"hit b BEGIN; point b BEGIN", "unreached-point b BEGIN"})
    void theFirstStoryAndTheRepeatCommandNameAStatementWhoseFaultHappened(String firstCell) {
        PlantedTable run =
                PlantedTable.of("ids", "table crash BEGIN INSERT; " + firstCell + "; hit c INSERT; point c INSERT");

        assertEquals(List.of(2, 1), run.stories().stream().map(Story::input).toList());
        assertContains("inject crash at db: INSERT", run.all(Finding.RepeatStep.class));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        table stop INSERT; cell e 1 stop | 1
        table error INSERT; cell e 1 error | 2
        table stop UPDATE; cell e 1 stop | 2
        """)
    void stepsShareARowOnlyForDifferentFaultsAtTheSameCall(String secondStep, int rows) {
        PlantedTable run = PlantedTable.of("ids", "table error INSERT; cell b 1 error; out b / feed 1; " + secondStep);

        assertEquals(rows, run.table().rows().size());
        assertEquals("once, lost", run.cells());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        table error INSERT; cell b 1 error |
        table overtaken SEND; cell - 1 overtaken keeps-order |
        table error,pause INSERT; cell b 1 error; cell - 1 pause one-instance | 1 cell under PAUSE. This needs
        table error,stop,pause INSERT; cell b 1 error | 2 cells under STOP and PAUSE.
        table error INSERT+UPDATE; cell b 1 error | A fault at 'UPDATE' alone
        table error -INSERT+UPDATE SEND; cell b 2 error |
        table error POST POST; cell b 1 error; cell c 2 error | Errors inside a successful response from api
        """)
    void theLimitsOfTheTableAreListedAsNotTested(String steps, String text) {
        assertContains(text, PlantedTable.of("ids", steps).all(Finding.Untested.class));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        point c UPDATE |
        unreached-point c UPDATE | 1 of 2 crash points
        unreached-point c UPDATE / feed 1; table error -INSERT -UPDATE SEND; cell e 3 error | 1 of 2 crash points
        """)
    void theLastLineCountsTheUnreachedCrashPoints(String steps, String text) {
        PlantedTable run = PlantedTable.of("ids", "table crash INSERT UPDATE -SEND; point b INSERT; " + steps);

        assertContains(text, run.all(Finding.Caveat.class));
    }

    @Test
    void theCallsBeyondTheLimitAreReported() {
        PlantedTable run = PlantedTable.of("ids", "limit 20 23; point b INSERT");

        assertContains("only 20 of 23 calls", run.all(Finding.Note.class));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        out b c d | out b c d; dlq b | PASS
        out b c d | out b b c d; dlq b | FAIL
        out b c d | out c d; dlq b b | FAIL
        out b b c d | out b b c d; dlq b | PASS
        out b b c d | out c d; dlq b b | FAIL
        out b=paid c d | out b=retrying b=failed c d; dlq b | PASS
        out b=1 b=2 c d | out b=1 b=1 c d; dlq b | FAIL
        """)
    void aDeadLetterDoesNotHideADuplicate(String reference, String output, Result result) {
        PlantedTable run = PlantedTable.ofCell("records dlq exactly-once", "error", "end; " + output, reference);

        assertEquals(result, Families.judge(run.history()).result());
    }

    @Test
    void aDeadLetterIsNotADuplicate() throws Exception {
        PlantedTable run = PlantedTable.ofCell("records dlq", "error", "end; out b c d; dlq b", "out b c d");

        String json = JSON.std.asString(ResultJson.write(ResultBuilder.from(Families.judge(run.history())))
                .asMap());

        Event cell = new Event(JSON.std.mapFrom(json))
                .objects("calls")
                .get(0)
                .objects("cells")
                .get(0);
        assertEquals("dead-letter", cell.text("result"));
        assertEquals(1, cell.whole("copies"));
    }
}
