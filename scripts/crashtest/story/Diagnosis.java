package scripts.crashtest.story;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import scripts.crashtest.calls.CallName;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.History;
import scripts.crashtest.story.TraceEvent.Arrival;
import scripts.crashtest.story.TraceEvent.Attempt;
import scripts.crashtest.story.TraceEvent.Delivery;
import scripts.crashtest.story.TraceEvent.Disappearance;

/** Says why a record was lost or repeated. It gives advice only if the record's trace proves the cause. */
public final class Diagnosis {
    private final History history;
    private final RecordTrace trace;
    private final CommitDiagnosis commits;

    /** The calls from the fault onwards that never took effect. */
    private final List<UsualCall> missing;

    public Diagnosis(History history, RecordTrace trace) {
        this.history = history;
        this.trace = trace;
        missing = trace.hit().flatMap(Attempt::usual).map(this::findMissing).orElse(List.of());
        commits = new CommitDiagnosis(history, trace);
    }

    private List<UsualCall> findMissing(UsualCall hit) {
        List<UsualCall> calls = trace.usualCalls().stream()
                .filter(call ->
                        call.committedBy() >= hit.number() && call.name().doesWork())
                .filter(call ->
                        trace.countEffects(call) == 0 && !trace.ambiguousCalls().contains(call.name()))
                .toList();
        List<UsualCall> writes = calls.stream().filter(UsualCall::mayWrite).toList();
        return writes.isEmpty() ? calls : writes;
    }

    /** One cell may lack more calls than another with the same bug, but the last of them is the same. */
    public Optional<CallName> lastMissingCall() {
        return missing.stream().map(UsualCall::name).reduce((first, second) -> second);
    }

    public Conclusion ofLoss() {
        return explainLossOfOutput().or(this::explainDiversion).orElseGet(() -> {
            if (trace.hit().isEmpty()) {
                return commits.explainMissingDelivery()
                        .orElseGet(() -> new TrafficDiagnosis(history, trace).explain(writeState()));
            }
            return missing.isEmpty()
                    ? Conclusion.NONE
                    : new CallDiagnosis(history, trace)
                            .explainMissingCall(trace.hit().orElseThrow(), missing.get(0));
        });
    }

    /** Returns how far the record got in the output topics. */
    private Entry.WriteState writeState() {
        return trace.writes().keySet().stream()
                .filter(history.roles::isEnd)
                .map(trace.writes()::get)
                .max(Comparator.naturalOrder())
                .orElse(Entry.WriteState.NOT_SENT);
    }

    /** Applies if the application did its work, and the result still didn't last. */
    private Optional<Conclusion> explainLossOfOutput() {
        if (trace.has(Disappearance.class) && missing.isEmpty()) {
            return conclude(
                    "The sink contained the record, but the output command no longer prints it.",
                    Mechanism.REMOVED_FROM_SINK);
        }
        if (trace.has(Arrival.class) && trace.all(Arrival.class).allMatch(Arrival::isTombstone)) {
            return conclude("The application wrote only a tombstone for the record.", Mechanism.TOMBSTONE);
        }
        if (!missing.isEmpty()
                || trace.all(Arrival.class)
                        .anyMatch(found -> history.header.outputs().contains(found.output()))) {
            return Optional.empty();
        }

        return switch (writeState()) {
            case SENT_WITHOUT_ACKS ->
                conclude(
                        "The application sent the output with acks=0, so it can't know whether Kafka"
                                + " stored it. Use acks=all, and wait for the writes" + commits.beforeCommit,
                        Mechanism.WEAK_ACKS);
            case ACKNOWLEDGED_BY_LEADER ->
                conclude(
                        "Only the leader acknowledged the output, because the application"
                                + " uses acks=1. Use acks=all.",
                        Mechanism.WEAK_ACKS);
            case ACKNOWLEDGED_IN_TRANSACTION ->
                conclude(
                        "The application wrote the output in a transaction that it never committed."
                                + (trace.isCommitted() && !history.hasHttpInput()
                                        ? " Commit the offsets in the same transaction, and seek back after an abort."
                                        : ""),
                        Mechanism.UNCOMMITTED_TRANSACTION);
            default -> Optional.empty();
        };
    }

    private static Optional<Conclusion> conclude(String text, Mechanism mechanism) {
        return Optional.of(new Conclusion(text, mechanism));
    }

    private Optional<Conclusion> explainDiversion() {
        return trace.unusualTopics()
                .filter(topic -> !history.roles.isEnd(topic))
                .reduce((first, second) -> second)
                .flatMap(topic -> conclude(
                        "The application wrote the record to " + topic
                                + (history.roles.isRead(topic)
                                        ? ", which it also reads. From there, the record never reached "
                                                + history.roles.describeEnds() + "."
                                        : ", and not to its output. If that is intended, add --output " + topic + "."),
                        Mechanism.DIVERTED));
    }

    /** A transaction in Kafka helps only if the same thread reads the record again, and then writes it. */
    public Conclusion ofDuplicate() {
        boolean isInSink = trace.all(Arrival.class)
                        .filter(found -> found.output().equals(Entry.Header.SINK))
                        .count()
                > 1;
        String advice = isInSink ? " Make the write idempotent, for example with a unique key." : "";
        if (trace.all(Delivery.class).count() < 2) {
            return new Conclusion(advice, Mechanism.REPEATED_WORK);
        }

        if (!isInSink
                && commits.hasCommits()
                && !(trace.hit().isPresent() ? commits.hasPoller() : commits.mayBeHandedOver())) {
            advice = " Commit the offsets in the same transaction as the output.";
        } else if (!commits.hasCommits()) {
            advice = " It commits no offsets to Kafka, so check the offset at which it resumes." + advice;
        }
        return new Conclusion(
                "The application fetched the record again, and repeated its work." + advice, Mechanism.REPEATED_WORK);
    }
}
