package scripts.crashtest.story;

import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.Evidence;
import scripts.crashtest.history.History;
import scripts.crashtest.history.Period;
import scripts.crashtest.story.TraceEvent.Arrival;
import scripts.crashtest.story.TraceEvent.Delivery;
import scripts.crashtest.story.TraceEvent.Restart;

/** Explains a loss outside the table of calls. Such a trace has only the traffic to Kafka, and often no cause. */
final class TrafficDiagnosis {
    private final History history;
    private final RecordTrace trace;
    private final CommitDiagnosis commits;

    TrafficDiagnosis(History history, RecordTrace trace) {
        this.history = history;
        this.trace = trace;
        commits = new CommitDiagnosis(history, trace);
    }

    /** @param writeState how far the record got in the output topics */
    Conclusion explain(Entry.WriteState writeState) {
        if (writeState == Entry.WriteState.REJECTED && (trace.isCommitted() || !trace.has(Restart.class))) {
            String fact = commits.describeProgress(trace) + ", although Kafka rejected its output.";
            return commits.mayBeHandedOver()
                    ? new Conclusion(
                            fact,
                            Mechanism.IGNORED_REJECTION,
                            Mechanism.SKIPPED_REPETITION,
                            Mechanism.LEFT_IN_BACKGROUND)
                    : new Conclusion(
                            fact + " Check the result of each write" + commits.beforeCommit,
                            Mechanism.IGNORED_REJECTION);
        }

        // A dependency's error, or a bad record in the batch, could also have made the application skip the record.
        Period period = history.periodOfInput(trace.input());
        Optional<String> skip = history.exemptions.explanationOfSkips(period.number);
        boolean isOnlyCrash = skip.isEmpty()
                && !history.hasHttpInput()
                && trace.has(Restart.class)
                && !period.has(Evidence.Focus.class)
                && period.faults().stream().allMatch(fault -> fault.target() == Entry.FaultTarget.APP);
        if (trace.before(Restart.class::isInstance).isCommitted()
                && (isOnlyCrash || writeState == Entry.WriteState.UNACKNOWLEDGED)) {
            return commits.explainEarlyCommit(
                    history.header.outputs().isEmpty()
                            ? " before it had stored it."
                            : " before Kafka had acknowledged its output.",
                    "Wait for the writes" + commits.beforeCommit);
        }

        String fact = trace.isCommitted() && !trace.has(Arrival.class) ? commits.committed + " without any output" : "";
        if (skip.isPresent() && !fact.isEmpty()) {
            return new Conclusion(fact + ", " + skip.get(), Mechanism.DROPPED_BATCH);
        }
        return new Conclusion(fact.isEmpty() ? "" : fact + ".", findHiddenMechanisms(period));
    }

    /** Returns the mechanisms that leave no trace in the traffic to Kafka, and that the record's row has allowed. */
    private Set<Mechanism> findHiddenMechanisms(Period period) {
        boolean isTable = period.has(Evidence.Focus.class);
        boolean mayCallFail =
                isTable || period.faults().stream().anyMatch(fault -> fault.target() == Entry.FaultTarget.DEPENDENCY);
        boolean mayCallTimeOut = isTable
                || period.faults().stream().anyMatch(fault -> fault.kind().matches("(hang|slow|hang-once)-dependency"));
        boolean wasInterrupted = trace.has(Restart.class) || period.has(Entry.Instance.class);

        Set<Mechanism> possible = EnumSet.of(Mechanism.UNSEEN, Mechanism.DIVERTED);
        if (wasInterrupted && trace.isCommitted()) {
            possible.add(Mechanism.EARLY_COMMIT);
        }
        if (mayCallFail || trace.all(Delivery.class).count() != 1) {
            possible.add(Mechanism.SKIPPED_REPETITION);
        }
        if (mayCallFail) {
            possible.add(Mechanism.IGNORED_FAILURE);
        }
        if (mayCallTimeOut) {
            possible.add(Mechanism.IGNORED_TIMEOUT);
        }
        if (commits.hasPoller()) {
            possible.add(Mechanism.LEFT_IN_BACKGROUND);
        }
        if (history.hasHttpInput()) {
            possible.add(Mechanism.HALF_DONE);
        }
        return possible;
    }
}
