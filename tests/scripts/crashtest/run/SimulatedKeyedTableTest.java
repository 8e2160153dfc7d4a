package scripts.crashtest.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BinaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.crashtest.history.Compare;
import scripts.crashtest.history.Entry;
import scripts.lib.core.events.Event;
import scripts.lib.core.util.Guarantee;

/** Crash-tests single designs of a sink with one row for each key. */
class SimulatedKeyedTableTest {
    private static final BinaryOperator<Integer> LAST_WRITE_WINS = (row, written) -> written;

    private static Event assertVerdict(String expected, Design design, String steps) throws Exception {
        Event result = Simulation.of(design, steps).verdict();
        assertEquals(expected, result.text("verdict"), result.text("text"));
        return result;
    }

    @ParameterizedTest
    @CsvSource({"last, false, pass", "last, true, fail", "first, false, incomplete", "even, false, incomplete"})
    void onlyASinkThatStoresEveryUpdateIsAKeyedTable(String kept, boolean comparesIds, String verdict)
            throws Exception {
        Map<String, BinaryOperator<Integer>> upserts = Map.of(
                "last",
                LAST_WRITE_WINS,
                "first",
                (row, written) -> row,
                "even",
                (row, written) -> written % 2 == 0 ? written : row);
        Design design = Design.ofKeyedTable(3, upserts.get(kept));
        design.isCompareChosen = comparesIds;

        assertVerdict(verdict, design, "crash app");
    }

    @ParameterizedTest
    @CsvSource({
        "NONE, 3, crash app after commit, pass",
        "COMMITS_FIRST, 3, crash app after commit, fail",
        "RESTARTS_AT_END, 1, feed backlog, fail",
        "RESTARTS_AT_END, 1000, feed backlog, fail",
        "DROPS_BATCH, 3, feed tombstone, fail",
        "DROPS_BATCH, 12, feed tombstone, fail",
        "STOPS_AT_BAD_RECORD, 1, feed tombstone, pass",
        "STOPS_AT_BAD_RECORD, 12, feed tombstone, pass",
        "BLOCKS_AT_BAD_RECORD, 2, feed tombstone, pass",
        "BLOCKS_AT_BAD_RECORD, 3, feed tombstone, pass",
        "IGNORES_ERRORS, 12, down db until rebalance;add app, fail",
        "NONE, 12, down db until rebalance;add app, pass",
        "NONE, 1, feed transactions, pass"
    })
    void theNextUpdateDoesNotHideALoss(Design.Bug bug, int keys, String step, String verdict) throws Exception {
        Design design = Design.ofKeyedTable(keys, LAST_WRITE_WINS);
        design.bug = bug;
        design.hasDatabase = step.contains(" db ");
        design.storesInDatabase = design.hasDatabase;

        Event result = assertVerdict(verdict, design, step);

        // One loss is one finding, and the last line isn't repeated in other words.
        assertEquals(
                verdict.equals("fail") ? 1 : 0,
                result.list("causes").size(),
                result.list("causes").toString());
        assertFalse(result.list("notes").toString().contains("never reached"));
    }

    @ParameterizedTest
    @CsvSource({"1, true", "3, true", "12, false"})
    void aFaultThatLacksKeysIsListedAsNotTested(int keys, boolean isListed) throws Exception {
        Event result = assertVerdict("pass", Design.ofKeyedTable(keys, LAST_WRITE_WINS), "feed tombstone");

        String title = result.objects("faults").get(1).text("fault");
        assertEquals(isListed, result.list("untested").toString().contains("'" + title + "'"));
    }

    @Test
    void aRecordIsNotCountedAsArrivedUnlessTheSinkHasShownIt() throws Exception {
        Simulation run = Simulation.of(Design.ofKeyedTable(3, LAST_WRITE_WINS), "crash app");
        long shown = run.app.entries.stream()
                .filter(entry -> entry instanceof Entry.SinkChange line && line.change() > 0)
                .distinct()
                .count();

        Event counts = run.verdict().object("records").orElseThrow();
        assertEquals(shown, counts.whole("arrived"));
        assertEquals(run.verdict().whole("input") - shown, counts.whole("replaced"));
    }

    @Test
    void aKeyedTableCannotProveExactlyOnce() throws Exception {
        Design design = Design.ofKeyedTable(12, LAST_WRITE_WINS);
        design.guarantee = Guarantee.EXACTLY_ONCE;

        Event result = assertVerdict("incomplete", design, "crash app before commit");

        assertTrue(result.text("text").contains("--compare final-values"), result.text("text"));
        assertEquals(false, result.value("duplicatesChecked"));
    }

    @ParameterizedTest
    @CsvSource({"REPEATS_BLINDLY, true, fail", "NONE, true, pass", "REPEATS_BLINDLY, false, incomplete"})
    void finalValuesCheckExactlyOnceIfTheyIncludeATotal(Design.Bug bug, boolean printsTotals, String verdict)
            throws Exception {
        Design design = Design.ofKeyedTable(12, LAST_WRITE_WINS);
        design.guarantee = Guarantee.EXACTLY_ONCE;
        design.compare = Compare.FINAL_VALUES;
        design.isCompareChosen = true;
        design.hasDatabase = true;
        design.storesInDatabase = true;
        design.printsTotals = printsTotals;
        design.bug = bug;

        assertVerdict(verdict, design, "crash app before commit");
    }

    @Test
    void aComparisonOfReplacedRowsDoesNotClaimThatThereWereNoDuplicates() throws Exception {
        Design design = Design.ofKeyedTable(3, LAST_WRITE_WINS);
        design.keys = Optional.empty();
        design.compare = Compare.RECORDS;

        String text = assertVerdict("pass", design, "crash app before commit").text("text");

        assertTrue(text.endsWith("weren't checked."), text);
    }

    @Test
    void aJournalThatReplacesItsRowsGetsOneStoryAboutThat() throws Exception {
        Design design = Design.ofKeyedTable(3, LAST_WRITE_WINS);
        design.isCompareChosen = true;

        List<?> causes = assertVerdict("fail", design, "crash app").list("causes");

        assertEquals(1, causes.size(), causes.toString());
        assertTrue(causes.toString().contains("only one row for each key"), causes.toString());
    }

    @ParameterizedTest
    @CsvSource({"3, PASS", "10000, INCOMPLETE: The order couldn't be checked"})
    void theKeysDoNotMakeAJournalSeemSlow(int keys, String verdict) throws Exception {
        Design design = Design.ofKeyedTable(keys, LAST_WRITE_WINS);
        design.upsert = Optional.empty();
        design.isDeclaredKeyed = false;

        Simulation run = Simulation.of(design, "crash app");

        assertTrue(run.verdict().text("text").startsWith(verdict), run.verdict().text("text"));
        assertEquals(List.of(), run.app.history().all(Entry.ReducedRate.class));
    }
}
