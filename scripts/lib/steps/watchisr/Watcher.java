package scripts.lib.steps.watchisr;

import java.time.Duration;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.internals.Topic;
import scripts.lib.core.connection.Clients;
import scripts.lib.core.connection.ConnectedAdmin;
import scripts.lib.core.connection.Contact;
import scripts.lib.core.connection.Endpoint;
import scripts.lib.core.kafka.ClusterNodes;
import scripts.lib.core.kafka.QuorumSample;

/** Takes snapshots at an interval, and reports the changes. Use it for one watch or one wait at a time. */
public final class Watcher {
    /** A complete snapshot takes a few polls, so a single one is taken at a short interval. */
    private static final Duration SNAPSHOT_INTERVAL = Duration.ofMillis(20);

    /** The first snapshot and a confirmation don't wait for a long interval. */
    private static final Duration PROMPT_INTERVAL = Duration.ofMillis(100);

    private static final int RECONNECT_INTERVAL_MS = 250;

    /** With a longer interval, a wait could miss a state that passes. */
    private static final Duration MAX_WAIT_INTERVAL = Duration.ofSeconds(1);

    /** By this time, a node without a response counts as silent. */
    private static final Duration MAX_RESPONSE_WAIT = Duration.ofSeconds(3);

    /** A condition that holds at the deadline gets at least this long for its confirmation. */
    private static final Duration MIN_CONFIRMATION_GRACE = Duration.ofSeconds(5);

    private final Supplier<Clients> connection;
    private final WatchSettings settings;
    private volatile Duration interval;
    Supplier<String> clusterId = () -> null;

    private Snapshot reported = Snapshot.EMPTY;
    private Snapshot reportedBefore = Snapshot.EMPTY;
    private boolean isSingleLook;
    private boolean isEndless;
    private boolean isInDoubt;
    private Duration confirmationGrace;

    private enum Next {
        POLL_LATER,
        CONFIRM,
        STOP
    }

    /** The connection is requested again until the cluster has responded. */
    public Watcher(Supplier<Clients> connection, WatchSettings settings) {
        this.connection = connection;
        this.settings = settings;
        interval = settings.interval();
    }

    /** Another thread may call this during a watch. */
    public void setInterval(Duration interval) {
        this.interval = interval;
    }

    /** If a broker is catching up, this also waits for the first estimate. */
    public Snapshot snapshot() throws InterruptedException {
        interval = SNAPSHOT_INTERVAL;
        isSingleLook = true;
        isEndless = false;
        long deadlineNanos = System.nanoTime() + connection.get().timeout().toNanos();
        return poll(deadlineNanos, new Listener() {}, (now, isComplete) -> {
            if (System.nanoTime() - deadlineNanos > 0) {
                return Next.STOP;
            }

            // A dead broker that isn't fenced yet affects partitions whose ISR is still full.
            boolean hasSkipped = now.watched().gaps().contains(WatchedTopics.Gap.MIN_ISR_SKIPPED);
            if (hasSkipped && now.hasRespondingBroker() && !Collections.disjoint(now.downBrokers(), now.brokers())) {
                return Next.CONFIRM;
            }

            boolean isMeasuring =
                    now.recoveries().stream().anyMatch(each -> each.progress() == Recovery.Progress.MEASURING);
            return isMeasuring ? Next.POLL_LATER : Next.STOP;
        });
    }

    public Snapshot watchUntil(BooleanSupplier isDone, Listener listener) throws InterruptedException {
        isSingleLook = false;
        isEndless = true;
        long deadlineNanos = System.nanoTime() + connection.get().timeout().toNanos();
        return poll(deadlineNanos, listener, (now, isComplete) -> isDone.getAsBoolean() ? Next.STOP : Next.POLL_LATER);
    }

    /**
     * The condition must hold for two responses in a row, because one may come from a broker that lags. The wait
     * fails only after a last look at the deadline.
     */
    public Snapshot await(Predicate<Snapshot> condition, Duration timeout, Listener listener)
            throws InterruptedException {
        isSingleLook = false;
        isEndless = false;
        interval = Collections.min(List.of(interval, MAX_WAIT_INTERVAL));
        long deadlineNanos = System.nanoTime() + timeout.toNanos();

        // Snapshots share their topics until a new response arrives.
        Set<WatchedTopics> confirmations = Collections.newSetFromMap(new IdentityHashMap<>());
        Set<WatchedTopics> seenLate = Collections.newSetFromMap(new IdentityHashMap<>());
        return poll(deadlineNanos, listener, (now, isComplete) -> {
            long lateNanos = System.nanoTime() - deadlineNanos;
            boolean holds =
                    condition instanceof Until until && lateNanos <= 0 ? until.endsWait(now) : condition.test(now);
            if (holds && isComplete) {
                confirmations.add(now.watched());
            } else {
                confirmations.clear();
            }

            // If no broker is left, no second response can arrive.
            if (confirmations.size() >= (now.hasRespondingBroker() ? 2 : 1)) {
                return Next.STOP;
            }

            if (lateNanos > 0) {
                seenLate.add(now.watched());
                boolean isRefuted = !holds && (seenLate.size() > 1 || !now.hasRespondingBroker());
                if (isRefuted || lateNanos > confirmationGrace.toNanos()) {
                    String goal = condition instanceof Until ? "the state " + condition : "the expected state";
                    throw StateText.missed(
                            "The cluster didn't reach " + goal + " within " + timeout.toMillis() + " ms", now);
                }
            }
            return holds || lateNanos > 0 ? Next.CONFIRM : Next.POLL_LATER;
        });
    }

