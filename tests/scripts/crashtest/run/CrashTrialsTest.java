package scripts.crashtest.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import scripts.crashtest.options.CrashTestOptions;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.events.Event;
import scripts.lib.experiments.explore.TrialResult;

/** Covers which schedules count, and which failures are the same. */
class CrashTrialsTest {
    private static final Map<String, Object> NO_FAULT = Map.of("result", "pass");
    private static final Map<String, Object> INJECTED = Map.of("result", "pass", "recoveryMs", 900);
    private static final Map<String, Object> SKIPPED = Map.of("result", "skipped", "line", 2);

    private static TrialResult passWith(List<Map<String, Object>> rows) {
        Event verdict = new Event(Map.of("verdict", "pass", "text", "PASS", "faults", rows));
        return CrashTrials.toResult(verdict, Cli.OK, Duration.ZERO);
    }

    /** The rest of an input file gets a second row without a fault. */
    @Test
    void periodsWithoutAFaultDoNotMakeASchedulePass() {
        assertEquals(
                TrialResult.SKIPPED,
                passWith(List.of(NO_FAULT, SKIPPED, NO_FAULT)).verdict());
    }

    @Test
    void oneInjectedFaultIsEnough() {
        TrialResult result = passWith(List.of(NO_FAULT, SKIPPED, INJECTED));

        assertEquals("pass", result.verdict());
        assertEquals(Set.of(2L), result.skippedLines());
    }

    /** The shrinker compares these reasons, so harmless duplicates must not make a loss a different failure. */
    @Test
    void aFailureHasOnlyItsWorstReasonAndNamesTheLostRecords() throws Exception {
        Design design = new Design();
        design.bug = Design.Bug.IGNORES_ERRORS;
        Event verdict = Simulation.of(design, "crash app before commit;refuse produce with INVALID_RECORD once")
                .verdict();

        TrialResult result = CrashTrials.toResult(verdict, Cli.ANOMALY, Duration.ZERO);

        assertTrue(verdict.whole("duplicated") > 0, verdict.toString());
        assertEquals(Set.of("lost"), result.reasons());
        assertTrue(result.toString().contains("First lost records: "), result.toString());
    }

    @Test
    void aSmallerScheduleMustFailForTheSameReasonButMayLoseFarFewerRecords() throws Exception {
        CrashTrials trials = newTrials();
        TrialResult loss = resultWith("fail", "lost", 500);

        assertTrue(trials.isSameFailure(loss, resultWith("fail", "lost", 1)));
        assertFalse(trials.isSameFailure(loss, resultWith("fail", "duplicated", 500)));
        assertFalse(trials.isSameFailure(loss, resultWith("incomplete", "lost", 500)));
    }

    private static TrialResult resultWith(String verdict, String difference, int records) {
        Event event = new Event(Map.of("verdict", verdict, "text", "", difference, records));
        return CrashTrials.toResult(event, verdict.equals("fail") ? Cli.ANOMALY : Cli.INCOMPLETE, Duration.ZERO);
    }

    private static CrashTrials newTrials() throws Exception {
        Command command = CommandLine.populateCommand(new Command(), "--input", "in", "--output", "out", "--", "true");
        return new CrashTrials((args, cluster) -> Cli.OK, new Cli.Common(), command.options, Optional.empty());
    }

    private static final class Command {
        @CommandLine.Mixin
        CrashTestOptions options = new CrashTestOptions();
    }
}
