package scripts.crashtest.run;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import scripts.crashtest.app.AppDrain;
import scripts.crashtest.app.CommitHabit;
import scripts.crashtest.app.InputPacing;
import scripts.crashtest.app.InputThrottle;
import scripts.crashtest.app.RunState;
import scripts.crashtest.app.RunningApp;
import scripts.crashtest.calls.Hook;
import scripts.crashtest.checks.Judgement;
import scripts.crashtest.faults.AppTraits;
import scripts.crashtest.faults.Family;
import scripts.crashtest.faults.Injector;
import scripts.crashtest.faults.RecoveryProbe;
import scripts.crashtest.faults.Stage;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.History;
import scripts.crashtest.output.OutputRecorder;
import scripts.crashtest.report.CrashResult;
import scripts.crashtest.report.ResultBuilder;
import scripts.crashtest.report.ResultTexts;
import scripts.lib.checks.verdict.Result;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.OperatingSystem;
import scripts.lib.experiments.engine.LabJournal;
import scripts.lib.experiments.engine.Reading;
import scripts.lib.experiments.engine.StepListener;
import scripts.lib.experiments.engine.Writing;
import scripts.lib.experiments.scenario.ScenarioAction;
import scripts.lib.faults.model.ActiveFault;
import scripts.lib.faults.model.Fault;
import scripts.lib.faults.model.Injection;

/**
 * Takes the application through a scenario. Before each fault, it lets the application drain its input, so that every
 * lost or duplicated record belongs to one period.
 */
final class PeriodLoop implements StepListener, Reading, Writing {
    /** The input runs for this long before a fault, so that the application is busy. */
    private static final Duration LEAD_TIME = Duration.ofMillis(300);

    /** Each fault gets at least a second of input, for which such an application needs this many seconds. */
    private static final int SLOW_FACTOR = 10;

    /** Judging a longer history after each fault would take more time than the faults themselves. */
    private static final int MAX_RECORDS_FOR_PROGRESS = 100_000;

    /** What the loop needs from the engine. */
    interface Surroundings {
        /** Returns true while a fault lasts that the engine tracks. This must be thread-safe. */
        boolean isFaultActive();

        /** Returns true if a node doesn't answer, as when it has only just been restarted. This must be thread-safe. */
        boolean isNodeDown();

        /** Returns true if the cluster is meant to work without the nodes that are broken now. */
        boolean hasSpareNode();

        /** Returns how long to wait for the application during a fault, if it can't recover before that ends. */
        Optional<Duration> limitOfClientWaits();

        /** Is called at each fault. The cluster needs close watching only if the fault hits it. */
        void watchCluster(boolean isClosely);

        void say(String line);
    }

    /** The period that is running. It has several faults if they overlap. */
    private static final class OpenPeriod {
        final Hook awaited;
        boolean hasHitApp;
        boolean hasCaughtUp;

        /** Finding a node can take a second, so a fault on the cluster is recorded only once it has hit. */
        boolean isClusterFaultPending;

        /** Is present from just before the period's first fault, if that hits a node and none follows. */
        Optional<Instant> nodeHitAt = Optional.empty();

        Optional<NodeFailure> failure = Optional.empty();

        OpenPeriod(Hook awaited) {
            this.awaited = awaited;
        }
    }

    final RunningApp app;

    private final RunState state;
    private final Surroundings surroundings;
    private final InputPacing pacing;
    private final AppDrain drain;
    private final TableSurvey survey;
    private final Baseline baseline;
    private final Stage stage;
    private final ClusterImpact impact;
    private final Map<Family, Injector> injectors = new LinkedHashMap<>();
    private final Deque<ActiveFault> expiring = new ArrayDeque<>();

    /** Is replaced once the application's traffic is known, before the first fault. */
    private CrashScenario scenario;

    /** Keeps --max-stall from counting before the first fault, and while a fault acts on the application itself. */
    private Hook stallLimitSuspension;

    private boolean isEndExplained;
    private boolean hasFailed;

    /** Counts the scenario's faults so far, including the skipped ones. */
    private int faultNumber;

