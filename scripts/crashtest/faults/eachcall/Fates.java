package scripts.crashtest.faults.eachcall;

import java.util.Optional;
import scripts.crashtest.checks.IdCopies;
import scripts.crashtest.checks.OrderCheck;
import scripts.crashtest.history.Compare;
import scripts.crashtest.history.History;

/** Finds out what became of single records. */
final class Fates {
    private final History history;
    private final IdCopies actual;
    private final Optional<IdCopies> reference;
    private final OrderCheck.Misplaced misplaced;

    Fates(History history) {
        this.history = history;
        actual = new IdCopies(history);
        reference = history.references.stream()
                .findFirst()
                .filter(run -> history.header.compare() == Compare.RECORDS && run.isComplete())
                .map(IdCopies::new);
        misplaced = OrderCheck.findMisplaced(history);
    }

    int copies(int input) {
        int copies = actual.copies(input);
        boolean needsOneOutput = history.header.compare() == Compare.IDS || actual.isDeadLettered(input);
        return needsOneOutput && copies > 0 ? 1 + duplicates(actual, input) : copies;
    }

    private static int duplicates(IdCopies run, int input) {
        return run.duplicatePeriods(input, 1).size();
    }

    /** After a pause, a repeated record must not replace a newer one, even if a still newer one follows. */
    Fate of(int input, boolean wasPaused) {
        if (misplaced.late().contains(input)
                || (wasPaused && misplaced.repeatedLast().contains(input))) {
            return Fate.REORDERED;
        }

        Fate fate = byCopies(input);
        if (actual.isDeadLettered(input)) {
            // A dead letter doesn't repeat the record in another output.
            int intended = reference.map(run -> duplicates(run, input)).orElse(0);
            return fate != Fate.UNKNOWN && duplicates(actual, input) > intended ? Fate.DUPLICATED : Fate.DEAD_LETTER;
        }

        if (fate == Fate.LOST && actual.isPartial(input)) {
            return history.inputs.isRejected(input) ? Fate.NOT_ACCEPTED : Fate.PARTIAL;
        }

        // A request that wasn't accepted may have no effect.
        boolean isAbsent = fate == Fate.LOST || (fate == Fate.UNKNOWN && !actual.isAnywhere(input));
        return isAbsent && history.hasHttpInput() && !history.inputs.isAcknowledged(input) ? Fate.NOT_ACCEPTED : fate;
    }

    private Fate byCopies(int input) {
        int expected = history.header.compare() == Compare.IDS
                ? 1
                : reference.map(run -> run.copies(input)).orElse(0);
        if (expected == 0 || actual.isUnproven(input)) {
            return Fate.UNKNOWN;
        }
        if (copies(input) < expected
                || reference.filter(run -> actual.hasFewerThan(run, input)).isPresent()) {
            return Fate.LOST;
        }
        return copies(input) == expected ? Fate.ONCE : Fate.DUPLICATED;
    }
}
