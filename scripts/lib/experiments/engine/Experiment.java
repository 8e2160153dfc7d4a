package scripts.lib.experiments.engine;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import scripts.lib.core.cli.Cli;
import scripts.lib.experiments.scenario.LabScenario;

/** What the {@link Engine} runs: workloads, a scenario and checks. */
public interface Experiment {
    interface Check {
        void run() throws Exception;
    }

    /** Returns the workloads in the order in which they start. */
    List<Workload> workloads();

    /** Is called once the workloads run, so a generated scenario can depend on the state of the cluster. */
    LabScenario scenario() throws Exception;

    /** Is called once the workloads have stopped. */
    List<Check> checks();

    /** Returns true if a check has proved an anomaly. That outweighs the errors of other checks. */
    default boolean hasFailed() {
        return false;
    }

    /** Returns false if a failed step should end the run at once, without a recovery and without the checks. */
    default boolean checksAfterFailedStep() {
        return true;
    }

    /** Returns the duration of a "wait" step that doesn't state one. */
    default Duration defaultWait() {
        return Duration.ZERO;
    }

    /** Returns an existing topic that a "probe" step may write to. */
    default String probedTopic() {
        throw new Cli.Exit(Cli.USAGE, "This command doesn't support the 'probe' step.");
    }

    /** Returns how long to wait for the clients during a fault, if they may be unable to recover before it ends. */
    default Optional<Duration> limitOfClientWaits() {
        return Optional.empty();
    }

    default void beforeScenario() throws Exception {}

    default void play(ScenarioRun run) throws Exception {
        run.carryOut();
        run.restore();
    }

    default void onScenarioEnd(List<ScenarioExpectations.Result> expectations, Optional<ScenarioFailure> failure) {}
}
