package scripts.lib.analysis.report;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.QuorumInfo;
import scripts.FindController;
import scripts.KillNode;
import scripts.WatchIsr;

/** Shows the cluster as it is now on a run's live page. What it is told by several threads, it puts together. */
public final class LiveCluster {
    private static final Duration VOTERS_TIMEOUT = Duration.ofMillis(1_500);
    private static final long VOTERS_INTERVAL_MS = 500;
    private static final long SHOWN_AGAIN_NANOS = 1_000_000_000L;

    private final ReportRun run;
    private final ClusterView view = new ClusterView();
    private Map<String, Object> shown = Map.of();
    private long shownAt;

    public LiveCluster(ReportRun run) {
        this.run = run;
    }

    /** Shows what watch-isr sees, if it differs from what is shown, or that is old. */
    public synchronized void show(WatchIsr.Snapshot snapshot) {
        Map<String, Object> cluster = view.forPage(snapshot);
        if (cluster.equals(shown) && System.nanoTime() - shownAt < SHOWN_AGAIN_NANOS) {
            return;
        }
        shown = cluster;
        shownAt = System.nanoTime();
        Map<String, Object> timed = new LinkedHashMap<>(cluster);
        timed.put("asOf", snapshot.ts());
        run.cluster(timed);
    }

    /** Shows the cluster no more: what was seen last is not true for long. */
    public synchronized void end() {
        run.cluster(null);
    }

    /** Adds to the run who leads which partition now. */
    public void showLeaders(WatchIsr.Snapshot snapshot) {
        view.leaderChanges(snapshot).forEach(run);
    }

    /** Takes the processes, or the containers, of the nodes. */
    public void nodes(String runtime, List<KillNode.Target> nodes) {
        view.nodes(runtime, nodes);
    }

    /** Watches the voters until there is no quorum. */
    public void watchVoters(Admin admin) throws Exception {
        Optional<QuorumInfo> quorum = FindController.followedQuorum(admin, VOTERS_TIMEOUT);
        while (quorum.isPresent()) {
            view.voters(quorum.get());
            Thread.sleep(VOTERS_INTERVAL_MS);
            quorum = FindController.followedQuorum(admin, VOTERS_TIMEOUT);
        }
    }
}
