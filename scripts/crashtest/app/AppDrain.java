package scripts.crashtest.app;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import scripts.crashtest.calls.Hook;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.Entry.StallKind;
import scripts.crashtest.output.OutputRecorder;

/** Decides when the application has caught up with its input, and when its output is complete. */
public final class AppDrain {
    private static final Duration QUIET_TIME = Duration.ofMillis(300);

    private static final Duration PROBE_INTERVAL = Duration.ofSeconds(2);

    private static final int NUDGE_RECORDS = 24;
    private static final int MAX_NUDGES = 2;

    /** This fills the usual buffers, and isn't a multiple of their sizes. */
    private static final int BUFFER_RECORDS = 1_009;

    /** This many keys are very likely to cover every partition. */
    private static final int KEYS_AFTER_FAULT = 100;

    public final KeyedSink keyedSink;

    private final RunningApp app;
    private final AppWaits waits;
    private final AppTimeouts timeouts;
    private final Duration outputDelay;
    private final InputProgress progress;
    private final OutputRecorder output;

    private int drainedCount;
    private int endedPeriods;
    private boolean hasSeenLateOutput;
    private boolean hasTestedCommitHabit;

    public AppDrain(RunningApp app) {
        this.app = app;
        waits = new AppWaits(app);
        timeouts = app.state().timeouts;
        outputDelay = app.state().plan.limits().outputDelay();
        progress = app.progress();
        output = progress.output;
        keyedSink = new KeyedSink(app);
    }

    /** Waits until every instance works, and the application has committed a record that was fed after this call. */
    public void awaitCaughtUp() throws Exception {
        keyedSink.inspect();
        try (Hook wait = app.state().awaited.begin("the application to catch up with its input")) {
            if (progress.hasRequests) {
                awaitAcceptedRequest();
            } else {
                awaitNewCommit();
            }
        }
    }

    private void awaitNewCommit() throws Exception {
        boolean isInputFlowing = app.feeder().willFeedMore() && app.feeder().roomFor(1) > 0;
        int end = progress.fed() + (isInputFlowing ? 1 : 0);
        updateKeyedTable();

        IdleTimer sinceHandled = new IdleTimer(app::nanoTime);
        Callable<Boolean> isCaughtUp = () -> {
            if (app.isStarting() || progress.handledPrefix() < end) {
                sinceHandled.reset();
            }

            // Once only the commit is missing, the output of later records must not extend the wait.
            boolean isOver = progress.committedPrefix() >= end
                    || sinceHandled.sinceChange(end).compareTo(timeouts.patience()) > 0;
            return !app.isStarting() && (app.state().traffic.commitsOffsets() ? isOver : hasOutputFrom(end - 1));
        };

        // With a continuous input, one partition may be stuck while the others make progress for ever.
        if (!waits.whileHandling(end, isCaughtUp) && (app.isStarting() || progress.handledPrefix() < end)) {
            // A stall is proved only if the records stay unhandled after the input has stopped.
            Duration waited = timeouts.patience();
            app.feeder().pause();
            if (!waits.whileProgressing(waits::nudgeDelay, () -> !app.isStarting() && isHandledUpTo(end))) {
                throw stalled(waited);
            }
        }
        if (app.state().traffic.commitsOffsets() && progress.committedPrefix() < end) {
            app.record(new Entry.CommitOverdue());
        }
    }

    /** A fault may affect the next record of any partition or instance, so that must be read before a burst follows. */
    private void updateKeyedTable() {
        if (output.isKeyed()) {
            app.feeder().feedMore(KEYS_AFTER_FAULT);
        }
    }

