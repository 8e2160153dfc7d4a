package scripts.crashtest.app.live;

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
import scripts.crashtest.app.AppWaits;
import scripts.crashtest.app.CommitHabit;
import scripts.crashtest.app.RunState;
import scripts.crashtest.app.RunningApp;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.Evidence;
import scripts.crashtest.history.History;
import scripts.lib.core.cli.Cli;

/** Presents a session to the code that feeds the application and waits for it. */
public final class LiveApp implements RunningApp {
    private static final Duration SINK_INTERVAL = Duration.ofSeconds(1);
    private static final Duration REREAD_TIMEOUT = Duration.ofSeconds(5);
    private static final int REQUEST_TIMEOUT_MS = 2_000;

    private final AppSession session;
    private volatile long sinkReadAtNanos = System.nanoTime();

    /** The value of {@link #otherActivity} stops changing after an eviction, until the input advances. */
    private long activity;

    private long handledAtLastActivity;
    private int evictionsAtLastProgress;

    public LiveApp(AppSession session) {
        this.session = session;
    }

    @Override
    public RunState state() {
        return session.state;
    }

    @Override
    public void start() throws Exception {
        new AppStartup(session, this).start();
    }

    @Override
    public void requireHealthy() throws Exception {
        session.tasks.requireHealthy();
    }

    /** An application that is evicted again and again writes the same records each time, which isn't useful work. */
    @Override
    public long otherActivity() {
        long handled = progress().handled();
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
        if (progress().commitHabit() == CommitHabit.Kind.LAST_OFFSET) {
            session.intermediateTopics.includeLastRecords(committed);
        }
        return highWatermarks(committed.keySet())
                .filter(ends -> !session.intermediateTopics.hasUnreadRecords(committed, ends))
                .isPresent();
    }

    @Override
    public void pollOutput() throws IOException, InterruptedException {
        if (session.sink.isPresent() && System.nanoTime() - sinkReadAtNanos > SINK_INTERVAL.toNanos()) {
            long startMs = System.currentTimeMillis();
            if (session.sink.get().tryRead(session.instances.all()).isEmpty()) {
                state().stalls.onSinkRead(startMs, System.currentTimeMillis());
            }
            sinkReadAtNanos = System.nanoTime();
        }
    }

    @Override
    public void readOutput() throws Exception {
        OutputTopics topics = session.outputTopics;
        topics.refreshPartitions(session.admin);

        Map<TopicPartition, Long> ends = new HashMap<>();
        boolean isRead = new AppWaits(this).within(state().timeouts.patience(), () -> {
            if (ends.isEmpty()) {
                highWatermarks(topics.partitions()).ifPresent(ends::putAll);
            }
            return ends.size() == topics.partitions().size() && topics.hasReached(ends);
        });
        if (!isRead) {
            throw OutputTopics.unreadable();
        }

        if (session.sink.isPresent()) {
            session.sink.get().read(session.instances.all());
        }
    }

    @Override
    public boolean hasAllLeaders() throws InterruptedException {
        List<TopicPartition> partitions = new ArrayList<>(session.inputTopics.allPartitions());
        partitions.addAll(session.outputTopics.partitions());
        return highWatermarks(partitions).isPresent();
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
    public void finish() throws Exception {
        List<AppInstance> instances = session.instances.all();
        for (AppInstance instance : instances) {
            instance.retire();
        }

        session.outputTopics.reread(session.admin, state().timeouts.patience());
        if (session.sink.isPresent()) {
            session.sink.get().readAfterStop(instances);
            boolean isOneSink = instances.size() == 1 || !session.sink.get().isPerInstance();
            if (isOneSink && session.setup.header().keys().isPresent()) {
                session.output.recordSinkOrder();
            }
        }
    }

    @Override
    public void tryReread() throws InterruptedException {
        try {
            session.outputTopics.reread(session.admin, REREAD_TIMEOUT);
        } catch (Cli.Exit unreadable) {
            // The checks fall back on the records that were seen during the run.
        }
    }

    @Override
    public void record(Entry entry) {
        if (entry instanceof Entry.PeriodStart || entry instanceof Evidence.Focus) {
            session.excerpts.mark(progress().fed());
        }
        session.history.accept(entry);
    }

    @Override
    public History history() {
        return session.history.read();
    }
}
