package scripts.crashtest.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import scripts.crashtest.app.RunPlan;
import scripts.crashtest.app.Stalled;
import scripts.crashtest.checks.ReferenceCheck;
import scripts.crashtest.faults.Step;
import scripts.crashtest.history.Compare;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.History;
import scripts.crashtest.report.ResultBuilder;
import scripts.crashtest.report.ResultJson;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.events.Event;
import scripts.lib.experiments.engine.LabJournal;
import scripts.lib.experiments.scenario.ScenarioAction;
import scripts.lib.faults.model.ActiveFault;
import scripts.lib.faults.model.FaultSite;
import scripts.lib.faults.model.FaultTask;
import scripts.lib.faults.model.Injection;

/** Runs a scenario with the real period loop, the real faults and the real checks. It stands in only for the engine. */
final class Simulation implements FaultSite, PeriodLoop.Surroundings {
    private static final Duration FAILOVER_TIME = Duration.ofSeconds(10);

    final SimulatedApp app;

    /** The number of input records at the start of each fault. */
    final List<Integer> fedAtFaults = new ArrayList<>();

    /** The number of input records at the end of each period that has drained. */
    final List<Integer> periodEnds = new ArrayList<>();

    final List<String> messages = new ArrayList<>();
    boolean hasStalled;

    private final Design design;
    private final RunPlan plan;
    private final List<ActiveFault> lasting = new ArrayList<>();
    private final PeriodLoop loop;

    private boolean isNodeKilled;
    private OptionalLong restartedAtNanos = OptionalLong.empty();

    /** @param steps may kill nodes, which the application doesn't notice, but have no other faults on the cluster */
    Simulation(Design design, List<Step> steps) throws Exception {
        this.design = design;
        plan = design.toPlan();
        app = new SimulatedApp(design, plan);
        CrashScenario scenario = CrashScenario.of(BuiltInScenario.DEFAULT, steps, LabJournal.messages("en"));
        loop = new PeriodLoop(app, scenario, design.rate, this);

        Optional<String> problem = Optional.empty();
        try {
            loop.start();
            for (ScenarioAction action : scenario.parsed.actions) {
                perform(action);
            }
            loop.onLastStep();
            loop.finishScenario();
            loop.stop();
        } catch (Cli.Exit e) {
            hasStalled = e instanceof Stalled;
            problem = Optional.of(e.getMessage());
            loop.recordUnfinishedFailure();
        }

        app.record(new Entry.End(
                problem.isEmpty() ? Entry.Ending.COMPLETE : Entry.Ending.ABORTED,
                app.feeder().count(),
                problem.filter(reason -> !loop.isEndExplained()),
                List.of()));
        app.history().all(Entry.PeriodEnd.class).forEach(end -> periodEnds.add(end.inputs()));
        while (problem.isEmpty() && ReferenceCheck.needsReference(app.history())) {
            SimulatedApp reference = new SimulatedApp(design, plan);
            new Replay(reference, app.history()).run(loop);
            app.references.add(reference.history());
        }
    }

    /** @param steps are separated by semicolons */
    static Simulation of(Design design, String steps) throws Exception {
        return new Simulation(design, Stream.of(steps.split(";")).map(Step::of).toList());
    }

    private void perform(ScenarioAction action) throws Exception {
        if (action.fault().isPresent()) {
            if (loop.prepareFault(action, action.keyword())) {
                inject(action);
            }
        } else if (action.keyword().equals("await") && action.target().matches("out-of-isr|in-sync")) {
            watchFor(FAILOVER_TIME);
        } else if (action.keyword().equals("start")) {
            isNodeKilled = false;
            restartedAtNanos = OptionalLong.of(app.state().clock.nanoTime());
        } else if (action.keyword().equals("wait")) {
            watchFor(action.duration());
        } else if (!action.isHeading()) {
            assertEquals("await caught-up", action.keyword() + " " + action.target());
            loop.awaitCaughtUp(null);
        }
    }

    private void inject(ScenarioAction action) throws Exception {
        fedAtFaults.add(app.feeder().count());
        if (action.keyword().equals("kill")) {
            watchFor(design.timeToFindNode);
            isNodeKilled = true;
            app.kafka.unavailableUntilMs =
                    app.state().clock.now().plus(design.failoverStall).toEpochMilli();
            record(new Injection(List.of(1), System.nanoTime(), List.of())
                    .lastingAs(ActiveFault.of(() -> isNodeKilled, () -> {})));
        } else {
            action.fault().orElseThrow().perform(this, action.request());
        }
    }

