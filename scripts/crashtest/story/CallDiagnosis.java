package scripts.crashtest.story;

import java.util.Optional;
import scripts.crashtest.history.History;
import scripts.crashtest.story.TraceEvent.Attempt;
import scripts.crashtest.story.TraceEvent.Delivery;
import scripts.crashtest.story.TraceEvent.Restart;
import scripts.crashtest.story.TraceEvent.Sigterm;

/** Explains the loss of a cell's record, whose trace shows a call that never took effect. */
final class CallDiagnosis {
    private final History history;
    private final RecordTrace trace;
    private final CommitDiagnosis commits;

    CallDiagnosis(History history, RecordTrace trace) {
        this.history = history;
        this.trace = trace;
        commits = new CommitDiagnosis(history, trace);
    }

    Conclusion explainMissingCall(Attempt hit, UsualCall call) {
        if (call.isBackground()) {
            return new Conclusion(
                    "The record was stored for the thread that polls for such records, but that thread never"
                            + " completed " + call + " for it.",
                    Mechanism.LEFT_IN_BACKGROUND);
        }
        if (!trace.ambiguousCalls().isEmpty()) {
            return Conclusion.NONE;
        }

        if (trace.isCommittedAfterTimeout()) {
            return explainTimeout(hit.usual().orElseThrow());
        }

        // The application's last chance began after the last attempt that went wrong.
        RecordTrace lastChance = trace.after(event -> event instanceof Attempt attempt
                && (attempt.isHit()
                        || attempt.outcome().isError()
                        || attempt.outcome().isHeld()));
        Optional<UsualCall> repeated = firstWork(lastChance, call);
        boolean isLeftOut = lastChance.all(Attempt.class).noneMatch(attempt -> attempt.isAt(call));
        if (lastChance.has(Delivery.class) || repeated.isPresent()) {
            // A process that ended may only not have got to the record.
            boolean wasCutOff = repeated.isEmpty()
                    && lastChance.after(Delivery.class::isInstance).has(Restart.class);
            return isLeftOut && !wasCutOff ? explainSkip(call, repeated) : Conclusion.NONE;
        }
        return explainInterruption(hit, call);
    }

    /** Applies if the application never came back to the record after the fault. */
    private Conclusion explainInterruption(Attempt hit, UsualCall call) {
        UsualCall hitCall = hit.usual().orElseThrow();
        boolean isUnfinished = hitCall.committedBy() == call.committedBy() || !hit.outcome().reachedServer;
        UsualCall unfinished = isUnfinished && !hit.name().commitsOffsets() ? hitCall : call;

        boolean wasRestarted = trace.afterHit().has(Restart.class);
        boolean hasSeenError = hit.outcome().isError() && !hit.name().commitsOffsets();
        RecordTrace firstProcess = trace.before(Restart.class::isInstance);
        RecordTrace afterCommit = firstProcess.after(TraceEvent::commitsRecord);
        boolean wasStillRetrying =
                afterCommit.all(Attempt.class).anyMatch(retry -> retry.outcome().isError() && !retry.isHit());
        boolean wasCutOff = wasRestarted && (!hasSeenError || afterCommit.hit().isPresent());
        boolean isCommittedDuringHold = trace.has(TraceEvent.GaveUp.class)
                && trace.before(TraceEvent.Boundary.FAULT_END::equals).isCommitted();
        if (isCommittedDuringHold || (firstProcess.isCommitted() && (wasStillRetrying || wasCutOff))) {
            String advice = mayHaveStoppedWaiting(hit)
                    ? "Either it didn't wait for the call, or it stopped waiting after a timeout. "
                            + adviseOnSuccess(unfinished)
                    : "Wait for " + unfinished + commits.beforeCommit;
            return commits.explainEarlyCommit(" before " + unfinished + " was done.", advice);
        }

        if (history.hasHttpInput() && !trace.isCommitted()) {
            return firstLastingWrite(call)
                    .or(() -> firstWork(trace, call))
                    .map(earlier -> new Conclusion(
                            "Call " + earlier.number() + " took effect, but nothing made up for " + call + ". "
                                    + adviseOnTransaction(earlier, call).orElse(""),
                            Mechanism.HALF_DONE))
                    .orElse(Conclusion.NONE);
        }
        if (hasSeenError && (firstProcess.isCommitted() || !wasRestarted)) {
            return explainIgnoredError(hitCall, firstProcess);
        }
        return commits.explainMissingDelivery().orElse(Conclusion.NONE);
    }

