package scripts.lib.experiments.lab;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Estimates how long this machine had no free CPU core, by measuring how late a sleeping thread wakes up. A saturated
 * machine inflates every duration that the lab measures.
 */
public final class CpuSaturationMonitor {
    private static final long TICK_MS = 100;

    /** Shorter delays are ignored, because they may be garbage collection pauses or noise. */
    private static final long MIN_TICK_DELAY_NANOS = 100_000_000;

    private static final Duration MIN_REPORTED_DELAY = Duration.ofSeconds(3);

    private final AtomicLong totalDelayNanos = new AtomicLong();

    /** Measures delays until the thread is interrupted. */
    public Void watch() throws InterruptedException {
        while (true) {
            long startNanos = System.nanoTime();
            Thread.sleep(TICK_MS);
            recordTick(System.nanoTime() - startNanos);
        }
    }

    void recordTick(long elapsedNanos) {
        long delayNanos = elapsedNanos - TimeUnit.MILLISECONDS.toNanos(TICK_MS);
        if (delayNanos >= MIN_TICK_DELAY_NANOS) {
            totalDelayNanos.addAndGet(delayNanos);
        }
    }

    /** Returns the sum of all delays, or zero if the sum is too small to report. */
    Duration totalDelay() {
        Duration total = Duration.ofNanos(totalDelayNanos.get());
        return total.compareTo(MIN_REPORTED_DELAY) < 0 ? Duration.ZERO : total;
    }
}
