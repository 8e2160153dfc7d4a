package scripts.lib.experiments.engine;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import scripts.lib.cluster.embedded.ClusterAction;
import scripts.lib.core.cli.Cli;
import scripts.lib.experiments.scenario.Condition;
import scripts.lib.experiments.scenario.LabScenario;
import scripts.lib.experiments.scenario.ScenarioAction;
import scripts.lib.faults.model.Fault;
import scripts.lib.faults.model.FaultSite;
import scripts.lib.faults.model.FaultTask;
import scripts.lib.faults.model.Injection;
import scripts.lib.faults.model.MemberFault;
import scripts.lib.faults.node.CommandEvidence;
import scripts.lib.faults.node.Faults;
import scripts.lib.steps.killnode.Effect;
import scripts.lib.steps.watchisr.Snapshot;

/** Performs the actions of a scenario, and groups them into the journal's steps. */
public final class ScenarioRun implements FaultSite {
    /** @param defaultWait the duration of a "wait" step that doesn't state one */
    public record Context(List<Workload> workloads, Duration defaultWait, Supplier<String> probedTopic) {}

    final ScenarioTexts texts;

    private final LabScenario scenario;
    private final Rig rig;
    private final Context context;
    private final LabJournal journal;
    private final Faults faults;
    private final ScenarioNodes nodes;
    private final ExperimentSite site;
    private final ScenarioConditions conditions;
    private final ScenarioExpectations expectations;
    private final ScenarioProbe probe;

    private final Map<String, Integer> stepsByMeaning = new HashMap<>();
    private final List<String> meaning = new ArrayList<>();

    /** The "means" texts of the current step. They describe the outcome that the scenario expects. */
    private final List<String> declaredMeaning = new ArrayList<>();

    private boolean hasUnmetExpectation;

    /** The action that began the current step, or null between steps. */
    private ScenarioAction stepAction;

    private Fault currentFault;

    /** When the latest fault or recovery took effect. Waiting times count from here. */
    private long changeStartNanos = System.nanoTime();

    private long changeEndNanos = changeStartNanos;

    /** True from a fault on the cluster until the replicas are known to be in sync. */
    private boolean isRecovering;

    public ScenarioRun(LabScenario scenario, Rig rig, Context context) {
        this.scenario = scenario;
        this.rig = rig;
        this.context = context;
        journal = rig.journal();
        faults = rig.faults();
        nodes = new ScenarioNodes(rig, context.workloads);
        site = new ExperimentSite(rig, nodes, this::explainSlowdown);
        conditions = new ScenarioConditions(rig, this, context.workloads);
        expectations = new ScenarioExpectations(journal, rig.watch());
        probe = new ScenarioProbe(rig, context.probedTopic);
        texts = new ScenarioTexts(rig, nodes, probe::options);
        faults.forecast = this::reportForecast;
    }

    void limitClientWaits(Duration limit) {
        conditions.clientLimit = Optional.of(limit);
    }

    /** Performs every action, and leaves the faults in place that the scenario doesn't revert. */
    public void carryOut() throws Exception {
        expectations.beforeChange();

        String heading = null;
        for (int i = 0; i < scenario.actions.size(); i++) {
            ScenarioAction action = scenario.actions.get(i);
            if (action.isHeading()) {
                heading = texts.appendIteration(action, action.text());
                continue;
            }

            if (action.fault().isPresent() && !prepareFault(action, heading)) {
                heading = null;
                continue;
            }

            if (action.startsStep() || heading != null || stepAction == null) {
                endStep();
                List<ScenarioAction> following = scenario.actions.subList(i + 1, scenario.actions.size());
                stepAction = action;
                journal.begin(
                        Objects.requireNonNullElseGet(heading, () -> texts.title(action)),
                        texts.command(action, following));
                texts.question(action).ifPresent(journal::setQuestion);
                heading = null;
            }
            if (action.startsStep() && !action.keyword().equals("probe")) {
                expectations.beforeChange();
            }
            perform(action);
        }

        for (StepListener listener : all(StepListener.class)) {
            listener.onLastStep();
        }
        endStep();
    }

    /** Returns false if a workload declines the fault. */
    private boolean prepareFault(ScenarioAction action, String heading) throws Exception {
        String title = Objects.requireNonNullElseGet(heading, () -> texts.title(action));
        for (StepListener listener : all(StepListener.class)) {
            if (!listener.prepareFault(action, title)) {
                return false;
            }
        }
        return true;
    }

    List<ScenarioExpectations.Result> expectations() {
        return expectations.results();
    }

    /** Reverts the remaining faults, if there are any. */
    public void restore() throws Exception {
        restoreCluster();
        rig.activeFaults().revertAll();
        faults.evidence.requireRestarts();
    }

