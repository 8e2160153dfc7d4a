package scripts.lib.experiments.app;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import scripts.lib.faults.model.AppChange;

/** Aims a crash at a request of one instance. The proxy's threads call it, while the scenario awaits the result. */
public final class CrashTrigger {
    private final AppChange.Kind kind;
    private final Runnable kill;
    private final Set<Integer> heldInputs = ConcurrentHashMap.newKeySet();
    private volatile boolean hasFired;
    private volatile boolean hasCommittedDuringHold;

    /** @param kill kills the instance without any delay */
    CrashTrigger(AppChange.Kind kind, Runnable kill) {
        this.kind = kind;
        this.kill = kill;
    }

    /** Returns true if the Produce request must be held. */
    boolean onWrite(List<Integer> inputIndexes) {
        if (kind != AppChange.Kind.CRASH_WITH_WRITES_HELD) {
            return false;
        }

        heldInputs.addAll(inputIndexes);
        hasFired = true;
        return true;
    }

    /**
     * Returns true if a request that commits new offsets must be held. For a crash after the commit, the instance dies
     * while the request is on its way, so that it has no time to finish the work that it has just committed.
     */
    boolean onCommit() {
        if (kind == AppChange.Kind.CRASH_WITH_WRITES_HELD) {
            hasCommittedDuringHold |= hasFired;
            return false;
        }

        kill.run();
        hasFired = true;
        return kind == AppChange.Kind.CRASH_BEFORE_COMMIT;
    }

    /** Returns true once a write has been held, or a commit has killed the instance. */
    public boolean hasFired() {
        return hasFired;
    }

    /** Returns the indexes of the input records whose output is being held. */
    public Stream<Integer> heldInputs() {
        return heldInputs.stream();
    }

    public boolean hasCommittedDuringHold() {
        return hasCommittedDuringHold;
    }
}
