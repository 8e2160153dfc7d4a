package scripts.crashtest.checks;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import scripts.crashtest.history.Compare;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.History;

/**
 * Tests the checks themselves. It removes one record from a destination, and judges the history again. A destination in
 * which that goes unnoticed could have lost anything.
 *
 * @param passes must accept the unchanged history
 */
record BlindSpots(Predicate<History> passes) implements HistoryCheck {

    @Override
    public List<Finding> check(History history) {
        OutputPieces pieces = new OutputPieces(history);
        List<String> blind = history.header.destinations().stream()
                .filter(output -> pieces.bestHidden(output)
                        .filter(piece -> passes.test(
                                history.without(entry -> pieces.pieceOf(entry).equals(Optional.of(piece)))))
                        .isPresent())
                .toList();
        if (blind.isEmpty()) {
            return List.of();
        }

        String outputs = String.join(" or ", blind);
        if (history.header.compare() != Compare.IDS) {
            return List.of(new Finding.Doubt("A lost record in " + outputs + " wouldn't be noticed. Compare "
                    + (history.header.compare() == Compare.RECORDS
                            ? "with --compare ids."
                            : "with --compare records.")));
        }

        boolean lacksIds = pieces.bestHidden(blind.get(0)).orElseThrow().input() == Entry.NO_INPUT;
        String reason = lacksIds
                ? "because " + blind.get(0) + " has no IDs"
                : "because one input record can have several output records";
        return List.of(
                history.header.compareChosen()
                        ? new Finding.Untested(
                                "A lost record in " + outputs + ", " + reason + ". Use --compare records.")
                        : new Finding.Doubt("A lost record in " + outputs + " wouldn't be noticed, " + reason
                                + ". Add --compare records."));
    }
}
