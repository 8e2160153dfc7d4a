package scripts.lib.experiments.lab;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Measures for how long this machine had no free core: the lab's own timers come late then, and all that is measured
 * takes longer than it would.
 */
public final class CpuSaturationMonitor {
    private static final long TICK_MS = 100;
    /** A timer that is late by less tells of a garbage collection, or of nothing. */
    private static final long LATE_NANOS = 100_000_000;
    /** What is worth a word, in all. */
    private static final Duration NOTICEABLE = Duration.ofSeconds(3);

    private final AtomicLong lateNanos = new AtomicLong();

    /** Watches until it is interrupted. */
    public Void watch() throws InterruptedException {
        while (true) {
            long began = System.nanoTime();
            Thread.sleep(TICK_MS);
            tick(System.nanoTime() - began);
        }
    }

    /** Takes how long a tick took. */
    void tick(long nanos) {
        long late = nanos - TICK_MS * 1_000_000;
        if (late >= LATE_NANOS) {
            lateNanos.addAndGet(late);
        }
    }

    /** Returns by how much timers came late in all; zero if that is not worth a word. */
    Duration late() {
        Duration late = Duration.ofNanos(lateNanos.get());
        return late.compareTo(NOTICEABLE) < 0 ? Duration.ZERO : late;
    }
}