    /** This is null between two periods. */
    private OpenPeriod period;

    /** @param scenario has the most faults that the run can get */
    PeriodLoop(RunningApp app, CrashScenario scenario, InputThrottle.Rate rate, Surroundings surroundings) {
        this.app = app;
        this.scenario = scenario;
        this.surroundings = surroundings;
        state = app.state();
        pacing = new InputPacing(state, rate, scenario.faultCount(), scenario.reservedRecords());
        drain = new AppDrain(app);
        stage = new Stage(app, drain, pacing, surroundings::say);
        survey = new TableSurvey(stage);
        baseline = new Baseline(stage, survey);
        impact = new ClusterImpact(state);

        Families.ALL.forEach(family -> injectors.put(family, family.join(stage)));
        state.excuses.excuseWhile(this::isLastingFaultActive);
        state.excuses.excuseWhile(surroundings::isNodeDown);
        pacing.throttle.idleWhile(impact::isOver);
        stallLimitSuspension = state.excuses.suspendLimit();
    }

    /** Returns the objects whose capabilities a step can ask for. */
    List<Object> parts() {
        return Stream.<Object>concat(Stream.of(this, stage), injectors.values().stream())
                .toList();
    }

    /** Starts the application, and runs the period without a fault. */
    void start() throws Exception {
        app.start();
        openWithoutFault("No fault");
        baseline.run();
        confirmCommitHabit();
        close();

        History history = app.history();
        if (survey.hasFoundMisfit() || Judgement.isHopeless(history, Families.CHECKS, pacing.isUnlimited())) {
            app.tryReread();
            isEndExplained = true;
            throw new Cli.Exit(Cli.INCOMPLETE, "The output was wrong even without a fault.");
        }
        history.last(Entry.ReducedRate.class)
                .filter(rate -> rate.achieved() * SLOW_FACTOR < rate.requested())
                .ifPresent(rate -> surroundings.say("The application handles only about " + rate.achieved()
                        + " records a second, so each fault will take long. For a quicker run, add --rate "
                        + Math.max(1, rate.achieved()) + "."));
        if (app.progress().output.tracksIds() && !history.header.faultless()) {
            Judgement.findBlindSpot(history)
                    .ifPresent(reason -> surroundings.say(
                            "Warning: This run can't pass, but it goes on to look for losses. " + reason));
        }
    }

    /**
     * A slow application only seems to commit its last offsets, until its last output arrives. Once that is ruled out,
     * a single correct commit, as at a shutdown, must not bring the long waits back.
     */
    private void confirmCommitHabit() throws Exception {
        if (app.progress().commitHabit() == CommitHabit.Kind.LAST_OFFSET) {
            drain.settle();
            app.progress().fixCommitHabit(app.progress().commitHabit());
        }
    }

    /** Returns true if the run has ended because its history already shows why it can't pass. */
    boolean isEndExplained() {
        return isEndExplained;
    }

    boolean hasSeenLateOutput() {
        return drain.hasSeenLateOutput();
    }

    AppTraits traits() {
        return baseline.traits();
    }

    void follow(CrashScenario actual) {
        scenario = actual;
    }

    private void openWithoutFault(String title) {
        surroundings.say(title + " ...");
        app.startPeriod(title);
        period = new OpenPeriod(() -> {});
    }

    private void close() throws Exception {
        boolean isSettled = drain.settleIfRecordsAreEqual();
        period.failure.ifPresent(failure -> failure.record(false));
        app.endPeriod(isSettled);
        endNodeFailure();
        injectors.values().forEach(Injector::onPeriodEnd);
        period.awaited.close();
        period = null;

        if (app.feeder().count() <= MAX_RECORDS_FOR_PROGRESS
                || state.plan.limits().failsFast()) {
            CrashResult soFar = ResultBuilder.from(Families.judge(app.history()));
            surroundings.say("  " + ResultTexts.describeLastRow(soFar));
            hasFailed = soFar.verdict() == Result.FAIL;
        }
    }

    private void endNodeFailure() {
        period.failure.ifPresent(NodeFailure::close);
        period.failure = Optional.empty();
    }

