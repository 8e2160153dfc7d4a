package scripts.lib.crashtest.faults.eachcall;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import scripts.lib.crashtest.checks.Advice;
import scripts.lib.crashtest.history.Evidence;
import scripts.lib.crashtest.history.History;
import scripts.lib.crashtest.story.Mechanism;
import scripts.lib.crashtest.story.RecordLife;

/** Finds the mechanism of a loss in the record's calls. It gives advice only if those calls prove the cause. */
final class LossDiagnosis {
    /** @param text may be empty */
    record Conclusion(Set<Mechanism> mechanisms, String text) {
        static final Conclusion NONE = new Conclusion(Set.of(), "");

        static Conclusion of(Mechanism mechanism, String text) {
            return new Conclusion(Set.of(mechanism), text);
        }
    }

    private final History history;
    private final Attempts attempts;
    private final CallFault fault;
    private final Evidence.UsualCall missing;
    private final String call;

    /** @param missing is the first call that was never made after the fault */
    LossDiagnosis(History history, Attempts attempts, CallFault fault, Evidence.UsualCall missing) {
        this.history = history;
        this.attempts = attempts;
        this.fault = fault;
        this.missing = missing;
        call = "call " + missing.number();
    }

    /** @param wasUnawaited true if no thread waits for the missing call */
    Conclusion conclude(boolean wasUnawaited) {
        Optional<String> diversion = attempts.diversion();
        if (diversion.isPresent()) {
            return Conclusion.of(
                    Mechanism.DIVERTED,
                    "The application wrote the record to " + Advice.describeDiversion(history, diversion.get()));
        }
        if (missing.background()) {
            return Conclusion.of(
                    Mechanism.LEFT_IN_BACKGROUND,
                    "The record was stored for the thread that polls for such records, but that thread never made "
                            + call + " for it"
                            + (fault == CallFault.OVERTAKEN
                                    ? ", after a later record had come first."
                                    : " afterwards."));
        }
        if (!attempts.life.ambiguousCalls.isEmpty()) {
            return Conclusion.NONE;
        }

        List<Attempts.Step> last = attempts.afterLastFailure();
        if (Attempts.has(last, RecordLife.Kind.DELIVERY)
                || Attempts.firstWork(last, missing).isPresent()) {
            return explainSkip();
        }

        boolean wasRestarted = Attempts.has(attempts.after, RecordLife.Kind.RESTART);
        if (attempts.isPromisedBeforeRestart()) {
            boolean wasPromisedFirst =
                    attempts.before.stream().anyMatch(step -> step.event().isPromise());
            if (fault == CallFault.CRASH || (wasPromisedFirst && wasRestarted)) {
                return explainEarlyCommit(wasUnawaited);
            }
            return fault.failsCall() ? explainIgnoredFailure() : Conclusion.NONE;
        }
        if (history.hasHttpInput()) {
            return explainHalfDone();
        }
        if (wasRestarted) {
            return Attempts.has(attempts.before, RecordLife.Kind.DELIVERY) ? explainMissingDelivery() : Conclusion.NONE;
        }
        return fault.failsCall() ? explainIgnoredFailure() : Conclusion.NONE;
    }

    private Conclusion explainSkip() {
        Optional<Evidence.UsualCall> repeated = Attempts.firstWork(attempts.after, missing);
        String fact = "On its next attempt, the application "
                + repeated.map(earlier -> "repeated call " + earlier.number() + ", but ")
                        .orElse("")
                + "left out " + call + ". It treats the record as done too early. ";
        return Conclusion.of(
                Mechanism.SKIPPED_REPETITION,
                fact
                        + repeated.flatMap(this::adviseOnTransaction)
                                .orElse("Mark the record as done only after " + call + "."));
    }

    private Optional<String> adviseOnTransaction(Evidence.UsualCall earlier) {
        if (!attempts.usesTransactions(earlier)) {
            return Optional.empty();
        }
        return Optional.of(
                Attempts.targetOf(earlier).equals(Attempts.targetOf(missing))
                        ? "Make calls " + earlier.number() + " and " + missing.number() + " in one transaction."
                        : "Store the work for " + call + " in the transaction of call " + earlier.number()
                                + ", and do it from there (an outbox).");
    }

    /** If an earlier call has stored the record, it may be waiting there for another thread or service. */
    private Conclusion explainEarlyCommit(boolean wasUnawaited) {
        String fact = "The application " + describePromise() + " before " + call + " was done.";
        if (Attempts.firstWork(attempts.before, missing).isPresent() && !wasUnawaited) {
            return new Conclusion(Set.of(Mechanism.EARLY_COMMIT, Mechanism.LEFT_IN_BACKGROUND), fact);
        }
        String advice = "Wait for " + call + " before you " + (history.hasHttpInput() ? "respond." : "commit.");
        return Conclusion.of(
                Mechanism.EARLY_COMMIT,
                fact + " " + Advice.onCommitTimer(history).orElse(advice));
    }

    private String describePromise() {
        if (!attempts.isPromisedBeforeRestart()) {
            return "went on";
        }
        return history.hasHttpInput() ? "accepted the request" : "committed the record";
    }

    private Conclusion explainIgnoredFailure() {
        String advice = history.hasHttpInput()
                ? "Retry the call, or respond with an error."
                : "Retry the call, or stop without committing the record.";
        if (fault == CallFault.STOP) {
            advice = "Don't " + (history.hasHttpInput() ? "accept" : "commit")
                    + " an unfinished record, even during a shutdown.";
        }
        return Conclusion.of(
                missing.name().startsWith(RecordLife.WRITE) ? Mechanism.IGNORED_REJECTION : Mechanism.IGNORED_FAILURE,
                "The application " + describePromise() + ", although " + call + " never succeeded. " + advice);
    }

    private Conclusion explainHalfDone() {
        return Attempts.firstWork(attempts.before, missing)
                .map(earlier -> Conclusion.of(
                        Mechanism.HALF_DONE,
                        ("Call " + earlier.number() + " took effect, but nothing made up for " + call + ". "
                                        + adviseOnTransaction(earlier).orElse(""))
                                .strip()))
                .orElse(Conclusion.NONE);
    }

    private Conclusion explainMissingDelivery() {
        return Conclusion.of(
                Mechanism.NOT_DELIVERED_AGAIN,
                "After the restart, the application never fetched the record again. " + Advice.onResuming(history));
    }
}
