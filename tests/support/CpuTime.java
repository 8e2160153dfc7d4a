package support;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.function.Supplier;

/** Limits what only computes by the CPU time of its thread, which other tests on the same cores do not prolong. */
public final class CpuTime {
    private CpuTime() {}

    /** Returns the result of the work, and fails if it took longer. */
    public static <T> T assertWithin(Duration limit, Supplier<T> work) {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        long began = threads.getCurrentThreadCpuTime();
        T result = work.get();
        long ms = (threads.getCurrentThreadCpuTime() - began) / 1_000_000;
        assertTrue(ms < limit.toMillis(), "took " + ms + " ms of CPU time, limit " + limit.toMillis());
        return result;
    }
}
