package scripts.lib.crashtest.faults.kafka;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.common.protocol.ApiKeys;
import scripts.lib.crashtest.app.IdleTimer;
import scripts.lib.crashtest.calls.Hook;
import scripts.lib.crashtest.faults.Stage;
import scripts.lib.crashtest.history.Entry;
import scripts.lib.faults.wire.ActiveWireFault;
import scripts.lib.faults.wire.WireFault;

/** The wire faults that a scenario has injected into the application's traffic. */
final class AppWireFaults {
    private static final Duration HIT_EFFECT_TIME = Duration.ofSeconds(5);

    private final IdleTimer sinceHit;
    private final List<Hook> allowances = new ArrayList<>();
    private final Stage stage;
    private final List<ActiveWireFault> all = new CopyOnWriteArrayList<>();

    /** The faults whose effect hasn't been awaited yet. */
    private final Deque<ActiveWireFault> pending = new ArrayDeque<>();

    AppWireFaults(Stage stage) {
        this.stage = stage;
        sinceHit = new IdleTimer(stage.clock::nanoTime);
    }

    void inject(WireFault fault) {
        ActiveWireFault active = stage.calls.wireFaults.inject(aimAtActualCommit(fault));
        all.add(active);
        pending.add(active);
        if (fault.kind() == WireFault.Kind.SWALLOW) {
            allowances.add(stage.timeouts.allowStalledConnection());
        }
    }

    void onPeriodEnd() {
        allowances.forEach(Hook::close);
        allowances.clear();
    }

    /** In a transaction, the offsets take effect only with the EndTxn request. */
    private WireFault aimAtActualCommit(WireFault fault) {
        WireFault.Target target = fault.target();
        boolean isOnAnyCommit = target.apis().equals(Set.of(ApiKeys.OFFSET_COMMIT, ApiKeys.TXN_OFFSET_COMMIT))
                && target.topic() == null;
        // The group coordinator's errors, such as REBALANCE_IN_PROGRESS, make no sense in an EndTxn response.
        if (!isOnAnyCommit || !stage.traffic.commitsInTransactions() || fault.kind() == WireFault.Kind.REFUSE) {
            return fault;
        }

        var actual = new WireFault.Target(Set.of(ApiKeys.END_TXN), target.clientId(), target.nodeId(), null);
        return new WireFault(fault.text(), fault.kind(), actual, fault.schedule(), fault.delay(), fault.error());
    }

    /** Returns true while a fault with a "for" clause lasts. */
    boolean isTimedFaultActive() {
        return all.stream()
                .anyMatch(
                        active -> active.isActive() && active.fault().schedule().duration() != null);
    }

    /** Returns true while a fault with a count keeps hitting. An application that has died no longer gets hit. */
    synchronized boolean isCountedFaultHitting() {
        long hits = all.stream()
                .filter(active -> active.isActive() && active.fault().schedule().isLimited())
                .mapToLong(ActiveWireFault::hits)
                .sum();
        return sinceHit.sinceChange(hits).compareTo(HIT_EFFECT_TIME) < 0 && hits > 0;
    }

    /** Returns true while a fault is active that only the end of the scenario stops. */
    boolean isEndlessFaultActive() {
        return all.stream()
                .anyMatch(active ->
                        active.isActive() && !active.fault().schedule().isLimited());
    }

    /** Waits until each new fault has hit a request, and has run its course if it has a limit. */
    void awaitEffects() throws Exception {
        while (!pending.isEmpty()) {
            ActiveWireFault active = pending.remove();
            WireFault.Schedule schedule = active.fault().schedule();
            Duration delay = Objects.requireNonNullElse(active.fault().delay(), Duration.ZERO);
            Duration timeout = stage.timeouts.triggerTimeout();
            if (!stage.waits.withinWorkingTime(
                    timeout.plus(schedule.initialDelay()).plus(delay), active::hasTakenEffect)) {
                stage.record(
                        new Entry.Missed("no request matched '" + active.fault().text() + "'"));
            } else if (schedule.duration() != null) {
                stage.waits.within(schedule.duration(), () -> !active.isActive());
            } else if (schedule.isLimited()) {
                stage.waits.withinWorkingTime(timeout, () -> !active.isActive());
            }

            if (schedule.isLimited() || !active.hasTakenEffect()) {
                active.stop();
            }
        }
    }
}
