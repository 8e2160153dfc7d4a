package scripts.lib.experiments.drain;

import java.time.Duration;
import scripts.lib.checks.history.Entry;

/** Enforces --max-stall. It measures the time without progress whenever no fault is active. */
public final class StallWatch {
    private static final Duration POLL_OUTPUT_AFTER = Duration.ofSeconds(1);

    private final RunningApp app;
    private final Duration limit;
    private final IdleTimer idle;

    public StallWatch(RunningApp app, Duration limit) {
        this.app = app;
        this.limit = limit;
        idle = new IdleTimer(app::nanoTime);
    }

    /**
     * Call this several times a second. It throws {@link Stalled} once the limit is exceeded.
     *
     * @param isExcused true during a fault, and before the first one
     */
    public void poll(boolean isExcused) throws Exception {
        InputProgress progress = app.progress();
        if (isExcused || progress.backlog() == 0) {
            idle.reset();
        }

        // Without IDs, a record counts as handled only at the next commit, so any output is progress too.
        boolean tracksIds = progress.output.tracksIds();
        Duration stall = idle.sinceChange(progress.handled() + (tracksIds ? 0 : progress.output.size()));
        Duration commitDelay = tracksIds ? Duration.ZERO : app.usualDelay().orElse(Duration.ZERO);
        if (stall.compareTo(limit.plus(commitDelay)) > 0) {
            throw Stalled.record(app, Entry.StallKind.TOO_LONG, stall);
        }
        if (stall.compareTo(POLL_OUTPUT_AFTER) > 0) {
            app.pollOutput();
        }
    }
}
