package scripts.crashtest.faults.badrecords;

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

class BadRecordCheckTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        out | out b | skipped
        out | out b c | passed on
        out | out no-id | passed on
        out | rejected c | rejected
        out sink | insert c | passed on
        out dlq | dlq c | dead-lettered to dlq
        out dlq | dlq no-id | dead-lettered to dlq
        out dlq | out c; dlq c | dead-lettered to dlq
        out | write dlq c ACKNOWLEDGED | dead-lettered to dlq
        out | write other c ACKNOWLEDGED | sent to other
        out | write other c REJECTED | skipped
        out | write out c ACKNOWLEDGED_IN_TRANSACTION | skipped
        out | reads retry; write retry c ACKNOWLEDGED | sent to retry
        out dlq | reads retry; write retry c ACKNOWLEDGED; dlq c | dead-lettered to dlq
        out | write audit c ACKNOWLEDGED; out c | passed on
        out | write dlq c ACKNOWLEDGED; write audit c ACKNOWLEDGED | dead-lettered to dlq
        """)
    void theRowSaysWhereABadRecordEnded(String options, String steps, String note) {
        assertEquals(rowNote(note), check(options, "feed 1; out a / feed 2; bad c; " + steps));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        out | out a | out b | skipped
        out | out a | out b b | passed on
        out dlq | out a | out b; dlq b | dead-lettered to dlq
        out dlq | out a | dlq b | skipped
        out sink | out a; insert a; mirrored | out b; insert b | skipped
        out sink | out a; insert a; mirrored | out b b; insert b | passed on
        out audit records | out a; audit a | out b; audit b | skipped
        out | out a; write audit a ACKNOWLEDGED | out b; write audit b ACKNOWLEDGED | skipped
        """)
    void theOutputOfTheOriginalDoesNotCountForARepeatedEvent(String options, String usual, String steps, String note) {
        assertEquals(rowNote(note), check(options, "feed 1; " + usual + " / feed 2; repeat b; " + steps));
    }

    @Test
    void aDestinationOfOnlySomeRecordsDoesNotBelongToTheOriginal() {
        assertEquals(
                rowNote("dead-lettered to dlq"),
                check("out dlq", "feed 2; out a; dlq b / feed 2; repeat c; out c; dlq c"));
    }

    @Test
    void anOutputThatNeverHasIdsSaysNothingAboutTheRecord() {
        assertEquals(
                rowNote("not traceable without IDs"),
                check("out records", "feed 1; out no-id / feed 2; bad c; out no-id"));
    }

    @Test
    void aStopIsReportedForItsOwnRecordAndDoesNotFailTheRun() {
        Judgement run = FaultScript.judge("out", "feed 1; out a / feed 2; bad b; bad c; unblock c");

        assertEquals(Result.PASS, run.result());
        assertContains("The application stopped at 1 bad record.", List.of(run.lastLine()));
        assertEquals(
                List.of(new Finding.RowNote(1, "skipped"), new Finding.RowNote(1, "stopped the application")),
                run.all(Finding.RowNote.class));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        BAD_RECORD | INCOMPLETE | stopped at a bad record at offset 1 of in-0 (ID b)
        TOO_LONG | FAIL |
        """)
    void aStopThatEndsTheRunFailsOnlyWithMaxStall(String stall, Result result, String doubt) {
        String script = "feed 1; out a / feed 1; bad b; stall " + stall + " b; abort";

        assertEquals(result, FaultScript.judge("out", script).result());
        assertContains(doubt, check("out", script));
    }

    private static List<Finding> check(String options, String script) {
        return BadRecordCheck.check(FaultScript.history(options, script));
    }

    private static List<Finding> rowNote(String text) {
        return List.of(new Finding.RowNote(1, text));
    }
}
