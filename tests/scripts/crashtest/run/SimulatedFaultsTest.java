package scripts.crashtest.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import scripts.crashtest.app.InputPacing;
import scripts.crashtest.app.InputThrottle;
import scripts.crashtest.faults.AppTraits;
import scripts.crashtest.faults.Step;
import scripts.crashtest.history.Compare;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.History;
import scripts.crashtest.run.Design.Bug;
import scripts.lib.checks.reported.RecordId;
import scripts.lib.core.events.Event;
import scripts.lib.experiments.engine.LabJournal;
import support.CrashCells;
import support.Inputs;
import support.TestOrder;

/** Checks that each family of faults finds the bug that it is aimed at, and lets a correct application pass. */
@Order(TestOrder.LONG)
class SimulatedFaultsTest {
    private final Design design = new Design();

    private static void assertSays(Event verdict, String field, String text) {
        assertTrue(String.valueOf(verdict.value(field)).contains(text), verdict.toString());
    }

    private static List<String> column(Event verdict, String table, String field) {
        return verdict.objects(table).stream().map(row -> row.text(field, "")).toList();
    }

    @Test
    void aCorrectApplicationPassesEveryBuiltInStepThatNeedsNoCluster() throws Exception {
        design.hasDatabase = true;
        List<Step> steps = BuiltInScenario.of("all").orElseThrow().possibleSteps(design.toPlan()).stream()
                .filter(step -> !step.actions().contains("await in-sync")
                        && !step.actions().contains("add partitions"))
                .filter(step -> !step.actions().contains("feed same event twice"))
                .toList();

        Event verdict = new Simulation(design, steps).verdict();

        assertSays(verdict, "text", "PASS");
        assertEquals(Collections.nCopies(steps.size() + 1, "pass"), column(verdict, "faults", "result"));
    }

    @ParameterizedTest
    @CsvSource({
        "COMMITS_FIRST, crash app after commit, committed the record before",
        "DOES_NOT_WAIT, crash app with writes held, before Kafka had acknowledged",
        "IGNORES_ERRORS, refuse produce with INVALID_RECORD once, Kafka rejected its output",
        "IGNORES_ERRORS, down db for 3s, without any output",
        "IGNORES_ERRORS, reset db, without any output",
        "IGNORES_ERRORS, hang db for 3s, without any output",
        "IGNORES_ERRORS, drop db responses, without any output",
        "DROPS_BATCH, feed tombstone, only one record was bad",
        "MARKS_FIRST, crash app at each call, lost by a crash before call 2 (Kafka: write to out)"
    })
    void aLossIsFoundInTheRowOfItsFault(Bug bug, String step, String cause) throws Exception {
        design.bug = bug;
        design.hasDatabase = true;

        Simulation run = Simulation.of(design, "pause app;" + step + ";await caught-up;pause app");
        Event verdict = run.verdict();

        assertEquals(List.of("pass", "pass", "fail", "pass"), column(verdict, "faults", "result"));
        assertEquals(run.lost(2, "out"), verdict.whole("lost"));
        assertSays(verdict, "causes", cause);
    }

    @ParameterizedTest
    @CsvSource({"NONE, once once duplicated", "MARKS_FIRST, once lost once", "COMMITS_FIRST, once lost lost"})
    void eachCrashPointComesJustBeforeItsCall(Bug bug, String results) throws Exception {
        design.bug = bug;
        design.hasDatabase = true;

        Event verdict = Simulation.of(design, "crash app at each call").verdict();

        assertEquals(
                List.of(results.split(" ")),
                CrashCells.of(verdict).stream().map(cell -> cell.text("result")).toList());
    }

    @Test
    void anApplicationThatStopsAtABadRecordIsMovedPastIt() throws Exception {
        design.bug = Bug.STOPS_AT_BAD_RECORD;

        Event verdict = Simulation.of(design, "feed tombstone").verdict();

        assertSays(verdict, "text", "PASS");
        assertSays(verdict, "text", "stopped at 1 bad record");
    }

    @Test
    void aStopAtABadRecordFailsWithMaxStall() throws Exception {
        design.bug = Bug.STOPS_AT_BAD_RECORD;
        design.maxStall = Optional.of(Duration.ofSeconds(5));

        assertSays(Simulation.of(design, "feed tombstone").verdict(), "text", "FAIL: The application is stuck");
    }

    @Test
    void aStopAtABadRecordIsIncompleteIfTheApplicationKeepsItsOwnOffsets() throws Exception {
        design.bug = Bug.STOPS_AT_BAD_RECORD;
        design.commitIntervalMs = -1;

        assertSays(Simulation.of(design, "feed tombstone").verdict(), "text", "its offset couldn't be moved past");
    }

