package scripts.crashtest.faults.dependencies;

import java.time.Duration;
import java.util.Optional;
import scripts.crashtest.calls.Hook;
import scripts.crashtest.calls.Server;
import scripts.crashtest.calls.TrafficRule;
import scripts.crashtest.history.RunClock;
import scripts.lib.faults.model.ActiveFault;

/**
 * An active fault on a dependency. Its time starts when it first affects the application, which may use the dependency
 * only now and then. This class is thread-safe.
 */
abstract class Toxic implements ActiveFault, TrafficRule {
    /** A fault ends if the application doesn't use the dependency for this long. */
    static final Duration MAX_WAIT = Duration.ofSeconds(60);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

    final Server dependency;
    private final RunClock clock;

    private final Duration duration;
    private long deadlineNanos;
    private volatile Hook rule = () -> {};
    private boolean hasHit;
    private boolean hasEffect;
    private volatile boolean isActive = true;

    Toxic(Server dependency, RunClock clock, Duration duration) {
        this.clock = clock;
        deadlineNanos = clock.nanoTime() + MAX_WAIT.toNanos();
        this.dependency = dependency;
        this.duration = duration;
    }

    void start() {
        rule = dependency.apply(this);
        poll();
    }

    private void poll() {
        onPoll();
        if (isActive && !hasExpired()) {
            clock.schedule(POLL_INTERVAL, this::poll);
        } else {
            revert();
        }
    }

    /** Runs every few milliseconds while the fault is active. */
    void onPoll() {}

    /** May run more than once. */
    void onEnd() {}

    private synchronized boolean hasExpired() {
        return clock.nanoTime() - deadlineNanos >= 0;
    }

    /** Returns true for the first hit. */
    final synchronized boolean hit() {
        boolean isFirst = !hasHit;
        if (isFirst) {
            hasHit = true;
            endAfter(duration);
        }
        return isFirst;
    }

    /** Counts the fault as fired, although its time hasn't started. It ends if no hit follows within the timeout. */
    final synchronized void takeEffect(Duration timeout) {
        hasEffect = true;
        if (!hasHit) {
            endAfter(timeout);
        }
    }

    final synchronized void endAfter(Duration time) {
        deadlineNanos = clock.nanoTime() + time.toNanos();
    }

    @Override
    public final boolean isActive() {
        return isActive;
    }

    @Override
    public final void revert() {
        rule.close();
        onEnd();
        isActive = false;
    }

    @Override
    public final boolean expires() {
        return true;
    }

    @Override
    public final synchronized Optional<String> miss() {
        return hasHit || hasEffect
                ? Optional.empty()
                : Optional.of("the application made no further call to " + dependency.name() + " for "
                        + MAX_WAIT.toSeconds() + " s");
    }
}
