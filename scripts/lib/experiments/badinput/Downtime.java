package scripts.lib.experiments.badinput;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewPartitions;
import scripts.lib.checks.output.InputRecords;
import scripts.lib.experiments.app.AppInstance;
import scripts.lib.experiments.app.AppSession;
import scripts.lib.experiments.app.InputPacing;
import scripts.lib.faults.model.FaultTask;

/** Changes the input while the application is stopped. */
final class Downtime {
    private static final Duration BACKLOG_TIME = Duration.ofSeconds(10);
    private static final Duration NEW_PARTITIONS_TIME = Duration.ofSeconds(1);
    private static final int ADDED_PARTITIONS = 2;
    private static final int INSPECTED_KEYS = 1_000;

    private Downtime() {}

    static void buildBacklog(AppSession session, InputPacing pacing) throws Exception {
        whileStopped(session, () -> pacing.feedBurst(BACKLOG_TIME));
    }

    /** A running consumer would notice the partitions only after minutes, when it refreshes its metadata. */
    static void addPartitions(AppSession session, InputPacing pacing) throws Exception {
        whileStopped(session, () -> {
            int count = session.inputTopics.partitionCount() + ADDED_PARTITIONS;
            session.admin
                    .createPartitions(session.setup.plan().topicNames().stream()
                            .collect(Collectors.toMap(topic -> topic, topic -> NewPartitions.increaseTo(count))))
                    .all()
                    .get();
            session.inputTopics.spreadOver(count);
            pacing.feedBurst(NEW_PARTITIONS_TIME);
        });
    }

    static Optional<String> whyPartitionsAreFixed(AppSession session) {
        if (!session.traffic.hasJoinedGroup() && !session.traffic.usesShareGroup()) {
            return Optional.of("the application chooses its partitions itself");
        }
        if (session.traffic.writtenTopics().stream().anyMatch(topic -> topic.matches(".*-(changelog|repartition)"))) {
            return Optional.of("Kafka Streams can't change the partitions of its state");
        }

        if (!session.setup.plan().preloads().isEmpty()) {
            return Optional.of("the preloaded topics would no longer have the same partitions as the input");
        }
        if (!session.output.tracksIds()) {
            return Optional.of("a run without faults wouldn't have the same partitions");
        }

        int limit = session.setup.input().limit();
        List<ByteBuffer> keys = IntStream.range(0, limit == InputRecords.UNLIMITED ? INSPECTED_KEYS : limit)
                .filter(index -> !session.setup.input().isAltered(index))
                .mapToObj(index -> session.setup.input().get(index).key())
                .filter(Objects::nonNull)
                .map(ByteBuffer::wrap)
                .toList();
        return session.setup.header().keys().isPresent() || Set.copyOf(keys).size() < keys.size()
                ? Optional.of("new partitions would move the input's repeated keys")
                : Optional.empty();
    }

    private static void whileStopped(AppSession session, FaultTask change) throws Exception {
        for (AppInstance instance : session.wantedInstances()) {
            instance.stop();
            instance.shortenTimeouts(true);
        }

        change.run();
        for (AppInstance instance : session.wantedInstances()) {
            instance.start();
        }
    }
}
