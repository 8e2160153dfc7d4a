package scripts.lib.crashtest.faults;

import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import scripts.lib.crashtest.app.AppDrain;
import scripts.lib.crashtest.app.InputPacing;
import scripts.lib.crashtest.app.Instance;
import scripts.lib.crashtest.app.Instances;
import scripts.lib.crashtest.app.RunPlan;
import scripts.lib.crashtest.app.RunState;
import scripts.lib.crashtest.app.RunningApp;
import scripts.lib.crashtest.app.Traffic;
import scripts.lib.crashtest.calls.Calls;
import scripts.lib.crashtest.history.Entry;
import scripts.lib.crashtest.history.History;

/** What a fault sees of a run. */
public record Stage(
        RunPlan plan,
        Instances instances,
        StageInput input,
        Calls calls,
        Traffic traffic,
        StageClock clock,
        Journal journal) {
    /**
     * Lets a fault write and read the history.
     *
     * @param messages shows a line of progress to the user
     */
    public record Journal(Consumer<Entry> entries, Supplier<History> history, Consumer<String> messages) {}

    public static Stage of(RunningApp app, AppDrain drain, InputPacing pacing, Consumer<String> messages) {
        RunState state = app.state();
        return new Stage(
                state.plan,
                state.instances,
                new StageInput(app, drain, pacing),
                state.calls,
                state.traffic,
                new StageClock(app),
                new Journal(app::record, app::history, messages));
    }

    public void record(Entry entry) {
        journal.entries.accept(entry);
    }

    public void note(String sentence) {
        record(new Entry.Note(sentence));
    }

    /** Records what the dead instances had committed, and starts them again. */
    public void restartAfterCrash(List<? extends Instance> victims) throws IOException, InterruptedException {
        int fed = input.progress().fed();
        for (Instance instance : victims) {
            instance.shortenTimeouts(true);
        }

        record(new Entry.Crash(fed, input.topics().currentOffsets()));
        for (Instance instance : victims) {
            instance.start();
        }
    }
}
