package scripts.lib.crashtest.run;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.cluster.runtime.PrivateCluster;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.os.RunLock;
import scripts.lib.crashtest.app.live.AppDirectories;
import scripts.lib.crashtest.app.live.AppSession;
import scripts.lib.crashtest.app.live.AppSetup;
import scripts.lib.crashtest.app.live.LiveApp;
import scripts.lib.crashtest.checks.ReferenceCheck;
import scripts.lib.crashtest.checks.RequestCheck;
import scripts.lib.crashtest.history.Entry;
import scripts.lib.crashtest.history.History;
import scripts.lib.crashtest.history.HistoryFile;
import scripts.lib.experiments.engine.LabFolder;

/** Runs the application again without faults, each time on a new cluster, and stores a history of each run. */
final class ReferenceRuns {
    /** Reserves a cluster that hasn't been started yet. */
    interface Clusters {
        PrivateCluster reserve() throws Exception;
    }

    private final CrashWorkload original;
    private final AppSetup setup;
    private final LabFolder folder;
    private final Cli.Common common;
    private final Clusters clusters;
    private AppSession previous;

    ReferenceRuns(CrashWorkload original, AppSetup setup, LabFolder folder, Cli.Common common, Clusters clusters) {
        this.original = original;
        this.setup = setup;
        this.folder = folder;
        this.common = common;
        this.clusters = clusters;
        previous = original.session();
    }

    /** Makes as many runs as the check needs. */
    void run() throws Exception {
        for (int number = 1; ; number++) {
            History history = original.loop().app.history();
            if (!ReferenceCheck.needsReference(history)) {
                return;
            }
            run(number, history);
        }
    }

    @SuppressWarnings("try") // Some resources are only closed.
    private void run(int number, History recorded) throws Exception {
        common.say("Reference run %d without faults ...", number);
        Path directory = Files.createDirectories(HistoryFile.referenceDirectory(folder.file(""), number));

        PrivateCluster cluster = clusters.reserve();
        try (RunLock lock = cluster.reserve();
                AutoCloseable nodes = cluster::discard;
                HistoryFile history = new HistoryFile(directory, Families.CODEC)) {
            history.accept(recorded.header);
            cluster.up(line -> {});
            Cli.Common connection = cluster.connection("crash-test", ExperimentCluster.quiet(), event -> {});
            connection.options.timeout = common.options.timeout;

            var directories = new AppDirectories(directory, cluster.dataDir().orElseThrow());
            AppSession session = new AppSession(setup, connection, directories, history);
            LiveApp app = new LiveApp(session);
            try (AutoCloseable application = session::close) {
                session.expectResetSince(previous);
                previous = session;
                session.withholdRequests(RequestCheck.withoutEffect(recorded));
                new Replay(app, recorded).run(original.loop().hasSeenLateOutput());
            } catch (Cli.Exit e) {
                history.accept(new Entry.End(
                        Entry.Ending.ABORTED,
                        app.feeder().count(),
                        Optional.of(e.getMessage()),
                        session.describeLog()));
            }
            history.flush();
        }
    }
}
