package scripts.lib.experiments.app;

import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.core.cli.Cli;

/** Waits for the application to start, to catch up and to drain its input. A wait lasts as long as there is progress. */
public final class AppWaits {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
    private static final Duration SINK_INTERVAL = Duration.ofSeconds(1);
    private static final Duration QUIET_TIME = Duration.ofMillis(300);
    private static final int REQUEST_TIMEOUT_MS = 2_000;

    /** Kafka Connect commits every 60 seconds by default, and Kafka Streams every 30. */
    private static final Duration FIRST_COMMIT_TIMEOUT = Duration.ofSeconds(75);

    /** A consumer that hasn't joined a group may keep its offsets elsewhere, and never commit. */
    private static final Duration FIRST_COMMIT_TIMEOUT_WITHOUT_GROUP = Duration.ofSeconds(10);

    /** Flink's default is an hour, but it ends its own transactions after a restart. */
    private static final Duration MAX_TRANSACTION_WAIT = Duration.ofSeconds(70);

    private static final int COMMIT_DELAYS_OF_PATIENCE = 3;

    /** Progress in other topics alone extends a wait only by this factor, because it may be an endless retry loop. */
    private static final int INTERMEDIATE_PATIENCE_FACTOR = 5;

    private static final Duration MIN_NUDGE_DELAY = Duration.ofSeconds(3);
    private static final int NUDGE_RECORDS = 24;
    private static final int MAX_NUDGES = 2;

    private final AppSession session;
    private final InputFeeder feeder;
    private final InputProgress progress;
    private final AppTraffic traffic;

    /** How long a record waits to be committed without a fault. It is empty until that has been measured. */
    private Optional<Duration> commitDelay = Optional.empty();

    private int drainedCount;
    private long sinkReadAtNanos = System.nanoTime();

    public AppWaits(AppSession session) {
        this.session = session;
        feeder = session.feeder;
        progress = session.progress;
        traffic = session.traffic;
    }

