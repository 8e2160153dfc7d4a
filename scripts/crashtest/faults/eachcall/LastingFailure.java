package scripts.crashtest.faults.eachcall;

import java.time.Duration;
import java.util.Optional;
import scripts.crashtest.app.Instance;
import scripts.crashtest.calls.Call;
import scripts.crashtest.calls.Hook;
import scripts.crashtest.calls.Treatment;
import scripts.crashtest.faults.Stage;
import scripts.crashtest.history.Evidence;

/** A trial in which a call keeps failing while something else happens. */
abstract class LastingFailure extends Trial {
    private static final Treatment ERROR_OR_RESET = new Treatment.Fail(() -> Treatment.Plain.DISCARD);

    private static final Duration SHORT_RETRY_WAIT = Duration.ofSeconds(1);

    private volatile boolean hasRetried;
    private volatile boolean isOver;

    LastingFailure(Stage stage, SingleRecords records) {
        super(stage, records);
    }

    @Override
    public Treatment onHit(Call call) {
        return ERROR_OR_RESET;
    }

    @Override
    public Treatment afterHit(Call hit, Call later) {
        if (isOver || !later.genericName().equals(hit.genericName())) {
            return Treatment.Plain.FORWARD;
        }

        hasRetried = true;
        return ERROR_OR_RESET;
    }

    /** An application that has committed the record may never retry, so it gets less time. */
    void awaitRetry(Hit hit, Duration timeout) throws Exception {
        stage.waits.within(SHORT_RETRY_WAIT, () -> hasRetried);
        stage.waits.within(timeout.minus(SHORT_RETRY_WAIT), () -> hasRetried || records.isCommitted(hit.input()));
    }

    @Override
    void release() {
        isOver = true;
    }

    static final class Stop extends LastingFailure {
        Stop(Stage stage, SingleRecords records) {
            super(stage, records);
        }

        @Override
        Optional<Gap> follow(Hit hit) throws Exception {
            try (Hook excuse = stage.excuses.excuseWhile(() -> true)) {
                awaitRetry(hit, SHORT_RETRY_WAIT);
                stage.record(new Evidence.Sigterm(hit.caller().number()));
                hit.caller().stop();
            }

            release();
            hit.caller().shortenTimeouts(true);
            stage.restartAfterStop(hit.caller());
            return Optional.empty();
        }
    }

    /** Another instance leaves, so that the caller gets the partition of the failing record back. */
    static final class Rebalance extends LastingFailure {
        /**
         * The caller learns of a rebalance only with its next heartbeat. So the rebalance begins directly after a
         * failure, when the caller has most of its backoff ahead of it.
         */
        private static final Duration RETRY_WAIT = Duration.ofSeconds(5);

        Rebalance(Stage stage, SingleRecords records) {
            super(stage, records);
        }

        @Override
        Optional<Gap> follow(Hit hit) throws Exception {
            Instance other = stage.instances.wanted().stream()
                    .filter(instance -> instance.number() != hit.caller().number())
                    .reduce((first, second) -> second)
                    .orElseThrow();
            int joins = hit.caller().joins();

            try (Hook excuse = stage.excuses.excuseWhile(() -> true)) {
                awaitRetry(hit, RETRY_WAIT);
                other.retire();
                awaitRejoin(hit.caller(), joins);
            }
            return Optional.empty();
        }

        @Override
        void recover(Hit hit) throws Exception {
            records.settle();
            records.feedEveryPartition();

            int joins = hit.caller().joins();
            stage.instances.add();
            records.settle();
            awaitRejoin(hit.caller(), joins);
            records.feedEveryPartition();
        }
    }
}
