package scripts.crashtest.faults.process;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import scripts.crashtest.app.AppTimeouts;
import scripts.crashtest.app.InputProgress;
import scripts.crashtest.app.Instance;
import scripts.crashtest.calls.Hook;
import scripts.crashtest.faults.AppTraits;
import scripts.crashtest.faults.Injector;
import scripts.crashtest.faults.Stage;
import scripts.crashtest.history.Entry;
import scripts.lib.experiments.scenario.ScenarioAction;
import scripts.lib.faults.model.AppChange;
import scripts.lib.faults.model.AppFault;
import scripts.lib.faults.model.FaultTask;

/** Injects the faults that affect the application's processes. */
record AppFaultRunner(Stage stage) implements Injector, AppFault.Runner {
    /** This outlasts the default interval of automatic commits, which is five seconds. */
    private static final Duration MIN_HOLD = Duration.ofSeconds(6);

    /** This outlasts the default commit interval of Kafka Streams, but not the proxy's limit for a held request. */
    private static final Duration MAX_HOLD = Duration.ofSeconds(35);

    private static final Duration MIN_PAUSE = Duration.ofSeconds(2);
    private static final Duration TAKEOVER_TIMEOUT = Duration.ofSeconds(10);

    /** Each of these crashes comes at another moment between two commits. */
    private static final int BUSY_CRASHES = 4;

    /** A longer time between two commits is probably a timer, which says nothing about the work. */
    private static final Duration MAX_AIMED_GAP = Duration.ofSeconds(2);

    private static final Duration BURST_INPUT = Duration.ofMillis(500);

    /** Without commits to aim at, the crashes are spread over this time after a burst of input. */
    private static final Duration BURST_WINDOW = Duration.ofMillis(100);

    private static final Duration SHORT_BURST_WINDOW = Duration.ofMillis(400);
    private static final Duration DELIVERY_TIME = Duration.ofMillis(8);

    @Override
    public Optional<String> whyInapplicable(ScenarioAction action, AppTraits app) {
        return switch (((AppFault) action.fault().orElseThrow()).kind) {
            case CRASH_WITH_WRITES_HELD -> app.whyWritesAreMissing();
            case CRASH_BEFORE_COMMIT, CRASH_AFTER_COMMIT -> app.whyCommitsAreMissing();
            default -> Optional.empty();
        };
    }

    @Override
    public void changeApp(AppChange request) throws Exception {
        Instance instance = select(request);
        switch (request.kind()) {
            case CRASH -> injectNow(() -> crashAndRestart(instance));
            case CRASH_WITH_WRITES_HELD, CRASH_BEFORE_COMMIT, CRASH_AFTER_COMMIT -> aimCrash(instance, request);
            case CRASH_WHILE_BUSY -> injectNow(() -> crashWhileBusy(request));
            case STOP -> injectNow(() -> stopAndRestart(instance));
            case PAUSE -> injectNow(() -> pause(instance, request.duration()));
            case ADD -> injectNow(stage.instances::add);
            case REMOVE -> injectNow(() -> noteIfKilled(instance, instance.retire()));
        }
    }

    private void injectNow(FaultTask fault) throws Exception {
        stage.record(new Entry.Injected(stage.clock.now()));
        fault.run();
    }

    private Instance select(AppChange request) {
        if (request.instance().isPresent()) {
            return stage.instances.all().get(request.instance().getAsInt() - 1);
        }
        return request.kind() == AppChange.Kind.REMOVE
                ? stage.instances.wanted().stream()
                        .reduce((first, second) -> second)
                        .orElseThrow()
                : stage.instances.busiest();
    }

    private void aimCrash(Instance instance, AppChange request) throws Exception {
        CrashTrigger trigger = new CrashTrigger(request.kind(), instance);
        Duration timeout = stage.timeouts.triggerTimeout();
        boolean holdsWrites = request.kind() == AppChange.Kind.CRASH_WITH_WRITES_HELD;
        instance.prepareKill();

        try (Hook hook = stage.calls.intercept(trigger)) {
            if (!stage.waits.withinWorkingTime(timeout, trigger::hasFired)) {
                hook.close();
            }

            // The trigger may have fired just before it was removed.
            if (!trigger.hasFired()) {
                injectNow(() -> stage.record(new Entry.Missed("the application didn't "
                        + (holdsWrites ? "write" : "commit") + " anything for " + timeout.toSeconds() + " s")));
                return;
            }
            if (holdsWrites) {
                // An application may commit only after a number of records, although their output is held.
                try (Hook fullRate = stage.pacing.throttle.allowBacklog()) {
                    holdWrites(trigger, request.duration().orElseGet(this::holdTime));
                }
            }
            injectNow(instance::crash);
            if (request.kind() == AppChange.Kind.CRASH_AFTER_COMMIT) {
                instance.awaitLastRequests();
            }
        }
        stage.restartAfterCrash(List.of(instance));
    }

