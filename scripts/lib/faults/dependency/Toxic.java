package scripts.lib.faults.dependency;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import scripts.lib.faults.model.ActiveFault;

/**
 * An active fault on a dependency. Its time starts when it first affects the application, which may use the dependency
 * only now and then. This class is thread-safe.
 */
abstract class Toxic implements ActiveFault, TrafficRule {
    /** A fault ends if the application doesn't use the dependency for this long. */
    static final Duration MAX_WAIT = Duration.ofSeconds(60);

    private static final long POLL_INTERVAL_MS = 10;

    final Dependency dependency;

    private final Duration duration;
    private long deadlineNanos = System.nanoTime() + MAX_WAIT.toNanos();
    private boolean hasHit;
    private boolean hasEffect;
    private volatile boolean isActive = true;

    Toxic(Dependency dependency, Duration duration) {
        this.dependency = dependency;
        this.duration = duration;
    }

    void start() {
        dependency.add(this);
        poll();
    }

    private void poll() {
        onPoll();
        if (isActive && !hasExpired()) {
            CompletableFuture.delayedExecutor(POLL_INTERVAL_MS, TimeUnit.MILLISECONDS, Runnable::run)
                    .execute(this::poll);
        } else {
            revert();
        }
    }

    /** Runs every few milliseconds while the fault is active. */
    void onPoll() {}

    private synchronized boolean hasExpired() {
        return System.nanoTime() - deadlineNanos >= 0;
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
        deadlineNanos = System.nanoTime() + time.toNanos();
    }

    @Override
    public final boolean isActive() {
        return isActive;
    }

    @Override
    public final void revert() {
        dependency.remove(this);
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
                : Optional.of("the application made no further call to " + dependency.name + " for "
                        + MAX_WAIT.toSeconds() + " s");
    }
}
