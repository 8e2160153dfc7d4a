package scripts.lib.crashtest.faults;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import scripts.lib.crashtest.app.AppDrain;
import scripts.lib.crashtest.app.AppTimeouts;
import scripts.lib.crashtest.app.AppWaits;
import scripts.lib.crashtest.app.Awaited;
import scripts.lib.crashtest.app.InputPacing;
import scripts.lib.crashtest.app.InputProgress;
import scripts.lib.crashtest.app.InputTopics;
import scripts.lib.crashtest.app.Instance;
import scripts.lib.crashtest.app.Instances;
import scripts.lib.crashtest.app.KeyUpdates;
import scripts.lib.crashtest.app.KeyedSink;
import scripts.lib.crashtest.app.RunPlan;
import scripts.lib.crashtest.app.RunState;
import scripts.lib.crashtest.app.RunningApp;
import scripts.lib.crashtest.app.StallExcuses;
import scripts.lib.crashtest.app.Stalled;
import scripts.lib.crashtest.app.Traffic;
import scripts.lib.crashtest.calls.Calls;
import scripts.lib.crashtest.history.Entry;
import scripts.lib.crashtest.history.Evidence;
import scripts.lib.crashtest.history.History;
import scripts.lib.crashtest.history.RunClock;
import scripts.lib.crashtest.input.InputFeeder;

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
