package scripts.lib.experiments.matrix;

import java.io.Writer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import scripts.lib.cluster.runtime.ClusterWatch;
import scripts.lib.core.cli.Cli;
import scripts.lib.experiments.engine.Engine;
import scripts.lib.experiments.engine.Experiment;
import scripts.lib.experiments.engine.LabAlarm;
import scripts.lib.experiments.engine.LabJournal;
import scripts.lib.experiments.engine.Rig;
import scripts.lib.experiments.engine.Workload;
import scripts.lib.experiments.scenario.LabScenario;
import scripts.lib.experiments.scenario.ScenarioAction;

/**
 * Runs one trial of a matrix on the engine. The matrix stores a line for each trial instead of a run directory, so the
 * journal is discarded.
 *
 * @param <T> the result of the trial's check
 */
final class MatrixExperiment<T> implements Experiment {
    private final List<Workload> workloads;
    private final Callable<List<ScenarioAction>> actions;
    private final Callable<T> check;
    private T result;

    /** @param actions is called once the workloads run */
    MatrixExperiment(List<Workload> workloads, Callable<List<ScenarioAction>> actions, Callable<T> check) {
        this.workloads = workloads;
        this.actions = actions;
        this.check = check;
    }

    /** If a fault lacks evidence, the records are still checked, and the matrix notes the doubt. */
    T run(MatrixCluster matrix, List<String> topics) throws Exception {
        Cli.Common silent = matrix.silentStep();
        LabJournal journal = new LabJournal(silent, LabJournal.messages("en"), Writer.nullWriter(), failure -> {});
        ClusterWatch watch = new ClusterWatch(matrix.cluster, topics, snapshot -> {});
        Optional<Exception> missingEvidence =
                new Engine(new Rig(matrix.cluster, matrix.faults, watch, journal, new LabAlarm()), this).run();
        if (result == null) {
            throw missingEvidence.orElseThrow();
        }

        matrix.doubtAboutFault = missingEvidence.map(Exception::getMessage);
        return result;
    }

    @Override
    public List<Workload> workloads() {
        return workloads;
    }

    @Override
    public LabScenario scenario() throws Exception {
        return LabScenario.of("matrix", actions.call());
    }

    @Override
    public List<Check> checks() {
        return List.of(() -> result = check.call());
    }

    @Override
    public boolean checksAfterFailedStep() {
        return false;
    }
}
