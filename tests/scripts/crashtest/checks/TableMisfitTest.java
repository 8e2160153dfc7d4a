package scripts.crashtest.checks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Plants tables with three keys that differ from a keyed one. The records a, d and g belong to the first key. */
class TableMisfitTest {
    private static final String OPTIONS = "sink three-keys";

    /** Each key has had a row, and of seven templates, all but the last have been stored. */
    private static final String RECOGNIZED = "feed 3; sink a b c; feed 3; sink d e f; keyed 7; look / ";

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        feed 6; sink a d e f; nearly-keyed 1 | *: 1 key had several rows. For example, key-0 had 2 rows, \
        with the IDs a and d. If a key may have several rows, make the output command print only its newest one. Other*
        feed 7; sink a d g e f; nearly-keyed 1 | *key-0 had 3 rows, with the IDs a to g.*
        feed 6; sink e f; nearly-keyed 1 | *: 1 key had no row. For example, key-0 had no row after ID d. \
        If such records delete a row or are ignored on purpose, use --compare final-values*
        feed 6; sink e f; nearly-keyed 1 2 | *after ID d, from record 2 of the input file. \
        If such* leave them out of the input file, or use*
        feed 6; sink a b c; nearly-keyed 1 | *: 3 keys kept an older record. For example, \
        key-0 still had ID a after ID d; key-1 still had ID b after ID e. If such*
        feed 6; sink a b f; sink a f; nearly-keyed 1 | *: 1 key had no row, and 1 key kept an older record. \
        For example, key-1 had no row after ID e; key-0 still*
        feed 6; sink f; sink a d b; nearly-keyed 1 | *: 1 key had several rows, and 1 key had no row, \
        and 1 key kept*key-0 had 2*; key-2 had no*; key-1 still*
        feed 6; sink e f; nearly-keyed 1; sink d e f | *: 1 key had no row.*
        feed 6; same-key f c; sink a d e f; nearly-keyed 1; same-key g a; sink g e f | *: 1 key had several rows.*
        """)
    void aNearlyKeyedTableIsDescribedInKeysAndRows(String script, String expected) {
        Judgement judgement = RunScript.judge(OPTIONS, script + "; drain; abort");

        FindingAssertions.assertLastLine("INCOMPLETE: Even without a fault" + expected, judgement);
        assertEquals(Optional.empty(), judgement.differences());
        assertEquals(
                !expected.contains("several rows.") && !expected.contains("3 rows"),
                !judgement.all(Finding.Guess.class).isEmpty());
    }

    @Test
    void aRequestThatIsNotStoredGetsAdviceThatWorksOverHttp() {
        Judgement judgement = RunScript.judge(OPTIONS + " http", "feed 3; sink a b; nearly-keyed 1; drain; abort");

        FindingAssertions.assertLastLine("*on purpose, choose an --input-value that is always stored.*", judgement);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        feed 1; sink e f; look | INCOMPLETE*: 1 key had no row. For example, key-0 had no row after ID g, from record 7*
        feed 1; sink; look | INCOMPLETE*: 3 keys had no row.*
        feed 1; sink e c; look | FAIL*1 of 3 keys*
        sink d e; look / feed 1; sink e; look | FAIL*1 of 3 keys*
        feed 1; sink d e; look | FAIL*1 of 3 keys*
        feed 1; sink e f; look; feed 3; sink h i; look | INCOMPLETE*: 1 key had no row*after ID j*
        feed 1; stall WAITS_FOR_INPUT g; abort | INCOMPLETE*That record may delete its row*
        feed 1; sink g e f; stall WAITS_FOR_INPUT g; abort | FAIL*
        feed 1; stall STUCK g; abort | FAIL*
        feed 5; stall WAITS_FOR_INPUT k; abort | FAIL*
        """)
    void aPossibleDeletionLeavesOnlyItsKeyAndTheMissingRowsOfItsPeriodInDoubt(String script, String expected) {
        FindingAssertions.assertLastLine(expected, RunScript.judge(OPTIONS, RECOGNIZED + script));
    }

    @Test
    void anUnprovenRecordIsNeitherLostNorArrivedAndIsRepeated() {
        Judgement judgement = RunScript.judge(OPTIONS, RECOGNIZED + "feed 1; sink e f; look");

        assertEquals(Set.of(6), KeyedTableCheck.findUnproven(judgement.history));
        assertEquals(0, judgement.differences().orElseThrow().total(Differences.Kind.LOST));
        assertTrue(judgement.all(Finding.Note.class).toString().contains("1 because the application may delete"));
    }

    /** The third key gets its first record, f, only during the fault. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        1 | feed 1; look | INCOMPLETE*key-2 had no row*
        1 | feed 1; look; feed 1; same-key g f; sink d e g; look | FAIL*
        3 | feed 1; look; feed 1; same-key g f; sink d e g; look | INCOMPLETE*key-2 had no row*
        3 | feed 1; look; feed 1; same-key g f; same-template g f; sink d e g; look | FAIL*
        """)
    void theFirstRecordOfAKeyNeedsProofThatItCreatesARow(int templates, String script, String expected) {
        String start =
                "feed 2; sink a b; feed 1; same-key c a; sink c b; feed 2; sink d e; keyed " + templates + "; look / ";

        FindingAssertions.assertLastLine(expected, RunScript.judge(OPTIONS, start + script));
    }

    @Test
    void severalRowsAfterAFaultNameTheFirstKey() {
        Judgement judgement =
                RunScript.judge(OPTIONS, RECOGNIZED + "feed 1; sink g e b f; look / feed 1; sink d g h b f; look");

        FindingAssertions.assertLastLine(
                "INCOMPLETE: The sink had several rows for 2 keys, first for key-1 in*", judgement);
    }
}
