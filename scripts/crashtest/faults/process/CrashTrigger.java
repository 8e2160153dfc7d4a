package scripts.crashtest.faults.process;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import scripts.crashtest.app.Instance;
import scripts.crashtest.calls.Call;
import scripts.crashtest.calls.Interceptor;
import scripts.crashtest.calls.Treatment;
import scripts.lib.faults.model.AppChange;

/** Aims a crash at a request of one instance. The proxy's threads call it, while the scenario awaits the result. */
final class CrashTrigger implements Interceptor {
    private final AppChange.Kind kind;
    private final Instance instance;
    private final Set<Integer> heldInputs = ConcurrentHashMap.newKeySet();
    private volatile boolean hasFired;
    private volatile boolean hasCommittedDuringHold;

    CrashTrigger(AppChange.Kind kind, Instance instance) {
        this.kind = kind;
        this.instance = instance;
    }

    @Override
    public Treatment treat(Call call) {
        if (call.instance() != instance.number() || !call.genericName().goesToKafka()) {
            return Treatment.Plain.FORWARD;
        }

        boolean isHeld = call.genericName().commitsOffsets() ? onCommit() : onWrite(call.inputs());
        return isHeld ? Treatment.Plain.DISCARD : Treatment.Plain.FORWARD;
    }

    /** Returns true if the Produce request must be held. */
    private boolean onWrite(List<Integer> inputIndexes) {
        if (kind != AppChange.Kind.CRASH_WITH_WRITES_HELD) {
            return false;
        }

        instance.markForCrash();
        heldInputs.addAll(inputIndexes);
        hasFired = true;
        return true;
    }

    /**
     * Returns true if a request that commits new offsets must be held. For a crash after the commit, the instance dies
     * while the request is on its way, so that it has no time to finish the work that it has just committed.
     */
    private boolean onCommit() {
        if (kind == AppChange.Kind.CRASH_WITH_WRITES_HELD) {
            hasCommittedDuringHold |= hasFired;
            return false;
        }

        instance.killAtOnce();
        hasFired = true;
        return kind == AppChange.Kind.CRASH_BEFORE_COMMIT;
    }

    /** Returns true once a write has been held, or a commit has killed the instance. */
    boolean hasFired() {
        return hasFired;
    }

    /** Returns the indexes of the input records whose output is being held. */
    Stream<Integer> heldInputs() {
        return heldInputs.stream();
    }

    boolean hasCommittedDuringHold() {
        return hasCommittedDuringHold;
    }
}
