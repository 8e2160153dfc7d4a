package scripts.lib.experiments.crash;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import scripts.lib.checks.app.ReferenceCheck;
import scripts.lib.checks.app.RequestCheck;
import scripts.lib.checks.history.Entry;
import scripts.lib.checks.history.History;
import scripts.lib.checks.history.HistoryFile;
import scripts.lib.checks.history.InputTable;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.cluster.runtime.PrivateCluster;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.os.RunLock;
import scripts.lib.experiments.app.AppDirectories;
import scripts.lib.experiments.app.AppSession;
import scripts.lib.experiments.app.AppStartup;
import scripts.lib.experiments.drain.AppDrain;
import scripts.lib.experiments.engine.LabFolder;

/** Runs the application again without faults, each time on a new cluster, and stores a history of each run. */
final class ReferenceRuns {
    /** Reserves a cluster that hasn't been started yet. */
    interface Clusters {
        PrivateCluster reserve() throws Exception;
    }

    private static final Duration BAD_RECORD_TIME = Duration.ofSeconds(1);

    private final CrashWorkload original;
    private final LabFolder folder;
    private final Cli.Common common;
    private final Clusters clusters;
    private AppSession previous;

    ReferenceRuns(CrashWorkload original, LabFolder folder, Cli.Common common, Clusters clusters) {
        this.original = original;
        this.folder = folder;
        this.common = common;
        this.clusters = clusters;
        previous = original.session;
    }

    /** Makes as many runs as the check needs. */
    void run() throws Exception {
        for (int number = 1; ; number++) {
            History history = original.session.history.read();
            if (!ReferenceCheck.needsReference(history)) {
                return;
            }

            // Repeating the periods takes a commit for each, and is needed only to tell the faults' effects apart.
            List<Entry.PeriodEnd> ends = history.all(Entry.PeriodEnd.class);
            boolean needsPeriods = number > 1 || ends.get(0).settled();
            run(number, history, needsPeriods ? ends : ends.subList(ends.size() - 1, ends.size()));
        }
    }

    @SuppressWarnings("try") // Some resources are only closed.
    private void run(int number, History recorded, List<Entry.PeriodEnd> periods) throws Exception {
        common.say("Reference run %d without faults ...", number);
        Path directory = Files.createDirectories(HistoryFile.referenceDirectory(folder.file(""), number));

        PrivateCluster cluster = clusters.reserve();
        try (RunLock lock = cluster.reserve();
                AutoCloseable nodes = cluster::discard;
                HistoryFile history = new HistoryFile(directory)) {
            history.accept(recorded.header);
            cluster.up(line -> {});
            Cli.Common connection = cluster.connection("crash-test", ExperimentCluster.quiet(), event -> {});
            connection.timeout = common.timeout;

            var directories = new AppDirectories(directory, cluster.dataDir().orElseThrow());
            AppSession session = new AppSession(original.session.setup, connection, directories, history);
            try (AutoCloseable application = session::close) {
                session.expectResetSince(previous);
                previous = session;
                session.requests.ifPresent(
                        channel -> RequestCheck.withoutEffect(recorded).forEach(channel::withhold));
                replay(session, recorded.inputs, periods);
                history.accept(
                        new Entry.End(Entry.Ending.COMPLETE, session.feeder.count(), Optional.empty(), List.of()));
            } catch (Cli.Exit e) {
                history.accept(new Entry.End(
                        Entry.Ending.ABORTED,
                        session.feeder.count(),
                        Optional.of(e.getMessage()),
                        session.describeLog()));
            }
            history.flush();
        }
    }

    private void replay(AppSession session, InputTable inputs, List<Entry.PeriodEnd> periods) throws Exception {
        AppDrain drain = new AppDrain(session.app);
        new AppStartup(session).start();
        for (Entry.PeriodEnd period : periods) {
            session.startPeriod("No fault");
            for (int index = session.feeder.count(); index < period.inputs(); index++) {
                if (session.setup.input().isAltered(index)) {
                    replayAlone(session, drain, index, inputs);
                }
            }
            session.feeder.replayUpTo(period.inputs(), inputs);
            drain.drain();

            // If no output came late in the run with faults, none will come late without them.
            if (period.settled() && original.drain.hasSeenLateOutput()) {
                drain.settle();
            }
            session.endPeriod(period.settled());
        }

        drain.settle();
        session.finish();
    }

    /** A bad record gets a batch of its own, so that the reference doesn't lose the same valid records around it. */
    private static void replayAlone(AppSession session, AppDrain drain, int bad, InputTable inputs) throws Exception {
        session.feeder.replayUpTo(bad, inputs);
        drain.drain();
        session.feeder.replayUpTo(bad + 1, inputs);
        session.waits.within(
                session.timeouts.commitDelay().plus(BAD_RECORD_TIME), () -> session.progress.isCommitted(bad));
    }
}