    /** After the deadline, a snapshot is used even if the state of the quorum is unknown. */
    private Snapshot poll(long deadlineNanos, Listener listener, BiFunction<Snapshot, Boolean, Next> decision)
            throws InterruptedException {
        try (Poller poller = connect(deadlineNanos)) {
            clusterId = poller.observer::clusterId;
            poller.topicReader.skipsHealthyTopics = isSingleLook;
            if (isEndless) {
                poller.observer.followNewCluster();
            }

            // A slow handshake must not use up the time for the first snapshot.
            long incompleteNanos =
                    deadlineNanos + TimeUnit.MILLISECONDS.toNanos(2L * poller.observer.contact.extend(0));

            Next next = Next.CONFIRM;
            while (true) {
                long startNanos = System.nanoTime();
                poller.poll(Collections.min(List.of(intervalBefore(next), MAX_RESPONSE_WAIT)));

                boolean isComplete = poller.isComplete();
                if (isComplete || System.nanoTime() - incompleteNanos > 0 && poller.state.hasTriedAllPorts()) {
                    confirmationGrace = MIN_CONFIRMATION_GRACE
                            .plusMillis(2L * poller.topicReader.describeMs)
                            .plusMillis(poller.observer.contact.extend(0));
                    poller.state.activeQuorum().ifPresent(listener::onQuorum);
                    Snapshot now = poller.snapshot();
                    report(now, listener);
                    next = decision.apply(now, isComplete);
                    if (next == Next.STOP) {
                        return now;
                    } else if (next == Next.CONFIRM) {
                        poller.topicReader.skipsHealthyTopics = false;
                        poller.topicReader.isUrgent.set(true);
                    }
                }
                TimeUnit.NANOSECONDS.sleep(startNanos + intervalBefore(next).toNanos() - System.nanoTime());
            }
        }
    }

    /** The cluster that is awaited may not have opened its ports yet. */
    private Poller connect(long deadlineNanos) throws InterruptedException {
        while (true) {
            try {
                return new Poller(connection.get(), settings);
            } catch (Contact.Unreachable e) {
                boolean mayStart = settings.waitsForCluster()
                        && (e.problems.contains(Endpoint.CLOSED) || e.problems.contains(Endpoint.NO_ROUTE));
                if (!mayStart || System.nanoTime() - deadlineNanos > 0) {
                    throw e;
                }
                Thread.sleep(RECONNECT_INTERVAL_MS);
            }
        }
    }

    private Duration intervalBefore(Next next) {
        return next == Next.CONFIRM ? Collections.min(List.of(interval, PROMPT_INTERVAL)) : interval;
    }

    /** A return to the previous state may come from a broker that lags, so the next poll has to confirm it. */
    private void report(Snapshot now, Listener listener) {
        isInDoubt = !isInDoubt && now.hasSameStateAs(reportedBefore);
        if (!isInDoubt && !now.hasSameStateAs(reported)) {
            listener.onChange(reported, now);
            reportedBefore = reported;
            reported = now;
        }
        listener.onSnapshot(now);
    }

    public boolean mayHideTopics() throws InterruptedException {
        Clients clients = connection.get();
        try (ConnectedAdmin client = ConnectedAdmin.open(clients)) {
            int broker = client.contact().node().id();
            var config = ClusterNodes.settings(client.admin(), broker, clients.timeoutMs());
            return !"".equals(config.get("authorizer.class.name"));
        }
    }

    /** Kafka silently omits the topics that an ACL hides, although it lists their log directories. */
    public boolean hidesTopics(Snapshot now) throws InterruptedException {
        try (ConnectedAdmin client = ConnectedAdmin.open(connection.get())) {
            // The client would wait in vain for a broker that lacks its listener.
            var addressed =
                    ClusterNodes.ids(client.admin().describeCluster().nodes().get());
            Set<String> unseen = ClusterNodes.topicsOnDisk(client.admin(), addressed);
            unseen.removeAll(now.topics().keySet());
            unseen.removeIf(topic -> Topic.isInternal(topic) && !settings.includesInternal());
            return ClusterNodes.isAnyHidden(client.admin(), unseen);
        } catch (ExecutionException logDirsUnavailable) {
            return now.topics().isEmpty();
        }
    }

    public interface Listener {
        /** The first snapshot is a change from {@link Snapshot#EMPTY}. */
        default void onChange(Snapshot before, Snapshot now) {}

        default void onSnapshot(Snapshot now) {}

        /** This precedes each snapshot that has an active controller. */
        default void onQuorum(QuorumSample quorum) {}
    }
}