    @Test
    void theReferenceRunDoesNotLoseTheSameBatch() throws Exception {
        design.bug = Bug.DROPS_BATCH;
        design.compare = Compare.RECORDS;

        Simulation run = Simulation.of(design, "feed tombstone");

        assertTrue(run.lost(1, "out") > 0);
        assertEquals(run.lost(1, "out"), run.verdict().whole("lost"));
    }

    @ParameterizedTest
    @EnumSource(names = {"STALLS_AFTER_RESTART", "STALLS_IN_ONE_PARTITION"})
    void maxStallFailsAnyPartitionSoonAfterTheFaultHasEnded(Bug bug) throws Exception {
        design.bug = bug;
        design.maxStall = Optional.of(Duration.ofSeconds(20));

        Simulation run = Simulation.of(design, "pause app for 40s;crash app");
        History history = run.app.history();
        Duration waited = Duration.between(
                history.last(Entry.Injected.class).orElseThrow().at(),
                run.app.state().clock.now());

        assertEquals(List.of("pass", "pass", "fail"), column(run.verdict(), "faults", "result"));
        assertSays(run.verdict(), "causes", "longer than --max-stall allows");
        assertEquals(
                run.firstUnhandledId(),
                run.verdict().object("stall").orElseThrow().text("id"));
        assertTrue(waited.toSeconds() >= 20 && waited.toSeconds() < 25, waited.toString());
    }

    @ParameterizedTest
    @CsvSource({"crash app, FAIL", "kill 1;start all;crash app, PASS"})
    void maxStallDoesNotCountWhileANodeIsStillStarting(String steps, String verdict) throws Exception {
        design.startupMs = 9_000;
        design.maxStall = Optional.of(Duration.ofSeconds(5));

        assertSays(Simulation.of(design, steps).verdict(), "text", verdict);
    }

    @Test
    void faultsShareARowOnlyWhileTheFirstOneLasts() throws Exception {
        design.hasDatabase = true;

        Event verdict = Simulation.of(design, "down db for 3s;crash app;crash app;await caught-up;reset db")
                .verdict();

        assertEquals(
                List.of("No fault", "down-dependency + crash-app", "crash-app", "reset-dependency"),
                column(verdict, "faults", "fault"));
    }

