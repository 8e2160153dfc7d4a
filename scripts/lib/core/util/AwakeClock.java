package scripts.lib.core.util;

import java.util.concurrent.locks.LockSupport;

/** A clock that doesn't advance while this process is suspended, so that such a pause isn't a node's silence. */
public final class AwakeClock {
    private static final long TICK_NANOS = 100_000_000;
    private static final long MAX_STEP_NANOS = 2 * TICK_NANOS;

    private static long readNanos = System.nanoTime();
    private static long awakeNanos;

    static {
        Daemons.start("awake-clock", AwakeClock::tick);
    }

    public static synchronized long nanoTime() {
        long nowNanos = System.nanoTime();
        awakeNanos += Math.min(nowNanos - readNanos, MAX_STEP_NANOS);
        readNanos = nowNanos;
        return awakeNanos;
    }

    private static void tick() {
        while (true) {
            LockSupport.parkNanos(TICK_NANOS);
            nanoTime();
        }
    }
}
