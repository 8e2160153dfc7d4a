package scripts.crashtest.app;

import java.time.Duration;
import java.util.function.LongSupplier;

/** Measures how long a number has stayed the same. */
public final class IdleTimer {
    private final LongSupplier nanoTime;
    private long value;
    private long changedAtNanos;

    public IdleTimer(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        reset();
    }

    public void reset() {
        changedAtNanos = nanoTime.getAsLong();
    }

    public Duration sinceChange(long current) {
        if (current != value) {
            value = current;
            reset();
        }
        return Duration.ofNanos(nanoTime.getAsLong() - changedAtNanos);
    }
}
