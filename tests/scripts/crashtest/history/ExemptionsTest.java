package scripts.crashtest.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static scripts.crashtest.faults.FaultScript.assertContains;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.crashtest.checks.Finding;
import scripts.crashtest.checks.Judgement;
import scripts.crashtest.faults.FaultScript;
import scripts.lib.checks.verdict.Result;

class ExemptionsTest {
    private static final String START = "feed 1; out a; commit 1 / feed 3; ";

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        out b c d | PASS | All 4 input records
        bad c; out b d | PASS | All 3 valid input records
        bad c; out b d c c | PASS | no duplicates
        bad c; out d | FAIL | 1 of 3 input records never reached
        repeat b; out b b d | PASS | no duplicates
        repeat b; out b b b d | FAIL | duplicate
        repeat b; out b d d | FAIL | duplicate
        repeat b; out d | FAIL | never reached
        bad c; unblock c b; out d | PASS | 2 of 3 valid input records
        bad c; unblock c b; out b | FAIL | never reached
        bad c; unblock c b; out b b d | FAIL | duplicate
        """)
    void anExemptionCoversOnlyItsOwnRecords(String steps, Result result, String text) {
        Judgement run = FaultScript.judge("out exactly-once", START + steps);

        assertEquals(result, run.result());
        assertContains(text, List.of(run.lastLine()));
    }

    @ParameterizedTest
    @CsvSource({"table error INSERT; cell b 1 error, PASS", "point b INSERT, PASS", "point c INSERT, FAIL"})
    void onlyTheRecordOfACellMayBeADeadLetterThatTheReferenceRunLacks(String cell, Result result) {
        String reference = START + "out b c d";

        Judgement run = FaultScript.judge("out dlq records", START + cell + "; dlq b; out c d", reference, reference);

        assertEquals(result, run.result());
    }

    @Test
    void aBadRecordIsNotCountedAmongTheValidDeadLetters() {
        Judgement run = FaultScript.judge("out dlq", START + "bad c; dlq b c d");

        assertEquals(
                List.of(new Finding.RowNote(1, "dead-lettered to dlq"), new Finding.RowNote(1, "2 to dlq")),
                run.all(Finding.RowNote.class));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        point b INSERT | lost by a crash before call 1
        table error INSERT; cell b 1 error | lost by a temporary error at call 1
        bad c; deliver b d; commit 4 | although only one record was bad
        """)
    void aLossHasOneStoryWhichNamesItsFault(String steps, String text) {
        assertContains(
                text, FaultScript.judge("out", START + steps + "; out c d").all(Finding.Cause.class));
    }

    @ParameterizedTest
    @CsvSource({"connects, true", "uses db, false"})
    void anEarlyCommitIsNotProvedIfADependencyMayHoldTheRecord(String step, boolean isProved) {
        Judgement run = FaultScript.judge("out", START + step + "; deliver b; commit 2; kill; out c d");

        assertEquals(isProved, run.explanations().get(0).isProved());
    }
}
