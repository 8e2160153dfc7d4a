package scripts.crashtest.checks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static scripts.crashtest.checks.FindingAssertions.assertFindings;
import static scripts.crashtest.checks.FindingAssertions.assertLastLine;
import static scripts.crashtest.checks.RunScript.history;
import static scripts.crashtest.checks.RunScript.judge;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.crashtest.history.History;

/** Covers the verdicts and the remarks of --compare ids. */
class IdComparisonTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        out | out a b | PASS: All 3 input records reached out despite 1 fault, with no duplicates.
        out | out a a b | PASS: *, with 1 duplicate.
        out | out a a b b | INCOMPLETE: * 2 input records produced 4 output records.*
        out | out a=1 b=1; evicted; out a=2 b=2 | PASS: *, with 2 duplicates.
        out | out a=1 b; crashed; out a=2 | PASS: *, with 1 duplicate.
        out exactly-once | out a a b | FAIL: 1 duplicate reached out, but the guarantee is exactly-once.
        out exactly-once | out a=1 a=2 b | INCOMPLETE: * 2 input records produced 3 output records.*
        out exactly-once ids | out a=1 a=2 b | FAIL: 1 duplicate *
        out ids | out a a a | FAIL: 1 of 3 input records never reached out, even without a fault.
        """)
    void extraOutputWithoutAFaultMayBeIntended(String options, String firstPeriod, String expected) {
        assertLastLine(expected, judge(options, "feed 2; " + firstPeriod + " / feed 1; out c"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        out | feed 1; out a / feed 1; out b; kafka-loses b | Failure [1]: Kafka lost the output for 1 of 2 *
        out | feed 1; out a / feed 2; out b; kafka-loses b | Failure [1]: 2 of 3 input records are missing from out.
        out | feed 1; out a / feed 0 / feed 0 kill / feed 0; kafka-loses a | Failure [2]: Kafka lost *
        sink | feed 1; sink a / feed 2; sink b | Failure [1]: 2 of 3 input records are missing from the sink.
        sink | feed 1; sink a / feed 1; sink b / abort | Failure [1]: 1 of 2 input records vanished *
        sink | feed 1; sink a / feed 1; sink; abort |
        """)
    void aLossIsDescribedByHowFarTheRecordsGot(String options, String script, String expected) {
        assertFindings(expected, IdCheck.check(history(options, script)), Finding.Failure.class);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        sink-after-stop a b c | records={arrived=3, lost=0}
        sink a b c; sink-after-stop a | records={arrived=3, lost=0} & Note*no longer printed 2 IDs*
        sink b c | records={arrived=2, lost=1} & vanished=1
        """)
    void theLastReadOfTheSinkCanOnlyAddRecords(String steps, String expected) {
        assertFindings(
                expected,
                IdCheck.check(history("sink", "feed 1; sink a / feed 2; " + steps)),
                Finding.Field.class,
                Finding.Note.class);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        sink | sink a b b | sink a b b b | Failure [1, 2]: 2 duplicates *
        sink | sink a b | sink a b b | Failure [2]: 1 duplicate *
        sink | sink a b b b | sink a b b | Failure [1]: 1 duplicate *
        sink | sink a b b | sink a b |
        sink out | out b b | sink a b b | Failure [1]: 1 duplicate *
        sink out | out b | sink a b b | Failure [2]: 1 duplicate *
        sink out | out b b | sink a b | Failure [1]: 1 duplicate *
        sink out | out b b | sink a | Failure [1]: 1 of 2 input records didn't reach both *
        """)
    void aDuplicateFailsTheRowInWhichItAppeared(
            String options, String secondPeriod, String thirdPeriod, String expected) {
        String start = options.equals("sink") ? "sink a" : "sink a; out a; mirrored";
        String script = "feed 1; " + start + " / feed 1; " + secondPeriod + " / feed 0; " + thirdPeriod;

        assertFindings(expected, judge(options + " exactly-once", script).all(Finding.Failure.class));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        sink out | feed 1; sink a | Guess*follow its commit by more than 6 s*
        sink out | feed 1; sink a; out a; mirrored |
        sink | feed 1; sink a |
        out audit | feed 1; out a |
        out | feed 1; out no-id |
        out http | feed 2; out b | Guess*follow its response*
        out ids | feed 2; out a; hint Look elsewhere. | Guess* & Note*Look elsewhere.*
        out ids | feed 2; out a b; hint Look elsewhere. |
        out | feed 1; out a / feed 2; write out c REJECTED | Guess*
        out | feed 1; out a / feed 1; out b= |
        sink out | feed 1; sink a; out a; mirrored / feed 1; sink a b | Guess*
        """)
    void hintsAppearOnlyIfTheyCanExplainTheOutput(String options, String script, String expected) {
        assertFindings(expected, IdCheck.check(history(options, script)), Finding.Guess.class, Finding.Note.class);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        out | inputs in; feed 1; out a | *values*Add --compare records*
        out | inputs in prices; feed 1; out a | *values* & *every input topic*
        sink out | feed 1; sink a / feed 1; sink a b; out b | *print only the rows* & *A lost record in out*
        """)
    void theLimitsOfTheComparisonAreListed(String options, String script, String expected) {
        assertFindings(expected, IdCheck.check(history(options, script)), Finding.Untested.class);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        write out b ACKNOWLEDGED; kafka-loses b | LOST_BY_KAFKA
        write out b ACKNOWLEDGED_BY_LEADER; kafka-loses b | NEVER_STORED
        write out b ACKNOWLEDGED; out b=; kafka-loses a | TOMBSTONE
        write retry b ACKNOWLEDGED | DIVERTED
        write retry b REJECTED | NEVER_STORED
        sink b; sink | REMOVED_FROM_SINK
        mirrored; sink b | PARTIAL
        mirrored; sink b; out b; kafka-loses b | LOST_BY_KAFKA
        """)
    void aMissingRecordIsClassifiedByItsWrites(String steps, MissingRecords.Kind expected) {
        History history = history("sink out", "feed 1; out a / feed 1; " + steps);

        assertEquals(expected, new MissingRecords(history, new IdCopies(history)).kindOf(1));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        sink a; out a | false
        sink a a | true
        out a a | true
        """)
    void oneOutputCannotMakeUpForAnother(String steps, boolean hasFewer) {
        IdCopies reference = new IdCopies(history("sink out", "feed 1; sink a; out a"));

        assertEquals(hasFewer, new IdCopies(history("sink out", "feed 1; " + steps)).hasFewerThan(reference, 0));
    }
}
