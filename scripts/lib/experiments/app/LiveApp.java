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
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.checks.history.Entry;
import scripts.lib.checks.history.HistoryFile;
import scripts.lib.checks.output.OutputRecorder;
import scripts.lib.experiments.drain.AppWaits;
import scripts.lib.experiments.drain.InputProgress;
import scripts.lib.experiments.drain.RunningApp;
import scripts.lib.experiments.feed.InputFeeder;
import scripts.lib.experiments.feed.TopicChannel;

/** Presents the real application and the real clock to the code that waits for them. */
public final class LiveApp implements RunningApp {
    /** @param instances a live view, to which instances may still be added */
    record Parts(
            List<AppInstance> instances,
            AppTraffic traffic,
            AppTimeouts timeouts,
            StallExcuses excuses,
            BackgroundTasks tasks,
            InputFeeder feeder,
            TopicChannel inputTopics,
            InputProgress progress,
            OutputRecorder output,
            OutputTopics outputTopics,
            IntermediateTopics intermediateTopics,
            Optional<SinkCommand> sink,
            Admin admin,
            HistoryFile history) {}

    private static final Duration SINK_INTERVAL = Duration.ofSeconds(1);
    private static final int REQUEST_TIMEOUT_MS = 2_000;

    private final Parts parts;
    private volatile long sinkReadAtNanos = System.nanoTime();

    /** The value of {@link #otherActivity} stops changing after an eviction, until the input advances. */
    private long activity;

    private long handledAtLastActivity;
    private int evictionsAtLastProgress;

    LiveApp(Parts parts) {
        this.parts = parts;
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public void sleep(Duration time) throws Exception {
        Thread.sleep(time.toMillis());
        parts.tasks.requireHealthy();
    }

    @Override
    public InputProgress progress() {
        return parts.progress;
    }

    @Override
    public boolean willFeedMore() {
        return parts.feeder.willFeedMore();
    }

    @Override
    public void stopInput() {
        parts.feeder.pause();
    }

    @Override
    public void suspendInput(boolean isSuspended) {
        parts.feeder.isSuspended = isSuspended;
    }

    @Override
    public void feedMore(int records) {
        parts.feeder.feedUpTo(parts.feeder.count() + records);
    }

    @Override
    public boolean commitsOffsets() {
        return parts.traffic.commitsOffsets();
    }

    @Override
    public boolean isStarting() {
        return parts.instances.stream().anyMatch(AppInstance::isStarting);
    }

    @Override
    public Optional<Duration> usualDelay() {
        return parts.timeouts.usualDelay;
    }

    @Override
    public Duration patience() {
        return parts.timeouts.patience();
    }

    @Override
    public Duration outputDelay() {
        return parts.timeouts.outputDelay();
    }

    /** An application that is evicted again and again writes the same records each time, which isn't useful work. */
    @Override
    public long otherActivity() {
        long handled = parts.progress.handled();
        if (handled != handledAtLastActivity) {
            handledAtLastActivity = handled;
            evictionsAtLastProgress = parts.traffic.evictions.get();
        }

        if (parts.traffic.evictions.get() == evictionsAtLastProgress) {
            activity = parts.output.size()
                    + parts.intermediateTopics.committedOffsets().values().stream()
                            .mapToLong(Long::longValue)
                            .sum();
        }
        return activity;
    }

    @Override
    public boolean areIntermediateTopicsDrained() throws InterruptedException {
        Map<TopicPartition, Long> committed = parts.intermediateTopics.committedOffsets();
        return highWatermarks(committed.keySet())
                .filter(ends -> !parts.intermediateTopics.hasUnreadRecords(committed, ends))
                .isPresent();
    }

    @Override
    public void pollOutput() throws IOException, InterruptedException {
        if (parts.sink.isPresent() && System.nanoTime() - sinkReadAtNanos > SINK_INTERVAL.toNanos()) {
            parts.sink.get().tryRead(parts.instances);
            sinkReadAtNanos = System.nanoTime();
        }
    }

    @Override
    public void readOutput() throws Exception {
        OutputTopics topics = parts.outputTopics;
        topics.refreshPartitions(parts.admin);
        Map<TopicPartition, Long> ends = new HashMap<>();
        boolean isRead = new AppWaits(this).within(patience(), () -> {
            if (ends.isEmpty()) {
                highWatermarks(topics.partitions()).ifPresent(ends::putAll);
            }
            return ends.size() == topics.partitions().size() && topics.hasReached(ends);
        });
        if (!isRead) {
            throw OutputTopics.unreadable();
        }

        if (parts.sink.isPresent()) {
            parts.sink.get().read(parts.instances);
        }
    }

    @Override
    public boolean isKafkaHealthy() throws InterruptedException {
        List<TopicPartition> partitions = new ArrayList<>(parts.inputTopics.allPartitions());
        partitions.addAll(parts.outputTopics.partitions());
        return !parts.excuses.isFaultToBlame() && highWatermarks(partitions).isPresent();
    }

    /** The result is empty if a leader doesn't respond. */
    private Optional<Map<TopicPartition, Long>> highWatermarks(Collection<TopicPartition> partitions)
            throws InterruptedException {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        try {
            if (!partitions.isEmpty()) {
                var request = partitions.stream()
                        .collect(Collectors.toMap(partition -> partition, partition -> OffsetSpec.latest()));
                parts.admin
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
        parts.history.accept(entry);
    }
}