    Event verdict() {
        Event verdict = toEvent(app.history());
        assertAdvisesNoGivenOption(verdict);
        return verdict;
    }

    private void assertAdvisesNoGivenOption(Event verdict) {
        List<String> given = new ArrayList<>();
        if (design.isCompareChosen || design.compare != Compare.IDS) {
            given.add("--compare " + design.compare);
        }
        if (design.guarantee.forbidsDuplicates()) {
            given.add("--guarantee exactly-once");
        }
        if (design.isSink) {
            given.add("--output-command");
        }
        design.keys.ifPresent(keys -> given.add("--keys " + keys + "."));

        String texts = verdict.fields().toString();
        given.forEach(option -> assertFalse(texts.contains(option), option + " was given: " + texts));
    }

    static Event toEvent(History history) {
        return new Event(
                ResultJson.write(ResultBuilder.from(Families.judge(history))).asMap());
    }

    /** Counts the valid records of a period that are missing from a topic, or from the sink. */
    long lost(int period, String topic) {
        Set<Integer> present =
                copiesIn(topic).map(SimulatedOutput.Stored::input).collect(Collectors.toSet());
        return IntStream.range(period == 0 ? 0 : periodEnds.get(period - 1), periodEnds.get(period))
                .filter(input -> !present.contains(input) && !plan.records().isAltered(input))
                .filter(input -> !topic.equals("alerts") || input % 3 == 0)
                .count();
    }

    long lostEverywhere(int period) {
        Set<Integer> present =
                app.output.stored.stream().map(SimulatedOutput.Stored::input).collect(Collectors.toSet());
        return IntStream.range(period == 0 ? 0 : periodEnds.get(period - 1), periodEnds.get(period))
                .filter(input -> !present.contains(input))
                .count();
    }

    /** Returns the first record that a stalled application has neither committed nor, as far as IDs show, stored. */
    String firstUnhandledId() {
        Set<Integer> present =
                copiesIn("out").map(SimulatedOutput.Stored::input).collect(Collectors.toSet());
        return IntStream.range(0, app.feeder().count())
                .filter(input -> !app.progress().isCommitted(input))
                .filter(input -> design.compare != Compare.IDS || !present.contains(input))
                .mapToObj(plan.records()::id)
                .findFirst()
                .orElseThrow();
    }

    /** Counts the further copies that appeared in a period. */
    long duplicated(int period, String topic) {
        Set<Integer> seen = new HashSet<>();
        return copiesIn(topic)
                .filter(copy -> !seen.add(copy.input()) && copy.period() == period)
                .count();
    }

    private Stream<SimulatedOutput.Stored> copiesIn(String topic) {
        String actual = design.rejectsAll && topic.equals("out") ? "in.DLT" : topic;
        return app.output.stored.stream()
                .filter(copy -> copy.partition().topic().equals(actual));
    }

    @Override
    public <T> T require(Class<T> capability) {
        return loop.parts().stream()
                .filter(capability::isInstance)
                .map(capability::cast)
                .findFirst()
                .orElseThrow();
    }

    @Override
    public Injection record(Injection injection) {
        injection.lasting().ifPresent(lasting::add);
        loop.onFault(injection);
        return injection;
    }

    @Override
    public void watchFor(Duration duration) throws InterruptedException {
        app.state().clock.sleep(duration);
    }

    @Override
    public void beginChange(FaultTask task) throws Exception {
        task.run();
    }

    @Override
    public void endChange() {}

    @Override
    public boolean isFaultActive() {
        return lasting.stream().anyMatch(ActiveFault::isActive);
    }

    @Override
    public boolean isNodeDown() {
        return restartedAtNanos.stream()
                .anyMatch(start -> app.state().clock.since(start).compareTo(FAILOVER_TIME) < 0);
    }

    @Override
    public boolean hasSpareNode() {
        return true;
    }

    @Override
    public Optional<Duration> limitOfClientWaits() {
        return Optional.empty();
    }

    @Override
    public void watchCluster(boolean isClosely) {}

    @Override
    public void say(String line) {
        messages.add(line);
    }
}
