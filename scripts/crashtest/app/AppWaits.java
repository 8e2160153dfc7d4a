package scripts.crashtest.app;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import scripts.crashtest.calls.Hook;

/** Waits for conditions while an application runs. Every wait throws if the application fails meanwhile. */
public final class AppWaits {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
    private static final Duration MIN_NUDGE_DELAY = Duration.ofSeconds(3);

    /** Activity outside the input extends a wait only by this factor, because it may be an endless retry loop. */
    private static final int INTERMEDIATE_PATIENCE_FACTOR = 5;

    /** A restarted instance gets new time, but an instance that keeps restarting must not extend a wait for ever. */
    private static final int MAX_STARTUPS_AS_PROGRESS = 2;

    private final RunningApp app;
    private final InputProgress progress;

    /** A wait that returns whether its condition came true. */
    private interface Wait {
        boolean until(Callable<Boolean> condition) throws Exception;
    }

    public AppWaits(RunningApp app) {
        this.app = app;
        progress = app.progress();
    }

    /** Returns how long to wait for progress before a change to the input is tried. */
    Duration nudgeDelay() {
        return AppTimeouts.max(
                MIN_NUDGE_DELAY,
                app.state().timeouts.usualDelay().orElse(Duration.ZERO).multipliedBy(2));
    }

    /** Returns false if the condition doesn't hold in time. */
    public boolean within(Duration timeout, Callable<Boolean> condition) throws Exception {
        long deadlineNanos = app.nanoTime() + timeout.toNanos();
        app.sleep(Duration.ZERO);
        while (!condition.call()) {
            if (app.nanoTime() - deadlineNanos > 0) {
                return false;
            }
            app.sleep(POLL_INTERVAL);
        }
        return true;
    }

    /** Like {@link #within}, but tells the user the subject of a long wait. */
    public boolean await(String subject, Duration timeout, Callable<Boolean> condition) throws Exception {
        try (Hook wait = app.state().awaited.begin(subject)) {
            return within(timeout, condition);
        }
    }

    public void watchFor(Duration time) throws Exception {
        within(time, () -> false);
    }

    /** Like {@link #within}, for something that the application does only when it handles records. */
    public boolean withinWorkingTime(Duration timeout, Callable<Boolean> condition) throws Exception {
        return withInputPauses(progress::handled, condition, checked -> within(timeout, checked));
    }

    /** Returns false if the application gets no further through the first records for as long as its patience lasts. */
    boolean whileHandling(int records, Callable<Boolean> condition) throws Exception {
        LongSupplier handled = () -> progress.handledBefore(records);
        return withInputPauses(
                handled, condition, checked -> whileProgressing(app.state().timeouts::patience, handled, checked));
    }

    /**
     * Some applications flush only when their input is idle, and others only when more of it arrives. Without progress,
     * the input therefore pauses and continues in turn.
     */
    private boolean withInputPauses(LongSupplier handled, Callable<Boolean> condition, Wait wait) throws Exception {
        IdleTimer idle = new IdleTimer(app::nanoTime);
        try {
            return wait.until(() -> {
                if (app.isStarting() || progress.backlog() == 0) {
                    idle.reset();
                }
                app.feeder().gate().reopenIfStuck();
                app.feeder().suspend(idle.sinceChange(handled.getAsLong()).dividedBy(nudgeDelay()) % 2 == 1);
                return condition.call();
            });
        } finally {
            app.feeder().suspend(false);
        }
    }

    /** Returns false if the application makes no progress for the given time. */
    boolean whileProgressing(Supplier<Duration> patience, Callable<Boolean> condition) throws Exception {
        return whileProgressing(patience, progress::handled, condition);
    }

    private boolean whileProgressing(Supplier<Duration> patience, LongSupplier handled, Callable<Boolean> condition)
            throws Exception {
        IdleTimer input = new IdleTimer(app::nanoTime);
        IdleTimer anyTopic = new IdleTimer(app::nanoTime);
        int startups = 0;
        boolean wasStarting = false;
        app.sleep(Duration.ZERO);
        while (!condition.call()) {
            boolean isStarting = app.isStarting();
            startups += wasStarting && !isStarting ? 1 : 0;
            wasStarting = isStarting;

            long position = handled.getAsLong() + Math.min(startups, MAX_STARTUPS_AS_PROGRESS);
            Duration limit = patience.get();
            Duration inputIdle = input.sinceChange(position);
            Duration idle = anyTopic.sinceChange(position + app.otherActivity());
            if (idle.compareTo(limit) > 0
                    || inputIdle.compareTo(limit.multipliedBy(INTERMEDIATE_PATIENCE_FACTOR)) > 0) {
                return false;
            }
            app.sleep(POLL_INTERVAL);
        }
        return true;
    }
}
