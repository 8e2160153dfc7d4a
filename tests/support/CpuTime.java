package support;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.function.Supplier;

/** Limits a computation by its thread's CPU time. Unlike elapsed time, this isn't inflated by concurrent tests. */
public final class CpuTime {
    private CpuTime() {}

    /** Runs the work on the calling thread and returns its result. Fails if it reaches the CPU time limit. */
    public static <T> T assertWithin(Duration limit, Supplier<T> work) {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        long startNanos = threads.getCurrentThreadCpuTime();
        T result = work.get();
        long cpuMs =
                Duration.ofNanos(threads.getCurrentThreadCpuTime() - startNanos).toMillis();

        assertTrue(cpuMs < limit.toMillis(), "took " + cpuMs + " ms of CPU time, limit " + limit.toMillis());
        return result;
    }
}
