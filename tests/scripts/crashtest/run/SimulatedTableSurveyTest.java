package scripts.crashtest.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import scripts.crashtest.history.Compare;
import scripts.crashtest.history.Entry;
import scripts.lib.core.events.Event;

/** Crash-tests tables that differ a little from a keyed one, and follows the advice of each result. */
class SimulatedTableSurveyTest {
    /** The probes can't reach the last of this many templates before the first fault. */
    private static final int MANY_TEMPLATES = 200;

    private static final String MANY_FAULTS = "crash app;stop app;crash app;stop app;crash app";

    private static Design table(TableShape shape, int keys, int templates) {
        Design design = Design.ofKeyedTable(keys, templates, (row, written) -> written);
        design.tableShape = shape;
        return design;
    }

    private static Event assertVerdict(String expected, Design design, String steps) throws Exception {
        Event result = Simulation.of(design, steps).verdict();
        assertEquals(expected, result.text("verdict"), lastLine(result));
        return result;
    }

    private static String lastLine(Event result) {
        return result.value("text").toString();
    }

    private static void assertContains(String expected, Object actual) {
        assertTrue(actual.toString().contains(expected), actual.toString());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        DELETES | 12 | 25 | 1 key had no row. | from record 25 of the input file
        IGNORES | 12 | 25 | 1 key kept an older record. | from record 25 of the input file
        TWO_ROWS | 12 | 1 | 12 keys had several rows. | key-0 had 2 rows
        TWO_ROWS | 1000 | 1 | 24 keys had several rows. | key-16 had 2 rows
        TWO_ROWS | 1 | 1 | 1 key had several rows. | key-0 had 2 rows
        KEY_WITHOUT_ROW | 12 | 1 | 1 key had no row. | key-11 had no row
        CREATES_ONLY_ONCE | 1000 | 2 | 20 keys had no row. | from record 2 of the input file
        """)
    void aNearlyKeyedTableIsDescribedBeforeTheFirstFault(
            TableShape shape, int keys, int templates, String count, String example) throws Exception {
        Event result = assertVerdict("incomplete", table(shape, keys, templates), "crash app");

        assertContains(count, lastLine(result));
        assertContains(example, lastLine(result));
        assertEquals(1, result.objects("faults").size());
        assertFalse(result.fields().toString().matches(".*(didn't appear|--compare (records|ids)).*"));
    }

    @ParameterizedTest
    @CsvSource({"DELETES, 12, had no row", "IGNORES, 12, kept an older record", "KEY_WITHOUT_ROW, 200, had no row"})
    void aRecordThatIsNeverStoredIsNotBlamedOnAFault(TableShape shape, int keys, String difference) throws Exception {
        Event result = assertVerdict("incomplete", table(shape, keys, MANY_TEMPLATES), MANY_FAULTS);

        assertContains("no fault can be blamed", lastLine(result));
        assertContains(difference, lastLine(result));
        assertEquals(0, result.whole("lost"));
        assertTrue(result.objects("faults").size() > 1);
    }

    @ParameterizedTest
    @CsvSource({"12, 5000", "5000, 1", "5000, 5000"})
    void aLossIsBlamedOnceItsTemplateAndItsKeyHaveBeenStored(int keys, int templates) throws Exception {
        Design design = table(TableShape.PLAIN, keys, templates);
        design.bug = Design.Bug.COMMITS_FIRST;

        Event result = assertVerdict("fail", design, "crash app after commit");

        assertTrue(result.whole("lost") > 0);
        assertFalse(result.object("records").orElseThrow().has("unproven"));
    }

    @ParameterizedTest
    @CsvSource({"DELETES, 25", "IGNORES, 25", "KEY_WITHOUT_ROW, 1"})
    void theAdvisedComparisonPassesTheCorrectTableAndAdmitsItsLimits(TableShape shape, int templates) throws Exception {
        Event first = assertVerdict("incomplete", table(shape, 12, templates), "crash app");
        assertContains("use --compare final-values", lastLine(first));
        assertEquals(templates > 1, lastLine(first).contains("leave them out of the input file"));

        Design advised = table(shape, 12, templates);
        advised.compare = Compare.FINAL_VALUES;
        advised.isCompareChosen = true;
        List<?> untested = assertVerdict("pass", advised, "crash app").list("untested");

        assertContains("A bug that needs no fault", untested);
        assertContains("a lost record whose value a later one of its key replaces", untested);
    }

    @Test
    void aTableWithSeveralRowsPassesOnceOnlyTheNewestIsPrinted() throws Exception {
        Event first = assertVerdict("incomplete", table(TableShape.TWO_ROWS, 12, 1), "crash app");
        assertContains("print only its newest", lastLine(first));
        assertFalse(lastLine(first).contains("--compare"), lastLine(first));

        Design advised = table(TableShape.TWO_ROWS, 12, 1);
        advised.printsOnlyNewestRow = true;
        assertVerdict("pass", advised, "crash app");
    }

    @Test
    void aRestartThatThePendingRecordHidesIsListedFirstAndItsAdviceFindsTheBug() throws Exception {
        Event first = assertVerdict("pass", table(TableShape.EMPTIED, 1, 1), "crash app before commit");
        assertContains("A restart that loses rows", first.list("untested").get(0));
        assertContains("Use --keys 12.", first.list("untested").get(0));

        assertVerdict("fail", table(TableShape.EMPTIED, 12, 1), "crash app");
        Event correct = assertVerdict("pass", table(TableShape.PLAIN, 12, 1), "crash app");
        assertFalse(correct.list("untested").toString().contains("restart"));
    }

    @Test
    void anApplicationThatStoresNothingAfterAFaultFailsAlthoughItsLostKeysAreNew() throws Exception {
        Design design = table(TableShape.PLAIN, 5_000, 1);
        design.storesOnlyBeforeFaults = true;

        assertVerdict("fail", design, "crash app");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 12})
    void aSinkThatOverwritesItsRowsPassesOnlyIfThatWasDeclared(int keys) throws Exception {
        Design undeclared = table(TableShape.PLAIN, keys, 1);
        undeclared.isDeclaredKeyed = false;

        Event result = Simulation.of(undeclared, "crash app").verdict();

        assertNotEquals("pass", result.text("verdict"));
        assertContains("add --keyed-table", result.fields());
        assertVerdict("pass", table(TableShape.PLAIN, keys, 1), "crash app");
    }

    @Test
    void aTableGetsTheTimeToRebuildItsRows() throws Exception {
        assertVerdict("pass", table(TableShape.REBUILT, 12, 1), "crash app;stop app");
    }

    @ParameterizedTest
    @ValueSource(strings = {"crash app before commit", "drop commit after it is written once"})
    void aWrongRowDoesNotHoldBackTheInputThatAFaultWaitsFor(String step) throws Exception {
        AtomicReference<SimulatedService.Surroundings> world = new AtomicReference<>();
        AtomicBoolean hasSkipped = new AtomicBoolean();
        Design design = Design.ofKeyedTable(1, (row, written) -> {
            boolean isFirstOfFault = world.get().output().period == 1 && !hasSkipped.getAndSet(true);
            return isFirstOfFault ? row : written;
        });
        design.service = (number, surroundings) -> {
            world.set(surroundings);
            return new SimulatedService(number, design, surroundings);
        };

        Simulation run = Simulation.of(design, step);

        assertEquals("fail", run.verdict().text("verdict"));
        assertEquals(List.of(), run.app.history().all(Entry.Missed.class));
    }

    @Test
    void theLimitsOfMostRunsComeLastAndTheOmittedFaultsShareOneEntry() throws Exception {
        List<?> untested = assertVerdict("pass", table(TableShape.PLAIN, 12, 1), "crash app")
                .list("untested");

        assertContains("before the first output", untested.get(untested.size() - 1));
        assertEquals(
                1,
                untested.stream()
                        .filter(limit -> limit.toString().contains("--scenario"))
                        .count());
        assertContains("malformed records, a backlog", untested);
    }
}
