package scripts.lib.steps.perftest;

import static java.util.concurrent.TimeUnit.SECONDS;

/** Detects that records are waiting, and that none has had an outcome for a while. */
final class Silence {
    static final long LIMIT_NANOS = SECONDS.toNanos(5);

    private long finishedBefore = -1;
    private long deadlineNanos;

    /** Returns true once for each silence. The wait starts with the first call at the earliest. */
    boolean hasBegun(long elapsedNanos, long finished, long due) {
        if (finished > finishedBefore || due <= finished) {
            finishedBefore = finished;
            deadlineNanos = elapsedNanos + LIMIT_NANOS;
        } else if (elapsedNanos >= deadlineNanos) {
            deadlineNanos = Long.MAX_VALUE;
            return true;
        }
        return false;
    }
}
