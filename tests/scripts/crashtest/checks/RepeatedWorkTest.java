package scripts.crashtest.checks;

import static scripts.crashtest.checks.FindingAssertions.assertFindings;
import static scripts.crashtest.checks.RunScript.judge;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Covers which duplicates get a story, and which records a warning counts. */
class RepeatedWorkTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        feed 3; recovered b c; deliver b c d; out b b c c d d | REPEATS_AFTER_RECOVERY 2: *ID b *to 1 other record.*
        feed 2; recovered b c; deliver b c; out b b c |
        feed 2; recovered b c; deliver b c; out b c; evicted; out b c |
        feed 1; deliver a b; out a b | IGNORES_COMMITS 1: *ID a was read again*whether the application seeks*
        feed 1 add-app; deliver b; out b; write out b UNACKNOWLEDGED; deliver b; out b |
        feed 1 add-app; deliver b; out b; write out b ACKNOWLEDGED; deliver b; out b | NO_COMMIT_AT_REBALANCE 1: *
        feed 1 add-app; deliver b; out b; evicted; deliver b; out b |
        feed 1 pause-app; started 2; deliver b; out b; deliver b; out b |
        feed 1; out b; commit 2 / feed 0; deliver b; out b | IGNORES_COMMITS 1: *ID b was read again*
        """)
    void aWarningCountsOnlyTheProvedRecords(String script, String expected) {
        assertFindings(
                expected,
                judge("out", "feed 1; deliver a; out a; commit 1 / " + script).all(Warning.class));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        sink | feed 2; deliver a b; sink a a b | REPEATS_WITHOUT_FAULT 1: *
        out http | feed 2; out a a b | REPEATS_WITHOUT_FAULT 1: *
        out | feed 2; out a a b |
        out | reads counts-repartition; feed 2; deliver a b; out a a b |
        out | reads prices; started; feed 2; deliver a b; out a a b | REPEATS_WITHOUT_FAULT 1: *
        out | feed 1; out a / feed 1 stop-app; deliver b; out b; stopped; deliver b; out b |
        """)
    void aWarningNeedsEvidenceOfTheDeliveriesAndTheCommits(String options, String script, String expected) {
        assertFindings(expected, judge(options, script).all(Warning.class));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        out | out b b |
        out exactly-once | out b b | *ID b was repeated (offset 1 of in-0).*
        out exactly-once | out b b; evicted | *evicted the application once*
        """)
    void aForbiddenDuplicateHasOneCause(String options, String steps, String expected) {
        assertFindings(
                expected, judge(options, "feed 1; out a / feed 1; " + steps).all(Finding.Cause.class));
    }
}