    /** Input that is fed earlier would be skipped by a consumer with auto.offset.reset=latest. */
    public void awaitStartup() throws Exception {
        Duration timeout = session.setup.startupTimeout();
        if (within(
                timeout,
                () -> startingInstance().isEmpty() && traffic.fetchedPartitions.containsAll(feeder.allPartitions()))) {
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

    private Optional<AppInstance> startingInstance() {
        return session.instances().stream().filter(AppInstance::isStarting).findFirst();
    }

    /** Finds out whether and how often the application commits. Call this after the first input has drained. */
    public void measureCommits() throws Exception {
        if (traffic.shareGroups.isEmpty()) {
            Duration timeout = traffic.hasJoinedGroup() ? FIRST_COMMIT_TIMEOUT : FIRST_COMMIT_TIMEOUT_WITHOUT_GROUP;
            within(timeout, () -> progress.committedOffsets().values().stream().anyMatch(offset -> offset > 0));
        }
        commitDelay = Optional.of(traffic.commitsOffsets() ? progress.longestCommitDelay() : Duration.ZERO);
    }

    public Duration commitDelay() {
        return commitDelay.orElse(Duration.ZERO);
    }

    /** Returns how long a healthy application may need to react to new input. */
    public Duration reactionTimeout() {
        return max(
                session.connection.timeout,
                commitDelay
                        .map(delay -> delay.multipliedBy(COMMIT_DELAYS_OF_PATIENCE))
                        .orElse(FIRST_COMMIT_TIMEOUT));
    }

    /** Returns how long the application may go without progress, including the timeouts that it may be waiting for. */
    private Duration patience() {
        Duration patience = reactionTimeout();
        boolean isShortened = session.setup.shortensTimeouts();
        if (!isShortened) {
            patience = patience.plus(traffic.sessionTimeout);
        }
        if (!traffic.transactionOwners.isEmpty()) {
            patience = patience.plus(Collections.min(List.of(traffic.transactionTimeout, MAX_TRANSACTION_WAIT)));
        }
        return startingInstance().isPresent() ? patience.plus(session.setup.startupTimeout()) : patience;
    }

    private static Duration max(Duration first, Duration second) {
        return Collections.max(List.of(first, second));
    }

    /** Waits until every instance works, and the application has committed a record that was fed after this call. */
    public void awaitCaughtUp() throws Exception {
        int end = feeder.count() + (feeder.willFeedMore() ? 1 : 0);
        Callable<Boolean> isCaughtUp = () -> startingInstance().isEmpty()
                && (traffic.commitsOffsets() ? progress.committedPrefix() >= end : hasOutputFrom(end - 1));

        // With a continuous input, one partition may be stuck while the others make progress for ever.
        LongSupplier relevantProgress = () -> progress.handledBefore(end);
        if (!whileProgressing(this::patience, relevantProgress, isCaughtUp)
                && (startingInstance().isPresent() || progress.handledPrefix() < end)) {
            throw notDrained();
        }
    }

    private boolean hasOutputFrom(int firstIndex) throws Exception {
        pollSink();
        return IntStream.range(firstIndex, feeder.count()).anyMatch(session.tally::contains);
    }

    /**
     * Pauses the input, and waits until all of it has been handled and the tally contains its output.
     *
     * @param grace how long to wait for records that are committed but missing, in case they are still in a buffer
     */
    public void drain(Duration grace) throws Exception {
        feeder.pause();
        awaitHandled();
        if (!isAllInOutput()) {
            awaitIntermediateTopics();
        }

        readOutput();
        if (!isAllInOutput()) {
            awaitLateOutput(grace);
        }
        drainedCount = feeder.count();
    }

    /** One pass isn't enough, because a record may move to a topic that the pass has already checked. */
    private void awaitIntermediateTopics() throws Exception {
        for (int pass = 0; pass < 2; pass++) {
            if (!whileProgressing(this::patience, this::areIntermediateTopicsDrained)) {
                throw new Cli.Exit(
                        Cli.INCOMPLETE,
                        "The input never drained. Records remained in a topic that the application both writes and"
                                + " reads.");
            }
        }
    }

    /** An application may skip the last records of a partition, and commit past them only when more arrive. */
    private void awaitHandled() throws Exception {
        Callable<Boolean> isHandled = () -> {
            if (progress.handledPrefix() < feeder.count()) {
                pollSink();
            }
            return progress.handledPrefix() == feeder.count();
        };

        Duration nudgeDelay = max(MIN_NUDGE_DELAY, commitDelay().multipliedBy(2));
        for (int nudge = 0; nudge < MAX_NUDGES && commitDelay.isPresent(); nudge++) {
            if (whileProgressing(() -> nudgeDelay, isHandled)) {
                return;
            }
            feeder.feedUpTo(feeder.count() + NUDGE_RECORDS);
        }
        if (!whileProgressing(this::patience, isHandled)
                && (traffic.commitsOffsets() || !progress.skipOvertakenRecords())) {
            throw notDrained();
        }
    }

    private void awaitLateOutput(Duration grace) throws Exception {
        long deadlineNanos = System.nanoTime() + reactionTimeout().toNanos();
        long size;
        do {
            size = session.tally.size();
            within(max(grace, QUIET_TIME), () -> {
                pollSink();
                return isAllInOutput();
            });
            readOutput();
        } while (session.tally.size() != size && !isAllInOutput() && System.nanoTime() - deadlineNanos < 0);
    }

    /** Checks only the records since the previous drain. */
    private boolean isAllInOutput() {
        return IntStream.range(drainedCount, feeder.count()).allMatch(session.tally::contains);
    }

    /** Brings the tally up to date with the output topics and the sink. */
    public void readOutput() throws Exception {
        Map<TopicPartition, Long> ends = new HashMap<>();
        boolean isRead = within(patience(), () -> {
            if (ends.isEmpty()) {
                highWatermarks(session.outputTopics.partitions()).ifPresent(ends::putAll);
            }
            return ends.size() == session.outputTopics.partitions().size() && session.outputTopics.hasReached(ends);
        });
        if (!isRead) {
            throw new Cli.Exit(
                    Cli.INCOMPLETE,
                    "The output couldn't be read to its end, because a transaction stayed open or a partition was"
                            + " offline.");
        }

        if (session.sink.isPresent()) {
            session.sink.get().read(session.instances());
        }
    }

    private void pollSink() throws IOException, InterruptedException {
        if (session.sink.isPresent() && System.nanoTime() - sinkReadAtNanos > SINK_INTERVAL.toNanos()) {
            session.sink.get().tryRead(session.instances());
            sinkReadAtNanos = System.nanoTime();
        }
    }

    private boolean areIntermediateTopicsDrained() throws InterruptedException {
        Map<TopicPartition, Long> committed = session.intermediateTopics.committedOffsets();
        return highWatermarks(committed.keySet())
                .filter(ends -> !session.intermediateTopics.hasUnreadRecords(committed, ends))
                .isPresent();
    }

    /** The result is empty if a leader doesn't respond. */
    private Optional<Map<TopicPartition, Long>> highWatermarks(Collection<TopicPartition> partitions)
            throws InterruptedException {
        Map<TopicPartition, Long> ends = new HashMap<>();
        try {
            if (!partitions.isEmpty()) {
                var request = partitions.stream()
                        .collect(Collectors.toMap(partition -> partition, partition -> OffsetSpec.latest()));
                session.admin
                        .listOffsets(request, new ListOffsetsOptions().timeoutMs(REQUEST_TIMEOUT_MS))
                        .all()
                        .get()
                        .forEach((partition, end) -> ends.put(partition, end.offset()));
            }
            return Optional.of(ends);
        } catch (ExecutionException e) {
            return Optional.empty();
        }
    }

    private Cli.Exit notDrained() {
        Optional<AppInstance> starting = startingInstance();
        starting.ifPresent(session::suspect);
        String problem = starting.map(
                        instance -> "Instance " + instance.number + " didn't read its input again after its start.")
                .orElse(String.format(
                        Locale.ROOT,
                        "%,d records were neither committed nor found in the output, and the application made no"
                                + " progress for %d s.",
                        progress.backlog(),
                        patience().toSeconds()));
        return new Cli.Exit(Cli.INCOMPLETE, "The input never drained. " + problem);
    }

    /** Returns false if the application makes no progress for the given time. */
    private boolean whileProgressing(Supplier<Duration> patience, Callable<Boolean> condition) throws Exception {
        return whileProgressing(patience, () -> progress.handledBefore(feeder.count()), condition);
    }

    private boolean whileProgressing(
            Supplier<Duration> patience, LongSupplier inputProgress, Callable<Boolean> condition) throws Exception {
        Change input = new Change();
        Change anyTopic = new Change();
        while (!holds(condition)) {
            long limitNanos = patience.get().toNanos();
            long position = inputProgress.getAsLong() + (startingInstance().isPresent() ? 0 : 1);
            long inputIdleNanos = input.nanosSinceChange(position);
            long idleNanos = anyTopic.nanosSinceChange(position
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
