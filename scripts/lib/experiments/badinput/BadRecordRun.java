package scripts.lib.experiments.badinput;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.ExecutionException;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import scripts.lib.checks.history.Entry;
import scripts.lib.checks.history.InputTable;
import scripts.lib.experiments.app.AppInstance;
import scripts.lib.experiments.app.AppSession;
import scripts.lib.experiments.drain.InputProgress;
import scripts.lib.experiments.drain.Stalled;
import scripts.lib.faults.model.AppChange;

/** Feeds one bad record among valid ones. If the application stops at it, this moves the application past it. */
final class BadRecordRun {
    /** This many valid records arrive together with the bad one on each side, so that they share its batch. */
    private static final int NEIGHBORS = 12;

    private static final int EXITS_OF_A_STOP = 3;
    private static final Duration MAX_COMMIT_WAIT = Duration.ofSeconds(10);

    private final AppSession session;
    private final InputProgress progress;
    private final InputTable inputs;

    BadRecordRun(AppSession session) {
        this.session = session;
        progress = session.progress;
        inputs = progress.inputs;
    }

    void feed(BadRecordKind kind) throws Exception {
        // With --max-stall, a stop is a failure like any other.
        session.excuses.mayStop = session.setup.maxStall().isEmpty();
        try {
            int exitsBefore = session.exits();
            session.feeder.feedBurst(NEIGHBORS);
            OptionalInt fed = session.feeder.feedAltered(index -> kind.alter(session.setup.input(), index));
            session.feeder.feedBurst(NEIGHBORS);
            if (fed.isEmpty()) {
                session.history.accept(new Entry.Missed("the input file had too few records"));
                return;
            }

            int bad = fed.getAsInt();
            session.history.accept(
                    new Entry.BadRecord(bad, Optional.of(bad - 1).filter(index -> kind == BadRecordKind.REPEATED)));
            if (session.excuses.mayStop && !progress.hasRequests && hasStopped(bad, exitsBefore)) {
                movePast(bad);
            }
        } finally {
            session.excuses.mayStop = false;
        }
    }

    private boolean hasStopped(int bad, int exitsBefore) throws Exception {
        BooleanSupplier keepsExiting = () -> session.exits() - exitsBefore >= EXITS_OF_A_STOP;
        session.waits.withinWorkingTime(session.timeouts.patience(), () -> {
            session.app.pollOutput();
            return isPast(bad) || keepsExiting.getAsBoolean();
        });

        // An application needn't commit a skipped record until a later one follows it.
        boolean hasSuccessor =
                inPartitionOf(bad, bad + 1, inputs.count()).findAny().isPresent();
        return !isPast(bad) && (hasSuccessor || keepsExiting.getAsBoolean());
    }

    /** Later output proves less than a commit, because an asynchronous application may still fail at the record. */
    private boolean isPast(int bad) {
        boolean commitsSoon = session.traffic.commitsOffsets()
                && session.timeouts.commitDelay().compareTo(MAX_COMMIT_WAIT) < 0;
        return progress.isCommitted(bad)
                || (!commitsSoon && inPartitionOf(bad, bad + 1, inputs.count()).anyMatch(progress::isHandled));
    }

    private IntStream inPartitionOf(int bad, int from, int to) {
        return IntStream.range(from, to).filter(index -> inputs.partition(index).equals(inputs.partition(bad)));
    }

    /** An operator would do the same. The uncommitted records before the bad one can't be kept. */
    private void movePast(int bad) throws Exception {
        if (!session.traffic.commitsOffsets()) {
            throw Stalled.record(session.app, Entry.StallKind.BAD_RECORD, Duration.ZERO);
        }

        for (AppInstance instance : session.wantedInstances()) {
            instance.crash(AppChange.Kind.CRASH);
            instance.expireSessions();
            instance.shortenTimeouts(false);
        }
        Map<String, Long> committed = session.currentInputOffsets();
        if (!inputs.isCommitted(bad, committed)) {
            List<Integer> skipped = inPartitionOf(bad, 0, bad)
                    .filter(index -> !inputs.isCommitted(index, committed))
                    .boxed()
                    .toList();
            if (!session.waits.within(session.timeouts.patience(), () -> tryCommitPast(bad))) {
                throw Stalled.record(session.app, Entry.StallKind.BAD_RECORD, Duration.ZERO);
            }
            session.history.accept(new Entry.Unblocked(bad, skipped));
        }

        for (AppInstance instance : session.wantedInstances()) {
            instance.start();
        }
    }

    /** Kafka refuses this until the sessions of all earlier processes have ended. */
    private boolean tryCommitPast(int bad) throws InterruptedException {
        try {
            for (String group : session.traffic.inputGroups()) {
                var offset = Map.of(inputs.partition(bad), new OffsetAndMetadata(inputs.offset(bad) + 1));
                session.admin.alterConsumerGroupOffsets(group, offset).all().get();
            }
            return true;
        } catch (ExecutionException e) {
            return false;
        }
    }
}
