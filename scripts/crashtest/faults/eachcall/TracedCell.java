package scripts.crashtest.faults.eachcall;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import scripts.crashtest.checks.Finding;
import scripts.crashtest.checks.KeyedTableCheck;
import scripts.crashtest.history.Evidence;
import scripts.crashtest.history.History;
import scripts.crashtest.history.OutputRoles;
import scripts.crashtest.history.Period;
import scripts.crashtest.story.Conclusion;
import scripts.crashtest.story.Diagnosis;
import scripts.crashtest.story.Narrator;
import scripts.crashtest.story.RecordTrace;
import scripts.crashtest.story.Story;
import scripts.crashtest.story.TraceEvent;
import scripts.crashtest.story.UsualCall;

/**
 * Derives a cell and its story from the trace of its record.
 *
 * @param fate what became of the record, whether or not the fault happened as named
 */
record TracedCell(History history, TestedCell tested, RecordTrace trace, Fate fate, long copies) {
    /** Returns why the cell has no result. */
    Optional<Gap> gap() {
        if (isLostAtTimeout()) {
            return Optional.empty();
        }
        if (tested.fault().blocksCall() && trace.hasEvadedFault()) {
            return Optional.of(Gap.GOT_THROUGH);
        }
        if (tested.fault() == CallFault.OVERTAKEN && trace.has(TraceEvent.GaveUp.class) && !isLost()) {
            return Optional.of(Gap.GAVE_UP);
        }

        boolean keepsFailing = tested.fault() == CallFault.STOP || tested.fault() == CallFault.REBALANCE;
        if (keepsFailing && fate == Fate.ONCE && tested.gap().isEmpty() && trace.hasLeftFailingCall()) {
            return Optional.of(Gap.NO_LONGER_FAILING);
        }

        boolean lacksTakeover = tested.fault() == CallFault.PAUSE && !trace.wasTakenOver();
        return tested.gap()
                .flatMap(Gap::named)
                .or(() -> Optional.of(Gap.NO_TAKEOVER).filter(gap -> lacksTakeover));
    }

    CallTable.Cell toCell() {
        Fate shown = fate;
        if (gap().isPresent() && fate != Fate.STALLED) {
            shown = gap().get() == Gap.NOT_REACHED ? Fate.NOT_REACHED : Fate.SKIPPED;
        }
        List<Mark> marks =
                shown.hasResult() ? Stream.of(Mark.values()).filter(this::has).toList() : List.of();
        Optional<Gap> gap = fate == Fate.SKIPPED ? gap().or(() -> Optional.of(Gap.ENDED_EARLY)) : gap();
        return new CallTable.Cell(
                tested.fault(), Optional.of(history.inputs.id(trace.input())), shown, copies, gap, marks);
    }

    private boolean has(Mark mark) {
        return switch (mark) {
            case RESTARTED -> trace.neededRestart();
            case DEAD_LETTERED ->
                trace.unusualTopics().anyMatch(this::takesDeadLetters)
                        && trace.all(TraceEvent.Arrival.class)
                                .anyMatch(found -> history.roles.of(found.output()) == OutputRoles.Role.DESTINATION);
            case WRITTEN_TWICE -> !uncheckedRepetitions().isEmpty();
            case REPEATED_LATER ->
                fate == Fate.DUPLICATED
                        && trace.hasArrivedTwice()
                        && !trace.withoutLaterFaults().hasArrivedTwice();
        };
    }

    /** A topic that is neither declared nor read again is the end of the record's way, whatever its name is. */
    private boolean takesDeadLetters(String topic) {
        OutputRoles roles = history.roles;
        return roles.of(topic) == OutputRoles.Role.DEAD_LETTERS || (!roles.isEnd(topic) && !roles.isRead(topic));
    }

    /** Which write an output command checks is known only if the application has just one. */
    List<UsualCall> uncheckedRepetitions() {
        List<UsualCall> writes = trace.usualCalls().stream()
                .filter(call -> call.mayWrite() && !call.name().goesToKafka())
                .toList();
        if (history.header.sink() && !history.isKeyed() && writes.size() == 1) {
            return List.of();
        }
        return writes.stream()
                .filter(trace.withoutLaterFaults()::mayHaveRepeated)
                .toList();
    }

    boolean fails() {
        return fate.fails(history.header.guarantee());
    }

    /** Returns false if the fault didn't happen as named, or if only a later one did the harm. */
    boolean isFaultToBlame() {
        return toCell().fate() == fate && !has(Mark.REPEATED_LATER);
    }

    /** Once the application has given up on the held call, the rest of the cell's fault no longer matters. */
    private boolean isLostAtTimeout() {
        boolean wasCrashed = trace.before(TraceEvent.Boundary.FAULT_END::equals).has(TraceEvent.Restart.class)
                && !trace.neededRestart();
        return isLost() && trace.hasGivenUpForGood() && (trace.isCommittedAfterTimeout() || !wasCrashed);
    }

    private boolean isLost() {
        return fate == Fate.LOST || fate == Fate.PARTIAL;
    }

    private String subject() {
        return isLostAtTimeout() ? "a timeout at" : tested.fault().subject;
    }

    String headline(String callName) {
        String start = "ID " + history.inputs.id(trace.input()) + " " + fate.effect;
        String call = " call " + tested.number() + " (" + callName + ")";
        if (isFaultToBlame()) {
            return start + (fate == Fate.STALLED ? ", which followed " : " by ") + subject() + call + ".";
        }
        return start
                + gap().map(gap -> " in a cell without a result, at" + call + ". " + gap.reason)
                        .orElse(" after its own cell had ended.");
    }

    Finding.Cause toCause(Period period, String callName) {
        Diagnosis diagnosis = new Diagnosis(history, trace);
        Conclusion conclusion = switch (fate) {
            case LOST, PARTIAL -> diagnosis.ofLoss();
            case DUPLICATED -> diagnosis.ofDuplicate();
            case REORDERED ->
                history.isKeyed() ? KeyedTableCheck.explainOldRow(history, trace.input()) : Conclusion.NONE;
            default -> Conclusion.NONE;
        };

        // The oldest histories have no calls, and their commits alone would make a misleading story.
        boolean hasCalls = period.has(Evidence.Focus.class);
        Optional<String> hitResult = trace.has(TraceEvent.GaveUp.class)
                ? Optional.of("held here")
                : Optional.of(tested.fault().result + describeSite()).filter(text -> gap().isEmpty());
        Object detail = conclusion.mechanisms().isEmpty() ? List.of(tested.fault(), fate) : diagnosis.lastMissingCall();
        Story story = new Story(
                trace.input(),
                headline(callName),
                isFaultToBlame() ? subject() + " call " + tested.number() : "the records of other cells",
                hasCalls ? new Narrator(trace, hitResult).tell() : List.of(),
                new Story.Signature(conclusion.mechanisms(), Optional.of(detail)));
        return new Finding.Cause(period.number, hasCalls ? conclusion.text() : "", Optional.of(story));
    }

    /** Only a crash takes a thread dump. After a timeout, the dump says nothing about the call. */
    String describeSite() {
        return trace.before(TraceEvent.GaveUp.class::isInstance)
                .all(TraceEvent.ThreadDump.class)
                .findFirst()
                .map(site -> site.line().map(line -> ", in " + line).orElse(", and no thread was waiting for it"))
                .orElse("");
    }
}
