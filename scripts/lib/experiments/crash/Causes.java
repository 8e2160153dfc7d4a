package scripts.lib.experiments.crash;

import java.util.Comparator;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.checks.output.Differences;
import scripts.lib.experiments.app.AppSession;
import scripts.lib.experiments.app.OutputWrites;

/** Explains lost and duplicated records, but only as far as the recorded commits and acknowledgements prove it. */
final class Causes {
    private final AppSession session;
    private final Differences differences;

    /** Consecutive offsets of one input partition. */
    private record Range(TopicPartition partition, long first, long last) {
        String offsets() {
            return first == last ? "offset " + first : "offsets " + first + " to " + last;
        }
    }

    Causes(AppSession session, Differences differences) {
        this.session = session;
        this.differences = differences;
    }

    Optional<String> explainLoss(Period period) {
        int[] lost = IntStream.of(differences.inputs(period.number, Differences.Kind.LOST))
                .filter(session.progress::isCommitted)
                .toArray();
        if (lost.length == 0) {
            return Optional.empty();
        }

        // Records that the application hadn't sent yet share their cause with those that it had.
        OutputWrites writes = session.traffic.writes;
        OutputWrites.State state = IntStream.of(lost)
                .mapToObj(writes::state)
                .max(Comparator.naturalOrder())
                .orElseThrow();
        int[] proven =
                IntStream.of(lost).filter(index -> writes.state(index) == state).toArray();
        Range range = firstRange(proven);
        String records = range.offsets() + " of " + range.partition;
        return switch (state) {
            case NOT_SENT, UNACKNOWLEDGED ->
                explainEarlyCommit(period, lost).or(() -> explainMissingWrite(state, records));
            case REJECTED ->
                Optional.of("Kafka rejected the output for " + records + ", but the application committed past it."
                        + " Check the result of each write, and retry it or stop before you commit.");
            case ACKNOWLEDGED_IN_TRANSACTION ->
                Optional.of("The application wrote the output for " + records + " in a transaction that it never"
                        + " committed, but it committed past the input. Commit the offsets in the same transaction, and"
                        + " seek back after an abort.");
            case ACKNOWLEDGED_BY_LEADER ->
                Optional.of("Only the leader acknowledged the output for " + records
                        + ", because the application uses acks=1. Use acks=all.");
            case ACKNOWLEDGED -> Optional.empty();
        };
    }

    private Optional<String> explainEarlyCommit(Period period, int[] lost) {
        int[] committedBeforeCrash = IntStream.of(lost)
                .filter(index -> offset(index) < committedAtCrash(period, index))
                .toArray();
        if (committedBeforeCrash.length == 0) {
            return Optional.empty();
        }

        Range range = firstRange(committedBeforeCrash);
        String commit = "The application committed offset " + period.committedAtCrash.get(range.partition) + " of "
                + range.partition;
        return Optional.of(
                session.setup.outputCommand().isPresent()
                        ? commit + " before it had stored " + range.offsets() + ". Store the records before you commit."
                        : commit + " before Kafka had acknowledged the output for " + range.offsets()
                                + ". Wait for the writes before you commit.");
    }

    /** The proxy doesn't see the writes to a database. */
    private Optional<String> explainMissingWrite(OutputWrites.State state, String records) {
        if (session.setup.outputCommand().isPresent()) {
            return Optional.empty();
        }
        return Optional.of(
                state == OutputWrites.State.NOT_SENT
                        ? "The application committed past " + records + " without sending any output for them."
                        : "The application committed past " + records
                                + ", although Kafka never acknowledged their output.");
    }

    Optional<String> explainDuplicates(Period period) {
        int[] redelivered = IntStream.of(differences.inputs(period.number, Differences.Kind.DUPLICATED))
                .filter(index -> index < period.fedAtCrash && offset(index) >= committedAtCrash(period, index))
                .toArray();
        if (redelivered.length == 0) {
            return Optional.empty();
        }

        Range range = firstRange(redelivered);
        String remedy = session.setup.outputCommand().isPresent()
                ? "Make the write idempotent, for example with a unique key."
                : "Commit the offsets in the same transaction as the output.";
        return Optional.of("The application hadn't committed " + range.offsets() + " of " + range.partition
                + " when it crashed, so Kafka delivered them again after the restart. " + remedy);
    }

    private long committedAtCrash(Period period, int index) {
        return period.committedAtCrash.getOrDefault(session.feeder.partition(index), 0L);
    }

    private long offset(int index) {
        return session.feeder.offset(index);
    }

    /** @param indexes must be sorted and not empty */
    private Range firstRange(int[] indexes) {
        TopicPartition partition = session.feeder.partition(indexes[0]);
        long last = offset(indexes[0]);
        for (int index : indexes) {
            if (session.feeder.partition(index).equals(partition) && offset(index) == last + 1) {
                last++;
            }
        }
        return new Range(partition, offset(indexes[0]), last);
    }
}
