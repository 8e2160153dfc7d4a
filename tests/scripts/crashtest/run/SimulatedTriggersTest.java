package scripts.crashtest.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.crashtest.history.Compare;
import scripts.crashtest.history.Period;
import scripts.crashtest.run.Design.Bug;
import scripts.lib.checks.verdict.Quantity;

/** Covers hung calls, repeated events, offset gaps, and the waits for commits that never come. */
class SimulatedTriggersTest {
    private final Design design = new Design();

    private static void assertLastLine(Simulation run, String pattern) {
        assertTrue(run.verdict().text("text").matches(pattern), run.verdict().toString());
    }

    private static long secondsOf(Simulation run, int number) {
        Period period = run.app.history().periods().get(number);
        return Duration.between(period.start.at(), period.end().orElseThrow().at())
                .toSeconds();
    }

    @ParameterizedTest
    @CsvSource({
        ", 20, FAIL: .* unfinished for 20 s .*db: INSERT.*",
        "25, 20, FAIL: .* unfinished for 20 s .*",
        ", , PASS: .* unfinished for 30 s .*",
        "5, 20, PASS: .* no duplicates.",
        "5, , PASS: .* no duplicates."
    })
    void aHungCallNeedsATimeout(Long timeoutSeconds, Long maxStallSeconds, String lastLine) throws Exception {
        design.hasDatabase = true;
        design.callTimeout = Optional.ofNullable(timeoutSeconds).map(Duration::ofSeconds);
        design.maxStall = Optional.ofNullable(maxStallSeconds).map(Duration::ofSeconds);

        assertLastLine(Simulation.of(design, "hang db once"), lastLine);
        design.compare = Compare.RECORDS;
        assertLastLine(Simulation.of(design, "pause app;hang db once"), lastLine);
    }

    @ParameterizedTest
    @CsvSource({"hang db for 3s, a dependency that hangs", "feed backlog, a backlog"})
    void aStepThatRanIsNotRecommended(String step, String advice) throws Exception {
        design.hasDatabase = true;

        assertTrue(Simulation.of(design, "pause app").verdict().toString().contains(advice));
        assertFalse(Simulation.of(design, step).verdict().toString().contains(advice));
    }

    @Tag("slow")
    @Test
    void aStopAtARepeatedEventFails() throws Exception {
        design.bug = Bug.STOPS_AT_BAD_RECORD;

        assertLastLine(Simulation.of(design, "feed same event twice"), "FAIL: .* crash loop .*");
    }

    @Test
    void theLastLineCountsTheRecordsThatWereNeverCommitted() throws Exception {
        design.bug = Bug.STOPS_COMMITTING_AT_GAP;

        Simulation run = Simulation.of(design, "feed transactions");

        int count = run.app.progress().fed() - run.app.progress().committedPrefix();
        assertLastLine(run, "PASS: .* never committed " + Quantity.of(count) + " records.");
    }

    @Test
    void aComparisonWithAReferenceRunGetsNoGaps() throws Exception {
        design.compare = Compare.RECORDS;

        assertLastLine(Simulation.of(design, "feed transactions"), "INCOMPLETE: No fault .*");
    }

    @Test
    void aCommitThatNeverCameDoesNotLengthenLaterWaits() throws Exception {
        design.bug = Bug.COMMITS_ONLY_ONCE;
        design.commitIntervalMs = 1_500;

        Simulation run = Simulation.of(design, "crash app");

        assertEquals(30, secondsOf(run, 1), 5);
        assertLastLine(run, "PASS: .* never committed .*");
    }

    @Test
    void aMemberThatNeverAsksForItsOffsetsIsNotExpectedToCommit() throws Exception {
        design.hasDatabase = true;
        design.storesInDatabase = true;
        design.commitIntervalMs = -1;

        assertEquals(10, secondsOf(Simulation.of(design, "pause app"), 0), 5);
    }

    @ParameterizedTest
    @CsvSource({"30000", "60000"})
    void aRareCommitIsStillAwaited(long intervalMs) throws Exception {
        design.hasDatabase = true;
        design.storesInDatabase = true;
        design.commitIntervalMs = intervalMs;

        assertLastLine(
                Simulation.of(design, "crash app before commit;feed transactions"),
                "PASS: .* 2 faults, with no duplicates.");
    }
}
