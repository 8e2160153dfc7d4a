package scripts.lib.experiments.app;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.checks.history.Entry;
import scripts.lib.experiments.drain.InputProgress;
import scripts.lib.experiments.drain.RunningApp;

/** Presents the real application and the real clock to the code that waits for them. */
public final class LiveApp implements RunningApp {
    private static final Duration SINK_INTERVAL = Duration.ofSeconds(1);
    private static final int REQUEST_TIMEOUT_MS = 2_000;

    private final AppSession session;
    private volatile long sinkReadAtNanos = System.nanoTime();

    /** The value of {@link #otherActivity} stops changing after an eviction, until the input advances. */
    private long activity;

    private long handledAtLastActivity;
    private int evictionsAtLastProgress;

    LiveApp(AppSession session) {
        this.session = session;
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public void sleep(Duration time) throws Exception {
        Thread.sleep(time.toMillis());
        session.requireHealthy();
    }

    @Override
    public InputProgress progress() {
        return session.progress;
    }

    @Override
    public boolean willFeedMore() {
        return session.feeder.willFeedMore();
    }

    @Override
    public void stopInput() {
        session.feeder.pause();
    }

    @Override
    public void suspendInput(boolean isSuspended) {
        session.feeder.isSuspended = isSuspended;
    }

    @Override
    public void feedMore(int records) {
        session.feeder.feedUpTo(session.feeder.count() + records);
    }

    @Override
    public boolean commitsOffsets() {
        return session.traffic.commitsOffsets();
    }

    @Override
    public boolean isStarting() {
        return session.isStarting();
    }

    @Override
    public Optional<Duration> usualDelay() {
        return session.timeouts.usualDelay;
    }

    @Override
    public Duration patience() {
        return session.timeouts.patience();
    }

    /** An application that is evicted again and again writes the same records each time, which isn't useful work. */
    @Override
    public long otherActivity() {
        long handled = session.progress.handled();
        if (handled != handledAtLastActivity) {
            handledAtLastActivity = handled;
            evictionsAtLastProgress = session.traffic.evictions.get();
        }

        if (session.traffic.evictions.get() == evictionsAtLastProgress) {
            activity = session.output.size()
                    + session.intermediateTopics.committedOffsets().values().stream()
                            .mapToLong(Long::longValue)
                            .sum();
        }
        return activity;
    }

    @Override
    public boolean areIntermediateTopicsDrained() throws InterruptedException {
        Map<TopicPartition, Long> committed = session.intermediateTopics.committedOffsets();
        return highWatermarks(committed.keySet())
                .filter(ends -> !session.intermediateTopics.hasUnreadRecords(committed, ends))
                .isPresent();
    }

    @Override
    public void pollOutput() throws IOException, InterruptedException {
        if (session.sink.isPresent() && System.nanoTime() - sinkReadAtNanos > SINK_INTERVAL.toNanos()) {
            session.sink.get().tryRead(session.instances());
            sinkReadAtNanos = System.nanoTime();
        }
    }

    @Override
    public void readOutput() throws Exception {
        OutputTopics topics = session.outputTopics;
        topics.refreshPartitions(session.admin);
        Map<TopicPartition, Long> ends = new HashMap<>();
        boolean isRead = session.waits.within(patience(), () -> {
            if (ends.isEmpty()) {
                highWatermarks(topics.partitions()).ifPresent(ends::putAll);
            }
            return ends.size() == topics.partitions().size() && topics.hasReached(ends);
        });
        if (!isRead) {
            throw OutputTopics.unreadable();
        }

        if (session.sink.isPresent()) {
            session.sink.get().read(session.instances());
        }
    }

    /** Stops the application, and reads all of its output again, including whatever it has flushed. */
    public void finish() throws Exception {
        session.stopApplication();
        session.outputTopics.reread(session.admin, patience());
        if (session.sink.isPresent()) {
            session.sink.get().readAfterStop(session.instances());
            boolean isOneSink =
                    session.instances().size() == 1 || !session.sink.get().isPerInstance();
            if (isOneSink && session.setup.header().keys().isPresent()) {
                session.output.recordSinkOrder();
            }
        }
    }

    @Override
    public boolean isKafkaHealthy() throws InterruptedException {
        List<TopicPartition> partitions = new ArrayList<>(session.feeder.allPartitions());
        partitions.addAll(session.outputTopics.partitions());
        return !session.isKafkaImpaired.getAsBoolean()
                && !session.hasEndlessFault.getAsBoolean()
                && highWatermarks(partitions).isPresent();
    }

    /** The result is empty if a leader doesn't respond. */
    private Optional<Map<TopicPartition, Long>> highWatermarks(Collection<TopicPartition> partitions)
            throws InterruptedException {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        try {
            if (!partitions.isEmpty()) {
                var request = partitions.stream()
                        .collect(Collectors.toMap(partition -> partition, partition -> OffsetSpec.latest()));
                session.admin
                        .listOffsets(request, new ListOffsetsOptions().timeoutMs(REQUEST_TIMEOUT_MS))
                        .all()
                        .get()
                        .forEach((partition, end) -> offsets.put(partition, end.offset()));
            }
            return Optional.of(offsets);
        } catch (ExecutionException e) {
            return Optional.empty();
        }
    }

    @Override
    public void record(Entry entry) {
        session.history.accept(entry);
    }
}
