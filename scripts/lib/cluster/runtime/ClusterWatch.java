package scripts.lib.cluster.runtime;

import java.time.Duration;
import java.time.Instant;
import java.util.*;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.*;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.*;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import scripts.lib.cluster.embedded.NodeSpec;
import scripts.lib.cluster.leaders.LeaderWatch;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Session;
import scripts.lib.core.events.Event;
import scripts.lib.core.kafka.QuorumSample;
import scripts.lib.core.util.Await;
import scripts.lib.steps.watchisr.IsrEvents;
import scripts.lib.steps.watchisr.Snapshot;
import scripts.lib.steps.watchisr.Until;
import scripts.lib.steps.watchisr.WatchSettings;
import scripts.lib.steps.watchisr.Watcher;

/** Watches the cluster beside the whole experiment, and waits for conditions. */
public class ClusterWatch {
    private static final long LOOK_MS = 700;
    private static final Duration ISR_INTERVAL = Duration.ofMillis(100);
    private static final Duration RELAXED_ISR_INTERVAL = Duration.ofMillis(500);

    /** For an experiment whose clients need the CPU time more than its report needs exact times. */
    public enum Pace {
        RELAXED(Duration.ofMillis(300), 10),
        IDLE(Duration.ofSeconds(2), 100);

        private final Duration isrInterval;
        private final int leaderSlowdown;

        Pace(Duration isrInterval, int leaderSlowdown) {
            this.isrInterval = isrInterval;
            this.leaderSlowdown = leaderSlowdown;
        }
    }

    private final ExperimentCluster cluster;
    private final List<String> topics;
    private final Consumer<Snapshot> listener;
    private final List<Future<?>> watches = new ArrayList<>();
    /** When the controller of each epoch was elected, as outages has it. */
    private final Map<Long, Instant> elections = new ConcurrentHashMap<>();

    private final SnapshotHistory history = new SnapshotHistory();

    public volatile Consumer<QuorumSample> quorumListener = quorum -> {};

    private volatile Watcher isrs;
    private volatile LeaderWatch leaders;
    private volatile Snapshot snapshot;
    private volatile long highestEpoch;

    public ClusterWatch(ExperimentCluster cluster, List<String> topics, Consumer<Snapshot> listener) {
        this.cluster = cluster;
        this.topics = topics;
        this.listener = listener;
    }

    /**
     * Watches ISRs every 100 ms, who leads what every 10 ms, which the table of the outages needs, and the nodes.
     *
     * @param broken returns the nodes that the experiment has broken
     * @param ended gets a sentence when another node has ended
     */
    public void start(Supplier<List<Integer>> broken, Consumer<String> ended, ExecutorService background) {
        Session session = cluster.connection("watch-leaders", ExperimentCluster.quiet(), this::ofLeaders);
        leaders = new LeaderWatch(session, session, Set.copyOf(topics), false);
        Session connection = cluster.connection("watch-isr", ExperimentCluster.quiet(), cluster.session.listener());
        isrs = newWatcher(connection);
        Watcher.Listener events = new IsrEvents(connection::emit) {
            @Override
            public void onSnapshot(Snapshot now) {
                super.onSnapshot(now);
                seen(now);
            }

            @Override
            public void onQuorum(QuorumSample quorum) {
                quorumListener.accept(quorum);
            }
        };

        watches.add(background.submit(() -> isrs.watchUntil(() -> false, events)));
        watches.add(background.submit(leaders::watch));
        watches.add(background.submit(() -> watchNodes(broken, ended)));
    }

    /** Leaves more CPU time to a step that injects no fault. */
    public void pollRarely() {
        if (isrs != null) {
            isrs.setInterval(RELAXED_ISR_INTERVAL);
        }
    }

    public void poll(Pace pace) {
        isrs.setInterval(pace.isrInterval);
        leaders.slowDown(pace.leaderSlowdown);
    }

    public void pollClosely() {
        isrs.setInterval(ISR_INTERVAL);
    }

    void ofLeaders(Map<String, Object> fields) {
        Event event = new Event(fields);
        if (event.type().equals("controller") && event.id("controller") >= 0)
            elections.putIfAbsent(event.whole("epoch"), Event.instant(event.at()));
        cluster.session.listener().accept(fields);
    }

