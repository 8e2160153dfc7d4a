package scripts.lib.experiments.engine;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Detects an overloaded machine, which inflates every duration that the lab measures.
 *
 * <p>A thread regularly does a little work, and compares the CPU time of that work with the time until it is done. The
 * difference is time spent in a run queue, throttled by a container's CPU quota, or taken by a hypervisor. A thread
 * that only sleeps wouldn't notice the overload, because schedulers prefer threads that have just woken up. Linux's
 * pressure stall information isn't used, because it shows how often tasks waited, not how much slower they ran.
 *
 * <p>The lab saturates a small machine itself in some steps, such as the load test. Those steps don't decide whether
 * the machine is overloaded.
 */
public final class CpuSaturationMonitor {
    /** The work must outlast a scheduler's time slice. It takes about 2.5% of one core. */
    private static final Duration WORK = Duration.ofMillis(10);

    /** The pause is random, so that the samples don't fall into the same part of each period of a CPU quota. */
    private static final long MIN_PAUSE_MS = 300;

    private static final long MAX_PAUSE_MS = 500;

    /** On two otherwise idle cores, work takes two to three times as long while the lab restarts nodes. */
    private static final int MIN_SATURATED_SLOWDOWN = 4;

    private static final double MIN_SATURATED_SHARE = 0.25;

    /** Less saturation than this is noise. A single delay of this length counts as overload in a run of any length. */
    private static final Duration MIN_SATURATED_TIME = Duration.ofSeconds(3);

    private Duration saturatedInRun = Duration.ZERO;

    private boolean isEvaluating = true;
    private Duration evaluated = Duration.ZERO;
    private Duration saturated = Duration.ZERO;
    private boolean hasStalled;

    /**
     * One measurement.
     *
     * @param pause how long the thread asked to sleep
     * @param work the CPU time of its work
     * @param elapsed the time from the start of the pause to the end of the work
     */
    public record Sample(Duration pause, Duration work, Duration elapsed) {
        Duration responseTime() {
            return elapsed.minus(pause);
        }

        boolean isSaturated() {
            return responseTime().compareTo(work.multipliedBy(MIN_SATURATED_SLOWDOWN)) >= 0;
        }
    }

    /** Takes samples until the thread is interrupted. */
    public Void watch() throws InterruptedException {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        while (true) {
            record(takeSample(threads));
        }
    }

    private static Sample takeSample(ThreadMXBean threads) throws InterruptedException {
        Duration pause = Duration.ofMillis(ThreadLocalRandom.current().nextLong(MIN_PAUSE_MS, MAX_PAUSE_MS));
        long startNanos = System.nanoTime();

        Thread.sleep(pause.toMillis());
        Duration work = work(threads);

        return new Sample(pause, work, Duration.ofNanos(System.nanoTime() - startNanos));
    }

    /** Returns the CPU time used. If the JVM can't measure it, the sample shows only how late the thread woke up. */
    private static Duration work(ThreadMXBean threads) {
        if (!threads.isCurrentThreadCpuTimeSupported() || !threads.isThreadCpuTimeEnabled()) {
            return WORK;
        }

        long startNanos = threads.getCurrentThreadCpuTime();
        long usedNanos = 0;
        while (usedNanos < WORK.toNanos()) {
            usedNanos = threads.getCurrentThreadCpuTime() - startNanos;
        }
        return Duration.ofNanos(usedNanos);
    }

    public synchronized void record(Sample sample) {
        Duration saturatedInSample = sample.isSaturated() ? sample.elapsed() : Duration.ZERO;
        saturatedInRun = saturatedInRun.plus(saturatedInSample);

        if (isEvaluating) {
            evaluated = evaluated.plus(sample.elapsed());
            saturated = saturated.plus(saturatedInSample);
            hasStalled |= sample.responseTime().compareTo(MIN_SATURATED_TIME) >= 0;
        }
    }

    /** From now on, samples don't decide whether the machine is overloaded. */
    public synchronized void stopEvaluating() {
        isEvaluating = false;
    }

    /** Only the samples from now on decide whether the machine is overloaded. */
    public synchronized void restartEvaluating() {
        isEvaluating = true;
        evaluated = Duration.ZERO;
        saturated = Duration.ZERO;
        hasStalled = false;
    }

    public synchronized boolean isOverloaded() {
        boolean isSustained = saturated.compareTo(MIN_SATURATED_TIME) >= 0
                && saturated.toMillis() >= MIN_SATURATED_SHARE * evaluated.toMillis();
        return isSustained || hasStalled;
    }

    /** Returns how long the CPU was saturated in the whole run, or zero if the machine wasn't overloaded. */
    synchronized Duration overloadedTime() {
        return isOverloaded() ? saturatedInRun : Duration.ZERO;
    }
}
