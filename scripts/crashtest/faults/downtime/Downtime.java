package scripts.crashtest.faults.downtime;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import scripts.crashtest.app.Instance;
import scripts.crashtest.faults.Stage;
import scripts.crashtest.history.Entry;
import scripts.crashtest.input.InputRecords;
import scripts.lib.faults.model.FaultTask;

/** Changes the shape of the input, and stops the application for that if necessary. */
final class Downtime {
    private static final Duration BACKLOG_TIME = Duration.ofSeconds(10);
    private static final Duration NEW_PARTITIONS_TIME = Duration.ofSeconds(1);
    private static final int ADDED_PARTITIONS = 2;
    private static final int INSPECTED_KEYS = 1_000;
    private static final int TRANSACTIONS = 3;
    private static final int RECORDS_PER_TRANSACTION = 12;

    private Downtime() {}

    static void buildBacklog(Stage stage) throws Exception {
        whileStopped(stage, () -> stage.pacing.feedBurst(BACKLOG_TIME));
    }

    /** A running consumer would notice the partitions only after minutes, when it refreshes its metadata. */
    static void addPartitions(Stage stage) throws Exception {
        whileStopped(stage, () -> {
            stage.topics.addPartitions(ADDED_PARTITIONS);
            stage.pacing.feedBurst(NEW_PARTITIONS_TIME);
        });
    }

    /** Each commit marker takes an offset. Nothing is aborted, because read_uncommitted would deliver those records. */
    static void feedTransactions(Stage stage) throws Exception {
        AtomicInteger fed = new AtomicInteger();
        for (int number = 0; number < TRANSACTIONS; number++) {
            stage.keyedSink.withRoomForBurst(
                    () -> fed.addAndGet(stage.feeder.feedTransaction(RECORDS_PER_TRANSACTION)));
        }
        if (fed.get() == 0) {
            stage.record(new Entry.Missed(stage.keyedSink.explainLackOfInput()));
        }
    }

    static Optional<String> whyPartitionsAreFixed(Stage stage) {
        if (!stage.traffic.hasJoinedGroup() && !stage.traffic.usesShareGroup()) {
            return Optional.of("the application chooses its partitions itself");
        }
        if (stage.traffic.writtenTopics().stream().anyMatch(topic -> topic.matches(".*-(changelog|repartition)"))) {
            return Optional.of("Kafka Streams can't change the partitions of its state");
        }

        if (!stage.plan.input().preloads().isEmpty()) {
            return Optional.of("the preloaded topics would no longer have the same partitions as the input");
        }
        if (!stage.progress.output.tracksIds()) {
            return Optional.of("a run without faults wouldn't have the same partitions");
        }

        int limit = stage.plan.records().limit();
        List<ByteBuffer> keys = IntStream.range(0, limit == InputRecords.UNLIMITED ? INSPECTED_KEYS : limit)
                .filter(index -> !stage.plan.records().isAltered(index))
                .mapToObj(index -> stage.plan.records().get(index).key())
                .filter(Objects::nonNull)
                .map(ByteBuffer::wrap)
                .toList();
        return stage.plan.header().keys().isPresent() || Set.copyOf(keys).size() < keys.size()
                ? Optional.of("new partitions would move the input's repeated keys")
                : Optional.empty();
    }

    private static void whileStopped(Stage stage, FaultTask change) throws Exception {
        stage.keyedSink.withRoomForBurst(() -> {
            for (Instance instance : stage.instances.wanted()) {
                instance.stop();
                instance.shortenTimeouts(true);
            }
            change.run();
        });
        for (Instance instance : stage.instances.wanted()) {
            stage.restartAfterStop(instance);
        }
    }
}
