package scripts.lib.checks.output;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static scripts.lib.checks.output.Differences.Kind.DUPLICATED;
import static scripts.lib.checks.output.Differences.Kind.LOST;
import static scripts.lib.checks.output.Differences.Kind.WRONG;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.junit.jupiter.api.Test;
import scripts.lib.checks.reported.RecordId;

class OutputTallyTest {
    private static final InputRecords INPUT = new ListedInput(
            Stream.of("a", "b", "c", "d").map(OutputTallyTest::record).toList(), RecordId.KEY);

    private static AppRecord record(String keyAndValue) {
        String[] parts = (keyAndValue + "=").split("=", -1);
        return new AppRecord(parts[0].getBytes(UTF_8), parts[1].getBytes(UTF_8), new RecordHeaders());
    }

    /** Each argument lists the output records of one period. */
    private static <T extends OutputTally> T fill(T tally, String... periods) {
        for (int period = 0; period < periods.length; period++) {
            Stream.of(periods[period].split(" ")).forEach(text -> tally.add("out", record(text)));
            tally.endPeriod(period);
        }
        return tally;
    }

    private static List<Long> byPeriod(Differences differences, Differences.Kind kind, int periods) {
        return IntStream.range(0, periods)
                .mapToObj(period -> differences.count(period, kind))
                .toList();
    }

    @Test
    void aLossBelongsToItsInputAndADuplicateToItsAppearance() {
        IdTally tally = fill(new IdTally(INPUT, RecordId.KEY), "a other", "c", "a a d");

        Differences differences = tally.compareWithInput(List.of(1, 3, 4));
        assertEquals(List.of(0L, 1L, 0L), byPeriod(differences, LOST, 3));
        assertEquals(List.of(0L, 0L, 2L), byPeriod(differences, DUPLICATED, 3));
        assertEquals(List.of("b"), differences.examples(LOST));
    }

    @Test
    void lateOutputAndInputThatNeverDrainedAreNotLost() {
        IdTally tally = fill(new IdTally(INPUT, RecordId.KEY), "a", "b c");

        assertTrue(tally.compareWithInput(List.of(2, 3)).isEmpty());
    }

    @Test
    void onlyTheLatestContentsOfASinkCount() {
        IdTally tally = new IdTally(INPUT, RecordId.KEY);
        tally.replaceSink(List.of("a", "a", "b").iterator());
        tally.endPeriod(0);
        tally.replaceSink(List.of("a").iterator());

        Differences differences = tally.compareWithInput(List.of(2));
        assertEquals(List.of(1L, 0L), List.of(differences.total(LOST), differences.total(DUPLICATED)));
    }

    @Test
    void recordsAreComparedWithTheReferenceInEachPeriod() {
        RecordTally reference = fill(new RecordTally(), "k=1 k=1 late=1", "k=2 k=3", "k=4");
        RecordTally actual = fill(new RecordTally(), "k=1 k=1", "k=2 late=1", "k=4 k=1 k=9");

        Differences differences = actual.compareWith(reference);
        assertEquals(List.of(0L, 1L, 0L), byPeriod(differences, LOST, 3));
        assertEquals(List.of(0L, 0L, 1L), byPeriod(differences, DUPLICATED, 3));
        assertEquals(List.of("out: k = 9"), differences.examples(WRONG));
    }

    @Test
    void longRecordsThatDifferOnlyAtTheEndAreDifferent() {
        String common = "k=" + "x".repeat(1_000);

        Differences differences =
                fill(new RecordTally(), common + "a").compareWith(fill(new RecordTally(), common + "b"));
        assertEquals(1, differences.total(LOST));
    }

    @Test
    void aWrongCountIsAttributedToThePeriodsThatChangedItsError() {
        FinalValueTally reference = fill(new FinalValueTally(), "n=5 ok=1", "n=10 ok=2", "n=15", "n=20 ok=3");
        FinalValueTally actual = fill(new FinalValueTally(), "n=5 ok=1", "n=12 ok=9", "n=17", "n=23 ok=3");

        Differences differences = actual.compareWith(reference);
        assertEquals(List.of(0L, 1L, 0L, 1L), byPeriod(differences, WRONG, 4));
        assertEquals(List.of("out: n is 23 instead of 20"), differences.examples(WRONG));
    }

    @Test
    void suggestsWhereTheOutputCarriesItsId() {
        AppRecord withHeader = record("x=y");
        withHeader.headers().add("source", "c".getBytes(UTF_8));

        assertTrue(OutputAdvice.suggest(INPUT, List.of(withHeader)).endsWith("--id-in-header source."));
        assertTrue(OutputAdvice.suggest(INPUT, List.of(record("x={\"n\":1,\"order\":\"b\"}")))
                .contains("'\"order\":\"([\\w.@-]+)'"));
    }
}
