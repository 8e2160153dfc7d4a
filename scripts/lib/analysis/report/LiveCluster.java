package scripts.lib.analysis.report;

import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import scripts.lib.cluster.health.TopicDetails;
import scripts.lib.core.connection.Clients;
import scripts.lib.core.connection.ConnectedAdmin;
import scripts.lib.core.connection.RoundTrip;
import scripts.lib.core.kafka.QuorumSample;
import scripts.lib.steps.killnode.Target;
import scripts.lib.steps.watchisr.Snapshot;

/** Combines updates from several threads into the cluster's current state, and publishes it to a run's dashboard. */
public final class LiveCluster {
    private static final int TOPIC_TIMEOUT_MS = 5_000;
    private static final long TOPIC_POLL_INTERVAL_MS = 2_000;
    private static final long REPUBLISH_INTERVAL_NANOS = 1_000_000_000L;

    /** If no snapshot follows for this long, the watch has failed or hangs. A large cluster gets more time. */
    private static final Duration MAX_SNAPSHOT_AGE = Duration.ofSeconds(10);

    private final ReportRun run;
    private final ClusterView view = new ClusterView();
    private Map<String, Object> publishedState = Map.of();
    private long publishedNanos;
    private volatile Snapshot latest;

    /** Fetches one kind of update. */
    public interface Poll {
        void run() throws Exception;
    }

    public LiveCluster(ReportRun run) {
        this.run = run;
    }

    /**
     * Repeats a poll until the thread is interrupted. A poll can fail before the cluster starts, without a quorum, or
     * while a node changes state. The dashboard shows the age of its data until a later poll succeeds.
     *
     * @param onProblem receives the message of a failure, unless the previous failure had the same message
     */
    public static void repeat(Duration pause, Poll poll, Consumer<String> onProblem) {
        String lastProblem = "";
        for (long pauseMs = 0; ; pauseMs = pause.toMillis()) {
            try {
                Thread.sleep(pauseMs);
                poll.run();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            } catch (Exception e) {
                String problem = String.valueOf(e.getMessage());
                if (!problem.equals(lastProblem)) {
                    onProblem.accept(problem);
                }
                lastProblem = problem;
            }
        }
    }

    /** Publishes a snapshot from {@code watch-isr}. An unchanged state is republished at most once a second. */
    public synchronized void publish(Snapshot snapshot) {
        latest = snapshot;
        Map<String, Object> state = view.forPage(snapshot);
        if (state.equals(publishedState) && System.nanoTime() - publishedNanos < REPUBLISH_INTERVAL_NANOS) {
            return;
        }
        publishedState = state;
        publishedNanos = System.nanoTime();

        Map<String, Object> timestampedState = new LinkedHashMap<>(state);
        timestampedState.put("asOf", snapshot.ts());
        Duration lifetime = MAX_SNAPSHOT_AGE.plus(snapshot.watched().pause());
        run.cluster(timestampedState, Instant.parse(snapshot.ts()).plus(lifetime));
    }

    /** Removes the cluster from the dashboard, because its last known state would soon be out of date. */
    public synchronized void clear() {
        run.cluster(null);
    }

    /** Adds an event to the run for each partition whose leader has changed, and hides the deleted topics. */
    public void recordLeaderChanges(Snapshot snapshot) {
        Set<String> deleted = view.takeDeletedTopics(snapshot);
        if (!deleted.isEmpty()) {
            run.hideTopics(deleted);
        }
        view.leaderChanges(snapshot).forEach(run);
    }

    /** Updates the list of processes or containers that run the nodes. */
    public void updateNodes(String runtime, List<Target> nodes) {
        view.nodes(runtime, nodes);
    }

    /**
     * Polls the topics' offsets and sizes. It returns when a node changes its state, so that the caller
     * starts over with a client that doesn't wait for a former leader.
     */
    public void watchTopics(Clients clients) throws InterruptedException {
        Snapshot first = latest;
        if (first == null) {
            return;
        }

        // Like the pause, the timeout grows by a millisecond for each partition.
        int timeoutMs = RoundTrip.measure(clients)
                .forHandshakeMs(TOPIC_TIMEOUT_MS + first.total().partitions());
        try (ConnectedAdmin client = ConnectedAdmin.open(clients.withTimeout(Duration.ofMillis(timeoutMs)))) {
            for (Snapshot seen = first; hasSameNodes(seen, first); seen = latest) {
                var leaders = ClusterOverview.respondingLeaders(seen);
                view.topicDetails(TopicDetails.fetch(client.admin(), leaders));

                // The requests cost a large cluster more, so the pause grows by a millisecond for each partition.
                Thread.sleep(TOPIC_POLL_INTERVAL_MS + leaders.size());
            }
        } catch (RuntimeException e) {
            view.topicDetails(TopicDetails.UNKNOWN);
            throw e;
        }
    }

    private static boolean hasSameNodes(Snapshot one, Snapshot other) {
        return one.nodes().equals(other.nodes()) && one.brokers().equals(other.brokers());
    }

    public void updateVoters(QuorumSample quorum) {
        view.voters(quorum);
    }
}
