package scripts.crashtest.app;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import scripts.crashtest.calls.Hook;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.InputKeys;
import scripts.crashtest.history.NewestRecords;
import scripts.crashtest.input.InputFeeder;
import scripts.crashtest.output.OutputRecorder;
import scripts.lib.faults.model.FaultTask;

/**
 * Inspects a sink that keeps one row for each key, and limits its input. The next update of a key would repair whatever
 * a fault has done to its row. So each key gets at most one record, until a read has shown that every row is right, or
 * an inspection has found the wrong ones. Only {@link KeyUpdates} feeds more.
 */
public final class KeyedSink implements InputFeeder.Gate {
    private static final String AWAITED = "each key's newest record to reach the sink";

    private static final Duration MAX_COMMIT_WAIT = Duration.ofSeconds(10);
    private static final Duration QUIET_TIME = Duration.ofMillis(300);

    /** An application may exit once more during an inspection, for example because its commit was rejected. */
    private static final int MAX_AWAITED_RESTARTS = 3;

    private final RunningApp app;
    private final RunPlan plan;
    private final AppWaits waits;
    private final InputProgress progress;
    private final OutputRecorder output;

    /** An inspection has already found these records missing, so nothing waits for them any more. */
    private final Set<Integer> givenUp = ConcurrentHashMap.newKeySet();

    private final IdleTimer atGate;

    private volatile boolean isInputHeld;

    /** Is true if an instance has started since the last inspection, and may rebuild the table. */
    private volatile boolean hasRestarted;

    /** Is true from the disappearance of a row after a restart until the next inspection. */
    private boolean isRebuilding;

    /** Is true once the extra time for a rebuild hasn't repaired a row. Later inspections don't wait that long. */
    private boolean hasMissedRebuild;

    /** The table has been checked for this many records. */
    private volatile int checked;

    KeyedSink(RunningApp app) {
        this.app = app;
        plan = app.state().plan;
        waits = new AppWaits(app);
        progress = app.progress();
        output = progress.output;
        atGate = new IdleTimer(app::nanoTime);
    }

    public InputKeys keys() {
        return plan.records().keys().orElseThrow();
    }

    private boolean isOptional(int index) {
        boolean wasNotAccepted =
                progress.hasRequests && progress.isCommitted(index) && !progress.inputs.isAcknowledged(index);
        return wasNotAccepted || output.isDeadLettered(index);
    }

    /** Half of the rows stay as they are, so that they show if a fault brings back an old record. */
    @Override
    public int pacedLimit() {
        if (app.isStarting()) {
            hasRestarted = true;
        }

        int start = checkedRecords();
        return isInputHeld ? 0 : start + (keys().count + 1) / 2;
    }

    @Override
    public int limit() {
        return checkedRecords() + keys().count;
    }

    @Override
    public void onShortBurst(int wanted, int fed) {
        app.record(new Entry.ShortBurst(wanted, fed));
    }

    /** A row that stays wrong would hold the input for ever, so it becomes a finding. */
    @Override
    public void reopenIfStuck() throws Exception {
        if (isInputHeld || !app.feeder().isAtGate() || !isAllCommitted() || app.isStarting()) {
            atGate.reset();
        } else if (atGate.sinceChange(progress.fed() + app.otherActivity()).compareTo(rowDelay()) > 0) {
            app.readOutput();
            if (!isCurrent() && app.areIntermediateTopicsDrained() && app.isKafkaHealthy()) {
                recordInspection();
            }
            atGate.reset();
        }
    }

    /** Returns true if an inspection has found a wrong row. */
    public boolean hasGivenUp() {
        return !givenUp.isEmpty();
    }

    /** Returns why a fault couldn't feed any record. */
    public String explainLackOfInput() {
        return output.isKeyed() ? "every key still had an unchecked record" : "the input file had too few records";
    }

    private int checkedRecords() {
        if (isCurrent()) {
            checked = progress.fed();
        }
        return checked;
    }

    /** Returns the newest records of the keys whose rows don't hold them. */
    public IntStream missing() {
        NewestRecords rule = new NewestRecords(keys(), plan.records()::isAltered, this::isOptional);
        return IntStream.of(rule.missingFrom(output.sinkRows()::get, progress.fed()));
    }

    boolean isCurrent() {
        return missing().allMatch(givenUp::contains);
    }

