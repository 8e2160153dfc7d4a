package scripts.crashtest.run;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import scripts.crashtest.app.InputProgress;
import scripts.crashtest.app.RunPlan;
import scripts.crashtest.app.RunState;
import scripts.crashtest.app.RunningApp;
import scripts.crashtest.app.StallWatch;
import scripts.crashtest.calls.Calls;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.History;
import scripts.crashtest.input.InputFeeder;
import scripts.lib.core.cli.Connection;
import scripts.lib.faults.wire.WireFaults;
import support.TestCluster;

/** Puts the simulated parts in the place of a real session. */
final class SimulatedApp implements RunningApp {
    final List<Entry> entries = new ArrayList<>();
    final List<History> references = new ArrayList<>();
    final SimulatedOutput output;
    final SimulatedKafka kafka;

    private final Design design;
    private final SimulatedClock clock = new SimulatedClock();
    private final SimulatedGroup group = new SimulatedGroup();
    private final RunState state;
    private final Optional<StallWatch> stallWatch;
    private long sinkReadAtMs;

    SimulatedApp(Design design, RunPlan plan) {
        this.design = design;
        entries.add(plan.header());
        output = new SimulatedOutput(design, plan, entries::add);

        kafka = new SimulatedKafka(plan.records(), entries::add);
        var input = new RunState.InputSide(
                new InputFeeder(plan.records(), kafka.inputs, kafka, clock),
                kafka,
                design.hasRequests
                        ? InputProgress.ofRequests(
                                kafka.inputs,
                                index -> kafka.inputs.isCommitted(index, kafka::committedOffset),
                                output.recorder)
                        : InputProgress.ofTopics(
                                kafka.inputs, kafka::committedOffset, kafka::hasCommit, output.recorder));
        Calls calls = new Calls(new WireFaults(Connection.of("crash-test", TestCluster.quiet(), event -> {})));
        state = new RunState(plan, clock, group, kafka, calls, input);
        if (!design.failoverStall.isZero()) {
            state.stalls.useDeliveries(kafka.deliveredInputs::get);
        }
        kafka.hasGroup = design.storesInDatabase || design.instances > 1;
        kafka.fetchesOffsets = kafka.hasGroup && design.commitIntervalMs >= 0;
        SimulatedDatabase database = new SimulatedDatabase(calls);
        calls.add(database);
        var surroundings = new SimulatedService.Surroundings(state, group, kafka, database, output, entries::add);
        group.factory = number -> {
            SimulatedInstance instance = new SimulatedInstance(number, design, clock, entries::add);
            instance.onRestart = () -> output.table.onRestart(clock);
            instance.service = design.service.apply(number, surroundings);
            return instance;
        };
        while (group.instances.size() < design.instances) {
            group.create();
        }
        stallWatch = design.maxStall.map(limit -> new StallWatch(this, limit));

        clock.onEachTick(input.feeder()::tick);
        clock.onEachTick(group::tick);
        clock.onEachTick(() -> {
            if (input.feeder().isAtGate() || state.stalls.isFollowedClosely()) {
                pollOutput();
            }
        });
        clock.onEachTick(() -> input.progress().update(clock.nowMs()));
        clock.onEachTick(() -> state.stalls.update(clock.nowMs()));
    }

    @Override
    public RunState state() {
        return state;
    }

    @Override
    public void start() {
        group.instances.forEach(SimulatedInstance::start);
        clock.sleep(Duration.ofMillis(design.startupMs));
        if (design.shape == Design.Shape.RETRIES) {
            output.recorder.addReadTopic("later");
        }
    }

    @Override
    public void requireHealthy() throws Exception {
        if (stallWatch.isPresent()) {
            stallWatch.get().poll(state.excuses.isLimitSuspended());
        }
    }

    @Override
    public long otherActivity() {
        return output.recorder.size();
    }

    @Override
    public boolean areIntermediateTopicsDrained() {
        return true;
    }

    @Override
    public void pollOutput() {
        if (clock.nowMs() - sinkReadAtMs >= 1_000) {
            readOutput();
        }
    }

    @Override
    public void readOutput() {
        sinkReadAtMs = clock.nowMs();
        output.readSink(false);
        state.stalls.onSinkRead(clock.nowMs(), clock.nowMs());
    }

    @Override
    public boolean hasAllLeaders() {
        return design.hasAllLeaders;
    }

    @Override
    public void finish() {
        group.instances.forEach(SimulatedInstance::retire);
        output.readSink(true);
        if (design.isSink && design.keys.isPresent()) {
            output.recorder.recordSinkOrder();
        }
        output.reread();
        entries.add(new Entry.Reread(Map.of()));
    }

    @Override
    public void tryReread() {}

    @Override
    public void record(Entry entry) {
        entries.add(entry);
        output.period += entry instanceof Entry.PeriodStart ? 1 : 0;
        if (entry instanceof Entry.Injected) {
            group.instances.forEach(instance -> instance.service.onInjectedFault());
        }
    }

    @Override
    public History history() {
        return new History(List.copyOf(entries)::forEach, references);
    }
}
