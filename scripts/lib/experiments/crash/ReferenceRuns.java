package scripts.lib.experiments.crash;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import scripts.lib.checks.output.Differences;
import scripts.lib.checks.output.OutputTally;
import scripts.lib.checks.output.RecordTally;
import scripts.lib.checks.output.ReferenceTally;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.cluster.runtime.PrivateCluster;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.os.RunLock;
import scripts.lib.experiments.app.AppDrain;
import scripts.lib.experiments.app.AppSession;
import scripts.lib.experiments.app.AppWaits;
import scripts.lib.experiments.engine.LabFolder;

/** Runs the application again without faults, each time on a new cluster, and compares the outputs. */
final class ReferenceRuns {
    /** Reserves a cluster that hasn't been started yet. */
    interface Clusters {
        PrivateCluster reserve() throws Exception;
    }

    private final CrashWorkload original;
    private final LabFolder folder;
    private final Cli.Common common;
    private final Clusters clusters;

    /** The end of the application's output, if a reference run has failed. */
    List<String> failureLog = List.of();

    ReferenceRuns(CrashWorkload original, LabFolder folder, Cli.Common common, Clusters clusters) {
        this.original = original;
        this.folder = folder;
        this.common = common;
        this.clusters = clusters;
    }

    /**
     * If the first reference run has the same output, a second one can't change the result. Otherwise, the second one
     * shows whether the output is deterministic, and repeats the periods so that each difference can be attributed.
     */
    <T extends ReferenceTally<T>> Differences compare(T actual) throws Exception {
        List<Integer> ends = original.periodEnds;
        T first = run(1, actual.newTally(), ends.subList(ends.size() - 1, ends.size()));
        if (first.size() == 0) {
            throw new Cli.Exit(
                    Cli.INCOMPLETE,
                    "The application produced no output even without faults. Check --output and the input records.");
        }
        Differences differences = actual.compareWith(first);
        if (differences.isEmpty()) {
            return differences;
        }

        T second = run(2, actual.newTally(), ends);
        if (!second.compareWith(first).isEmpty()) {
            String advice = actual instanceof RecordTally
                    ? "For an aggregation, use --compare final-values. If the output contains times or random values,"
                            + " use --compare ids."
                    : "The final values must depend only on the input.";
            throw new Cli.Exit(
                    Cli.INCOMPLETE,
                    "Two runs without faults produced different output, so there is nothing to compare with. "
                            + advice);
        }
        return actual.compareWith(second);
    }

    @SuppressWarnings("try") // The resources are only closed.
    private <T extends OutputTally> T run(int number, T tally, List<Integer> periodEnds) throws Exception {
        common.say("Reference run %d without faults ...", number);
        Path directory = Files.createDirectories(folder.file("reference-" + number));

        PrivateCluster cluster = clusters.reserve();
        try (RunLock lock = cluster.reserve();
                AutoCloseable nodes = cluster::discard) {
            cluster.up(line -> {});
            Cli.Common connection = cluster.connection("crash-test", ExperimentCluster.quiet(), event -> {});
            connection.timeout = common.timeout;

            AppSession session = new AppSession(
                    original.session.setup,
                    connection,
                    new AppSession.Directories(directory, cluster.dataDir().orElseThrow()),
                    tally);
            try (AutoCloseable application = session::close) {
                replay(session, tally, periodEnds);
            } catch (Cli.Exit e) {
                failureLog = session.describeLog();
                throw new Cli.Exit(e.code, "A run without faults didn't finish. " + e.getMessage());
            }
        }
        return tally;
    }

    private void replay(AppSession session, OutputTally tally, List<Integer> periodEnds) throws Exception {
        AppWaits waits = new AppWaits(session);
        AppDrain drain = new AppDrain(session, waits);
        waits.startApplication();

        for (int period = 0; period < periodEnds.size(); period++) {
            session.feeder.replayUpTo(periodEnds.get(period), original.session.feeder);
            drain.drain();
            tally.endPeriod(period);
        }

        drain.finish();
        tally.endPeriod(periodEnds.size() - 1);
    }
}