    /**
     * A timeout that leaves the connection open is invisible. It is ruled out only if the commit came before the call,
     * or if a thread was still waiting for the call.
     */
    private boolean mayHaveStoppedWaiting(Attempt hit) {
        return hit.outcome().isHeld()
                && trace.before(TraceEvent::commitsRecord).hit().isPresent()
                && trace.all(TraceEvent.ThreadDump.class)
                        .noneMatch(dump -> dump.line().isPresent());
    }

    /** A call that nobody awaits can time out too, so the advice has to fit both designs. */
    private Conclusion explainTimeout(UsualCall call) {
        String wait = trace.timeout().orElseThrow().describeWait();
        String fact = "The application gave up on " + call + " after " + wait + ", and "
                + (history.hasHttpInput() ? "accepted the request" : "committed the record") + " anyway. ";
        return new Conclusion(fact + adviseOnSuccess(call), Mechanism.IGNORED_TIMEOUT);
    }

    private String adviseOnSuccess(UsualCall call) {
        return (history.hasHttpInput() ? "Accept the request" : "Commit the offset") + " only after " + call
                + " has succeeded, and treat a timeout as a failure.";
    }

    private Optional<UsualCall> firstLastingWrite(UsualCall limit) {
        return trace.usualCalls().stream()
                .filter(call -> call.number() < limit.number() && call.mayWrite() && trace.countEffects(call) > 0)
                .findFirst();
    }

    /** Returns the first call before the limit that this part of the trace has made. */
    private static Optional<UsualCall> firstWork(RecordTrace part, UsualCall limit) {
        return part.all(Attempt.class)
                .filter(attempt ->
                        attempt.outcome().reachedServer && attempt.name().doesWork())
                .flatMap(attempt -> attempt.usual().stream())
                .filter(call -> call.number() < limit.number())
                .findFirst();
    }

    private Conclusion explainSkip(UsualCall call, Optional<UsualCall> repeated) {
        String fact = "On its next attempt, the application "
                + repeated.map(earlier -> "repeated " + earlier + ", but ").orElse("") + "left out " + call + ".";

        // A further rebalance can also drop a record that was committed while it waited in a queue.
        if (repeated.isEmpty()
                && trace.all(TraceEvent.Delivery.class).distinct().count() > 1) {
            return new Conclusion(fact, Mechanism.SKIPPED_REPETITION, Mechanism.EARLY_COMMIT);
        }

        // Without an earlier write, nothing in the trace can have marked the record as done.
        if (trace.usualCalls().stream().noneMatch(earlier -> earlier.number() < call.number() && earlier.mayWrite())) {
            return new Conclusion(fact, Mechanism.SKIPPED_REPETITION);
        }

        String advice = repeated.flatMap(earlier -> adviseOnTransaction(earlier, call))
                .orElse("Mark the record as done only after " + call + ".");
        return new Conclusion(
                fact + " It treats the record as done too early. " + advice, Mechanism.SKIPPED_REPETITION);
    }

    private Optional<String> adviseOnTransaction(UsualCall earlier, UsualCall call) {
        if (!earlier.needsCommit() || !earlier.mayWrite() || earlier.committedBy() == call.committedBy()) {
            return Optional.empty();
        }
        return Optional.of(
                earlier.name().target().equals(call.name().target())
                        ? "Make calls " + earlier.number() + " and " + call.number() + " in one transaction."
                        : "Store the work for " + call + " in the transaction of " + earlier
                                + ", and do it from there (an outbox).");
    }

    private Conclusion explainIgnoredError(UsualCall call, RecordTrace process) {
        String fact = commits.describeProgress(process) + ", although " + call
                + (trace.countEffects(call) == 0 ? " never succeeded. " : " got no response. ");
        String advice = "Don't " + (history.hasHttpInput() ? "accept" : "commit") + " an unfinished record";
        Mechanism ignored = call.name().goesToKafka() ? Mechanism.IGNORED_REJECTION : Mechanism.IGNORED_FAILURE;

        RecordTrace untilCommit = process.before(TraceEvent::commitsRecord);
        if (untilCommit.has(Sigterm.class)) {
            return new Conclusion(fact + advice + ", even during a shutdown.", ignored);
        }

        // The application may have given up. It may also have committed early, and have been cut off before a retry.
        boolean hasRetried = process.afterHit().all(Attempt.class).anyMatch(retry -> retry.isAt(call));
        if (hasRetried || untilCommit.hit().isEmpty() || trace.has(Restart.class)) {
            return new Conclusion(fact + advice + ".", ignored, Mechanism.EARLY_COMMIT);
        }
        String alternative = history.hasHttpInput() ? "respond with an error." : "stop without committing the record.";
        return new Conclusion(fact + "Retry the call, or " + alternative, ignored);
    }
}