    /** Returns how long ago the controller of an epoch was elected; zero if only a snapshot has shown it so far. */
    public Duration sinceElection(long epoch) {
        Instant now = Instant.now();
        return Duration.between(elections.getOrDefault(epoch, now), now);
    }

    /** Takes a node for dead that is down at two looks: one that is being upgraded is back by then. */
    Void watchNodes(Supplier<List<Integer>> broken, Consumer<String> ended) throws Exception {
        Set<String> before = Set.of();
        while (true) {
            Thread.sleep(LOOK_MS);
            Map<String, String> failures = new LinkedHashMap<>(failures());
            // Asked after the look: a fault is noted before it comes.
            broken.get().forEach(id -> failures.remove(NodeSpec.name(id)));
            for (String node : failures.keySet()) {
                if (before.contains(node)) {
                    ended.accept(failures.get(node));
                    return null;
                }
            }
            before = failures.keySet();
        }
    }

    private Map<String, String> failures() throws InterruptedException {
        try {
            return cluster.failures();
        } catch (InterruptedException e) {
            throw e;
        } catch (Exception e) { // as when a folder or a container is just being deleted: the next look shows it
            return Map.of();
        }
    }

    public void stop() {
        watches.forEach(watch -> watch.cancel(true));
    }

    private void seen(Snapshot now) {
        if (now.controller() >= 0) {
            highestEpoch = Math.max(highestEpoch, now.quorum().epoch());
        }
        history.add(now);
        snapshot = now;
        listener.accept(now);
    }

    /** Returns the highest epoch in which an active controller has been seen. */
    public long highestEpoch() {
        // The leader watch sees an election sooner than the next snapshot does.
        return elections.keySet().stream().reduce(highestEpoch, Math::max);
    }

    /** Returns what was seen last; null before anything was. */
    public Snapshot latest() {
        return snapshot;
    }

    /** Waits for a snapshot, taken from now on, that meets a condition. @param condition its text is await.CONDITION */
    public Snapshot await(String condition, Predicate<Snapshot> test) throws Exception {
        snapshot = null;
        if (isrs == null) {
            return pollUntil(test);
        }

        AtomicReference<Snapshot> met = new AtomicReference<>();
        cluster.await(condition, watches.get(0), () -> {
            met.set(snapshot);
            return met.get() != null && test.test(met.get());
        });
        return met.get();
    }

    /** Finds out since when a condition has been true that a snapshot has just met. */
    public SnapshotHistory.Onset findOnset(Snapshot met, long earliestNanos, Predicate<Snapshot> test) {
        return history.findOnset(met, earliestNanos, test);
    }

    /** Lets the poll pass that may already be running. It can show a node that has just been killed as healthy. */
    public void skipRunningPoll(String condition) throws Exception {
        if (isrs != null) {
            await(condition, any -> true);
        }
    }

    /** Without a background watch, the cluster is polled only during a wait, so that no measurement is disturbed. */
    private Snapshot pollUntil(Predicate<Snapshot> condition) throws Exception {
        // After a power cut of all nodes, none of them accepts connections yet.
        Await.within(cluster.patience(), this::isReachable);

        Watcher temporary = newWatcher(cluster.connection("watch-isr", ExperimentCluster.quiet(), event -> {}));
        return temporary.await(condition, cluster.patience(), new Watcher.Listener() {
            @Override
            public void onSnapshot(Snapshot now) {
                snapshot = now;
            }
        });
    }

    private Watcher newWatcher(Session connection) {
        var settings = new WatchSettings(Set.copyOf(topics), false, ISR_INTERVAL, false, true);
        return new Watcher(connection::clients, settings);
    }

    private boolean isReachable() {
        try {
            cluster.session.requireReachable();
            return true;
        } catch (Cli.Exit unreachable) {
            return false;
        }
    }

    public Snapshot awaitInSync() throws Exception {
        return await("in-sync", this::isInSync);
    }

    public boolean isInSync(Snapshot seen) {
        return seen.topics().keySet().containsAll(topics) && Until.IN_SYNC.test(seen);
    }
}