    /** Records the stall of a period that the end of the run has cut short. This may be called more than once. */
    void recordUnfinishedFailure() {
        if (period != null) {
            period.failure.ifPresent(failure -> failure.record(true));
            endNodeFailure();
        }
    }

    private boolean isLastingFaultActive() {
        return surroundings.isFaultActive() || injectors.values().stream().anyMatch(Injector::isLasting);
    }

    /** Returns true if the fault starts while the previous one still acts. Two crashes never share a period. */
    private boolean overlaps(ScenarioAction action, boolean hitsApp) {
        boolean followsWireFault = action.isWireFault()
                && scenario.before(action).filter(ScenarioAction::isWireFault).isPresent();
        return (isLastingFaultActive() || followsWireFault) && !(period.hasHitApp && hitsApp);
    }

    @Override
    public boolean prepareFault(ScenarioAction action, String title) throws Exception {
        Family family = Families.of(action);
        boolean hitsApp = family.targetOf(action) == Entry.FaultTarget.APP;
        if (period != null && !overlaps(action, hitsApp)) {
            finishPeriod();
        }

        if (hasFailed && state.plan.limits().failsFast()) {
            isEndExplained = true;
            app.record(new Entry.Note("--fail-fast skipped the faults after the first failure."));
            throw new Cli.Exit(Cli.INCOMPLETE, "The run ended at its first failure.");
        }

        if (survey.hasFoundMisfit()) {
            isEndExplained = true;
            throw new Cli.Exit(Cli.INCOMPLETE, "A record wasn't stored even without a fault.");
        }

        faultNumber++;
        String counter = "[" + faultNumber + "/" + scenario.faultCount() + "] ";
        Optional<String> reason =
                injectors.get(family).whyInapplicable(action, traits()).or(() -> whyUnsupported(action));
        if (reason.isPresent()) {
            app.record(new Entry.Skipped(title, action.position().line(), reason.get()));
            surroundings.say(counter + title + ": skipped");
            return false;
        }

        surroundings.say(counter + title + " ...");
        leadUpTo(action, title, family);
        return true;
    }

    /** Records the fault, and makes sure that the application is busy when it hits. */
    private void leadUpTo(ScenarioAction action, String title, Family family) throws Exception {
        Entry.FaultTarget target = family.targetOf(action);
        boolean isClusterHit = target == Entry.FaultTarget.CLUSTER;
        boolean wasIdle = impact.isOver();
        impact.prepare(action, scenario);
        surroundings.watchCluster(isClusterHit || surroundings.isFaultActive());

        boolean isFirst = period == null;
        if (isFirst) {
            app.startPeriod(title);
            period = new OpenPeriod(
                    state.awaited.begin(isClusterHit ? "Kafka to recover" : "the fault to hit and to end"));
        }
        boolean hasHeading =
                scenario.before(action).filter(ScenarioAction::isHeading).isPresent();
        String name = action.isWireFault() && !hasHeading ? action.text() : title;
        app.record(new Entry.Fault(
                title, name, action.keyword(), target, action.position().line()));
        if (isFirst) {
            pacing.startFault();
        }
        if (isFirst || wasIdle) {
            stage.waits.watchFor(LEAD_TIME);
        }
        injectors.get(family).aim(action);

        period.hasCaughtUp = false;
        period.isClusterFaultPending = isClusterHit;

        endNodeFailure();
        boolean isJudged = scenario.isDrill() || state.plan.limits().maxStall().isPresent();
        period.nodeHitAt =
                Optional.of(state.clock.now()).filter(_ -> isJudged && isFirst && NodeFailure.isKind(action));
        if (!action.affectsApp() && !isClusterHit) {
            app.record(new Entry.Injected(state.clock.now()));
        }
        if (target == Entry.FaultTarget.APP) {
            period.hasHitApp = true;
            suspendStallLimit();
        }
    }

