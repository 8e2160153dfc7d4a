package scripts.crashtest.faults.badrecords;

import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import scripts.crashtest.app.InputProgress;
import scripts.crashtest.app.Instance;
import scripts.crashtest.calls.Hook;
import scripts.crashtest.faults.Stage;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.InputTable;

/** Feeds one bad record among valid ones. If the application stops at it, this moves the application past it. */
final class BadRecordRun {
    /** This many valid records arrive together with the bad one on each side, so that they share its batch. */
    private static final int NEIGHBORS = 12;

    private static final int EXITS_OF_A_STOP = 3;
    private static final Duration MAX_COMMIT_WAIT = Duration.ofSeconds(10);

    private final Stage stage;
    private final InputProgress progress;
    private final InputTable inputs;

    private volatile OptionalInt fed = OptionalInt.empty();

    BadRecordRun(Stage stage) {
        this.stage = stage;
        progress = stage.progress;
        inputs = progress.inputs;
    }

    void feed(BadRecordKind kind) throws Exception {
        // A repeated event is valid, so a stop at it is a failure like any other. With --max-stall, every stop is.
        boolean mayStop =
                kind != BadRecordKind.REPEATED && stage.plan.limits().maxStall().isEmpty();
        int exitsBefore = stage.instances.exits();
        try (Hook excuse = stage.excuses.excuseWhile(() -> mayStop && fed.isPresent())) {
            stage.keyedSink.withRoomForBurst(() -> {
                stage.feeder.feedBurst(countRecordsBefore());
                fed = stage.feeder.feedAltered(index -> kind.alter(stage.plan.records(), index));
                stage.feeder.feedBurst(NEIGHBORS);
            });
            if (fed.isEmpty()) {
                stage.record(new Entry.Missed("the input file had too few records"));
                return;
            }

            int bad = fed.getAsInt();
            stage.record(new FedBadRecord(bad, Optional.of(bad - 1).filter(index -> kind == BadRecordKind.REPEATED)));
            if (mayStop && !progress.hasRequests && hasStopped(bad, exitsBefore)) {
                movePast(bad);
            }
        }
    }

    /**
     * A keyed table takes only one record of each key. The bad one then goes where it has the most neighbors on both
     * sides, first in its own partition and then in all.
     */
    private int countRecordsBefore() {
        int first = progress.fed();
        int room = stage.feeder.roomFor(2 * NEIGHBORS + 1);
        if (room > 2 * NEIGHBORS) {
            return NEIGHBORS;
        }

        List<Integer> partitions = IntStream.range(first, first + room)
                .mapToObj(stage.topics::partitionOf)
                .toList();
        Comparator<Integer> byOwnPartition = Comparator.comparing(position -> Math.min(
                Collections.frequency(partitions.subList(0, position), partitions.get(position)),
                Collections.frequency(partitions.subList(position + 1, room), partitions.get(position))));
        return IntStream.range(0, room)
                .boxed()
                .max(byOwnPartition.thenComparing(position -> -Math.abs(position - room / 2)))
                .orElse(0);
    }

    private boolean hasStopped(int bad, int exitsBefore) throws Exception {
        BooleanSupplier keepsExiting = () -> stage.instances.exits() - exitsBefore >= EXITS_OF_A_STOP;
        stage.waits.withinWorkingTime(stage.timeouts.patience(), () -> {
            stage.pollOutput();
            return isPast(bad) || keepsExiting.getAsBoolean();
        });

        // An application needn't commit a skipped record until a later one follows it.
        boolean hasSuccessor =
                inPartitionOf(bad, bad + 1, inputs.count()).findAny().isPresent();
        return !isPast(bad) && (hasSuccessor || keepsExiting.getAsBoolean() || isBlocked());
    }

    /** A keyed table gets no successor while it lacks a record, so only the other partitions can show a stop. */
    private boolean isBlocked() throws Exception {
        long handled = progress.handled();
        return !stage.waits.within(stage.plan.limits().outputDelay(), () -> {
            stage.pollOutput();
            return progress.backlog() == 0 || progress.handled() > handled;
        });
    }

    /** Later output proves less than a commit, because an asynchronous application may still fail at the record. */
    private boolean isPast(int bad) {
        boolean commitsSoon =
                stage.traffic.commitsOffsets() && stage.timeouts.commitDelay().compareTo(MAX_COMMIT_WAIT) < 0;
        return progress.isCommitted(bad)
                || (!commitsSoon && inPartitionOf(bad, bad + 1, inputs.count()).anyMatch(progress::isHandled));
    }

    private IntStream inPartitionOf(int bad, int from, int to) {
        return IntStream.range(from, to).filter(index -> inputs.partition(index).equals(inputs.partition(bad)));
    }

    /** An operator would do the same. The uncommitted records before the bad one can't be kept. */
    private void movePast(int bad) throws Exception {
        if (!stage.traffic.commitsOffsets()) {
            throw stage.giveUp(Entry.StallKind.BAD_RECORD);
        }

        for (Instance instance : stage.instances.wanted()) {
            instance.crash();
            instance.expireSessions();
            instance.shortenTimeouts(false);
        }
        Map<String, Long> committed = stage.topics.currentOffsets();
        if (!inputs.isCommitted(bad, committed)) {
            List<Integer> skipped = inPartitionOf(bad, 0, bad)
                    .filter(index -> !inputs.isCommitted(index, committed))
                    .boxed()
                    .toList();
            if (!stage.waits.within(
                    stage.timeouts.patience(),
                    () -> stage.topics.tryCommit(inputs.partition(bad), inputs.offset(bad) + 1))) {
                throw stage.giveUp(Entry.StallKind.BAD_RECORD);
            }
            stage.record(new UnblockedGroup(bad, skipped));
        }

        for (Instance instance : stage.instances.wanted()) {
            instance.start();
        }
    }
}