    private static int fedInLastPeriod(Simulation run) {
        return run.periodEnds.get(run.periodEnds.size() - 1) - run.periodEnds.get(run.periodEnds.size() - 2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theInputIsOnlyATrickleDuringARestart(boolean isRateExplicit) throws Exception {
        design.rate = new InputThrottle.Rate(200, isRateExplicit);
        design.startupMs = 10_000;

        Simulation run = Simulation.of(design, "crash app");

        Entry.Crash crash = run.app.history().last(Entry.Crash.class).orElseThrow();
        int beforeCrash = crash.inputs() - run.periodEnds.get(0);
        assertTrue(beforeCrash >= 50, "The fault met only " + beforeCrash + " records.");
        assertEquals(100, fedInLastPeriod(run) - beforeCrash, 30);
    }

    @ParameterizedTest
    @CsvSource({"false, 300, 600", "true, 4000, 5000"})
    void onlyAnExplicitRateGoesOnWhileTheApplicationIsBlocked(boolean isRateExplicit, int least, int most)
            throws Exception {
        design.rate = new InputThrottle.Rate(200, isRateExplicit);

        int fed = fedInLastPeriod(Simulation.of(design, "pause app for 20s"));

        assertTrue(fed >= least && fed <= most, fed + " records were fed.");
    }

    @Test
    void theFullRateGoesOnWhileWritesAreHeld() throws Exception {
        design.rate = new InputThrottle.Rate(200, false);

        Simulation run = Simulation.of(design, "crash app with writes held");

        Entry.Crash crash = run.app.history().last(Entry.Crash.class).orElseThrow();
        assertEquals(1_200, crash.inputs() - run.fedAtFaults.get(0), 50);
    }

    @Test
    void aCommitThatOvertakesTheHeldWriteIsNotCalledMissing() throws Exception {
        design.bug = Bug.COMMITS_FIRST;

        Simulation run = Simulation.of(design, "crash app with writes held");

        assertEquals(List.of("pass", "fail"), column(run.verdict(), "faults", "result"));
        assertFalse(
                run.verdict().objects("faults").get(1).has("note"),
                run.verdict().toString());
    }

    /** The failover has one second at the full rate and nine at a trickle, and the second fault has its lead time. */
    @ParameterizedTest
    @CsvSource({"await out-of-isr, 350", "wait 10s, 2000"})
    void aDeadNodeSlowsTheInputDownOnlyWhileTheRunWaitsForKafka(String step, int records) throws Exception {
        design.rate = new InputThrottle.Rate(200, false);

        Simulation run = Simulation.of(design, "kill 1;" + step + ";crash app");

        assertEquals(records, run.fedAtFaults.get(1) - run.fedAtFaults.get(0), 25);
    }

    @Test
    void aSmallFileLosesOnlyTheOptionalStepsThatDoNotFit() {
        int all = BuiltInScenario.DEFAULT.possibleSteps(design.toPlan()).size();
        design.input = Inputs.listed(
                IntStream.range(0, InputPacing.recordsFor(all - 1))
                        .mapToObj(index -> Inputs.record("order-" + index, "new"))
                        .toList(),
                RecordId.KEY);

        List<Step> steps = BuiltInScenario.DEFAULT.possibleSteps(design.toPlan());

        assertEquals(all - 1, steps.size());
        String warning = BuiltInScenario.DEFAULT
                .describeOmittedSteps(AppTraits.possible(design.toPlan()))
                .orElseThrow();
        assertTrue(warning.endsWith("at least " + InputPacing.recordsFor(all) + " records."), warning);
        assertTrue(steps.stream().anyMatch(step -> step.actions().contains("crash app while busy")));
    }

    @Test
    void aFailureInABuiltInScenarioIsRepeatedWithItsStepAlone() {
        List<Step> steps =
                List.of(Step.of("stop app"), Step.of("crash app", "wait 1s").titled("Crash"), Step.of("pause app"));

        CrashScenario scenario = CrashScenario.of(BuiltInScenario.DEFAULT, steps, LabJournal.messages("en"));

        assertEquals("step Crash\ncrash app\nwait 1s\n", scenario.repeating(4, Optional.empty()));
    }

    /** One accepted request before the failover has ended wouldn't show that the application survives it. */
    @Test
    void theApplicationMustCatchUpAfterAKilledNodeHasRejoined() {
        List<String> endings = BuiltInScenario.DEFAULT.possibleSteps(design.toPlan()).stream()
                .map(step -> String.join(";", step.actions()))
                .filter(actions -> actions.startsWith("kill "))
                .map(actions -> actions.substring(actions.indexOf("await")))
                .toList();

        assertEquals(Collections.nCopies(2, "await in-sync;await caught-up"), endings);
    }

    @Test
    void aNodeFaultIsMarkedWhenItHits() throws Exception {
        design.timeToFindNode = Duration.ofSeconds(2);

        Event verdict = Simulation.of(design, "kill 1;start all").verdict();

        Event row = verdict.objects("faults").get(1);
        Instant hit = Instant.parse(row.list("at").get(0).toString());
        assertFalse(hit.isBefore(Instant.parse(row.text("from")).plus(design.timeToFindNode)), row.toString());
        assertSays(verdict, "notes", "The brokers had short timeouts");
    }

    @Test
    void aFaultThatHitsNoRequestIsIncomplete() throws Exception {
        Event verdict = Simulation.of(design, "drop produce topic other once").verdict();

        assertSays(verdict, "text", "INCOMPLETE");
        assertSays(verdict, "text", "never fired");
    }

    @Test
    void theOutputDelayMayExceedTheTimeout() throws Exception {
        design.outputDelayMs = 200_000;
        design.allowedOutputDelay = Duration.ofSeconds(220);

        assertSays(Simulation.of(design, "pause app").verdict(), "text", "PASS");
    }

    @Test
    void aFaultThatCannotApplyIsSkipped() throws Exception {
        design.isSink = true;
        design.commitIntervalMs = -1;

        Event verdict = Simulation.of(design, "crash app with writes held;crash app before commit")
                .verdict();

        assertEquals(List.of("pass", "skipped", "skipped"), column(verdict, "faults", "result"));
        assertSays(verdict, "text", "INCOMPLETE: No fault in the scenario applies");
    }

    @ParameterizedTest
    @CsvSource({"NONE, pass", "SKIPS_BACKLOG, fail"})
    void anOutageBuildsUpABacklogAndLastsUntilTheRebalance(Design.Bug bug, String result) throws Exception {
        Design service = new Design();
        service.bug = bug;
        service.hasDatabase = true;
        service.instances = 2;

        Event verdict = Simulation.of(
                        service,
                        "down db until rebalance;remove app;await caught-up;"
                                + "down db until rebalance;add app;await caught-up")
                .verdict();

        List<Event> rows = verdict.objects("faults");
        assertEquals(
                List.of("pass", result, result),
                rows.stream().map(row -> row.text("result")).toList());
        rows.stream()
                .skip(1)
                .forEach(row -> assertTrue(row.whole("recoveryMs") < 10_000, "The outage went on: " + row));
    }

    @ParameterizedTest
    @CsvSource({"1, 0", "2, 2"})
    void onlySeveralInstancesGetARebalanceDuringAnOutage(int instances, int steps) {
        Design service = new Design();
        service.hasDatabase = true;
        service.instances = instances;

        List<Step> all = BuiltInScenario.of("dependencies").orElseThrow().possibleSteps(service.toPlan());

        assertEquals(
                steps,
                all.stream()
                        .filter(step -> step.actions().contains("down db until rebalance"))
                        .count());
    }
}
