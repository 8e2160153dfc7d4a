package scripts.lib.experiments.engine;

import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import scripts.lib.faults.node.CommandEvidence;

/** Runs an experiment on a cluster that is up. {@link RecordedRun} adds the cluster's lifecycle and a run directory. */
public final class Engine {
    private final Rig rig;
    private final LabJournal journal;
    private final Experiment experiment;

    public Engine(Rig rig, Experiment experiment) {
        this.rig = rig;
        this.experiment = experiment;
        journal = rig.journal();
    }

    /** Returns the reason why a step of the scenario failed. The checks have run all the same, if they could. */
    public Optional<Exception> run() throws Exception {
        for (Workload workload : experiment.workloads()) {
            workload.start();
        }

        experiment.beforeScenario();
        ScenarioRun run = new ScenarioRun(
                experiment.scenario(),
                rig,
                new ScenarioRun.Context(experiment.workloads(), experiment.defaultWait(), experiment::probedTopic));
        experiment.limitOfClientWaits().ifPresent(run::limitClientWaits);
        Optional<Exception> stepFailure = play(run);
        if (stepFailure.isEmpty()) {
            stopAndCheck();
        } else {
            recoverAndCheck(run);
        }
        return stepFailure;
    }

    private Optional<Exception> play(ScenarioRun run) throws Exception {
        Optional<ScenarioFailure> failure = Optional.empty();
        journal.machine.restartEvaluating();
        try {
            experiment.play(run);
            return Optional.empty();
        } catch (Exception e) {
            rig.rethrowIfCancelled(e);
            if (!experiment.checksAfterFailedStep() && !(e instanceof CommandEvidence.Missing)) {
                throw e;
            }

            int step = journal.unfinishedStep();
            failure = Optional.of(new ScenarioFailure(step, journal.titleOf(step), rig.describe(e)));
            journal.line(rig.describe(e));
            return Optional.of(e);
        } finally {
            experiment.onScenarioEnd(run.expectations(), failure);
            journal.machine.stopEvaluating();
        }
    }

    /** A further failure is only noted, because the failed step remains the reason why the run is incomplete. */
    private void recoverAndCheck(ScenarioRun run) throws Exception {
        try {
            if (run.recover()) {
                stopAndCheck();
            }
        } catch (Exception e) {
            rig.rethrowIfCancelled(e);
            rig.cluster().session.say("%s", rig.describe(e));
        }
    }

    private void stopAndCheck() throws Exception {
        for (Workload workload : experiment.workloads()) {
            workload.stop();
        }
        rig.watch().pollRarely();
        runChecks(rig, experiment.checks(), experiment::hasFailed);
    }

    /** Runs every check, even if one throws. The first error is rethrown, unless a check has proved an anomaly. */
    public static void runChecks(Rig rig, List<Experiment.Check> checks, BooleanSupplier hasFailed) throws Exception {
        Exception firstError = null;
        for (Experiment.Check check : checks) {
            try {
                check.run();
            } catch (Exception e) {
                rig.rethrowIfCancelled(e);
                rig.journal().line(rig.cluster().session.exit(e).getMessage());
                firstError = firstError == null ? e : firstError;
            }
        }

        if (firstError != null && !hasFailed.getAsBoolean()) {
            throw firstError;
        }
    }
}
