package scripts.lib.experiments.app;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.core.cli.Cli;

/** Waits for the application. How long a wait may last depends on how often it commits, and on its progress. */
public final class AppWaits {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    /** Kafka Connect commits every 60 seconds by default, and Kafka Streams every 30. */
    private static final Duration FIRST_COMMIT_TIMEOUT = Duration.ofSeconds(75);

    /** A consumer that hasn't joined a group may keep its offsets elsewhere, and never commit. */
    private static final Duration FIRST_COMMIT_TIMEOUT_WITHOUT_GROUP = Duration.ofSeconds(10);

    /** Flink's default is an hour, but it ends its own transactions after a restart. */
    private static final Duration MAX_TRANSACTION_WAIT = Duration.ofSeconds(70);

    private static final Duration REBALANCE_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration OFFSET_LOOKUP_TIME = Duration.ofSeconds(1);
    private static final int COMMIT_DELAYS_OF_PATIENCE = 3;

    /** Activity outside the input extends a wait only by this factor, because it may be an endless retry loop. */
    private static final int INTERMEDIATE_PATIENCE_FACTOR = 5;

    private final AppSession session;
    private final InputFeeder feeder;
    private final InputProgress progress;
    private final AppTraffic traffic;

    /** How long a record waits to be committed without a fault. It is empty until that has been measured. */
    private Optional<Duration> commitDelay = Optional.empty();

    public AppWaits(AppSession session) {
        this.session = session;
        feeder = session.feeder;
        progress = session.progress;
        traffic = session.traffic;
    }

    /**
     * Starts the application, and waits until it reads its input. A consumer with auto.offset.reset=latest would skip
     * earlier records. The first instance starts alone, because its command may have to build the program.
     */
    public void startApplication() throws Exception {
        session.start();
        awaitStartup(() -> startingInstance().isEmpty());
        for (int instance = 1; instance < session.setup.instances(); instance++) {
            session.addInstance();
        }

        awaitStartup(
                () -> startingInstance().isEmpty() && traffic.fetchedPartitions.containsAll(feeder.allPartitions()));
        awaitFirstRebalance();
    }

    private void awaitStartup(Callable<Boolean> condition) throws Exception {
        Duration timeout = session.setup.startupTimeout();
        if (within(timeout, condition)) {
            return;
        }

        AppInstance instance = startingInstance().orElse(session.instances().get(0));
        session.suspect(instance);
        String problem = instance.explainConnectionProblem();
        if (problem.isEmpty()) {
            Set<String> topics = traffic.fetchedPartitions.stream()
                    .map(TopicPartition::topic)
                    .collect(Collectors.toCollection(TreeSet::new));
            problem = topics.isEmpty()
                    ? "It connected to the proxy, but fetched no records. Check --input."
                    : "It read from " + String.join(", ", topics) + ". Check --input.";
        }
        throw new Cli.Exit(
                Cli.INCOMPLETE,
                "The application didn't read all partitions of " + session.setup.inputTopic() + " within "
                        + timeout.toSeconds() + " s. " + problem + " If it is only slow, increase --startup-timeout.");
    }

    /** The first instance may have fetched every partition before the others joined. An idle instance never fetches. */
    private void awaitFirstRebalance() throws Exception {
        if (session.instances().size() > 1) {
            within(
                    REBALANCE_TIMEOUT,
                    () -> session.instances().stream().allMatch(instance -> instance.traffic.hasFetchedInput));
            watchFor(OFFSET_LOOKUP_TIME);
        }
    }

    Optional<AppInstance> startingInstance() {
        return session.instances().stream().filter(AppInstance::isStarting).findFirst();
    }