    /** The cluster recovers in one step, because its nodes must start side by side. */
    private void restoreCluster() throws Exception {
        if (!faults.isAnyActive()) {
            awaitRestartedNodes();
            return;
        }

        boolean hasBrokenNodes = !faults.broken().isEmpty();
        beginRecovery("scenario.mend", hasBrokenNodes ? ScenarioAction.START_ALL : ScenarioAction.HEAL_ALL);
        if (!faults.links.faultedLinks().isEmpty()) {
            perform(ScenarioAction.HEAL_ALL);
        }
        if (hasBrokenNodes) {
            perform(ScenarioAction.START_ALL);
        }
        perform(ScenarioAction.await(Condition.IN_SYNC));
        endStep();
    }

    /** A node that has only just been started would look like a missing replica to the checks. */
    private void awaitRestartedNodes() throws Exception {
        if (isRecovering) {
            stepAction = ScenarioAction.await(Condition.IN_SYNC);
            journal.plan.expectRecoveryAfter(journal.steps.size());
            journal.begin(journal.text("scenario.settle"), "watch-isr --until in-sync");
            perform(stepAction);
            meaning.add(journal.text("scenario.settle-means"));
            endStep();
        }
    }

    /**
     * Reverts every fault after a step has failed, so that the records can be checked. A part of the recovery that
     * fails doesn't prevent the others. Returns true if every partition has a leader afterwards.
     */
    boolean recover() throws Exception {
        beginRecovery("scenario.recover", ScenarioAction.START_ALL);
        if (!faults.links.faultedLinks().isEmpty()) {
            attempt(() -> perform(ScenarioAction.HEAL_ALL));
        }
        attempt(() -> perform(ScenarioAction.START_ALL));
        attempt(rig.activeFaults()::revertAll);
        attempt(rig.cluster()::recoverFromChange);

        boolean isReadable = attempt(() -> perform(ScenarioAction.await(Condition.IN_SYNC))) || hasAllLeaders();
        if (isReadable) {
            journal.end(journal.text("scenario.recover-means"));
        }
        return isReadable;
    }

    private void beginRecovery(String titleKey, ScenarioAction action) {
        stepAction = action;
        journal.plan.expectRecoveryAfter(journal.steps.size());
        journal.begin(journal.text(titleKey), texts.command(action, List.of(ScenarioAction.await(Condition.IN_SYNC))));
    }

    /** Returns false if the task failed, and adds the reason to the step. An interrupt is passed on. */
    private boolean attempt(FaultTask task) throws Exception {
        try {
            task.run();
            return true;
        } catch (Exception e) {
            rig.rethrowIfCancelled(e);
            journal.line(rig.cluster().session.exit(e).getMessage());
            return false;
        }
    }

    private boolean hasAllLeaders() {
        Snapshot latest = rig.watch().latest();
        if (latest == null || !latest.alive()) {
            return false;
        }
        return latest.total().partitions() > 0
                && latest.total().online() == latest.total().partitions();
    }

    private void endStep() {
        if (stepAction == null) {
            return;
        }

        if (hasUnmetExpectation) {
            meaning.removeAll(declaredMeaning);
        }

        String text = meaning.isEmpty() ? texts.usualMeaning(stepAction) : String.join(" ", meaning);
        Integer earlierStep = stepsByMeaning.putIfAbsent(text, journal.steps.size());
        journal.end(earlierStep == null || text.isEmpty() ? text : journal.text("scenario.as-in", earlierStep));
        if (meaning.removeAll(declaredMeaning)) {
            journal.step().observedMeaning = Optional.of(String.join(" ", meaning));
        }
        meaning.clear();
        declaredMeaning.clear();
        hasUnmetExpectation = false;
        stepAction = null;
    }

    void perform(ScenarioAction action) throws Exception {
        if (action.fault().isPresent()) {
            currentFault = action.fault().get();
            nodes.remember(action, currentFault.perform(this, action.request()).nodes());
            return;
        }

        switch (action.keyword()) {
            case "start" -> start(nodes.ids(action.target()));
            case "heal" -> change(() -> site.healLinks(nodes.faultedLinks(action.target())));
            case "add-member" -> addMember();
            case "balance-leaders" -> balanceLeaders();
            case "await" -> await(Condition.of(action.target()).orElseThrow());
            case "wait" -> watchFor(Objects.requireNonNullElse(action.duration(), context.defaultWait));
            case "probe" -> meaning.add(probe.run(expectations));
            case "expect" -> expect(action);
            case "transaction" -> runTransaction(action.target());
            case "name" -> nodes.name(action);
            case "means" -> {
                meaning.add(action.text());
                declaredMeaning.add(action.text());
            }
            default -> changeCluster(ClusterAction.of(action.keyword()), action.target());
        }
    }