    /** A rejected request is handled too, so only an accepted one shows that the application has recovered. */
    private void awaitAcceptedRequest() throws Exception {
        int first = progress.fed();
        updateKeyedTable();

        IdleTimer sinceRequest = new IdleTimer(app::nanoTime);
        Callable<Boolean> hasRecovered = () -> {
            // The period's share of an input file may have run out during the fault.
            if (sinceRequest.sinceChange(progress.fed()).compareTo(PROBE_INTERVAL) > 0 && progress.backlog() == 0) {
                app.feeder().feedMore(1);
            }
            return !app.isStarting()
                    && IntStream.range(first, progress.fed()).anyMatch(progress.inputs::isAcknowledged);
        };
        if (waits.whileHandling(first, hasRecovered)) {
            return;
        }

        if (progress.fed() == first && !app.isStarting() && progress.backlog() == 0) {
            app.record(new Entry.Missed(keyedSink.explainLackOfInput()));
            return;
        }
        throw Stalled.record(app, app.isStarting() ? StallKind.NOT_STARTED : StallKind.REJECTS, timeouts.patience());
    }

    private boolean hasOutputFrom(int firstIndex) throws Exception {
        return isHandledUpTo(firstIndex + 1)
                || IntStream.range(firstIndex, progress.fed()).anyMatch(output::contains);
    }

    /** Stops the input, and waits until all of it has been handled and its output has been recorded. */
    public void drain() throws Exception {
        app.feeder().pause();
        int inspected = progress.fed();
        keyedSink.inspect();
        try (Hook wait = app.state().awaited.begin("the application to write or commit its remaining records")) {
            awaitHandled();
        }
        if (!isAllInOutput() || output.hasReadDeadLetters()) {
            try (Hook wait = app.state().awaited.begin("the application to read its own topics to their end")) {
                awaitIntermediateTopics();
            }
        }

        app.readOutput();
        if (!isAllInOutput()) {
            // Only IDs show that something is missing. For other comparisons, settle() waits longer.
            awaitLateOutput(output.tracksIds() ? outputDelay : QUIET_TIME);
        }
        if (progress.fed() > inspected) {
            keyedSink.inspect();
        }
        drainedCount = progress.fed();
    }

    /** Waits for any output that follows its commit, so that it belongs to this period. Call this after a drain. */
    public void settle() throws Exception {
        long size = output.size();
        drainedCount = 0;
        awaitLateOutput(outputDelay);
        drainedCount = progress.fed();
        hasSeenLateOutput |= output.size() != size;
    }

    /**
     * Equal records can be counted only by period, so none of them may arrive late. Call this at the end of each
     * period. Returns true if the output has such records, and has settled.
     */
    public boolean settleIfRecordsAreEqual() throws Exception {
        output.endPeriod(progress.fed());

        // The whole output of the first period is needed to find that out.
        if (endedPeriods++ == 0 ? output.comparesRecords() : output.hasEqualRecords()) {
            settle();
        }
        return output.hasEqualRecords();
    }

    /** Returns true if {@link #settle} has ever found output that the drain had missed. */
    public boolean hasSeenLateOutput() {
        return hasSeenLateOutput;
    }

    /** One pass isn't enough, because a record may move to a topic that the pass has already checked. */
    private void awaitIntermediateTopics() throws Exception {
        // With HTTP input, the application's commit interval hasn't been measured.
        Supplier<Duration> patience = () -> progress.hasRequests
                ? AppTimeouts.max(timeouts.patience(), AppTimeouts.LONGEST_COMMIT_INTERVAL)
                : timeouts.patience();
        for (int pass = 0; pass < 2; pass++) {
            if (!waits.whileProgressing(patience, app::areIntermediateTopicsDrained)) {
                throw Stalled.record(app, StallKind.INTERMEDIATE_TOPIC, patience.get());
            }
        }
    }

    private boolean isHandledUpTo(int end) throws Exception {
        if (progress.handledPrefix() < end) {
            app.pollOutput();

            // A record that waits in an outbox may take much longer than --output-delay after a crash.
            RunPlan plan = app.state().plan;
            boolean mayHaveOutbox = !plan.servers().dependencies().isEmpty()
                    && !plan.header().outputs().isEmpty();
            if (!app.state().traffic.commitsOffsets() && !progress.hasRequests && !mayHaveOutbox) {
                progress.giveUpOn(this::isPassedOver);
            }
        }
        return progress.handledPrefix() >= end;
    }

