package scripts.crashtest.run;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import scripts.crashtest.app.AppDrain;
import scripts.crashtest.app.AppWaits;
import scripts.crashtest.app.RunningApp;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.History;

/** Feeds the input of a recorded run to another application, without any fault. */
final class Replay {
    private static final Duration ALTERED_RECORD_TIME = Duration.ofSeconds(1);

    private final RunningApp app;
    private final History recorded;
    private final AppDrain drain;

    Replay(RunningApp app, History recorded) {
        this.app = app;
        this.recorded = recorded;
        drain = new AppDrain(app);
    }

    /** @param original the loop of the recorded run, which has learned how the application behaves */
    void run(PeriodLoop original) throws Exception {
        // A replay can't feed records of its own to learn the habit.
        app.progress().fixCommitHabit(original.app.progress().commitHabit());
        app.start();
        for (Entry.PeriodEnd period : periods()) {
            app.startPeriod("No fault");
            for (int index = app.feeder().count(); index < period.inputs(); index++) {
                if (app.state().plan.records().isAltered(index)) {
                    replayAlone(index);
                }
            }
            app.feeder().replayUpTo(period.inputs(), recorded.inputs);
            drain.drain();

            // If no output came late in the run with faults, none will come late without them.
            if (period.settled() && original.hasSeenLateOutput()) {
                drain.settle();
            }
            app.endPeriod(period.settled());
        }

        drain.settle();
        app.finish();
        app.record(new Entry.End(Entry.Ending.COMPLETE, app.feeder().count(), Optional.empty(), List.of()));
    }

    /** Repeating the periods takes a commit for each, and is needed only to tell the faults' effects apart. */
    private List<Entry.PeriodEnd> periods() {
        List<Entry.PeriodEnd> ends = recorded.all(Entry.PeriodEnd.class);
        boolean needsAll = !recorded.references.isEmpty() || ends.get(0).settled();
        return needsAll ? ends : ends.subList(ends.size() - 1, ends.size());
    }

    /**
     * An altered record gets a batch of its own, so that the reference doesn't lose the same valid records around it.
     */
    private void replayAlone(int index) throws Exception {
        app.feeder().replayUpTo(index, recorded.inputs);
        drain.drain();
        app.feeder().replayUpTo(index + 1, recorded.inputs);
        new AppWaits(app)
                .within(
                        app.state().timeouts.commitDelay().plus(ALTERED_RECORD_TIME),
                        () -> app.progress().isCommitted(index));
    }
}
