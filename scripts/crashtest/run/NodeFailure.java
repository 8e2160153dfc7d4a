package scripts.crashtest.run;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;
import scripts.crashtest.app.AppWaits;
import scripts.crashtest.app.InputProgress;
import scripts.crashtest.app.InputStalls;
import scripts.crashtest.app.RunState;
import scripts.crashtest.app.RunningApp;
import scripts.crashtest.calls.Hook;
import scripts.crashtest.history.Entry;
import scripts.lib.core.events.Event;
import scripts.lib.experiments.scenario.ScenarioAction;
import scripts.lib.faults.model.Fault;
import scripts.lib.faults.model.NodeFault;

/** Follows the application through the failure of one node, which it is supposed to survive. */
final class NodeFailure {
    /** Records are fed for this long during the fault, so that every partition of the output gets some. */
    private static final Duration MIN_EXPOSURE = Duration.ofSeconds(1);

    private static final long MICROS_PER_MS = 1_000;

    private final RunningApp app;
    private final RunState state;
    private final AppWaits waits;
    private final int node;
    private final long startMs;
    private final int firstInput;
    private final Hook suspension;
    private OptionalLong recoveredAtMs = OptionalLong.empty();
    private OptionalLong endMs = OptionalLong.empty();
    private boolean hasCommitted;
    private boolean hasFailedToRecover;

    /** @param start a time just before the fault */
    NodeFailure(RunningApp app, int node, Instant start) {
        this.app = app;
        this.node = node;
        state = app.state();
        waits = new AppWaits(app);
        startMs = start.toEpochMilli();
        firstInput = app.progress().fed();

        // The period's whole stall is judged at its end, so a miss doesn't keep the later faults from running.
        suspension = state.excuses.suspendLimit();
        state.stalls.followClosely(true);
    }

    /** Returns true for the faults that stand for the failure of a machine or a process. */
    static boolean isKind(ScenarioAction action) {
        return action.fault()
                .filter(fault -> fault instanceof NodeFault && fault.effect != Fault.Effect.SLOWDOWN)
                .isPresent();
    }

    /**
     * Waits until the application has handled new records without the node. If it doesn't, the scenario goes on, and
     * the stall has no upper limit.
     */
    void awaitRecovery(Duration timeout) throws Exception {
        if (hasFailedToRecover) {
            return;
        }

        InputProgress progress = app.progress();
        int first = progress.fed();
        try (Hook wait = state.awaited.begin("the application to recover without node " + node)) {
            waits.watchFor(MIN_EXPOSURE);
            waits.within(timeout, () -> {
                app.feeder().gate().reopenIfStuck();
                return state.stalls.isEveryPartitionFed(first)
                        || !app.feeder().willFeedMore()
                        || app.feeder().isAtGate();
            });

            int end = progress.fed();
            hasFailedToRecover = !waits.within(timeout, () -> {
                app.pollOutput();
                hasCommitted |= !state.traffic.commitsOffsets() || progress.committedPrefix() >= end;
                return hasCommitted
                        && state.stalls.areDoneBefore(end)
                        && (!progress.hasRequests || state.stalls.acceptsAllRequests(first));
            });
            hasFailedToRecover |= !state.stalls.isEveryPartitionFed(firstInput);
            recoveredAtMs = OptionalLong.of(state.clock.now().toEpochMilli());
        }
    }

    /** Call this when the scenario no longer waits for the cluster. Later pauses of the input are intended. */
    void onOver() {
        if (endMs.isEmpty()) {
            endMs = OptionalLong.of(state.clock.now().toEpochMilli());
        }
    }

    /** @param isCutShort true if the run ends although records are still waiting */
    void record(boolean isCutShort) {
        onOver();
        InputStalls.Bounds bounds = state.stalls.bounds(
                startMs, endMs.orElseThrow(), state.clock.now().toEpochMilli(), isCutShort);

        // The node's return may have released that output, so the stall would have been longer in a real failure.
        boolean wasReleased = recoveredAtMs.stream().anyMatch(state.stalls::wasOutputHeldAt);
        boolean isBounded = !hasFailedToRecover && !isCutShort && !wasReleased;
        app.record(new Entry.NodeFailure(
                node,
                Event.instant(bounds.lowest().from()),
                bounds.lowest().length() / MICROS_PER_MS,
                Optional.of(bounds.mostMicros() / MICROS_PER_MS).filter(_ -> isBounded),
                state.plan.limits().maxStall().map(Duration::toMillis)));
    }

    void close() {
        suspension.close();
        state.stalls.followClosely(false);
    }
}
