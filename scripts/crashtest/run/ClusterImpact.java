package scripts.crashtest.run;

import java.time.Duration;
import java.util.OptionalLong;
import scripts.crashtest.app.RunState;
import scripts.crashtest.calls.Hook;
import scripts.crashtest.history.Entry;
import scripts.lib.experiments.scenario.ScenarioAction;

/** Knows when the latest fault has met the records in flight, so that the run is only waiting for Kafka. */
final class ClusterImpact {
    private static final Duration IMPACT_TIME = Duration.ofSeconds(1);

    private final RunState state;

    private boolean isOnlyKafkaAwaited;
    private volatile OptionalLong hitNanos = OptionalLong.empty();

    ClusterImpact(RunState state) {
        this.state = state;
    }

    void prepare(ScenarioAction action, CrashScenario scenario) {
        // A scenario that gives a fault a duration wants to see it under load.
        isOnlyKafkaAwaited = Families.of(action).targetOf(action) == Entry.FaultTarget.CLUSTER
                && action.duration() == null
                && !scenario.hasWaitAfter(action);
        hitNanos = OptionalLong.empty();
    }

    void onHit() {
        hitNanos = isOnlyKafkaAwaited ? OptionalLong.of(state.clock.nanoTime()) : OptionalLong.empty();
    }

    /** Returns true if further input would only build up a backlog. This is thread-safe. */
    boolean isOver() {
        return hitNanos.stream().anyMatch(hit -> state.clock.since(hit).compareTo(IMPACT_TIME) > 0);
    }

    /** Makes {@link #isOver} return false until the hook is closed. */
    Hook prolong() {
        OptionalLong earlier = hitNanos;
        hitNanos = OptionalLong.empty();
        return () -> hitNanos = earlier;
    }
}
