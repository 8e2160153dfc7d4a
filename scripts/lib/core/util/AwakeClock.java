package scripts.lib.core.util;

import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/** A clock that doesn't advance while this process is suspended, so that such a pause isn't a node's silence. */
public final class AwakeClock {
    private static final long TICK_NANOS = 100_000_000;
    private static final long MAX_STEP_NANOS = 2 * TICK_NANOS;

    private static long readNanos = System.nanoTime();
    private static long awakeNanos;

    static {
        Executors.newSingleThreadScheduledExecutor(Daemons.named("awake-clock"))
                .scheduleWithFixedDelay(AwakeClock::nanoTime, TICK_NANOS, TICK_NANOS, TimeUnit.NANOSECONDS);
    }

    public static synchronized long nanoTime() {
        long nowNanos = System.nanoTime();
        awakeNanos += Math.min(nowNanos - readNanos, MAX_STEP_NANOS);
        readNanos = nowNanos;
        return awakeNanos;
    }
}
