package scripts.crashtest.app;

import scripts.crashtest.calls.Calls;
import scripts.crashtest.history.RunClock;
import scripts.crashtest.input.InputFeeder;

/** The parts of a run that a real application and a simulated one have in common. */
public final class RunState {
    public final RunPlan plan;
    public final RunClock clock;
    public final Instances instances;
    public final Traffic traffic;
    public final Calls calls;
    public final InputSide input;
    public final AppTimeouts timeouts;
    public final InputStalls stalls;
    public final StallExcuses excuses = new StallExcuses();
    public final Awaited awaited = new Awaited();

    /** The ways to feed the application, and to follow its progress. */
    public record InputSide(InputFeeder feeder, InputTopics topics, InputProgress progress) {}

    public RunState(RunPlan plan, RunClock clock, Instances instances, Traffic traffic, Calls calls, InputSide input) {
        this.plan = plan;
        this.clock = clock;
        this.instances = instances;
        this.traffic = traffic;
        this.calls = calls;
        this.input = input;
        timeouts = new AppTimeouts(plan, traffic, instances);
        stalls = new InputStalls(input.progress, plan.header().sink());
    }
}
