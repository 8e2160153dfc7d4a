package scripts.crashtest.app.live;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import scripts.crashtest.app.AppTimeouts;
import scripts.crashtest.app.IdleTimer;
import scripts.crashtest.app.RunningApp;
import scripts.crashtest.app.StallExcuses;
import scripts.crashtest.app.Stalled;
import scripts.crashtest.history.Entry;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.os.Program;

/** Restarts an instance that exits, as systemd would, or that stops working, as a liveness probe would. */
final class AppSupervisor {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    private static final Duration FIRST_BACKOFF = Duration.ofMillis(100);
    private static final int MAX_RESTARTS_WITHOUT_PROGRESS = 5;

    /** A port or a lock of the previous process may block a few quick restarts. */
    private static final Duration MIN_CRASH_LOOP_TIME = Duration.ofSeconds(10);

    private final AppInstance instance;
    private final AppSetup setup;
    private final RunningApp app;
    private final AppTimeouts timeouts;
    private final StallExcuses excuses;
    private final IdleTimer withoutProgress;
    private boolean hasEverBeenReady;
    private long handledAtLastRestart;
    private int restartsWithoutProgress;

    AppSupervisor(AppInstance instance, AppSetup setup, RunningApp app) {
        this.instance = instance;
        this.setup = setup;
        this.app = app;
        timeouts = app.state().timeouts;
        excuses = app.state().excuses;
        withoutProgress = new IdleTimer(app::nanoTime);
    }

    /** Runs until it is interrupted. Throws {@link Cli.Exit} if the instance fails to start or is in a crash loop. */
    Void supervise() throws IOException, InterruptedException {
        while (true) {
            Thread.sleep(POLL_INTERVAL.toMillis());
            setup.plan().http().ifPresent(instance::probePort);
            hasEverBeenReady |= instance.traffic.isReady;

            Optional<Program> process = instance.undisturbedProcess();
            if (isExcused() || process.isEmpty()) {
                withoutProgress.reset();
            }
            Duration idle = withoutProgress.sinceChange(app.progress().handled());
            if (process.isPresent()) {
                restartIfEnded(process.get(), idle);
            }
        }
    }

    /** An application may exit while a fault lasts, and a batch job exits when it has nothing to do. */
    private boolean isExcused() {
        boolean isIdle = app.progress().fed() > 0 && app.progress().backlog() == 0;
        return excuses.isImpaired() || isIdle;
    }

    private void restartIfEnded(Program process, Duration idle) throws IOException, InterruptedException {
        OptionalInt exitCode = process.exitCode();
        if (exitCode.isEmpty() && !hasStoppedWorking(idle)) {
            return;
        }

        // Holding the lock keeps a fault from acting on the instance between its exit and its restart.
        synchronized (instance) {
            if (!instance.endIfCurrent(process, exitCode)) {
                return;
            }

            String what = exitCode.isPresent()
                    ? "exited with code " + exitCode.getAsInt()
                    : "stopped consuming without exiting";
            requireNoCrashLoop(what, idle);
            app.record(new Entry.Note("Instance " + instance.number + " " + what + ", and was restarted."));
            instance.shortenTimeouts(true);
            Thread.sleep(FIRST_BACKOFF.toMillis() << Math.min(restartsWithoutProgress, MAX_RESTARTS_WITHOUT_PROGRESS));
            instance.start();
        }
    }

    /**
     * After a fatal error, Kafka Streams, Spring's containers and Connect's tasks close their consumers, but the
     * process lives on. A consumer that is open but silent may only be inside a slow handler, so it gets much more
     * time.
     */
    private boolean hasStoppedWorking(Duration idle) {
        InstanceTraffic traffic = instance.traffic;
        if (excuses.isImpaired() || traffic.pendingJoins.get() > 0) {
            traffic.activeAtNanos = System.nanoTime();
        }
        if (excuses.isImpaired()) {
            traffic.evictions.reset();
        }
        if (setup.run().limits().maxStall().isPresent() || !traffic.isReady) {
            return false;
        }

        Duration silence = traffic.silence();
        if (traffic.isConsumerGroupMember() && !instance.hasOpenConsumer()) {
            return silence.compareTo(AppTimeouts.MAX_SILENCE) > 0;
        }

        Duration limit = instance.hasOpenConsumer() || setup.plan().isHttp()
                ? timeouts.slowHandlerTimeout()
                : AppTimeouts.max(
                        AppTimeouts.MAX_SILENCE,
                        timeouts.usualDelay()
                                .orElse(AppTimeouts.LONGEST_COMMIT_INTERVAL)
                                .multipliedBy(2));
        return app.progress().fed() > 0 && silence.compareTo(limit) > 0 && idle.compareTo(limit) > 0;
    }

    private void requireNoCrashLoop(String what, Duration idle) throws InterruptedException {
        if (!hasEverBeenReady && !instance.traffic.isReady) {
            String subject =
                    instance.number == 1 ? "The application" : "Instance " + instance.number + " of the application";
            String goal = setup.plan().isHttp() ? "opened its port" : "read any input";
            throw new StartFailure(subject + " failed to start: it " + what + " before it " + goal + ".");
        }

        long handled = app.progress().handled();
        restartsWithoutProgress = handled != handledAtLastRestart || isExcused() ? 0 : restartsWithoutProgress + 1;
        handledAtLastRestart = handled;

        // A static member can't join until the session of its previous process has expired.
        Duration minTime = MIN_CRASH_LOOP_TIME.plus(timeouts.takeoverDelay());
        if (restartsWithoutProgress >= MAX_RESTARTS_WITHOUT_PROGRESS && idle.compareTo(minTime) > 0) {
            throw Stalled.record(app, Entry.StallKind.CRASH_LOOP, idle);
        }
    }

    /** An instance stopped before it had ever been ready. */
    static final class StartFailure extends Cli.Exit {
        StartFailure(String message) {
            super(Cli.INCOMPLETE, message);
        }
    }
}
