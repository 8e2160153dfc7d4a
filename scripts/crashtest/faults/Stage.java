package scripts.crashtest.faults;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import scripts.crashtest.app.AppDrain;
import scripts.crashtest.app.AppTimeouts;
import scripts.crashtest.app.AppWaits;
import scripts.crashtest.app.Awaited;
import scripts.crashtest.app.InputPacing;
import scripts.crashtest.app.InputProgress;
import scripts.crashtest.app.InputTopics;
import scripts.crashtest.app.Instance;
import scripts.crashtest.app.Instances;
import scripts.crashtest.app.KeyUpdates;
import scripts.crashtest.app.KeyedSink;
import scripts.crashtest.app.RunPlan;
import scripts.crashtest.app.RunState;
import scripts.crashtest.app.RunningApp;
import scripts.crashtest.app.StallExcuses;
import scripts.crashtest.app.Stalled;
import scripts.crashtest.app.Traffic;
import scripts.crashtest.calls.Calls;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.Evidence;
import scripts.crashtest.history.History;
import scripts.crashtest.history.RunClock;
import scripts.crashtest.input.InputFeeder;

/** What a fault sees of a run. */
public final class Stage {
    public final RunPlan plan;
    public final Instances instances;
    public final Calls calls;
    public final Traffic traffic;
    public final RunClock clock;
    public final AppTimeouts timeouts;
    public final StallExcuses excuses;
    public final Awaited awaited;
    public final InputFeeder feeder;
    public final InputProgress progress;
    public final InputTopics topics;
    public final InputPacing pacing;
    public final AppWaits waits;
    public final KeyedSink keyedSink;
    public final KeyUpdates keyUpdates;

    private final RunningApp app;
    private final AppDrain drain;
    private final Consumer<String> messages;

    public Stage(RunningApp app, AppDrain drain, InputPacing pacing, Consumer<String> messages) {
        this.app = app;
        this.drain = drain;
        this.pacing = pacing;
        this.messages = messages;
        waits = new AppWaits(app);
        keyedSink = drain.keyedSink;
        keyUpdates = new KeyUpdates(app, keyedSink);

        RunState state = app.state();
        plan = state.plan;
        instances = state.instances;
        calls = state.calls;
        traffic = state.traffic;
        clock = state.clock;
        timeouts = state.timeouts;
        excuses = state.excuses;
        awaited = state.awaited;
        feeder = app.feeder();
        progress = app.progress();
        topics = state.input.topics();
    }

    /** Stops the input, and waits until all of it has been handled and its output has been recorded. */
    public void drain() throws Exception {
        drain.drain();
    }

    /** Feeds a few records, so that the application commits past any that it has skipped. */
    public void nudge() throws Exception {
        drain.nudge();
    }

    /** Refreshes the output if that is cheap. */
    public void pollOutput() throws Exception {
        app.pollOutput();
    }

    /** Reads the output to its current end. */
    public void readOutput() throws Exception {
        app.readOutput();
    }

    /** Records a stall, and returns the exception that ends the run. */
    public Stalled giveUp(Entry.StallKind kind) throws InterruptedException {
        return Stalled.record(app, kind, Duration.ZERO);
    }

    /** Shows a line of progress to the user. */
    public void say(String line) {
        messages.accept(line);
    }

    public History history() {
        return app.history();
    }

    public void record(Entry entry) {
        app.record(entry);
    }

    public void note(String sentence) {
        record(new Entry.Note(sentence));
    }

    /** Records what the dead instances had committed, and starts them again. */
    public void restartAfterCrash(List<? extends Instance> victims) throws IOException, InterruptedException {
        int fed = progress.fed();
        for (Instance instance : victims) {
            instance.shortenTimeouts(true);
        }

        record(new Entry.Crash(fed, topics.currentOffsets()));
        for (Instance instance : victims) {
            instance.start();
        }
    }

    /** Records what a stopped instance has stored and committed, and starts it again. */
    public void restartAfterStop(Instance instance) throws Exception {
        pollOutput();
        record(new Evidence.Restart(topics.currentOffsets()));
        instance.start();
    }
}
