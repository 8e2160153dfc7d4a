package scripts.crashtest.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.crashtest.history.Compare;
import scripts.crashtest.history.Entry;
import scripts.crashtest.run.Design.Bug;
import scripts.lib.core.events.Event;

/** Checks that a run doesn't wait for a commit or a rebalance that will never come. */
class SimulatedRecoveryTest {
    private static final String LATE_REBALANCE = "ended before a running instance had rejoined";

    private final Design design = new Design();

    @ParameterizedTest
    @CsvSource({"IDS, 0", "RECORDS, 0", "RECORDS, 5000", "FINAL_VALUES, 0"})
    void aCommitOfTheLastOffsetIsNamedWithEveryComparison(Compare compare, long commitIntervalMs) throws Exception {
        design.bug = Bug.COMMITS_LAST_OFFSET;
        design.compare = compare;
        design.commitIntervalMs = commitIntervalMs;

        Simulation run = Simulation.of(design, "stop app;crash app before commit");

        Event verdict = run.verdict();
        assertEquals("pass", verdict.text("verdict"), verdict.text("text"));
        assertEquals(
                List.of("commits-last-offset"),
                verdict.objects("warnings").stream()
                        .map(warning -> warning.text("kind"))
                        .toList());
        assertTrue(
                verdict.text("text").contains("Warning: The application commits the last record's offset"),
                verdict.text("text"));
        assertFalse(run.app.history().has(Entry.CommitOverdue.class));
    }

    @ParameterizedTest
    @CsvSource({"IDS", "RECORDS", "FINAL_VALUES"})
    void anApplicationThatHoldsItsLastRecordsBackNeitherPassesNorIsToldToCommitThem(Compare compare) throws Exception {
        design.bug = Bug.HOLDS_LAST_RECORD;
        design.compare = compare;

        Event verdict = Simulation.of(design, "stop app").verdict();

        assertEquals("incomplete", verdict.text("verdict"), verdict.text("text"));
        assertEquals(List.of(), verdict.list("warnings"));
    }

    private Event removeInstanceDuringOutage() throws Exception {
        design.hasDatabase = true;
        design.instances = 2;
        return Simulation.of(design, "down db until rebalance;remove app;await caught-up")
                .verdict();
    }

    @Test
    void anOutageThatSawItsRebalanceGetsNoNote() throws Exception {
        assertFalse(removeInstanceDuringOutage().toString().contains(LATE_REBALANCE));
    }

    @ParameterizedTest
    @CsvSource({"true, 5000", "false, 10000"})
    void anOutageEndsEarlyWithANoteIfNoInstanceCanRejoin(boolean exits, long maxSimulatedMs) throws Exception {
        design.exitsAfterErrors = exits;
        design.retriesInHandler = !exits;

        Event verdict = removeInstanceDuringOutage();

        assertEquals("pass", verdict.text("verdict"), verdict.text("text"));
        assertTrue(verdict.toString().contains(LATE_REBALANCE), verdict.toString());
        assertTrue(verdict.objects("faults").get(1).whole("recoveryMs") < maxSimulatedMs, verdict.toString());
    }
}
