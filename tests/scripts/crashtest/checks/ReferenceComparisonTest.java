package scripts.crashtest.checks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static scripts.crashtest.checks.FindingAssertions.assertFindings;
import static scripts.crashtest.checks.FindingAssertions.assertLastLine;
import static scripts.crashtest.checks.RunScript.history;
import static scripts.crashtest.checks.RunScript.judge;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.crashtest.history.Compare;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.History;
import scripts.crashtest.run.Families;

/** Covers the comparisons with runs that had no faults. */
class ReferenceComparisonTest {
    /** Turns "a / b c" into periods that have one input record each, and these output records. */
    private static String periods(String outputs) {
        return "feed 1; out " + outputs.replace(" / ", " / feed 1; out ");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        ids | a=1 | 0 | false
        records | a=1 | 0 | true
        records | a=1 | 1 | false
        records | a=2 | 1 | true
        records | a=2 | 2 | false
        final-values | a=1 | 0 | true
        final-values | a=1 | 1 | false
        final-values | a=2 | 1 | true
        final-values | a=2 | 2 | false
        """)
    void onlyADifferenceNeedsASecondReferenceRun(String compare, String output, int references, boolean isNeeded) {
        String[] scripts =
                Stream.generate(() -> periods("a=1")).limit(references).toArray(String[]::new);

        assertEquals(isNeeded, ReferenceCheck.needsReference(history("out " + compare, periods(output), scripts)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        records | a / b | a / b |
        records | a / b b | a / b |
        records settled | a / b x | a x / b |
        records settled | a x / b | a / b x |
        records repeated-ids | a / b | a / b | Note*keys repeat*
        records exactly-once | a / b b | a / b | Failure [1]: 1 duplicate *
        records | a / b | a / b x | Failure [1]: The output lacks 1 of the 3 records * & Guess*
        records | a / b / c | a / b x / c | Failure [1]: The output lacks 1 of the 4 records *
        records | a / b x | a / b | Failure [1]: The output has 1 record that *
        records settled | a / x / x x x | a / x x / x x | Failure [1]: The output lacks 1 of the 5 * & Untested*
        records | a / x / x x x | a / x x / x x | Untested*
        records | a / b / x x | a / b x x / x | Failure [1]: The output lacks 1 of the 5 * & Untested*
        records | a / b / c x x | a / b x x / c | Untested*
        records | x / x x | x / x | Doubt*may hide a loss*
        records settled | x / x x | x / x | Untested*
        final-values | n=2 / n=3 | n=1 / n=3 |
        final-values | n=1 / n=3 | n=1 / n=2 | Failure [1]: 1 of 1 keys * & Guess*
        final-values | a n=1 / a / a | a n=1 / n= / a | Failure [1]: 1 of 1 keys *
        final-values | n=2 / n=2 / n=4 / a | n=1 / n=2 / n=3 / a | Failure [2]: 1 of 2 keys *
        final-values | n=1 / n=3 / n=x4 | n=1 / n=2 / n=y9 | Failure [1]: 1 of 1 keys *
        """)
    void eachDifferenceFailsItsOwnRow(String options, String output, String reference, String expected) {
        History history = history("out " + options, periods(output), periods(reference), periods(reference));

        assertFindings(
                expected,
                new ReferenceCheck()
                        .check(history).stream()
                                .filter(finding -> !(finding instanceof Finding.Counts))
                                .toList());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        records | feed 2 | feed 2 | The application produced no output *
        final-values | feed 2 | feed 2 | The application produced no output *
        records | feed 2; out a x | feed 2; out a y | *The first difference is 'out: x = v'. Unless *
        final-values | feed 2; out a n=1 | feed 2; out a n=2 | *the key 'n' ended as 1 in one and as 2 *
        records | feed 2; evicted; stall STUCK a; abort | feed 2 | *didn't finish.*no progress*evicted*once*
        """)
    void anUnusableReferenceRunIsInconclusive(String compare, String first, String second, String expected) {
        assertLastLine("INCOMPLETE: " + expected, judge("out " + compare, periods("a / b"), first, second));
    }

    @Test
    void rowsAreNotComparedIfEvenTheReferenceRunsDifferInTiming() {
        assertLastLine(
                "PASS: *",
                judge("out records settled", periods("a x x / b"), periods("a x / b x"), periods("a / b x x")));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        records | sink a:1 b:2; sink-after-stop | Note*printed fewer lines*
        records | sink-after-stop a:1 b:2 |
        records | sink a:1 b:1; sink-after-stop a:1 b:2 |
        records | sink a:1 b:2; sink b:2 | Failure [1]: The output lacks 1 of the 2 *
        final-values | sink a:1 b:2; sink-after-stop | Note*printed fewer lines*
        final-values | sink b:2 | Failure [1]: 1 of 2 keys *
        """)
    void theSinkIsComparedAsItWasBeforeAStopEmptiedIt(String compare, String steps, String expected) {
        String reference = "feed 1; sink a:1 / feed 1; sink a:1 b:2";
        History history = history("sink " + compare, "feed 1; sink a:1 / feed 1; " + steps, reference, reference);

        assertFindings(
                expected,
                new ReferenceCheck().check(history),
                Finding.Failure.class,
                Finding.Doubt.class,
                Finding.Note.class);
    }

