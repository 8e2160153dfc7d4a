package scripts.crashtest.checks;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.History;

/** Plants the history of a table with one key. The step "look" says that the application has caught up. */
class KeyedTableCheckTest {
    private static Judgement judge(String options, String script) {
        return RunScript.judge("sink one-key " + options, "feed 2; sink b; keyed; look / " + script);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        '' | feed 2; sink d; look | PASS: Every key held * 4 input records despite 1 fault. *one row for each key*
        exactly-once | feed 1; sink c; look | INCOMPLETE*hides duplicates*--compare final-values*--setup*
        exactly-once | feed 1; look | FAIL*
        '' | feed 2; sink d; sink a; sink d; look | PASS*
        '' | feed 1; look; sink c | PASS*
        '' | feed 1; look / feed 1; sink d; look | FAIL*1 of 1 key lacked the newest record*
        '' | feed 1; bad c; sink; look | PASS*
        '' | feed 2; bad c; sink d; sink c; look | PASS*
        '' | feed 1; look excused; sink c; look | PASS*
        '' | feed 1; look excused / feed 1; sink d; look | INCOMPLETE: The table couldn't be checked*
        '' | feed 1; look; suspended | FAIL*
        dlq | feed 1; dlq c; look | PASS*
        dlq | feed 2; dlq d; look | FAIL*
        http | feed 1; rejected c; look | PASS*
        http | feed 2; unanswered c; sink d; sink c; look | PASS*
        '' | feed 1; sink b c; look | INCOMPLETE*several rows*
        '' | feed 1; sink c | INCOMPLETE: The table couldn't be checked*
        '' | feed 1; suspended; look | INCOMPLETE: The table couldn't be checked*
        '' | feed 1; look; stall STUCK c; abort | FAIL: The application made no progress*
        '' | feed 1; look; stall STUCK c; suspended; abort | INCOMPLETE*
        '' | feed 1; sink c; look; commit 3; sink-after-stop b | FAIL*
        '' | feed 1; sink c; look; sink-after-stop b | PASS*
        '' | feed 1; sink c; look; commit 3; sink-after-stop | PASS*
        """)
    void onlyARowThatStaysWrongFails(String options, String script, String expected) {
        FindingAssertions.assertLastLine(expected, judge(options, script));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        feed 1; look | 1 | *ID c was lost (offset 2 of in-0), so the row of key-0 kept ID b.*
        feed 1; sink c; sink b; look | 0 | *A late write of the older ID b (offset 1) replaced it.*
        feed 2; sink c; look | 0 | *Either the older record was written last, or the newest one was lost.*
        feed 1; sink c; sink; look | 0 | *had no row for key-0*The row disappeared.*
        """)
    void theStoryNamesBothRecords(String script, long lost, String expected) {
        Judgement judgement = judge("", script);

        FindingAssertions.assertFindings(
                expected, List.copyOf(judgement.all(Finding.Cause.class)), Finding.Cause.class);
        assertEquals(lost, judgement.differences().orElseThrow().total(Differences.Kind.LOST));
    }

    /** The records alternate between two templates, of which only the second has replaced a row before the fault. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        feed 1; sink; look | INCOMPLETE*no fault can be blamed*no row after ID c, from record 1 of the input file*
        feed 1; look | INCOMPLETE*key-0 still had ID b after ID c*
        feed 2; look | FAIL*
        sink; look / feed 1; sink c; sink b; look; feed 1; sink d; look; feed 1; sink; look | FAIL*
        feed 1; look; feed 1; same-template d c; sink d; look | FAIL*
        feed 1; sink; look; feed 1; look | INCOMPLETE*no fault can be blamed*
        feed 1; look; feed 1; same-template d c; look; feed 1; same-template e b; look | FAIL*
        feed 1; sink c; sink; look | FAIL*
        feed 1; sink c; look; feed 1; sink d; look; feed 1; look | INCOMPLETE*no fault can be blamed*
        """)
    void aFaultIsBlamedOnlyForATemplateThatWasStoredWithoutOne(String script, String expected) {
        String start = "feed 1; sink a; feed 1; sink b; keyed 2; look / ";

        FindingAssertions.assertLastLine(expected, RunScript.judge("sink one-key", start + script));
    }

    /** Of three templates, only the last has never been stored, and its record comes before the missing one. */
    @ParameterizedTest
    @CsvSource({"feed 3; sink; look, INCOMPLETE*no fault can be blamed*", "feed 3; look, FAIL*"})
    void anUnseenEarlierRecordMayHaveDeletedTheRow(String script, String expected) {
        String start = "feed 1; sink a; feed 1; sink b; keyed 3; look / ";

        FindingAssertions.assertLastLine(expected, RunScript.judge("sink one-key", start + script));
    }

    @ParameterizedTest
    @CsvSource({"'', true", "http, false"})
    void finalValuesAreAdvisedOnlyWhereTheyCanBeCompared(String options, boolean isAdvised) {
        Judgement nearlyKeyed =
                RunScript.judge("sink one-key " + options, "feed 2; sink a; nearly-keyed 1; drain; abort");
        Judgement exactlyOnce = judge("exactly-once " + options, "feed 1; sink c; look");

        assertEquals(isAdvised, nearlyKeyed.lastLine().contains("final-values"), nearlyKeyed.lastLine());
        assertEquals(isAdvised, exactlyOnce.lastLine().contains("final-values"), exactlyOnce.lastLine());
    }

    @Test
    void aStallExcusesOnlyTheRecordsThatItHeldUp() {
        History history = judge("", "feed 1; look / feed 1; look; stall STUCK d; abort").history;

        assertEquals(List.of(2), List.copyOf(new KeyedRows(history).wrong.keySet()));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        feed 2; sink d | true
        feed 2; sink c; sink d | false
        feed 1; look; feed 1; sink d | false
        feed 1; abort | false
        feed 2; bad c; sink d; look | false
        """)
    void aRecordIsOnlyReplacedIfItWasNeitherSeenNorMissed(String script, boolean expected) {
        assertEquals(expected, new KeyedRows(judge("", script).history).wasReplacedUnseen(2));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        feed 2; sink d; look | true
        feed 2; same-key d c; sink d; look | false
        feed 2; sink c; sink d; look | false
        """)
    void aFaultIsNotTestedIfItsRecordsWereReplacedUnseen(String script, boolean isListed) {
        String untested = judge("", script).all(Finding.Untested.class).toString();

        assertEquals(isListed, untested.contains("A loss in 'Fault 1'"), untested);
    }

    @Test
    void moreKeysAreSuggestedIfNoneShareAPartition() {
        List<Finding> findings = KeyedTableCheck.check(judge("", "feed 1; sink c; look").history);
        List<String> advice = findings.stream()
                .map(Finding::toString)
                .filter(text -> text.contains("--keys"))
                .map(text -> text.replaceFirst(".*(--keys \\d+).*", "$1"))
                .toList();

        assertEquals(List.of("--keys 12"), advice);
    }

    @Test
    void aRowThatWasNeverInspectedIsABlindSpot() {
        History history = RunScript.history("sink one-key", "feed 2; sink b; keyed; look / feed 1; sink c; look");
        var blindSpots = new BlindSpots(changed -> new KeyedRows(changed).wrong.isEmpty());

        assertEquals(List.of(), blindSpots.check(history));
        assertEquals(
                1,
                blindSpots
                        .check(history.without(new Entry.CaughtUp(2, false)::equals))
                        .size());
    }
}
