package scripts.lib.steps.perftest;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.HashMap;
import java.util.LongSummaryStatistics;
import java.util.Map;

/**
 * Detects that this process limited the rate. It can be short of time in one thread, such as the producer's network
 * thread, or in all of its cores. A client that waits for the brokers is short of neither.
 */
final class Saturation {
    static final long WINDOW_NANOS = MILLISECONDS.toNanos(250);

    /** The threads hand records to each other, so even the slowest one waits for a part of the time. */
    private static final double SATURATED_SHARE = 0.7;

    /** The JIT compiler can fill the cores for several seconds, even if the clients have little to do. */
    private static final double MIN_SHARE_WITHOUT_COMPILER = 0.3;

    private static final long MIN_SATURATED_NANOS = 2 * WINDOW_NANOS;

    /** The times that have been used so far. The threads are Java's, and don't include the compiler or collector. */
    record Sample(long nanos, long processCpuNanos, Map<Long, Long> threadCpuNanos, long pausedNanos) {
        static Sample take() {
            ThreadMXBean threads = ManagementFactory.getThreadMXBean();
            Map<Long, Long> threadCpuNanos = new HashMap<>();
            for (long id : threads.getAllThreadIds()) {
                threadCpuNanos.put(id, threads.isThreadCpuTimeSupported() ? threads.getThreadCpuTime(id) : 0);
            }

            Duration process = ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
            long pausedMs = LoadResult.GcPauses.since(LoadResult.GcPauses.NONE).ms();
            return new Sample(System.nanoTime(), process.toNanos(), threadCpuNanos, MILLISECONDS.toNanos(pausedMs));
        }
    }

    private final int cores;
    private Sample last;
    private long observedNanos;
    private long saturatedNanos;

    Saturation(int cores, Sample first) {
        this.cores = cores;
        last = first;
    }

    boolean isDue(long nowNanos) {
        return nowNanos - last.nanos >= WINDOW_NANOS;
    }

    void add(Sample next) {
        long windowNanos = next.nanos - last.nanos;
        long pausedNanos = next.pausedNanos - last.pausedNanos;
        LongSummaryStatistics threads = next.threadCpuNanos.entrySet().stream()
                .mapToLong(thread ->
                        Math.max(0, thread.getValue() - last.threadCpuNanos.getOrDefault(thread.getKey(), 0L)))
                .summaryStatistics();

        boolean isThreadBusy = threads.getMax() + pausedNanos >= SATURATED_SHARE * windowNanos;
        boolean areCoresBusy = next.processCpuNanos - last.processCpuNanos >= SATURATED_SHARE * cores * windowNanos
                && threads.getSum() + pausedNanos >= MIN_SHARE_WITHOUT_COMPILER * cores * windowNanos;

        observedNanos += windowNanos;
        saturatedNanos += isThreadBusy || areCoresBusy ? windowNanos : 0;
        last = next;
    }

    boolean lastedMostOfTheRun() {
        return saturatedNanos >= MIN_SATURATED_NANOS && saturatedNanos > observedNanos / 2;
    }
}
