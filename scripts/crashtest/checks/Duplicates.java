package scripts.crashtest.checks;

import java.util.Optional;
import scripts.crashtest.history.History;
import scripts.lib.checks.verdict.Quantity;

/** Decides whether duplicates fail a run, for every kind of comparison. */
final class Duplicates {
    private Duplicates() {}

    static Optional<Finding> failure(History history, Differences differences) {
        long count = differences.total(Differences.Kind.DUPLICATED);
        if (count == 0 || !history.header.guarantee().forbidsDuplicates()) {
            return Optional.empty();
        }
        return Optional.of(new Finding.Failure(
                Quantity.of(count, "duplicate") + " reached " + history.roles.describeEnds()
                        + ", but the guarantee is exactly-once.",
                differences.periods(Differences.Kind.DUPLICATED)));
    }
}