    /** Stops the paced input until the next inspection has ended. */
    void holdInput() {
        // The feeder's lock waits for a tick that is in progress.
        synchronized (app.feeder()) {
            isInputHeld = true;
        }
    }

    /**
     * Runs a task that feeds a burst. For a keyed table, this first waits until every key can take a record, unless
     * another fault is active.
     */
    public void withRoomForBurst(FaultTask task) throws Exception {
        if (!output.isKeyed() || app.state().excuses.isImpaired()) {
            task.run();
            return;
        }

        holdInput();
        if (!awaitCurrent()) {
            recordInspection();
        }
        try {
            task.run();
        } finally {
            isInputHeld = false;
        }
    }

    /**
     * Holds the input until the application has caught up, and marks that moment for the check. It does nothing for
     * another kind of output.
     */
    public void inspect() throws Exception {
        if (!output.isKeyed()) {
            return;
        }

        holdInput();
        try (Hook wait = app.state().awaited.begin(AWAITED)) {
            for (int restarts = 0; restarts <= MAX_AWAITED_RESTARTS && awaitEndOfReplay(); restarts++) {
                if (recordRightTable()) {
                    return;
                }
                if (!app.isStarting()) {
                    break;
                }
            }
            recordInspection();
        } finally {
            isInputHeld = false;
        }
    }

    /** Returns false if a row stays wrong, or if an instance restarts. */
    private boolean recordRightTable() throws Exception {
        Entry caughtUp = new Entry.CaughtUp(progress.fed(), false);
        while (!app.isStarting() && awaitCurrent()) {
            if (!app.isStarting() && output.recordIf(this::isCurrent, caughtUp)) {
                checked = progress.fed();
                forgetRestart();
                return true;
            }
        }
        return false;
    }

    /** Call this once the wait for the missing records is over. If they may still come, their keys get no others. */
    private void recordInspection() throws InterruptedException {
        boolean isExcused = app.isStarting() || !app.isKafkaHealthy();
        app.record(new Entry.CaughtUp(progress.fed(), isExcused));
        if (!isExcused) {
            hasMissedRebuild |= mayBeRebuilding();
            forgetRestart();
            missing().forEach(givenUp::add);
            checked = progress.fed();
        }
    }

    /**
     * A table that is right can still be spoiled by the records that the application is about to repeat. Returns false
     * if the application didn't start.
     */
    private boolean awaitEndOfReplay() throws Exception {
        AppTimeouts timeouts = app.state().timeouts;
        boolean hasStarted = waits.within(timeouts.patience(), () -> !app.isStarting());
        if (app.state().traffic.commitsOffsets() && timeouts.commitDelay().compareTo(MAX_COMMIT_WAIT) < 0) {
            waits.within(timeouts.commitDelay().multipliedBy(2), this::isAllCommitted);
        }
        waits.watchFor(QUIET_TIME);
        return hasStarted;
    }

    /** Returns false if a row is still wrong after the application has committed everything, or has stopped working. */
    public boolean awaitCurrent() throws Exception {
        if (output.isKeyed()) {
            app.readOutput();
        }
        try (Hook wait = app.state().awaited.begin(AWAITED)) {
            waits.whileProgressing(app.state().timeouts::patience, () -> {
                app.pollOutput();
                return isCurrent() || (isAllCommitted() && !app.isStarting() && app.areIntermediateTopicsDrained());
            });

            waits.whileProgressing(this::rowDelay, () -> {
                app.pollOutput();
                return isCurrent();
            });
        }
        if (!isCurrent()) {
            app.readOutput();
        }
        return isCurrent();
    }

    /** Returns how long a row may stay wrong after everything has been committed. */
    private Duration rowDelay() {
        Duration outputDelay = plan.limits().outputDelay();
        return mayBeRebuilding()
                ? AppTimeouts.max(outputDelay, app.state().timeouts.patience())
                : outputDelay;
    }

    /** Commits don't show the progress of an application that reads its old records again. */
    private boolean mayBeRebuilding() {
        isRebuilding |= hasRestarted
                && !hasMissedRebuild
                && missing().anyMatch(index -> output.hasLostRowOf(index) && !givenUp.contains(index));
        return isRebuilding;
    }

    private void forgetRestart() {
        hasRestarted = false;
        isRebuilding = false;
    }

    private boolean isAllCommitted() {
        return progress.committedPrefix() >= progress.fed();
    }
}
