package scripts.lib.crashtest.faults;

import java.time.Duration;
import java.util.concurrent.Callable;
import scripts.lib.crashtest.app.AppTimeouts;
import scripts.lib.crashtest.app.AppWaits;
import scripts.lib.crashtest.app.Awaited;
import scripts.lib.crashtest.app.RunningApp;
import scripts.lib.crashtest.app.StallExcuses;
import scripts.lib.crashtest.app.Stalled;
import scripts.lib.crashtest.history.Entry;
import scripts.lib.crashtest.history.RunClock;

/** Lets a fault wait for the application. Every wait throws if the application fails meanwhile. */
public final class StageClock {
    private final RunningApp app;
    private final AppWaits waits;

    StageClock(RunningApp app) {
        this.app = app;
        waits = new AppWaits(app);
    }

    public RunClock time() {
        return app.state().clock;
    }

    public AppTimeouts timeouts() {
        return app.state().timeouts;
    }

    public Awaited awaited() {
        return app.state().awaited;
    }

    public StallExcuses excuses() {
        return app.state().excuses;
    }

    /** Returns false if the condition doesn't hold in time. */
    public boolean within(Duration timeout, Callable<Boolean> condition) throws Exception {
        return waits.within(timeout, condition);
    }

    /** Like {@link #within}, for something that the application does only when it handles records. */
    public boolean withinWorkingTime(Duration timeout, Callable<Boolean> condition) throws Exception {
        return waits.withinWorkingTime(timeout, condition);
    }

    public void watchFor(Duration time) throws Exception {
        waits.watchFor(time);
    }

    /** Records a stall, and returns the exception that ends the run. */
    public Stalled giveUp(Entry.StallKind kind) throws InterruptedException {
        return Stalled.record(app, kind, Duration.ZERO);
    }
}
