package scripts.crashtest.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import scripts.crashtest.app.RunState;
import scripts.crashtest.calls.Treatment;
import scripts.lib.checks.reported.RecordId;
import scripts.lib.core.events.Event;
import support.CrashCells;
import support.Inputs;

/** Covers runs that end early, applications that skip records at a restart, and faults with a count. */
class SimulatedEndingsTest {
    private final Design design = new Design();

    private static void assertSays(Event verdict, String field, String text) {
        assertTrue(String.valueOf(verdict.value(field)).contains(text), verdict.toString());
    }

    @Test
    void aRecordThatAnApplicationWithoutCommitsSkipsIsLostWithoutFurtherInput() throws Exception {
        design.bug = Design.Bug.RESTARTS_AT_END;
        design.commitIntervalMs = -1;

        Simulation run = Simulation.of(design, "inject crash at call 1");

        assertEquals(1, run.verdict().whole("lost"));
        assertTrue(run.verdict().objects("faults").get(1).whole("recoveryMs") < 10_000, run.messages.toString());
    }

    @Test
    void anApplicationThatIgnoresItsCommitsGetsAllOfItsCrashPoints() throws Exception {
        design.bug = Design.Bug.RESTARTS_AT_END;

        Event verdict = Simulation.of(design, "crash app at each call").verdict();

        assertEquals(1, verdict.whole("lost"));
        assertEquals(
                List.of("lost", "once"),
                CrashCells.of(verdict).stream()
                        .map(point -> point.text("result"))
                        .toList());
    }

    @Test
    void theScenarioNoneOnlyChecksTheOptions() throws Exception {
        design.isFaultless = true;

        Event verdict = new Simulation(design, BuiltInScenario.NONE.possibleSteps(design.toPlan())).verdict();

        assertEquals("pass", verdict.text("verdict"));
        assertEquals(1, verdict.objects("faults").size());
        assertSays(verdict, "text", "No fault was injected.");
    }

    @Test
    void aStallDuringAnEndlessFaultIsIncomplete() throws Exception {
        design.bug = Design.Bug.STALLS_AFTER_RESTART;

        Event verdict = Simulation.of(design, "drop commit after it is written;wait 1s;crash app;await caught-up")
                .verdict();

        assertEquals("incomplete", verdict.text("verdict"));
        assertSays(verdict, "text", "A fault was still active");
    }

    @Test
    void wireFaultsWithACountShareARow() throws Exception {
        Event verdict = Simulation.of(design, "delay commit by 10ms 5 times;delay produce by 10ms 5 times")
                .verdict();

        Event row = verdict.objects("faults").get(1);
        assertEquals("delay commit by 10ms 5 times + delay produce by 10ms 5 times", row.text("fault"));
        assertEquals(2, row.list("at").size());
    }

    /** The supervisor doesn't count an excused exit towards a crash loop. */
    @Test
    void theApplicationIsExcusedWhileAFaultWithACountKeepsHitting() throws Exception {
        List<Boolean> excusedAtCalls = new ArrayList<>();
        design.service = (number, surroundings) -> {
            RunState state = surroundings.state();
            state.calls.intercept(call -> {
                if (call.genericName().goesToKafka()) {
                    excusedAtCalls.add(state.excuses.isImpaired());
                }
                return Treatment.Plain.FORWARD;
            });
            return new SimulatedService(number, design, surroundings);
        };

        Simulation.of(design, "refuse produce with INVALID_RECORD 8 times");

        assertTrue(Collections.frequency(excusedAtCalls, true) >= 7, excusedAtCalls.toString());
    }

    @Test
    void aFilterIsAdvisedToCompareRecords() throws Exception {
        design.input = Inputs.listed(
                IntStream.range(0, 200)
                        .mapToObj(index -> Inputs.record("order-" + index, index % 2 == 0 ? null : "new"))
                        .toList(),
                RecordId.KEY);

        Event verdict = Simulation.of(design, "crash app").verdict();

        assertEquals("incomplete", verdict.text("verdict"));
        assertSays(verdict, "text", "If the application filters records, add --compare records.");
    }

    @Test
    void aSplitterIsAdvisedToCompareRecords() throws Exception {
        design.outputsPerRecord = 2;

        Event verdict = Simulation.of(design, "crash app").verdict();

        assertEquals("incomplete", verdict.text("verdict"));
        assertSays(verdict, "text", "If that is intended, add --compare records.");
    }

    @Test
    void aRequestMustReachTheSinkAndTheTopicOnlyWithCompareIds() throws Exception {
        design.hasRequests = true;
        design.isSink = true;
        design.shape = Design.Shape.ALERTS;
        assertSays(Simulation.of(design, "crash app").verdict(), "text", "--compare ids makes this a FAIL.");

        design.isCompareChosen = true;
        Simulation run = Simulation.of(design, "crash app");

        int fed = run.app.feeder().count();
        long withoutAlert =
                IntStream.range(0, fed).filter(index -> index % 3 != 0).count();
        assertEquals("fail", run.verdict().text("verdict"), run.verdict().toString());
        assertEquals(withoutAlert, run.verdict().whole("lost"));
    }
}
