package scripts.lib.experiments.crash;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import scripts.lib.experiments.app.AppInstance;
import scripts.lib.experiments.app.AppSession;
import scripts.lib.experiments.app.AppWaits;
import scripts.lib.experiments.app.CrashTrigger;
import scripts.lib.faults.model.AppChange;
import scripts.lib.faults.model.FaultSite;

/** Injects the faults that affect the application's processes. */
final class AppFaultRunner {
    /** This outlasts the default interval of automatic commits, which is five seconds. */
    private static final Duration MIN_HOLD = Duration.ofSeconds(6);

    /** This outlasts the default commit interval of Kafka Streams, but not the proxy's limit for a held request. */
    private static final Duration MAX_HOLD = Duration.ofSeconds(35);

    private static final Duration MIN_PAUSE = Duration.ofSeconds(2);
    private static final Duration TAKEOVER_TIMEOUT = Duration.ofSeconds(10);

    private final AppSession session;
    private final AppWaits waits;

    AppFaultRunner(AppSession session, AppWaits waits) {
        this.session = session;
        this.waits = waits;
    }

    void inject(AppChange request, Period period) throws Exception {
        AppInstance instance = select(request);
        FaultSite.Task task = switch (request.kind()) {
            case CRASH -> () -> crashAndRestart(instance, request.kind(), period);
            case CRASH_WITH_WRITES_HELD, CRASH_BEFORE_COMMIT, CRASH_AFTER_COMMIT ->
                () -> aimCrash(instance, request, period);
            case STOP -> () -> stopAndRestart(instance);
            case PAUSE -> () -> pause(instance, request.duration());
            case ADD -> session::addInstance;
            case REMOVE -> () -> noteIfKilled(instance, instance.retire());
        };

        period.faultTimes.add(Instant.now());
        task.run();
    }

    private AppInstance select(AppChange request) {
        if (request.instance().isPresent()) {
            return session.instances().get(request.instance().getAsInt() - 1);
        }
        return request.kind() == AppChange.Kind.REMOVE
                ? session.instances().stream()
                        .filter(AppInstance::isWanted)
                        .reduce((first, second) -> second)
                        .orElseThrow()
                : session.busiestInstance();
    }

    private void aimCrash(AppInstance instance, AppChange request, Period period) throws Exception {
        CrashTrigger trigger = instance.arm(request.kind());
        if (!waits.within(waits.triggerTimeout(), trigger::hasFired)) {
            instance.disarm();
        }

        // The trigger may have fired just before it was disarmed.
        boolean holdsWrites = request.kind() == AppChange.Kind.CRASH_WITH_WRITES_HELD;
        if (!trigger.hasFired()) {
            period.remark = Optional.of("the application didn't " + (holdsWrites ? "write" : "commit")
                    + " anything for " + waits.triggerTimeout().toSeconds() + " s");
            return;
        }

        // A correct application never commits a record whose output is held, so this wait needs a limit.
        if (holdsWrites) {
            waits.within(
                    request.duration().orElseGet(this::holdTime),
                    () -> trigger.heldInputs().anyMatch(session.progress::isCommitted));
        }
        period.faultTimes.set(period.faultTimes.size() - 1, Instant.now());
        crashAndRestart(instance, request.kind(), period);
    }

    private Duration holdTime() {
        Duration oneCommit = waits.commitDelay().plusSeconds(1);
        return Collections.min(List.of(MAX_HOLD, Collections.max(List.of(MIN_HOLD, oneCommit))));
    }

    private void crashAndRestart(AppInstance instance, AppChange.Kind kind, Period period) throws Exception {
        instance.crash(kind);
        period.fedAtCrash = session.feeder.count();
        instance.shortenTimeouts(true);
        period.committedAtCrash = session.currentInputOffsets();
        instance.start();
    }

    private void stopAndRestart(AppInstance instance) throws Exception {
        noteIfKilled(instance, instance.stop());
        instance.shortenTimeouts(true);
        instance.start();
    }

    private void noteIfKilled(AppInstance instance, boolean hasExited) {
        if (!hasExited) {
            session.note("Instance " + instance.number + " didn't exit within " + AppInstance.STOP_TIMEOUT.toSeconds()
                    + " s of SIGTERM, and was killed.");
        }
    }

    private void pause(AppInstance instance, Optional<Duration> duration) throws Exception {
        instance.pause();
        try {
            if (duration.isPresent()) {
                waits.watchFor(duration.get());
            } else {
                outlastSession(instance);
            }
        } finally {
            instance.resume();
        }
    }

    /** The paused instance should wake up after another one has processed its records. */
    private void outlastSession(AppInstance paused) throws Exception {
        int fedBefore = session.feeder.count();
        boolean isExpired = session.setup.shortensTimeouts() && paused.expireSessions();
        waits.watchFor(isExpired ? MIN_PAUSE : MIN_PAUSE.plus(session.traffic.sessionTimeout()));
        if (session.instances().stream().anyMatch(other -> other != paused && other.isWanted())) {
            waits.within(TAKEOVER_TIMEOUT, () -> session.progress.committedPrefix() > fedBefore);
        }
    }
}