    /** Finds out whether and how often the application commits. Call this after the first input has drained. */
    public void measureCommits() throws Exception {
        if (traffic.shareGroups.isEmpty()) {
            boolean usesGroup = traffic.hasJoinedGroup() || !traffic.partitionsByGroup.isEmpty();
            within(usesGroup ? FIRST_COMMIT_TIMEOUT : FIRST_COMMIT_TIMEOUT_WITHOUT_GROUP, traffic::commitsOffsets);
        }

        // With auto.offset.reset=latest, a restart would skip the records of a partition that has no commit yet.
        if (traffic.commitsOffsets()) {
            Set<TopicPartition> fed = IntStream.range(0, feeder.count())
                    .mapToObj(feeder::partition)
                    .collect(Collectors.toSet());
            within(
                    session.connection.timeout,
                    () -> fed.stream().allMatch(partition -> session.offsets.ofInput(partition) > 0));
        }
        commitDelay = Optional.of(traffic.commitsOffsets() ? progress.longestCommitDelay() : Duration.ZERO);
    }

    boolean hasMeasuredCommits() {
        return commitDelay.isPresent();
    }

    /** Returns how long to wait for the request that a fault is aimed at. One measurement may miss a long interval. */
    public Duration triggerTimeout() {
        return max(reactionTimeout(), session.connection.timeout.multipliedBy(COMMIT_DELAYS_OF_PATIENCE));
    }

    public Duration commitDelay() {
        return commitDelay.orElse(Duration.ZERO);
    }

    /** Returns how long a healthy application may need to react to new input. */
    Duration reactionTimeout() {
        return max(
                session.connection.timeout,
                commitDelay
                        .map(delay -> delay.multipliedBy(COMMIT_DELAYS_OF_PATIENCE))
                        .orElse(FIRST_COMMIT_TIMEOUT));
    }

    /** Returns how long the application may go without progress, including the timeouts that it may be waiting for. */
    Duration patience() {
        Duration patience = reactionTimeout();
        if (!session.setup.shortensTimeouts() || traffic.hasLingeringSession) {
            patience = patience.plus(traffic.sessionTimeout);
        }
        if (!traffic.transactionOwners.isEmpty()) {
            patience = patience.plus(Collections.min(List.of(traffic.transactionTimeout, MAX_TRANSACTION_WAIT)));
        }
        return startingInstance().isPresent() ? patience.plus(session.setup.startupTimeout()) : patience;
    }

    static Duration max(Duration first, Duration second) {
        return Collections.max(List.of(first, second));
    }

    /** Returns false if the application makes no progress for the given time. */
    boolean whileProgressing(Supplier<Duration> patience, Callable<Boolean> condition) throws Exception {
        return whileProgressing(patience, () -> progress.handledBefore(feeder.count()), condition);
    }

    boolean whileProgressing(Supplier<Duration> patience, LongSupplier inputProgress, Callable<Boolean> condition)
            throws Exception {
        Change input = new Change();
        Change anyTopic = new Change();
        while (!holds(condition)) {
            long limitNanos = patience.get().toNanos();
            long position = inputProgress.getAsLong() + (startingInstance().isPresent() ? 0 : 1);
            long inputIdleNanos = input.nanosSinceChange(position);
            long idleNanos = anyTopic.nanosSinceChange(position
                    + session.tally.size()
                    + session.intermediateTopics.committedOffsets().values().stream()
                            .mapToLong(Long::longValue)
                            .sum());
            if (idleNanos > limitNanos || inputIdleNanos > INTERMEDIATE_PATIENCE_FACTOR * limitNanos) {
                return false;
            }
            Thread.sleep(POLL_INTERVAL.toMillis());
        }
        return true;
    }

    /** Returns false if the condition doesn't hold in time. Throws if the application fails meanwhile. */
    public boolean within(Duration timeout, Callable<Boolean> condition) throws Exception {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        while (!holds(condition)) {
            if (System.nanoTime() - deadlineNanos > 0) {
                return false;
            }
            Thread.sleep(POLL_INTERVAL.toMillis());
        }
        return true;
    }

    /** Lets the time pass. Throws if the application fails meanwhile. */
    public void watchFor(Duration time) throws Exception {
        within(time, () -> false);
    }

    private boolean holds(Callable<Boolean> condition) throws Exception {
        session.requireHealthy();
        return condition.call();
    }

    private static final class Change {
        private long value = -1;
        private long atNanos;

        long nanosSinceChange(long current) {
            if (current != value) {
                value = current;
                atNanos = System.nanoTime();
            }
            return System.nanoTime() - atNanos;
        }
    }
}
