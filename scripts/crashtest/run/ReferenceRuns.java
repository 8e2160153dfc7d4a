package scripts.crashtest.run;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import scripts.crashtest.app.live.AppDirectories;
import scripts.crashtest.app.live.AppSession;
import scripts.crashtest.app.live.AppSetup;
import scripts.crashtest.app.live.LiveApp;
import scripts.crashtest.checks.ReferenceCheck;
import scripts.crashtest.checks.RequestCheck;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.History;
import scripts.crashtest.history.HistoryFile;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.cluster.runtime.PrivateCluster;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Session;
import scripts.lib.core.os.RunLock;
import scripts.lib.experiments.engine.LabFolder;

/**
 * Runs the application again without faults, each time on a new cluster, and stores a history of each run.
 *
 * @param clusters reserves a cluster that hasn't been started yet
 */
record ReferenceRuns(
        CrashWorkload original,
        AppSetup setup,
        LabFolder folder,
        Cli.Common common,
        Callable<PrivateCluster> clusters) {

    /** Makes as many runs as the check needs. */
    void run() throws Exception {
        AppSession previous = original.session();
        for (int number = 1; ; number++) {
            History history = original.loop().app.history();
            if (!ReferenceCheck.needsReference(history)) {
                return;
            }
            previous = run(number, history, previous);
        }
    }

    private AppSession run(int number, History recorded, AppSession previous) throws Exception {
        common.say("Reference run %d without faults ...", number);
        Path directory = Files.createDirectories(HistoryFile.referenceDirectory(folder.file(""), number));

        PrivateCluster cluster = clusters.call();
        try (RunLock lock = cluster.reserve();
                AutoCloseable nodes = cluster::discard;
                HistoryFile history = new HistoryFile(directory, Families.CODEC, common.secrets)) {
            history.accept(recorded.header);
            cluster.up(line -> {});
            Session connection = cluster.session.forStep("crash-test", ExperimentCluster.quiet(), event -> {});

            var directories = new AppDirectories(directory, cluster.dataDir().orElseThrow());
            AppSession session = new AppSession(setup, connection, directories, history);
            LiveApp app = new LiveApp(session);
            try (AutoCloseable application = session::close) {
                session.expectResetSince(previous);
                session.withholdRequests(RequestCheck.withoutEffect(recorded));
                new Replay(app, recorded).run(original.loop());
            } catch (Cli.Exit e) {
                history.accept(new Entry.End(
                        Entry.Ending.ABORTED,
                        app.feeder().count(),
                        Optional.of(e.getMessage()),
                        session.describeLog()));
            }
            history.flush();
            return session;
        }
    }
}
