package scripts.crashtest.faults.eachcall;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import scripts.crashtest.app.AppTimeouts;
import scripts.crashtest.app.Instance;
import scripts.crashtest.calls.Call;
import scripts.crashtest.faults.Stage;

/** One fault at one call for one record. A trial is used once. */
abstract class Trial implements Trap.Action {
    /** A call that has no response for this long waits for a lock, which the held call's transaction owns. */
    static final Duration LOCK_WAIT = Duration.ofMillis(1_500);

    /** What a trial knows once its trap has fired. */
    record Hit(int input, int callNumber, boolean isPollers, Instance caller, Trap trap) {}

    final Stage stage;
    final SingleRecords records;

    Trial(Stage stage, SingleRecords records) {
        this.stage = stage;
        this.records = records;
    }

    /** Completes the fault while the trap is still in place. Returns the reason if it couldn't have its full effect. */
    abstract Optional<Gap> follow(Hit hit) throws Exception;

    /** Returns the further trials that a cell needs for a keyed table, once this one has ended. */
    List<KeyUpdate> furtherTrials() {
        return List.of();
    }

    /** Lets go of a held call. This is called however the trial ends. */
    void release() {}

    /** Brings the application back to rest, after the trap has been removed. */
    void recover(Hit hit) throws Exception {
        records.settle();
    }

    void awaitRejoin(Instance instance, int earlierJoins) throws Exception {
        stage.waits.within(AppTimeouts.REJOIN_TIMEOUT, () -> instance.joins() > earlierJoins);
        stage.waits.watchFor(SingleRecords.QUIET_TIME);
    }

    Instance callerOf(Call call) {
        return stage.instances.all().get(call.instance() - 1);
    }
}
