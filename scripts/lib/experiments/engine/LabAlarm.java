package scripts.lib.experiments.engine;

import java.util.Optional;
import scripts.lib.core.cli.Cli;

/** Ends an experiment that cannot go on, by an interrupt as Ctrl-C does, and keeps the reason. */
public final class LabAlarm {
    private final Thread experiment = Thread.currentThread();
    private Cli.Exit reason;

    /** Only the first reason counts: others may follow from it. */
    public synchronized void raise(Cli.Exit why) {
        if (reason == null) {
            reason = why;
            experiment.interrupt();
        }
    }

    public synchronized Optional<Cli.Exit> reason() {
        return Optional.ofNullable(reason);
    }
}