    private <T> List<T> all(Class<T> capability) {
        return Workload.with(capability, context.workloads);
    }

    /** If several workloads have the capability, the last one gets the fault. */
    @Override
    public <T> T require(Class<T> capability) {
        List<T> found = capability.isInstance(site) ? List.of(capability.cast(site)) : all(capability);
        return found.get(found.size() - 1);
    }

    @Override
    public Injection record(Injection injection) {
        changeStartNanos = injection.startNanos();
        changeEndNanos = System.nanoTime();
        injection.lasting().ifPresent(rig.activeFaults()::add);
        isRecovering |= injection.lasting().isPresent() && currentFault.effect != Fault.Effect.CLIENT;

        injection.reports().forEach(report -> journal.line(currentFault.text(journal.words, "done", report.toArray())));
        all(StepListener.class).forEach(listener -> listener.onFault(injection));
        return injection;
    }

    private void explainSlowdown(String explanation) {
        meaning.add(explanation);
        all(Writing.class).forEach(Writing::reportLongestStall);
    }

    private void reportForecast(List<Effect> effects) {
        // The run goes on to test whether the other replicas work.
        Stream<String> sentences = effects.stream()
                .filter(effect -> !effect.key().equals(Effect.ASSUMPTION))
                .map(effect -> journal.text(
                        "foreseen." + effect.key(), effect.arguments().toArray()));
        journal.say("foreseen.all", sentences.collect(Collectors.joining(" ")));
    }

    /** Runs a change whose effect starts to count only when it is complete. */
    private void change(FaultTask task) throws Exception {
        beginChange(task);
        endChange();
    }

    @Override
    public void endChange() {
        changeEndNanos = System.nanoTime();
    }

    @Override
    public void beginChange(FaultTask task) throws Exception {
        changeStartNanos = System.nanoTime();
        changeEndNanos = changeStartNanos;
        task.run();
    }

    private void start(List<Integer> ids) throws Exception {
        beginChange(() -> site.startNodes(ids));
    }

    private void addMember() throws Exception {
        String member = require(MemberFault.Group.class).addMember();
        change(() -> journal.say("done.add-member", member));
    }

    /** The clients must have found the new leaders, or the next fault would inherit their stall. */
    private void balanceLeaders() throws Exception {
        var since = new LabJournal.Since(System.nanoTime(), seconds -> journal.text("after.balance", seconds));
        if (LeaderBalance.restore(rig)) {
            conditions.await(Condition.WRITES, since, System.nanoTime());
        }
    }

    private void changeCluster(ClusterAction action, String target) throws Exception {
        change(() -> {
            String node = null;
            if (target != null) {
                int id = site.nodeId(target);
                faults.touch(id);
                node = String.valueOf(id);
            }
            rig.cluster().change(action, node).forEach(journal::line);
        });
        rig.cluster().askRoles();
    }

    private void await(Condition condition) throws Exception {
        try {
            conditions.await(
                    condition, new LabJournal.Since(changeStartNanos, texts.timeAfter(stepAction)), changeEndNanos);
        } catch (RuntimeException e) {
            throw withMissingRestarts(e);
        }
        isRecovering &= condition != Condition.IN_SYNC || faults.isAnyActive();
    }

    /** If a wait has timed out, a start command without an effect is the likely cause. */
    private RuntimeException withMissingRestarts(RuntimeException failure) throws InterruptedException {
        Cli.Exit exit = rig.cluster().session.exit(failure);
        Optional<String> cause = exit.code == Cli.MISSED ? faults.evidence.describeMissingRestarts() : Optional.empty();
        return cause.isEmpty() ? failure : new CommandEvidence.Missing(exit.getMessage() + " " + cause.get());
    }

    @Override
    public void watchFor(Duration duration) throws InterruptedException {
        long acknowledgedBefore = acknowledged();
        long startNanos = System.nanoTime();
        Thread.sleep(duration.toMillis());
        journal.say("producer.meanwhile", (System.nanoTime() - startNanos) / 1e9, acknowledged() - acknowledgedBefore);
    }

    private long acknowledged() {
        return all(Writing.class).stream().mapToLong(Writing::acknowledged).sum();
    }

    private void runTransaction(String operation) throws Exception {
        for (Transacting workload : all(Transacting.class)) {
            workload.runTransaction(operation);
        }
    }

    private void expect(ScenarioAction expectation) throws Exception {
        ScenarioExpectations.Result result = expectations.evaluate(expectation);
        if (!result.isMet()) {
            hasUnmetExpectation = true;
            meaning.add(result.explanation().isEmpty() ? result.observation() : result.explanation());
        }
    }
}
