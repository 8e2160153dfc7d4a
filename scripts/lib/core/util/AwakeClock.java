package scripts.lib.core.util;

import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/** A clock that doesn't advance while this process is suspended, so that such a pause isn't a node's silence. */
public final class AwakeClock {
    private static final long TICK_NANOS = 100_000_000;
    private static final long MAX_STEP_NANOS = 2 * TICK_NANOS;

    /** A busy machine or a garbage collection can delay a tick, but hardly for this long. */
    private static final long MIN_SUSPENSION_NANOS = 2_000_000_000L;

    private static long resumedNanos = Long.MIN_VALUE;
    private static long readNanos = System.nanoTime();
    private static long awakeNanos;

    static {
        Executors.newSingleThreadScheduledExecutor(Daemons.named("awake-clock"))
                .scheduleWithFixedDelay(AwakeClock::nanoTime, TICK_NANOS, TICK_NANOS, TimeUnit.NANOSECONDS);
    }

    public static synchronized long nanoTime() {
        long nowNanos = System.nanoTime();
        awakeNanos += Math.min(nowNanos - readNanos, MAX_STEP_NANOS);
        if (nowNanos - readNanos > MIN_SUSPENSION_NANOS) {
            resumedNanos = nowNanos;
        }

        readNanos = nowNanos;
        return awakeNanos;
    }

    /** Returns the System.nanoTime() at which the latest suspension has ended, or Long.MIN_VALUE. */
    public static synchronized long resumedNanos() {
        nanoTime();
        return resumedNanos;
    }
}