    /** A correct application never commits a record whose output is held, so this wait needs a limit. */
    private void holdWrites(CrashTrigger trigger, Duration limit) throws Exception {
        long startNanos = stage.clock.nanoTime();

        // A record that comes from a retry topic or a repartition topic has rightly been committed in the input.
        InputProgress progress = stage.progress;
        boolean hasSteps = stage.traffic.writtenTopics().stream().anyMatch(progress.output::isRead);
        boolean hasCommittedHeldRecord = stage.waits.within(
                limit,
                () -> (!hasSteps || trigger.hasCommittedDuringHold())
                        && trigger.heldInputs().anyMatch(progress::isCommitted));
        if (stage.progress.hasRequests) {
            return;
        }

        // The commit of a held record may have overtaken its write, and so have come just before the hold.
        stage.record(new WriteHold(
                stage.clock.since(startNanos).toMillis(),
                hasCommittedHeldRecord || trigger.hasCommittedDuringHold(),
                stage.timeouts.commitDelay().toMillis()));
    }

    private Duration holdTime() {
        Duration oneCommit = stage.timeouts.commitDelay().plusSeconds(1);
        return Collections.min(List.of(MAX_HOLD, AppTimeouts.max(MIN_HOLD, oneCommit)));
    }

    private void crashWhileBusy(AppChange request) throws Exception {
        for (int crash = 1; crash <= BUSY_CRASHES; crash++) {
            if (crash > 1 && !awaitRecovery()) {
                return;
            }

            Instance instance = select(request);
            awaitBusyMoment(instance, crash / (BUSY_CRASHES + 1.0));
            crashAndRestart(instance);
        }
    }

    /** @param fraction says how far the application should be with the work between two commits */
    private void awaitBusyMoment(Instance instance, double fraction) throws Exception {
        if (stage.progress.output.isKeyed()) {
            awaitMomentOfShortBurst(instance, fraction);
            return;
        }

        stage.pacing.feedBurst(BURST_INPUT);
        Optional<Duration> gap = instance.commitGap().filter(time -> time.compareTo(MAX_AIMED_GAP) < 0);
        if (gap.isPresent()
                && instance.awaitMomentBetweenCommits(
                        fraction, gap.get().multipliedBy(2).plus(BURST_WINDOW))) {
            return;
        }

        stage.pacing.feedBurst(BURST_INPUT);
        stage.clock.sleep(Duration.ofMillis((long) (fraction * BURST_WINDOW.toMillis())));
    }

    /**
     * A keyed table's application is idle for most of the time between two commits, and may finish a burst within
     * milliseconds. So the crashes follow the burst, and their delays grow quickly.
     */
    private void awaitMomentOfShortBurst(Instance instance, double fraction) throws Exception {
        instance.prepareKill();
        stage.keyedSink.withRoomForBurst(() -> stage.pacing.feedBurst(BURST_INPUT));
        long delayMs = (long) (Math.pow(fraction, 3) * SHORT_BURST_WINDOW.toMillis());
        stage.clock.sleep(DELIVERY_TIME.plusMillis(delayMs));
    }

    /**
     * Gives the application time to get past the previous crash, because the next one would otherwise hit the same
     * records. A share group gives up on a record after a few deliveries. Returns false if the application doesn't
     * start.
     */
    private boolean awaitRecovery() throws Exception {
        stage.keyedSink.inspect();
        int fed = stage.feeder.count();
        Duration patience = stage.timeouts.patience();
        if (!stage.waits.within(patience, () -> !stage.instances.isAnyStarting())) {
            return false;
        }

        long handled = stage.progress.handled();
        boolean isShared = stage.traffic.usesShareGroup();
        stage.waits.within(isShared ? patience : MIN_PAUSE, () -> {
            stage.pollOutput();
            return stage.progress.handledPrefix() >= fed || (!isShared && stage.progress.handled() > handled);
        });
        return true;
    }

    private void crashAndRestart(Instance instance) throws Exception {
        instance.crash();
        stage.restartAfterCrash(List.of(instance));
    }

    private void stopAndRestart(Instance instance) throws Exception {
        noteIfKilled(instance, instance.stop());
        instance.shortenTimeouts(true);
        stage.restartAfterStop(instance);
    }

    private void noteIfKilled(Instance instance, boolean hasExited) {
        if (!hasExited) {
            stage.note("Instance " + instance.number() + " didn't exit within " + Instance.STOP_TIMEOUT.toSeconds()
                    + " s of SIGTERM, and was killed.");
        }
    }

    private void pause(Instance instance, Optional<Duration> duration) throws Exception {
        instance.pause();
        try {
            if (duration.isPresent()) {
                stage.waits.watchFor(duration.get());
            } else {
                outlastSession(instance);
            }
        } finally {
            instance.resume();
        }

        // Further input could repair the rows that the instance overwrites now.
        if (duration.isEmpty() && hasOtherInstance(instance)) {
            stage.keyedSink.inspect();
        }
    }

    /** The paused instance should wake up after another one has processed its records. */
    private void outlastSession(Instance paused) throws Exception {
        int fedBefore = stage.feeder.count();
        int firstUnhandled = stage.progress.handledPrefix();
        boolean isExpired = stage.plan.header().shortTimeouts() && paused.expireSessions();
        stage.waits.watchFor(isExpired ? MIN_PAUSE : MIN_PAUSE.plus(stage.traffic.sessionTimeout()));
        if (hasOtherInstance(paused)) {
            stage.waits.within(TAKEOVER_TIMEOUT, () -> stage.progress.committedPrefix() > fedBefore);
            if (stage.progress.output.isKeyed()) {
                stage.keyUpdates.overtake(firstUnhandled);
            }
        }
    }

    private boolean hasOtherInstance(Instance instance) {
        return stage.instances.wanted().stream().anyMatch(other -> other.number() != instance.number());
    }
}