    private static Optional<String> whyUnsupported(ScenarioAction action) {
        boolean needsSignals = action.needs(Fault.Need.CLIENT_SIGNALS) || action.needs(Fault.Need.NODE_SIGNALS);
        return needsSignals && !OperatingSystem.hasSignals() ? Optional.of("Windows has no signals") : Optional.empty();
    }

    private void suspendStallLimit() {
        Hook earlier = stallLimitSuspension;
        stallLimitSuspension = state.excuses.suspendLimit();
        earlier.close();
    }

    @Override
    public void onFault(Injection injection) {
        if (period.isClusterFaultPending) {
            period.isClusterFaultPending = false;
            app.record(new Entry.Injected(state.clock.now()));
        }
        if (injection.nodes().size() == 1 && surroundings.hasSpareNode() && period.failure.isEmpty()) {
            period.failure = period.nodeHitAt.map(
                    start -> new NodeFailure(app, injection.nodes().getFirst(), start));
        } else {
            endNodeFailure();
        }

        injectors.values().forEach(Injector::onInjected);
        stallLimitSuspension.close();
        impact.onHit();
        injection.lasting().filter(ActiveFault::expires).ifPresent(expiring::add);
    }

    /** Waits until the faults that end by themselves have done so. */
    private void awaitEffects() throws Exception {
        for (Injector injector : injectors.values()) {
            injector.awaitEffects();
        }
        while (!expiring.isEmpty()) {
            ActiveFault fault = expiring.remove();
            while (fault.isActive()) {
                stage.waits.withinWorkingTime(state.timeouts.triggerTimeout(), () -> {
                    app.pollOutput();
                    return !fault.isActive();
                });
            }
            fault.miss().ifPresent(reason -> app.record(new Entry.Missed(reason)));
        }
    }

    @Override
    public void onLastStep() throws Exception {
        if (!expiring.isEmpty()) {
            awaitEffects();
        }
    }

    private void finishPeriod() throws Exception {
        awaitCaughtUp(null);
        period.failure.ifPresent(NodeFailure::onOver);
        drain.drain();
        if (app.progress().output.isKeyed() && !isLastingFaultActive()) {
            stage.keyUpdates.feedBurst();
            drain.drain();
        }
        if (!isLastingFaultActive()) {
            new RecoveryProbe(stage).runIfRepeatedSince(Math.max(0, app.feeder().count() - RecoveryProbe.RECORDS));
            survey.repeatMissingRecords();
        }
        close();
    }

    /** Ends the last fault's period, and feeds the rest of an input file. */
    void finishScenario() throws Exception {
        if (period != null) {
            awaitEffects();
            injectors.values().forEach(Injector::stop);
            finishPeriod();
        }
        if (pacing.hasUnfedFile()) {
            openWithoutFault("No fault (rest of the file)");
            app.feeder().feedUpTo(state.plan.records().limit());
            drain.drain();
            close();
        }
    }

    @Override
    public void awaitCaughtUp(LabJournal.Since since) throws Exception {
        if (period != null && !period.hasCaughtUp) {
            awaitEffects();

            // An application may commit only after a number of records, so it catches up at the full rate.
            try (Hook fullRate = impact.prolong()) {
                if (period.failure.isPresent() && surroundings.isFaultActive()) {
                    period.failure
                            .get()
                            .awaitRecovery(surroundings.limitOfClientWaits().orElseGet(state.timeouts::patience));
                } else {
                    period.failure.ifPresent(NodeFailure::onOver);
                    drain.awaitCaughtUp();
                }
            }
            period.hasCaughtUp = !isLastingFaultActive();
        }
    }

    @Override
    public void awaitWrites(long sentAfterNanos, LabJournal.Since since) throws Exception {
        awaitCaughtUp(since);
    }

    /** Output that appears during the shutdown belongs to the last period. */
    void stop() throws Exception {
        app.feeder().pause();
        injectors.values().forEach(Injector::stop);
        suspendStallLimit();
        if (period != null) {
            recordUnfinishedFailure();
            app.tryReread();
            return;
        }

        OutputRecorder output = app.progress().output;
        if (!output.tracksIds() && !output.hasEqualRecords()) {
            drain.settle();
        }
        app.finish();
    }
}
