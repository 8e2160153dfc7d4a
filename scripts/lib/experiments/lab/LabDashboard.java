package scripts.lib.experiments.lab;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import scripts.lib.analysis.report.LiveCluster;
import scripts.lib.analysis.report.LivePage;
import scripts.lib.analysis.report.ReportRun;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.core.kafka.QuorumSample;
import scripts.lib.steps.killnode.NodeRuntime;
import scripts.lib.steps.watchisr.Snapshot;

/** Serves the live dashboard, which shows a run's events and the current state of each node. */
public final class LabDashboard implements Closeable {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    private final ReportRun run;
    private final LivePage page;
    private final LiveCluster liveCluster;
    private final List<Future<?>> polls = new ArrayList<>();

    /** Throws {@code Cli.Exit} if the port is invalid or already in use. */
    LabDashboard(Path runDirectory, int port) throws IOException {
        run = ReportRun.ofFolder(runDirectory);
        liveCluster = new LiveCluster(run);
        page = new LivePage(List.of(run), port, "--dashboard=PORT");
    }

    public String address() {
        return page.address();
    }

    /**
     * Shows the planned number of steps. The lab skips the log if no node survives, and adds a step if the scenario
     * leaves a fault in place.
     */
    public void plan(int steps) {
        run.planSteps(steps);
    }

    public void showVoters(QuorumSample quorum) {
        liveCluster.updateVoters(quorum);
    }

    public void show(Snapshot snapshot) {
        liveCluster.publish(snapshot);
    }

    /** Polls the processes and the topics' sizes in the background, because snapshots lack them. */
    public void watch(ExperimentCluster cluster, ExecutorService background) {
        repeat(background, () -> {
            NodeRuntime runtime = cluster.nodeRuntime();
            liveCluster.updateNodes(runtime.name(), runtime.nodes());
        });
        repeat(background, () -> liveCluster.watchTopics(cluster.session.clients()));
    }

    private void repeat(ExecutorService background, LiveCluster.Poll poll) {
        polls.add(background.submit(() -> LiveCluster.repeat(POLL_INTERVAL, poll, problem -> {})));
    }

    /** Call this before the cluster stops. Otherwise the next poll would warn that no node is running. */
    public void stopWatching() {
        polls.forEach(poll -> poll.cancel(true));
    }

    /** Sends the final state to the connected browsers and stops the server. */
    @Override
    public void close() {
        liveCluster.clear();
        page.close();
    }
}
