package scripts.crashtest.faults.kafka;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.common.protocol.ApiKeys;
import scripts.crashtest.app.IdleTimer;
import scripts.crashtest.calls.Hook;
import scripts.crashtest.calls.Treatment;
import scripts.crashtest.faults.AppTraits;
import scripts.crashtest.faults.Injector;
import scripts.crashtest.faults.Stage;
import scripts.crashtest.history.Entry;
import scripts.lib.experiments.engine.OwnRoles;
import scripts.lib.experiments.scenario.ScenarioAction;
import scripts.lib.faults.model.AppFault;
import scripts.lib.faults.model.RequestFault;
import scripts.lib.faults.wire.ActiveWireFault;
import scripts.lib.faults.wire.WireFault;
import scripts.lib.faults.wire.WireFaultParser;

/** Aims the faults on Kafka at the nodes and the requests that the application uses. */
final class KafkaInjector implements Injector, RequestFault.Proxied, OwnRoles {
    static final String COORDINATOR = "coordinator:" + AppFault.APP;

    private static final Duration HIT_EFFECT_TIME = Duration.ofSeconds(5);

    private final Stage stage;
    private final IdleTimer sinceHit;
    private final WriteGate writeGate = new WriteGate();
    private final List<Hook> allowances = new ArrayList<>();
    private final List<ActiveWireFault> wireFaults = new CopyOnWriteArrayList<>();

    /** The wire faults whose effect hasn't been awaited yet. */
    private final Deque<ActiveWireFault> pending = new ArrayDeque<>();

    /** The hooks stay for the whole run. */
    KafkaInjector(Stage stage) {
        this.stage = stage;
        sinceHit = new IdleTimer(stage.clock::nanoTime);
        stage.excuses.excuseWhile(this::isCountedFaultHitting);
        stage.excuses.doubtWhile(this::isEndlessFaultActive);
        stage.calls.intercept(call -> {
            call.outputPartitions().forEach(writeGate::onWrite);
            return Treatment.Plain.FORWARD;
        });
    }

    @Override
    public Optional<String> whyInapplicable(ScenarioAction action, AppTraits app) {
        Set<ApiKeys> apis = action.isWireFault()
                ? WireFaultParser.parse(action.text()).target().apis()
                : Set.of();
        if (action.targetsWrittenLeader() && writeGate.partition().isEmpty()) {
            return Optional.of(AppTraits.NO_WRITES);
        }
        if (COORDINATOR.equals(action.target()) && stage.traffic.group().isEmpty()) {
            return Optional.of("the application has no group");
        }
        return app.whyWritesAreMissing()
                .filter(reason -> apis.contains(ApiKeys.PRODUCE))
                .or(() -> app.whyCommitsAreMissing().filter(reason -> apis.contains(ApiKeys.OFFSET_COMMIT)));
    }

    @Override
    public void aim(ScenarioAction action) throws Exception {
        if (action.targetsWrittenLeader()) {
            writeGate.close();
            stage.waits.withinWorkingTime(stage.timeouts.triggerTimeout(), writeGate::isDelayingWrite);
        }
    }

    @Override
    public void onInjected() {
        writeGate.open();
    }

    @Override
    public void injectWireFault(WireFault fault) {
        ActiveWireFault active = stage.calls.wireFaults.inject(aimAtActualCommit(fault));
        wireFaults.add(active);
        pending.add(active);
        if (fault.kind() == WireFault.Kind.SWALLOW) {
            allowances.add(stage.timeouts.allowStalledConnection());
        }
    }

    @Override
    public void onPeriodEnd() {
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
    @Override
    public boolean isLasting() {
        return wireFaults.stream()
                .anyMatch(
                        active -> active.isActive() && active.fault().schedule().duration() != null);
    }

    /** Returns true while a fault with a count keeps hitting. An application that has died no longer gets hit. */
    private synchronized boolean isCountedFaultHitting() {
        long hits = wireFaults.stream()
                .filter(active -> active.isActive() && active.fault().schedule().isLimited())
                .mapToLong(ActiveWireFault::hits)
                .sum();
        return sinceHit.sinceChange(hits).compareTo(HIT_EFFECT_TIME) < 0 && hits > 0;
    }

    /** Returns true while a fault is active that only the end of the scenario stops. */
    private boolean isEndlessFaultActive() {
        return wireFaults.stream()
                .anyMatch(active ->
                        active.isActive() && !active.fault().schedule().isLimited());
    }

    /** Waits until each new fault has hit a request, and has run its course if it has a limit. */
    @Override
    public void awaitEffects() throws Exception {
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

    @Override
    public void stop() {
        stage.calls.wireFaults.stopAll();
    }

    @Override
    public void awaitLateRequest() throws Exception {
        awaitEffects();
    }

    @Override
    public Optional<String> resolveRole(String target) {
        return switch (target) {
            case COORDINATOR -> stage.traffic.group().map(group -> "coordinator:" + group);
            case AppFault.WRITTEN_LEADER -> writeGate.partition().map(partition -> "leader:" + partition);
            default -> Optional.empty();
        };
    }
}