    @Test
    void recordsThatKafkaLostAreCounted() {
        String reference = periods("a / b / c");
        History history = history("out records", reference + "; kafka-loses b", reference, reference);

        assertFindings(
                "Failure [1]: The output lacks 1 * & Note*Kafka lost 1 output record *",
                new ReferenceCheck().check(history),
                Finding.Failure.class,
                Finding.Note.class);
    }

    @Test
    void aRereadRecordKeepsTheRowInWhichItFirstAppeared() {
        List<Integer> rows = new ArrayList<>();

        TopicOutput.forEach(
                history("out", periods("a / b b / c / d") + " / feed 0; kafka-loses c"),
                (record, row) -> rows.add(row));

        assertEquals(List.of(0, 1, 1, 3), rows);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        feed 1; dlq b | PASS: *
        feed 1 | FAIL: The output lacks 1 *
        """)
    void anAllowedDeadLetterMustReachItsTopic(String steps, String expected) {
        String reference = periods("a / b");
        History history = history("out dlq records", "feed 1; out a / " + steps, reference, reference);
        history.exemptions.allowDeadLetter(1);

        assertLastLine(expected, Families.judge(history));
    }

    @Test
    void aRecordThatOnlyTheLastReadFindsBelongsToTheLastRow() {
        PlantedHistory planted = new PlantedHistory(Compare.IDS, "out")
                .periods(1, "a", "b")
                .feed(0)
                .drain();
        planted.add(new Entry.Output(true, "out", 0, 2, 1, "b", Optional.of("v")))
                .add(new Entry.Reread(Map.of("out-0", 2L)));

        assertEquals(
                List.of(0L, 0L, 1L),
                planted.judge().objects("faults").stream()
                        .map(row -> row.whole("duplicated"))
                        .toList());
    }

    @Test
    void aLossDoesNotFailTheRowOfAnAllowedDuplicate() {
        String reference = periods("a / b x / c");

        assertFindings(
                "Failure [1]: The output lacks 1 *",
                judge("out records", periods("a / b / c c"), reference, reference)
                        .all(Finding.Failure.class));
    }

    @Test
    void aPassOfFinalValuesCountsOnlyTheRemainingKeys() {
        String script = periods("x=1 x= n=1 / n=2");

        assertLastLine("PASS: All 1 key* despite 1 fault.", judge("out final-values", script, script, script));
    }

    @ParameterizedTest
    @CsvSource({"records, ids", "final-values, records"})
    void aComparisonThatWouldMissALossIsInconclusive(String compare, String alternative) {
        BlindSpots ofBlindChecks = new BlindSpots(changed -> true);

        assertFindings(
                "Doubt*wouldn't be noticed*--compare " + alternative + "*",
                ofBlindChecks.check(RunScript.history("out " + compare, "feed 1; out a")));
    }
}
