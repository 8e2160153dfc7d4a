package scripts.crashtest.app;

import java.time.Duration;
import scripts.crashtest.history.Entry;
import scripts.lib.core.cli.Cli;

/** Ends a run whose application makes no progress. The history's stall entry has the details. */
public final class Stalled extends Cli.Exit {
    private static final long serialVersionUID = 1;

    private Stalled() {
        super(Cli.INCOMPLETE, "The application has stopped making progress.");
    }

    /** Records the stall, and returns the exception to throw. */
    public static Stalled record(RunningApp app, Entry.StallKind kind, Duration duration) throws InterruptedException {
        return record(app, app.progress().toStall(kind, duration, app.isKafkaHealthy()));
    }

    static Stalled record(RunningApp app, Entry.Stall stall) {
        app.record(stall);
        return new Stalled();
    }
}
