package scripts.crashtest.faults.eachcall;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import scripts.crashtest.app.InputProgress;
import scripts.crashtest.app.Instance;
import scripts.crashtest.calls.Call;
import scripts.crashtest.calls.Treatment;
import scripts.crashtest.faults.Stage;

/** A trial in which a call waits in the proxy while other records are handled. */
abstract class HeldCall extends Trial {
    private final CompletableFuture<Void> release = new CompletableFuture<>();

    HeldCall(Stage stage, SingleRecords records) {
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

    static final class Pause extends HeldCall {
        private static final Duration TAKEOVER_TIMEOUT = Duration.ofSeconds(15);

        /** In a keyed table, the key's next record comes even if no other instance has stored the held one. */
        private final boolean updatesSameKey;

        private int joinsBefore;
        private int totalJoinsBefore;
        private boolean isTakenOver;

        Pause(Stage stage, SingleRecords records, boolean updatesSameKey) {
            super(stage, records);
            this.updatesSameKey = updatesSameKey;
        }

        @Override
        Optional<Gap> follow(Hit hit) throws Exception {
            hit.caller().pause();
            totalJoinsBefore = totalJoins();
            joinsBefore = hit.caller().joins();
            try {
                isTakenOver = awaitTakeover(hit);
                return isTakenOver ? Optional.empty() : Optional.of(Gap.NO_TAKEOVER);
            } finally {
                release();
                hit.caller().resume();
            }
        }

        private int totalJoins() {
            return stage.instances.all().stream().mapToInt(Instance::joins).sum();
        }

        private boolean awaitTakeover(Hit hit) throws Exception {
            boolean isExpired =
                    stage.plan.header().shortTimeouts() && hit.caller().expireSessions();
            Duration timeout = isExpired ? TAKEOVER_TIMEOUT : TAKEOVER_TIMEOUT.plus(stage.traffic.sessionTimeout());
            if (!stage.progress.output.isKeyed()) {
                int distance = records.distanceToSameKey(hit.input()).orElse(0);
                stage.feeder.feedMore(distance);
                return awaitOtherInstance(hit, hit.input() + distance, timeout);
            }

            // The key's next record would hide a loss, so it comes only after the held one has been seen.
            if (!updatesSameKey && !awaitOtherInstance(hit, hit.input(), timeout)) {
                return false;
            }
            if (!updatesSameKey && !stage.progress.output.isSettled(hit.input())) {
                // The other instance is waiting for a lock.
                return true;
            }
            records.feedUpdateOf(hit.input());
            return awaitOtherInstance(hit, hit.input() + 1, timeout);
        }

        /** If the other instance waits for the paused one's lock, that lock is the application's protection. */
        private boolean awaitOtherInstance(Hit hit, int last, Duration timeout) throws Exception {
            InputProgress progress = stage.progress;
            BooleanSupplier isBlocked = () -> hit.trap().isOtherCallBlocked(LOCK_WAIT);
            BooleanSupplier isStored = () -> !progress.output.tracksIds()
                    || (progress.output.isSettled(hit.input()) && progress.output.isSettled(last));
            boolean isHandled = stage.waits.within(
                    timeout,
                    () -> isBlocked.getAsBoolean()
                            || (totalJoins() > totalJoinsBefore
                                    && records.isCommitted(hit.input())
                                    && records.isCommitted(last)));

            // A background thread, such as the poller of an outbox, may still have to do its part.
            return isHandled
                    && records.awaitOutput(
                            stage.plan.limits().outputDelay(),
                            () -> isBlocked.getAsBoolean() || isStored.getAsBoolean());
        }

        @Override
        List<KeyUpdate> furtherTrials() {
            return isTakenOver ? List.of() : List.of(KeyUpdate.AFTER_HIT);
        }

        @Override
        void recover(Hit hit) throws Exception {
            awaitRejoin(hit.caller(), joinsBefore);
            records.settle();
            records.feedEveryPartition();
        }
    }

    static final class Overtaken extends HeldCall {
        /** These are likely to include records both in the held record's partition and in others. */
        private static final int FURTHER_RECORDS = 8;

        private static final int MAX_FURTHER_RECORDS = 64;

        private volatile boolean isCrashed;

        /** In a keyed table, the key's next record shows a reordering, but hides a loss. */
        private final boolean updatesSameKey;

        Overtaken(Stage stage, SingleRecords records, boolean updatesSameKey) {
            super(stage, records);
            this.updatesSameKey = updatesSameKey;
        }

        @Override
        Optional<Gap> follow(Hit hit) throws Exception {
            boolean wasCommitted = records.isCommitted(hit.input());
            Optional<Gap> gap = awaitOvertaking(hit);

            // A later record's commit may pass the held call. An outbox is committed early on purpose, which CRASH
            // tests.
            boolean isSuspect = !wasCommitted && !hit.isPollers() && !stage.progress.hasRequests && !updatesSameKey;
            if (isSuspect && gap.isEmpty()) {
                records.awaitEarlyCommit(hit.input());
            }
            if (isSuspect && records.isCommitted(hit.input())) {
                isCrashed = true;
                hit.caller().crash();
                stage.restartAfterCrash(List.of(hit.caller()));
            }
            return gap;
        }

        @Override
        public boolean isKillingCaller() {
            return isCrashed;
        }

        @Override
        List<KeyUpdate> furtherTrials() {
            return List.of(KeyUpdate.AFTER_HIT);
        }

        private Optional<Gap> awaitOvertaking(Hit hit) throws Exception {
            int ownRequests = hit.trap().waitingRequests();
            BooleanSupplier hasOutput = feedLaterRecords(hit.input());
            if (!stage.waits.within(records.handlingTime(), hit.trap()::hasSeenOtherWork)) {
                return Optional.of(
                        hit.trap().waitingRequests() > ownRequests ? Gap.SHARED_CONNECTION : Gap.ONE_AT_A_TIME);
            }

            records.awaitOutput(
                    records.handlingTime().multipliedBy(2),
                    () -> hasOutput.getAsBoolean() || hit.trap().isOtherCallBlocked(LOCK_WAIT));
            if (!hasOutput.getAsBoolean()) {
                return Optional.of(hit.trap().waitingRequests() > ownRequests ? Gap.SHARED_CONNECTION : Gap.HELD_BACK);
            }
            stage.waits.watchFor(SingleRecords.QUIET_TIME);
            return Optional.empty();
        }

        /** Only a record in the same partition can lead to a commit that covers the held one. */
        private BooleanSupplier feedLaterRecords(int held) {
            InputProgress progress = stage.progress;
            if (progress.output.isKeyed()) {
                return updatesSameKey ? records.feedUpdateOf(held) : records.feed(MAX_FURTHER_RECORDS);
            }

            int usual = progress.hasRequests || !records.hasSpare(FURTHER_RECORDS) ? 1 : FURTHER_RECORDS;
            BooleanSupplier hasOutput =
                    records.feed(Math.max(usual, records.distanceToSameKey(held).orElse(0)));

            while (progress.fed() - held < MAX_FURTHER_RECORDS
                    && records.hasSpare(FURTHER_RECORDS)
                    && IntStream.range(held + 1, progress.fed())
                            .mapToObj(progress.inputs::partition)
                            .noneMatch(progress.inputs.partition(held)::equals)) {
                records.feed(1);
            }
            return hasOutput;
        }

        @Override
        void release() {
            if (!isCrashed) {
                super.release();
            }
        }
    }
}
