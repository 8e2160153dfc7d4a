package scripts.crashtest.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.crashtest.checks.Finding;
import scripts.crashtest.faults.eachcall.CallFault;
import scripts.crashtest.faults.eachcall.TestedCell;
import scripts.crashtest.history.Compare;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.Evidence;
import scripts.crashtest.input.InputRecords;
import scripts.crashtest.run.Design.Bug;
import scripts.lib.checks.reported.RecordId;
import scripts.lib.core.events.Event;
import scripts.lib.core.util.Guarantee;
import support.Inputs;

/** Checks that each column of the table of calls finds its own bug, and that no other column is blamed for it. */
class SimulatedTableTest {
    private static final String WHOLE_TABLE = "inject every fault at each call";

    private final Design design = new Design();

    SimulatedTableTest() {
        design.hasDatabase = true;
        design.isSink = true;
        design.storesInDatabase = true;
        design.instances = 2;
        design.commitIntervalMs = 500;
    }

    /** Returns the results in one row, with the reason in place of "skipped". */
    private static String row(Event verdict, String call) {
        return verdict.objects("calls").stream()
                .filter(row -> row.text("call").equals(call))
                .flatMap(row -> row.objects("cells").stream())
                .map(cell -> cell.text("result").equals("skipped") ? cell.text("gap") : cell.text("result"))
                .collect(Collectors.joining(" "));
    }

    @ParameterizedTest
    @CsvSource({
        "NONE,                false, pass, once once once once once once once",
        "IGNORES_ERRORS,      false, fail, once lost once lost lost once once",
        "REPEATS_BLINDLY,     false, fail, once once duplicated once once duplicated once",
        "COMMITS_AT_STOP,     false, fail, once once once lost once once once",
        "CHECKS_BEFORE_CALL,  false, fail, once once once once once duplicated once",
        "NONE,                true,  pass, once once once once once once once",
        "SKIPS_OVERTAKEN,     true,  fail, once once once once once once lost"
    })
    void eachBugShowsInItsOwnColumns(Bug bug, boolean isConcurrent, String result, String cells) throws Exception {
        design.bug = bug;
        design.isConcurrent = isConcurrent;
        design.guarantee = Guarantee.EXACTLY_ONCE;

        Event verdict = Simulation.of(design, WHOLE_TABLE).verdict();

        assertEquals(cells, row(verdict, "INSERT"), verdict.toString());
        assertEquals(result, verdict.text("verdict"), verdict.toString());
    }

    @Test
    void aStallAfterARebalanceEndsTheTableAtItsCell() throws Exception {
        design.bug = Bug.STAYS_PAUSED;

        Event verdict = Simulation.of(design, WHOLE_TABLE).verdict();

        assertEquals("once once once once stalled ended-early ended-early", row(verdict, "INSERT"));
        assertEquals("fail", verdict.text("verdict"));
        assertTrue(verdict.list("causes")
                .toString()
                .contains("a stall, which followed a rebalance during a lasting failure of call 1"));
    }

    @Test
    void cellsThatDoNotRunHaveAReasonAndOnlyRealGapsAreListedAsUntested() throws Exception {
        design.instances = 1;

        Event verdict = Simulation.of(design, WHOLE_TABLE).verdict();

        assertEquals("once once once once one-instance one-instance one-at-a-time", row(verdict, "INSERT"));
        assertEquals("once once once same-as-crash one-instance one-instance keeps-order", row(verdict, "commit"));
        assertEquals(
                List.of("4 cells under REBALANCE and PAUSE. This needs a second instance. Add --instances 2."),
                verdict.list("untested").stream()
                        .filter(line -> line.toString().contains("cell"))
                        .toList());
    }

    @ParameterizedTest
    @CsvSource({"inject stop at db: INSERT, fail", "inject stop at call 1, fail", "inject error at call 1, pass"})
    void aStepAimsOneFaultAtOneCall(String step, String result) throws Exception {
        design.bug = Bug.COMMITS_AT_STOP;

        Event verdict = Simulation.of(design, step).verdict();

        assertEquals(result, verdict.text("verdict"));
        assertEquals(1, verdict.objects("calls").size());
        assertEquals(1, verdict.objects("calls").get(0).objects("cells").size());
    }

    @Test
    void stepsWithDifferentFaultsShareTheRowOfTheirCall() throws Exception {
        design.bug = Bug.COMMITS_AT_STOP;

        Event verdict = Simulation.of(design, "inject error at call 1;inject stop at call 1")
                .verdict();

        assertEquals(1, verdict.objects("calls").size(), verdict.toString());
        assertEquals("once lost", row(verdict, "INSERT"));
    }

    @Test
    void aCallThatTheApplicationDoesNotMakeIsIncomplete() throws Exception {
        String text =
                Simulation.of(design, "inject error at db: DELETE").verdict().text("text");

        assertTrue(text.matches("INCOMPLETE: .* are 'db: INSERT', 'Kafka: commit'\\."), text);
    }

    @Test
    void theFirstFailingCellCanBeRepeatedAlone() throws Exception {
        design.bug = Bug.IGNORES_ERRORS;

        Simulation run = Simulation.of(design, WHOLE_TABLE);
        String step = Families.judge(run.app.history())
                .all(Finding.RepeatStep.class)
                .get(0)
                .step();

        assertEquals("inject error at db: INSERT", step);
        assertEquals(1, Simulation.of(design, step).verdict().whole("lost"));
    }

