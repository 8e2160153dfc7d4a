package scripts.crashtest.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.crashtest.app.InputThrottle;
import scripts.crashtest.faults.Step;
import scripts.crashtest.history.Compare;
import scripts.crashtest.history.Entry;
import scripts.lib.core.events.Event;

/** Checks that --max-stall 10s counts from the start of a node's failure. */
class SimulatedFailoverTest {
    private static final String NODE_FAILURE =
            "kill 1\nawait out-of-isr\nawait caught-up\nstart all\nawait in-sync\nawait caught-up";

    private final Design design = new Design();

    private Simulation run(int stallSeconds, int failures) throws Exception {
        design.maxStall = Optional.of(Duration.ofSeconds(10));
        design.failoverStall = Duration.ofSeconds(stallSeconds);
        return new Simulation(design, Collections.nCopies(failures, Step.of(NODE_FAILURE.split("\n"))));
    }

    @ParameterizedTest
    @CsvSource({
        "IDS, false, 0, 7, pass",
        "IDS, false, 0, 28, fail",
        "IDS, false, 5000, 7, pass",
        "IDS, true, 0, 7, pass",
        "IDS, true, 0, 28, fail",
        "RECORDS, false, 0, 7, pass",
        "RECORDS, false, 0, 28, fail"
    })
    void theStallOfEachFailureIsMeasuredAndJudged(
            Compare compare, boolean isSink, long commitIntervalMs, int stallSeconds, String result) throws Exception {
        design.compare = compare;
        design.isSink = isSink;
        design.commitIntervalMs = commitIntervalMs;

        Simulation run = run(stallSeconds, 2);

        Event verdict = run.verdict();
        assertEquals(result, verdict.text("verdict"), verdict.text("text"));
        assertEquals(2, verdict.objects("nodeFailures").size(), "A miss must not keep later faults from running.");
        for (Entry.NodeFailure failure : run.app.history().all(Entry.NodeFailure.class)) {
            assertEquals(stallSeconds, failure.leastMs() / 1e3, 1.5);
            assertEquals(stallSeconds, failure.mostMs().orElseThrow() / 1e3, 1.5);
        }
    }

    @Test
    void aServiceThatNeverRecoversFails() throws Exception {
        Simulation run = run(10_000, 1);

        assertEquals("fail", run.verdict().text("verdict"));
        Entry.NodeFailure failure =
                run.app.history().all(Entry.NodeFailure.class).getFirst();
        assertTrue(failure.leastMs() > 10_000 && failure.mostMs().isEmpty(), failure::toString);
    }

    @Test
    void anInputThatLeavesPartitionsIdleForLongerThanTheLimitProvesNothing() throws Exception {
        design.rate = new InputThrottle.Rate(0.2, true);

        Event verdict = run(0, 1).verdict();

        assertEquals("incomplete", verdict.text("verdict"), verdict.text("text"));
        assertTrue(verdict.toString().contains("a higher --rate"), verdict::toString);
    }

    @Test
    void withoutALimitAnOrdinaryScenarioHasNoTableOfStalls() throws Exception {
        design.failoverStall = Duration.ofSeconds(28);

        Event verdict = new Simulation(design, List.of(Step.of(NODE_FAILURE.split("\n")))).verdict();

        assertEquals("pass", verdict.text("verdict"), verdict.text("text"));
        assertFalse(verdict.has("nodeFailures"));
    }
}
