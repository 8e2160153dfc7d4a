package scripts.lib.experiments.lab;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import org.apache.kafka.clients.admin.Admin;
import scripts.KillNode;
import scripts.WatchIsr;
import scripts.lib.analysis.report.LiveCluster;
import scripts.lib.analysis.report.LivePage;
import scripts.lib.analysis.report.ReportRun;
import scripts.lib.cluster.runtime.ExperimentCluster;

/** The live page of a run: its events, and each node as it is now. */
public final class LabDashboard implements Closeable {
    private static final long PAUSE_MS = 500;

    private final LivePage page;
    private final LiveCluster nodes;

    /** Throws an Exit when the port is taken or is not a port. */
    LabDashboard(Path folder, int port) throws IOException {
        ReportRun run = ReportRun.ofFolder(folder);
        nodes = new LiveCluster(run);
        page = new LivePage(List.of(run), port, "--dashboard=PORT");
    }

    public String address() {
        return page.address();
    }

    public void show(WatchIsr.Snapshot snapshot) {
        nodes.show(snapshot);
    }

    /** Watches the nodes' processes and voters, which the snapshots do not have. */
    public void watch(ExperimentCluster cluster, ExecutorService background) {
        background.submit(() -> repeat(() -> {
            KillNode.NodeRuntime runtime = cluster.nodeRuntime();
            nodes.nodes(runtime.name(), runtime.nodes());
            return null;
        }));
        background.submit(() -> repeat(() -> {
            try (Admin admin = cluster.common.admin()) {
                nodes.watchVoters(admin);
            }
            return null;
        }));
    }

    /** Looks again and again: without a quorum, or between two states of a node, the next look may tell more. */
    private static Void repeat(Callable<Void> look) throws InterruptedException {
        while (true) {
            try {
                look.call();
            } catch (InterruptedException e) {
                throw e;
            } catch (Exception e) {
                // the page says of when it is
            }
            Thread.sleep(PAUSE_MS);
        }
    }

    /** Ends it; its readers get the last state. */
    @Override
    public void close() {
        nodes.end();
        page.close();
    }
}
