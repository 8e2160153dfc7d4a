package scripts.crashtest.faults.eachcall;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import scripts.crashtest.calls.Call;
import scripts.crashtest.calls.Treatment;
import scripts.crashtest.faults.Stage;
import scripts.crashtest.history.Evidence;
import scripts.crashtest.stacks.ThreadState;
import scripts.crashtest.stacks.Wait;
import scripts.crashtest.stacks.Waiters;

/** The trials in which a call fails once. */
final class SingleFailures {
    private SingleFailures() {}

    /**
     * Holds the call, and lets the instance go on for as long as a commit usually takes. A commit that doesn't wait for
     * the call thus takes effect. All calls are then held for a thread dump, and the instance is killed.
     */
    static final class Crash extends Trial {

        private final Set<Wait> otherHeldCalls = ConcurrentHashMap.newKeySet();
        private volatile Wait heldCall = Wait.UNKNOWN;
        private volatile boolean isDying;
        private volatile boolean isDead;

        Crash(Stage stage, SingleRecords records) {
            super(stage, records);
        }

        private static Wait kindOf(Call call) {
            if (!call.genericName().goesToKafka()) {
                return Wait.DEPENDENCY;
            }
            return call.genericName().commitsOffsets() ? Wait.KAFKA_COMMIT : Wait.KAFKA_WRITE;
        }

        /** Either way, the server never gets the call, and the application gets no error. */
        private static Treatment holdForEver(Call call) {
            return kindOf(call) == Wait.DEPENDENCY
                    ? new Treatment.Hold(new CompletableFuture<>())
                    : Treatment.Plain.DISCARD;
        }

        @Override
        public Treatment onHit(Call call) {
            heldCall = kindOf(call);
            callerOf(call).markForCrash();
            return holdForEver(call);
        }

        @Override
        public Treatment afterHit(Call hit, Call later) {
            boolean isRetry = later.genericName().equals(hit.genericName());
            if (later.instance() != hit.instance() || isDead || !(isDying || isRetry)) {
                return Treatment.Plain.FORWARD;
            }
            otherHeldCalls.add(kindOf(later));
            return holdForEver(later);
        }

        @Override
        public boolean isKillingCaller() {
            return isDying;
        }

        /** A poller that waited too would make the thread dump ambiguous. */
        @Override
        public Treatment onIdlePoll(Call hit, Call poll) {
            return Treatment.Plain.FORWARD;
        }

        @Override
        Optional<Gap> follow(Hit hit) throws Exception {
            stage.waits.watchFor(SingleRecords.QUIET_TIME);
            if (heldCall != Wait.KAFKA_COMMIT) {
                records.awaitEarlyCommit(hit.input());
            }

            isDying = true;
            List<ThreadState> threads = hit.caller().dumpThreads();
            Waiters waiters = new Waiters(threads, heldCall, Set.copyOf(otherHeldCalls));
            hit.caller().crash();
            isDead = true;
            if (waiters.line().isPresent() || waiters.isNobodyWaiting()) {
                stage.record(new Evidence.CallSite(hit.callNumber(), waiters.line()));
            }
            stage.restartAfterCrash(List.of(hit.caller()));
            return Optional.empty();
        }
    }

    static final class TemporaryError extends Trial {
        private volatile boolean isImpossible;

        /** A retry must not overwrite the next record of its key. */
        private final boolean updatesSameKey;

        TemporaryError(Stage stage, SingleRecords records, boolean updatesSameKey) {
            super(stage, records);
            this.updatesSameKey = updatesSameKey;
        }

        @Override
        public Treatment onHit(Call call) {
            return new Treatment.Fail(() -> {
                isImpossible = true;
                return Treatment.Plain.FORWARD;
            });
        }

        /** The proxy has decided by the time that the application is done with the record. */
        @Override
        Optional<Gap> follow(Hit hit) throws Exception {
            if (updatesSameKey) {
                records.feedUpdateOf(hit.input());
                stage.waits.watchFor(stage.plan.limits().outputDelay());
            }
            stage.waits.within(records.handlingTime(), () -> records.isCommitted(hit.input()));
            stage.waits.watchFor(SingleRecords.QUIET_TIME);
            return isImpossible ? Optional.of(Gap.NO_ERROR) : Optional.empty();
        }

        @Override
        List<KeyUpdate> furtherTrials() {
            return isImpossible ? List.of() : List.of(KeyUpdate.IN_SAME_BATCH, KeyUpdate.AFTER_HIT);
        }
    }

    static final class LostResponse extends Trial {
        /** The last records of an input file are more useful for further cells. */
        private static final int RECORDS_FOR_OTHER_CELLS = 20;

        private volatile boolean isLost;
        private volatile boolean goesToKafka;

        LostResponse(Stage stage, SingleRecords records) {
            super(stage, records);
        }

        @Override
        public Treatment onHit(Call call) {
            goesToKafka = call.genericName().goesToKafka();
            return new Treatment.LoseResponse(() -> isLost = true);
        }

        @Override
        Optional<Gap> follow(Hit hit) throws Exception {
            return stage.waits.within(records.handlingTime(), () -> isLost)
                    ? Optional.empty()
                    : Optional.of(Gap.NO_RESPONSE);
        }

        @Override
        List<KeyUpdate> furtherTrials() {
            return isLost ? List.of(KeyUpdate.IN_SAME_BATCH) : List.of();
        }

        /**
         * Kafka has handled the request, so nothing shows yet that the client has connected again. Until it has, it
         * can't commit at a shutdown, which would hide a wrong commit from the next cell.
         */
        @Override
        void recover(Hit hit) throws Exception {
            records.settle();
            if (goesToKafka && records.hasSpare(RECORDS_FOR_OTHER_CELLS)) {
                records.feed(1);
                records.settle();
            }
        }
    }
}
