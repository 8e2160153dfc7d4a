package scripts.crashtest.story;

import java.util.Optional;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.Evidence;
import scripts.crashtest.history.History;
import scripts.crashtest.story.TraceEvent.Delivery;
import scripts.crashtest.story.TraceEvent.PassedOver;

/** Explains the losses that follow from when the application commits a record, and from where it resumes. */
final class CommitDiagnosis {
    /** Says that the application has made sure not to get the record again. */
    final String committed;

    final String beforeCommit;

    private final History history;
    private final RecordTrace trace;

    CommitDiagnosis(History history, RecordTrace trace) {
        this.history = history;
        this.trace = trace;
        committed = "The application " + (history.hasHttpInput() ? "accepted the request" : "committed the record");
        beforeCommit = " before you " + (history.hasHttpInput() ? "respond." : "commit the offset.");
    }

    /** Begins a sentence about how the application left the record behind in this part of the trace. */
    String describeProgress(RecordTrace part) {
        return part.isCommitted() ? committed : "The application went on";
    }

    Optional<Conclusion> explainMissingDelivery() {
        String advice = hasCommits()
                ? ", although its group hadn't committed it. Make it resume from its committed offsets."
                : ". It commits no offsets to Kafka. Make it store its position after its work, and resume there.";
        return trace.after(Delivery.class::isInstance)
                .all(PassedOver.class)
                .findFirst()
                .map(jump -> jump.isFirstFetch()
                        ? new Conclusion(
                                "The application never fetched the record, because it started at a later offset. Use"
                                        + " auto.offset.reset=earliest.",
                                Mechanism.NEVER_DELIVERED)
                        : new Conclusion(
                                "After a restart, the application didn't fetch the record" + advice,
                                Mechanism.NOT_DELIVERED_AGAIN));
    }

    Conclusion explainEarlyCommit(String when, String usualAdvice) {
        if (mayBeHandedOver()) {
            return new Conclusion(
                    committed + when,
                    Mechanism.EARLY_COMMIT,
                    Mechanism.LEFT_IN_BACKGROUND,
                    Mechanism.SKIPPED_REPETITION);
        }

        String advice = CommitTimer.find(history)
                .filter(interval -> !history.hasHttpInput())
                .map(interval -> "It commits automatically, about every " + Math.round(interval.toMillis() / 1e3)
                        + " s, and those commits include unfinished records. Turn them off (enable.auto.commit=false),"
                        + " or let them cover only the records whose work is done. docs/findings/frameworks.md lists"
                        + " safe settings for common frameworks.")
                .orElse(usualAdvice);
        return new Conclusion(committed + when + " " + advice, Mechanism.EARLY_COMMIT);
    }

    /** If a record waits in another server, as in an outbox, a commit before its output may be intended. */
    boolean mayBeHandedOver() {
        if (trace.hit().isPresent()) {
            return trace.usualCalls().stream()
                    .anyMatch(call -> call.mayWrite()
                            && trace.before(TraceEvent::commitsRecord).countEffects(call) > 0);
        }
        boolean hasOtherServers = history.exemptions.mayHandOver()
                || history.all(Entry.Connections.class).stream()
                        .anyMatch(seen -> !seen.others().isEmpty());
        return hasPoller() || (hasOtherServers && !history.header.outputs().isEmpty());
    }

    boolean hasPoller() {
        return history.all(Evidence.UsualCall.class).stream().anyMatch(Evidence.UsualCall::background);
    }

    boolean hasCommits() {
        return history.all(Entry.PeriodEnd.class).stream()
                .anyMatch(end -> end.committed().values().stream().anyMatch(offset -> offset > 0));
    }
}
