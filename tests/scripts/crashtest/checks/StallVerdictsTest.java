package scripts.crashtest.checks;

import static scripts.crashtest.checks.FindingAssertions.assertFindings;
import static scripts.crashtest.checks.RunScript.history;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.crashtest.history.History;

/** A stall fails only if neither Kafka nor the options can explain it. */
class StallVerdictsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        STUCK | no progress for 30 s, and is stuck at offset 1 of in-0 (ID b) | stalled | only needs more time
        TOO_LONG | no progress there for 30 s | stalled | longer than --max-stall
        NOT_STARTED | didn't read its input again within 30 s | stalled | --startup-timeout
        WAITS_FOR_INPUT | no progress for 30 s | stalled | flush them on a timer
        CRASH_LOOP | crash loop at offset 1 | crash loop | after every restart
        """)
    void aStallAfterAFaultNamesItsRecordAndARemedy(String kind, String failure, String note, String advice) {
        History history = history("out", "feed 1; out a / feed 1; stall " + kind + " b; abort");

        assertFindings(
                "Failure [1]: *" + failure + "* & Row 1: " + note + " & Cause*nor wrote 1 record.*" + advice
                        + "* & stall={topic=in, partition=0, offset=1, id=b, unhandled=1}",
                new StallCheck().check(history));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        out | feed 1; out a / feed 1; stall STUCK b leaderless | Doubt*had no leader*
        out | feed 1; out a / feed 1; stall INTERMEDIATE_TOPIC b | Doubt*both writes and reads*
        out | feed 1; out a / feed 1; unanswered b; stall STUCK b | Doubt*is stuck. However, Kafka hadn't acknowledged*
        out | feed 1; out a / feed 1; stall BAD_RECORD b |
        out records | feed 1; out a / feed 1; stall WAITS_FOR_INPUT b | Doubt*doesn't commit its last records*
        out http | feed 1; stall STUCK a | Doubt*Check --input-url*
        out http | feed 1; out a / feed 1; stall NOT_STARTED b | Failure [1]: *didn't open its port*is stuck.
        out records | feed 2; out a; stall STUCK b | Doubt*never committed a record*
        out records | feed 3; out a c; commit 1; stall STUCK b | Failure [0]: *
        out | feed 3; out a c; stall STUCK b | Doubt*may filter records*
        out | feed 3; stored-at c 1 0; out a c; stall STUCK b | Failure [0]: *
        out | feed 1; out a / feed 2; stored-at c 0 1; stall STUCK b | Doubt*Kafka had lost acknowledged input*
        out | feed 3; out a c; stall CRASH_LOOP b | Failure [0]: *
        out | feed 3; out a; stall STUCK b | Failure [0]: *
        sink | feed 3; sink a; stall STUCK b | Failure [0]: *
        out | feed 3; stall WAITS_FOR_INPUT a | Failure [0]: *
        """)
    void aStallWithAnotherPossibleReasonIsInconclusive(String options, String script, String expected) {
        assertFindings(
                expected,
                new StallCheck().check(history(options, script + "; abort")),
                Finding.Failure.class,
                Finding.Doubt.class);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        4 | STUCK | Doubt*may filter records*
        5 | STUCK | Failure [0]: *crash loop*
        5 | NOT_STARTED | Failure [0]: *crash loop*
        5 | INTERMEDIATE_TOPIC | Doubt*both writes and reads*
        """)
    void repeatedExitsTurnAStallIntoACrashLoop(int exits, String kind, String expected) {
        String script = "feed 3; out a c; " + "exited; started; ".repeat(exits) + "stall " + kind + " b; abort";

        assertFindings(
                expected, new StallCheck().check(history("out", script)), Finding.Failure.class, Finding.Doubt.class);
    }

    @Test
    void aSuspensionOfTheTestExcusesOnlyAStallInItsOwnPeriod() {
        String stall = "feed 1; stall TOO_LONG b; ";

        FindingAssertions.assertLastLine(
                "INCOMPLETE*the test itself was suspended*",
                RunScript.judge("out", "feed 1; out a / " + stall + "suspended; abort"));
        FindingAssertions.assertLastLine(
                "FAIL*", RunScript.judge("out", "feed 1; suspended; out a / " + stall + "abort"));
    }
}
