package scripts.lib.crashtest.faults.eachcall;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import scripts.lib.crashtest.app.InputProgress;
import scripts.lib.crashtest.app.Instance;
import scripts.lib.crashtest.calls.Call;
import scripts.lib.crashtest.calls.Treatment;
import scripts.lib.crashtest.faults.Stage;

/** The trials in which a call waits in the proxy while other records are handled. */
final class HeldCalls {
    private HeldCalls() {}

    private abstract static class Held extends Trial {
        private final CompletableFuture<Void> release = new CompletableFuture<>();

        Held(Stage stage, SingleRecords records) {
            super(stage, records);
        }

        @Override
        public Treatment onHit(Call call) {
            return new Treatment.Hold(release);
        }

        @Override
        void release() {
            release.complete(null);
        }
    }

    static final class Pause extends Held {
        private static final Duration TAKEOVER_TIMEOUT = Duration.ofSeconds(15);

        private int joinsBefore;
        private int totalJoinsBefore;

        Pause(Stage stage, SingleRecords records) {
            super(stage, records);
        }

        @Override
        Optional<Gap> follow(Hit hit) throws Exception {
            hit.caller().pause();
            totalJoinsBefore = totalJoins();
            joinsBefore = hit.caller().joins();
            try {
                return awaitTakeover(hit) ? Optional.empty() : Optional.of(Gap.NO_TAKEOVER);
            } finally {
                release();
                hit.caller().resume();
            }
        }

        private int totalJoins() {
            return stage.instances().all().stream().mapToInt(Instance::joins).sum();
        }

        /** If the other instance waits for the paused one's lock, that lock is the application's protection. */
        private boolean awaitTakeover(Hit hit) throws Exception {
            boolean isExpired =
                    stage.plan().header().shortTimeouts() && hit.caller().expireSessions();
            int distance = records.distanceToSameKey(hit.input()).orElse(0);
            stage.input().feeder().feedMore(distance);

            InputProgress progress = stage.input().progress();
            BooleanSupplier isBlocked = () -> hit.trap().isOtherCallBlocked(LOCK_WAIT);
            BooleanSupplier isStored = () -> !progress.output.tracksIds()
                    || (progress.output.isSettled(hit.input()) && progress.output.isSettled(hit.input() + distance));
            boolean isTakenOver = clock.within(
                    isExpired
                            ? TAKEOVER_TIMEOUT
                            : TAKEOVER_TIMEOUT.plus(stage.traffic().sessionTimeout()),
                    () -> isBlocked.getAsBoolean()
                            || (totalJoins() > totalJoinsBefore
                                    && records.isCommitted(hit.input())
                                    && records.isCommitted(hit.input() + distance)));

            // A background thread, such as the poller of an outbox, may still have to do its part.
            return isTakenOver
                    && records.awaitOutput(
                            stage.plan().limits().outputDelay(),
                            () -> isBlocked.getAsBoolean() || isStored.getAsBoolean());
        }

        @Override
        void recover(Hit hit) throws Exception {
            awaitRejoin(hit.caller(), joinsBefore);
            records.settle();
            records.feedEveryPartition();
        }
    }

    static final class Overtaken extends Held {
        /** These are likely to include records both in the held record's partition and in others. */
        private static final int FURTHER_RECORDS = 8;

        Overtaken(Stage stage, SingleRecords records) {
            super(stage, records);
        }

        @Override
        Optional<Gap> follow(Hit hit) throws Exception {
            int usual =
                    stage.input().progress().hasRequests || !records.hasSpare(FURTHER_RECORDS) ? 1 : FURTHER_RECORDS;
            int count = Math.max(usual, records.distanceToSameKey(hit.input()).orElse(0));
            BooleanSupplier hasOutput = records.feed(count);

            if (!clock.within(records.handlingTime(), hit.trap()::hasSeenOtherWork)) {
                return Optional.of(Gap.ONE_AT_A_TIME);
            }

            boolean hasEffect = records.awaitOutput(
                    records.handlingTime().multipliedBy(2),
                    () -> hasOutput.getAsBoolean() || hit.trap().isOtherCallBlocked(LOCK_WAIT));
            clock.watchFor(SingleRecords.QUIET_TIME);
            return hasEffect ? Optional.empty() : Optional.of(Gap.HELD_BACK);
        }
    }
}
