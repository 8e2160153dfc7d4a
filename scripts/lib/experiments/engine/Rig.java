package scripts.lib.experiments.engine;

import scripts.lib.cluster.runtime.ClusterWatch;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.core.cli.Cli;
import scripts.lib.faults.node.Faults;

/** The cluster of an experiment, with the objects that break it, watch it and record what happens to it. */
public record Rig(
        ExperimentCluster cluster,
        Faults faults,
        ClusterWatch watch,
        LabJournal journal,
        LabAlarm alarm,
        ActiveFaults activeFaults) {
    public Rig(ExperimentCluster cluster, Faults faults, ClusterWatch watch, LabJournal journal, LabAlarm alarm) {
        this(cluster, faults, watch, journal, alarm, new ActiveFaults());
    }

    /** Passes an exception on if Ctrl-C or an alarm caused it, because both must end the run at once. */
    void rethrowIfCancelled(Exception e) throws Exception {
        if (alarm.reason().isPresent()
                || Thread.currentThread().isInterrupted()
                || cluster.session.exit(e).code == Cli.INTERRUPTED) {
            throw e;
        }
    }

    String describe(Exception failure) {
        Cli.Exit exit = cluster.session.exit(failure);
        return exit.code == Cli.FAILED ? Cli.reason(failure) : exit.getMessage();
    }
}