    @Test
    void writesToKafkaGetTheirCellsToo() throws Exception {
        design.isSink = false;
        design.storesInDatabase = false;
        design.hasDatabase = false;
        design.bug = Bug.IGNORES_ERRORS;

        Event verdict = Simulation.of(design, WHOLE_TABLE).verdict();

        assertEquals("once lost duplicated lost lost duplicated keeps-order", row(verdict, "write to out"));
    }

    @ParameterizedTest
    @CsvSource({"IDS, true, pass, dead-letter", "RECORDS, true, pass, dead-letter", "RECORDS, false, fail, lost"})
    void aRecordMayGoToADeadLetterTopicAfterAnError(Compare compare, boolean keepsRecord, String result, String cell)
            throws Exception {
        design.isSink = false;
        design.storesInDatabase = false;
        design.compare = compare;
        design.deadLettersAfterErrors = keepsRecord;
        design.bug = keepsRecord ? Bug.NONE : Bug.IGNORES_ERRORS;

        Event verdict = Simulation.of(design, "inject error at db: INSERT").verdict();

        assertEquals(result, verdict.text("verdict"), verdict.toString());
        assertEquals(cell, row(verdict, "INSERT"));
    }

    @ParameterizedTest
    @CsvSource({"stop", "rebalance", "pause"})
    void aSingleColumnRunsEvenIfTheOnlyCallIsTheCommitAndTheFileIsSmall(String fault) throws Exception {
        design.hasDatabase = false;
        design.storesInDatabase = false;
        design.input = orders(60);

        Event verdict =
                Simulation.of(design, "inject " + fault + " at each call").verdict();

        assertEquals("pass", verdict.text("verdict"), verdict.toString());
        assertEquals("duplicated", row(verdict, "commit"));
    }

    @Test
    void aRecordThatALaterOneOfItsKeyOvertakesIsOutOfOrder() throws Exception {
        design.isSink = false;
        design.isConcurrent = true;
        design.keys = Optional.of(2);

        Event verdict = Simulation.of(design, "inject overtaken at db: INSERT").verdict();

        assertEquals("reordered", row(verdict, "INSERT"), verdict.toString());
        assertEquals("fail", verdict.text("verdict"));
    }

    @Test
    void aCommitIsSeenToWorkAgainBeforeTheCellAfterALostResponse() throws Exception {
        List<Entry> entries = Simulation.of(design, "inject every fault at each call").app.entries;
        Predicate<Entry> isLostCommitResponse = entry ->
                entry instanceof TestedCell cell && cell.fault() == CallFault.LOST_RESPONSE && cell.number() == 2;

        assertTrue(entries.stream()
                .dropWhile(isLostCommitResponse.negate())
                .takeWhile(entry -> !(entry instanceof Evidence.Focus))
                .anyMatch(Entry.Commit.class::isInstance));
    }

    @Test
    void aRebalanceBeginsOnlyAfterARetryHasFailed() throws Exception {
        design.backoffMs = 2_000;

        List<Entry> entries = Simulation.of(design, "inject rebalance at db: INSERT").app.entries;

        assertTrue(entries.stream()
                .takeWhile(entry -> !(entry instanceof Entry.Instance change
                        && change.state().equals("stopped")))
                .anyMatch(entry ->
                        entry instanceof Evidence.RecordCall call && call.result() == Evidence.CallResult.FAILED));
    }

    @Test
    void aRecordThatWasNotOvertakenHasNoResult() throws Exception {
        design.instances = 1;
        design.isConcurrent = true;
        design.publishesInOrder = true;

        Event verdict = Simulation.of(design, "inject overtaken at db: INSERT").verdict();

        assertEquals("held-back", row(verdict, "INSERT"), verdict.toString());
    }

    @Test
    void theLastLineCountsEachCellAsAFault() throws Exception {
        String text =
                Simulation.of(design, "inject error at each call").verdict().text("text");

        assertTrue(text.contains("despite 2 faults"), text);
    }

    private static InputRecords orders(int count) {
        return Inputs.listed(
                IntStream.range(0, count)
                        .mapToObj(index -> Inputs.record("order-" + index, "new"))
                        .toList(),
                RecordId.KEY);
    }

    @Test
    void theSmallestFileIsEnoughForAFewCalls() throws Exception {
        design.input = orders(32);

        Event verdict = Simulation.of(design, WHOLE_TABLE).verdict();

        assertEquals("pass", verdict.text("verdict"), verdict.toString());
        assertTrue(row(verdict, "INSERT").matches("(once ){6}.*"), verdict.toString());
    }

    @ParameterizedTest
    @CsvSource({"32, true", "1000, false"})
    void aNoteSaysIfTheFileIsTooSmallToCheckEveryPartition(int records, boolean hasNote) throws Exception {
        design.input = orders(records);

        String verdict =
                Simulation.of(design, "inject rebalance at each call").verdict().toString();

        assertEquals(hasNote, verdict.contains("every partition after a rebalance wasn't checked"), verdict);
    }

    /** A later crash would otherwise repeat the record, and be blamed for it. */
    @Test
    void furtherRecordsMakeUpForACommitThatTheApplicationGaveUpOn() throws Exception {
        design.commitIntervalMs = 0;

        Simulation run = Simulation.of(design, "inject error at each call");

        assertEquals("once", row(run.verdict(), "commit"));
        assertEquals(run.app.progress().fed(), run.app.progress().committedPrefix());
    }

    @Test
    void aMissingCommitWithASmallFileLeavesNoNoteAboutARebalance() throws Exception {
        design.commitIntervalMs = 0;
        design.input = orders(32);

        String verdict =
                Simulation.of(design, "inject error at each call").verdict().toString();

        assertFalse(verdict.contains("after a rebalance wasn't checked"), verdict);
    }
}
