package scripts.lib.crashtest.faults.eachcall;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import scripts.lib.core.cli.Await;
import scripts.lib.crashtest.app.InputProgress;
import scripts.lib.crashtest.calls.Call;
import scripts.lib.crashtest.calls.Treatment;
import scripts.lib.crashtest.faults.Stage;

/** The trials in which a call fails once. */
final class SingleFailures {
    private SingleFailures() {}

    static final class Crash extends Trial {
        private static final Duration RESPONSE_TIME = Duration.ofMillis(500);

        private volatile boolean isDead;

        Crash(Stage stage, SingleRecords records) {
            super(stage, records);
        }

        @Override
        public Treatment onHit(Call call) {
            awaitEarlyResponse();
            callerOf(call).killAtOnce();
            return Treatment.Plain.DISCARD;
        }

        /** An application that responds without waiting for the held call must get the time to send its response. */
        private void awaitEarlyResponse() {
            InputProgress progress = stage.input().progress();
            try {
                Await.within(RESPONSE_TIME, () -> !progress.hasRequests || progress.isCommitted(progress.fed() - 1));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }

        @Override
        public Treatment afterHit(Call hit, Call later) {
            return later.instance() == hit.instance() && !isDead ? Treatment.Plain.DISCARD : Treatment.Plain.FORWARD;
        }

        @Override
        Optional<Gap> follow(Hit hit) throws Exception {
            hit.caller().crash();
            isDead = true;
            stage.restartAfterCrash(List.of(hit.caller()));
            return Optional.empty();
        }
    }

    static final class TemporaryError extends Trial {
        private volatile boolean isImpossible;

        TemporaryError(Stage stage, SingleRecords records) {
            super(stage, records);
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
            clock.within(records.handlingTime(), () -> records.isCommitted(hit.input()));
            clock.watchFor(SingleRecords.QUIET_TIME);
            return isImpossible ? Optional.of(Gap.NO_ERROR) : Optional.empty();
        }
    }

    static final class LostResponse extends Trial {
        private volatile boolean isLost;

        LostResponse(Stage stage, SingleRecords records) {
            super(stage, records);
        }

        @Override
        public Treatment onHit(Call call) {
            return new Treatment.LoseResponse(() -> isLost = true);
        }

        @Override
        Optional<Gap> follow(Hit hit) throws Exception {
            return clock.within(records.handlingTime(), () -> isLost) ? Optional.empty() : Optional.of(Gap.NO_RESPONSE);
        }
    }
}
