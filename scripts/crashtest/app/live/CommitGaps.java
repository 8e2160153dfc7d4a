package scripts.crashtest.app.live;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Measures the time from a commit's response to an instance's next commit. With a backlog, the instance spends that
 * time on its records, so a fraction of it selects a moment at which they are half done. This class is thread-safe.
 */
final class CommitGaps {
    private static final int REMEMBERED_GAPS = 5;

    private final Deque<Long> gapsNanos = new ArrayDeque<>();
    private long responses;
    private long respondedAtNanos;
    private volatile long requests;
    private boolean isInGap;

    synchronized void onRequest() {
        if (isInGap) {
            gapsNanos.addLast(System.nanoTime() - respondedAtNanos);
        }
        if (gapsNanos.size() > REMEMBERED_GAPS) {
            gapsNanos.removeFirst();
        }
        isInGap = false;
        requests++;
    }

    synchronized void onResponse() {
        isInGap = true;
        respondedAtNanos = System.nanoTime();
        responses++;
        notifyAll();
    }

    /** The time that a restart takes isn't a gap. */
    synchronized void onStart() {
        isInGap = false;
    }

    /** Returns the median of the latest gaps. */
    synchronized Optional<Duration> typical() {
        return gapsNanos.stream()
                .sorted()
                .skip(gapsNanos.size() / 2)
                .findFirst()
                .map(Duration::ofNanos);
    }

    /** Returns at this fraction of one of the next gaps. Returns false if no gap was long enough in time. */
    boolean awaitMoment(double fraction, Duration timeout) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        while (true) {
            long momentNanos;
            long requestsBefore;
            synchronized (this) {
                long responsesBefore = responses;
                while (responses == responsesBefore || !isInGap) {
                    if (System.nanoTime() - deadlineNanos > 0) {
                        return false;
                    }
                    TimeUnit.NANOSECONDS.timedWait(this, deadlineNanos - System.nanoTime());
                }
                requestsBefore = requests;
                momentNanos = respondedAtNanos
                        + (long) (fraction * typical().orElse(Duration.ZERO).toNanos());
            }

            // Thread.sleep would round the time to milliseconds, and a whole gap may be shorter.
            while (System.nanoTime() - momentNanos < 0
                    && !Thread.currentThread().isInterrupted()) {
                LockSupport.parkNanos(momentNanos - System.nanoTime());
            }
            if (requests == requestsBefore) {
                return true;
            }
        }
    }
}
