package scripts.crashtest.run;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.TimeUnit;
import scripts.crashtest.history.RunClock;

/** Virtual time. Everything in a simulation happens while its only thread sleeps. */
final class SimulatedClock implements RunClock {
    private static final long TICK_MS = 25;

    private record Task(long dueMs, long number, Runnable action) {}

    private final List<Runnable> onEachTick = new ArrayList<>();
    private final PriorityQueue<Task> tasks =
            new PriorityQueue<>(Comparator.comparingLong(Task::dueMs).thenComparingLong(Task::number));
    private long nowMs;
    private long scheduled;

    void onEachTick(Runnable action) {
        onEachTick.add(action);
    }

    long nowMs() {
        return nowMs;
    }

    @Override
    public long nanoTime() {
        return TimeUnit.MILLISECONDS.toNanos(nowMs);
    }

    @Override
    public Instant now() {
        return Instant.ofEpochMilli(nowMs);
    }

    @Override
    public void sleep(Duration time) {
        for (long endMs = nowMs + time.toMillis(); nowMs < endMs; ) {
            nowMs += TICK_MS;
            while (!tasks.isEmpty() && tasks.peek().dueMs <= nowMs) {
                tasks.remove().action.run();
            }
            onEachTick.forEach(Runnable::run);
        }
        assertTrue(nowMs < Duration.ofHours(1).toMillis(), "The run never ends.");
    }

    @Override
    public void schedule(Duration delay, Runnable task) {
        tasks.add(new Task(nowMs + Math.max(1, delay.toMillis()), scheduled++, task));
    }
}
