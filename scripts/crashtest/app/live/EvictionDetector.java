package scripts.crashtest.app.live;

import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Notices when an instance leaves its group because it has exceeded max.poll.interval.ms. Only the Java client gives
 * that reason. Any other client has to leave after a long time without a commit, and then join again. This class is
 * thread-safe.
 */
final class EvictionDetector {
    /** The client's timer starts at its last poll, which may be slightly before the proxy sees it join. */
    private static final double TOLERANCE = 0.9;

    /** An automatic commit can follow the last poll by this much. */
    private static final long AUTO_COMMIT_INTERVAL_MS = 5_000;

    private final LongSupplier nanoTime;
    private final LongConsumer onEviction;

    private long maxPollIntervalMs;
    private long joinedAtNanos;
    private long committedAtNanos;
    private boolean mayHaveBeenEvicted;

    /** @param onEviction receives the interval in milliseconds */
    EvictionDetector(LongSupplier nanoTime, LongConsumer onEviction) {
        this.nanoTime = nanoTime;
        this.onEviction = onEviction;
    }

    /** Call this when a process starts or resumes, and while a fault may make it leave for another reason. */
    synchronized void reset() {
        joinedAtNanos = nanoTime.getAsLong();
        committedAtNanos = joinedAtNanos;
        mayHaveBeenEvicted = false;
    }

    /** @param rebalanceTimeoutMs is how a consumer sends its max.poll.interval.ms */
    synchronized void onJoin(long rebalanceTimeoutMs) {
        maxPollIntervalMs = rebalanceTimeoutMs;
        if (mayHaveBeenEvicted) {
            onEviction.accept(maxPollIntervalMs);
        }
        reset();
    }

    synchronized void onCommit() {
        committedAtNanos = nanoTime.getAsLong();
    }

    synchronized void onLeave(String reason) {
        if (maxPollIntervalMs <= 0 || millisSince(joinedAtNanos) < TOLERANCE * maxPollIntervalMs) {
            return;
        }

        if (reason.contains("poll timeout")) {
            onEviction.accept(maxPollIntervalMs);
        } else {
            mayHaveBeenEvicted = reason.isEmpty()
                    && millisSince(committedAtNanos)
                            > Math.max(maxPollIntervalMs / 2, maxPollIntervalMs - AUTO_COMMIT_INTERVAL_MS);
        }
    }

    private long millisSince(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong() - nanos);
    }
}
