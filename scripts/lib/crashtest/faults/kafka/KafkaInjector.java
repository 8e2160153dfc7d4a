package scripts.lib.crashtest.faults.kafka;

import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.protocol.ApiKeys;
import scripts.lib.crashtest.faults.AppTraits;
import scripts.lib.crashtest.faults.Injector;
import scripts.lib.crashtest.faults.Stage;
import scripts.lib.experiments.engine.OwnRoles;
import scripts.lib.experiments.scenario.ScenarioAction;
import scripts.lib.faults.model.AppFault;
import scripts.lib.faults.model.RequestFault;
import scripts.lib.faults.wire.WireFault;
import scripts.lib.faults.wire.WireFaultParser;

/** Aims the faults on Kafka at the nodes and the requests that the application uses. */
final class KafkaInjector implements Injector, RequestFault.Proxied, OwnRoles {
    static final String COORDINATOR = "coordinator:" + AppFault.APP;

    private final Stage stage;
    private final AppWireFaults wireFaults;
    private final WriteGate writeGate = new WriteGate();

    /** The hooks stay for the whole run. */
    KafkaInjector(Stage stage) {
        this.stage = stage;
        wireFaults = new AppWireFaults(stage);
        stage.excuses.excuseWhile(wireFaults::isCountedFaultHitting);
        stage.excuses.doubtWhile(wireFaults::isEndlessFaultActive);
        stage.calls.interceptKafka(call -> {
            call.outputPartitions().forEach(writeGate::onWrite);
            return true;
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
    public boolean isLasting() {
        return wireFaults.isTimedFaultActive();
    }

    @Override
    public void awaitEffects() throws Exception {
        wireFaults.awaitEffects();
    }

    @Override
    public void onPeriodEnd() {
        wireFaults.onPeriodEnd();
    }

    @Override
    public void stop() {
        stage.calls.wireFaults.stopAll();
    }

    @Override
    public void injectWireFault(WireFault fault) {
        wireFaults.inject(fault);
    }

    @Override
    public void awaitLateRequest() throws Exception {
        wireFaults.awaitEffects();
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
