package scripts.lib.core.util;

import static scripts.lib.core.util.ExitCodes.MISSED;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import scripts.lib.core.util.ExitCodes.Exit;

/** Waits for conditions, and notices when a task has died on which they depend. */
public final class Await {
    private static final long LOOK_MS = 20;

    /** A condition whose evaluation may block or fail. */
    public interface Condition<E extends Exception> {
        boolean holds() throws E, InterruptedException;
    }

    private Await() {}

    /**
     * Waits until a condition holds. Throws what ended the task, if that ends first.
     *
     * @param late what to say when the condition does not hold in time
     */
    public static void until(Callable<Boolean> condition, Duration limit, Future<?> task, Supplier<String> late)
            throws Exception {
        long deadline = System.nanoTime() + limit.toNanos();
        while (!condition.call()) {
            requireAlive(task);
            if (System.nanoTime() - deadline > 0) throw new Exit(MISSED, late.get());
            Thread.sleep(LOOK_MS);
        }
    }

    /** Waits until a condition holds, and returns false if it doesn't hold in time. */
    public static boolean within(Duration limit, Condition<RuntimeException> condition) throws InterruptedException {
        return within(limit, LOOK_MS, condition);
    }

    public static <E extends Exception> boolean within(Duration limit, long intervalMs, Condition<E> condition)
            throws E, InterruptedException {
        long deadlineNanos = System.nanoTime() + limit.toNanos();
        while (!condition.holds()) {
            if (System.nanoTime() - deadlineNanos > 0) {
                return false;
            }
            Thread.sleep(intervalMs);
        }
        return true;
    }

    /** Throws what ended a task, if it has died. */
    public static void requireAlive(Future<?> task) throws Exception {
        if (task.isDone()) task.get();
    }

    /** Sleeps between two looks at a condition, or fails if the deadline has passed. */
    public static void pauseBefore(long deadlineNanos, String awaited) throws InterruptedException {
        if (System.nanoTime() - deadlineNanos > 0) {
            throw new Exit(MISSED, "Timed out (--timeout) while waiting for " + awaited + ".");
        }
        Thread.sleep(LOOK_MS);
    }

    public static int millisSince(long startNanos) {
        return (int) Math.min(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos), Integer.MAX_VALUE);
    }
}
