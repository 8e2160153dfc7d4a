package scripts.crashtest.app;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import scripts.crashtest.calls.Hook;

/**
 * Decides when a trickle of input is enough. A race needs records in flight when a fault hits, but a backlog that
 * builds up afterwards only takes time to work off. This class is thread-safe.
 */
public final class InputThrottle {
    /** The backlog may exceed the usual one by the input of this much time. */
    private static final Duration EXTRA_BACKLOG = Duration.ofMillis(500);

    private final RunState state;
    private final Rate rate;
    private final List<BooleanSupplier> idleTimes = new CopyOnWriteArrayList<>();
    private final List<Object> backlogCauses = new CopyOnWriteArrayList<>();

    /** @param isExplicit true if the user chose the rate, which then applies whenever an instance is running */
    public record Rate(double perSecond, boolean isExplicit) {}

    InputThrottle(RunState state, Rate rate) {
        this.state = state;
        this.rate = rate;
    }

    /** Slows the input down whenever the condition holds, because the run only waits for Kafka. */
    public Hook idleWhile(BooleanSupplier condition) {
        return Hook.add(idleTimes, condition);
    }

    /** Keeps the full rate for a fault that needs a backlog. */
    public Hook allowBacklog() {
        return Hook.add(backlogCauses, new Object());
    }

    /** @param throughput the records that the application can handle in a second */
    boolean isThrottled(double throughput) {
        if (state.instances.wanted().stream().allMatch(Instance::isStarting)) {
            return true;
        }

        Duration usualWait = state.timeouts.usualDelay().orElse(Duration.ZERO).plus(EXTRA_BACKLOG);
        double maxBacklog = Math.min(rate.perSecond, throughput) * usualWait.toMillis() / 1e3;
        return !rate.isExplicit
                && backlogCauses.isEmpty()
                && (idleTimes.stream().anyMatch(BooleanSupplier::getAsBoolean)
                        || state.input.progress().backlog() > maxBacklog);
    }
}