    /** Without commits, only the place where a new process begins to read shows that it has skipped a record. */
    private boolean isPassedOver(int index) {
        return progress.inputs.has(index)
                && app.state().instances.wanted().stream()
                        .anyMatch(instance -> instance.hasStartedAfter(
                                progress.inputs.partition(index), progress.inputs.offset(index)));
    }

    /** An application may skip the last records of a partition, and commit past them only when more arrive. */
    public void nudge() throws Exception {
        app.feeder().feedMore(NUDGE_RECORDS);
    }

    private void awaitHandled() throws Exception {
        Callable<Boolean> isHandled = () -> {
            testSuspectedCommitHabit();
            return isHandledUpTo(progress.fed());
        };
        for (int nudge = 0; nudge < MAX_NUDGES && timeouts.usualDelay().isPresent() && !progress.hasRequests; nudge++) {
            if (waits.whileProgressing(waits::nudgeDelay, isHandled)) {
                return;
            }
            nudge();
        }

        if (!waits.whileProgressing(timeouts::patience, isHandled) && !skipLostRecords()) {
            throw stalled(timeouts.patience());
        }
    }

    /** Without IDs, only commits end a drain. One more record shows whether they always stop at the last record. */
    private void testSuspectedCommitHabit() {
        if (!output.tracksIds() && !hasTestedCommitHabit && progress.commitHabit() == CommitHabit.Kind.SUSPECTED) {
            hasTestedCommitHabit = true;
            app.feeder().feedMore(1);
        }
    }

    private boolean skipLostRecords() {
        if (app.state().traffic.commitsOffsets() || progress.hasRequests) {
            return false;
        }
        progress.giveUpOn(this::isPassedOver);
        return progress.skipOvertakenRecords();
    }

    /** Finds out whether the application is dead, or only waits for a full buffer. */
    private Stalled stalled(Duration waited) throws Exception {
        if (app.isStarting()) {
            return Stalled.record(app, StallKind.NOT_STARTED, waited);
        }

        Entry.Stall stall = progress.toStall(StallKind.STUCK, waited, app.isKafkaHealthy());
        if (progress.hasRequests) {
            return Stalled.record(app, stall);
        }

        int fed = progress.fed();
        app.feeder().feedMore(BUFFER_RECORDS);
        boolean isUnstuck =
                progress.fed() > fed && waits.within(waits.nudgeDelay(), () -> isHandledUpTo(stall.input() + 1));

        // At the end of an input file, only earlier periods can show that the application commits its last records.
        boolean mayWaitForInput = isUnstuck || (progress.fed() == fed && !output.tracksIds() && endedPeriods < 2);
        return Stalled.record(app, mayWaitForInput ? stall.as(StallKind.WAITS_FOR_INPUT) : stall);
    }

    /** Waits until the output is complete, or hasn't changed for the given time. */
    private void awaitLateOutput(Duration grace) throws Exception {
        try (Hook wait = app.state().awaited.begin("output that may still follow")) {
            long deadlineNanos = app.nanoTime() + timeouts.patience().toNanos();
            long size;
            do {
                IdleTimer quiet = new IdleTimer(app::nanoTime);
                waits.within(timeouts.patience().plus(grace), () -> {
                    app.pollOutput();
                    return isAllInOutput() || quiet.sinceChange(output.size()).compareTo(grace) > 0;
                });
                size = output.size();
                app.readOutput();
            } while (output.size() != size && !isAllInOutput() && app.nanoTime() - deadlineNanos < 0);
        }
    }

    /** Checks only the records since the previous drain. */
    private boolean isAllInOutput() {
        return IntStream.range(drainedCount, progress.fed()).noneMatch(progress::awaitsOutput);
    }
}
