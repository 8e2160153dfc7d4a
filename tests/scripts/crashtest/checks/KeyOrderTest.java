package scripts.crashtest.checks;

import static scripts.crashtest.checks.FindingAssertions.assertFindings;
import static scripts.crashtest.checks.FindingAssertions.assertTexts;
import static scripts.crashtest.checks.RunScript.history;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.crashtest.history.Compare;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.History;

/** Covers the order within a key, and the cases in which it is unknown. */
class KeyOrderTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        out | feed 1; out a / feed 3; out d b c d | Failure [1]: 2 of 4 records * & Row 1: out of order
        out | feed 2; out a b / feed 0; out a | Failure [1]: 1 of 1 key ended *
        out | feed 2; out a b / feed 0; out a; abort |
        out | feed 3; bad b; out a c b |
        out http | feed 3; unanswered b; out a c b |
        out dlq | feed 2; out a b / feed 2; dlq d c |
        out dlq | feed 3; out a; dlq c b c | Failure [0]: * & Row 0: *
        out | feed 1; out a a | Doubt*no key has two*
        out final-values | feed 1; out a |
        sink | feed 2; sink a b | Doubt*its own sink*
        sink | feed 2; sink a b; sink-order a b |
        """)
    void onlyOrderedRecordsCanBeOutOfOrder(String options, String script, String expected) {
        assertFindings(
                expected,
                OrderCheck.check(history(options + " one-key", script)),
                Finding.Failure.class,
                Finding.Doubt.class,
                Finding.RowNote.class);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        out | feed 1 | Untested*--keys 3*
        out faultless | feed 1 |
        out records | feed 1 |
        sink one-key | feed 3; sink-order b a c | Cause*must print the rows in the order*
        """)
    void adviceDependsOnTheOptions(String options, String script, String expected) {
        assertFindings(
                expected, OrderCheck.check(history(options, script)), Finding.Cause.class, Finding.Untested.class);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        a b a b c | |
        b a b c | a |
        a b a c | | a
        a b c b | | b
        """)
    void lateRecordsDifferFromRepeatedOnes(String output, String late, String repeatedLast) {
        History history = history("out one-key", "feed 3; out " + output);
        OrderCheck.Misplaced misplaced = OrderCheck.findMisplaced(history);

        assertTexts(late, misplaced.late().stream().map(history.inputs::id).toList());
        assertTexts(
                repeatedLast,
                misplaced.repeatedLast().stream().map(history.inputs::id).toList());
    }

    @Test
    void aKeyInSeveralPartitionsHasNoOrder() {
        PlantedHistory planted =
                new PlantedHistory(Compare.IDS, "out").withKeys(1).periods(2, "a b", "c");
        planted.add(new Entry.Output(false, "out", 1, 0, 3, "d", Optional.of("v")));

        assertTexts(
                "INCOMPLETE: The records of key-0 in out are in several partitions*",
                List.of(planted.judge().text("text")));
    }
}
