package scripts.crashtest.checks;

import java.util.List;
import scripts.crashtest.history.Compare;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.History;

/** Reports a sink in which a repeated record leaves no trace, because it only replaces a row. */
final class HiddenDuplicates {
    /** A reference run must not find the rows of the run before it. */
    static final String EMPTY_TABLE = "begin each run with an empty table, from --setup or in {state}";

    private HiddenDuplicates() {}

    static List<Finding> check(History history) {
        boolean isRequired = history.header.guarantee().forbidsDuplicates();
        if (history.isKeyed() && isRequired) {
            return List.of(new Finding.Doubt("The sink keeps one row for each key, which hides duplicates, so"
                    + " exactly-once wasn't checked. " + advise(history)));
        }
        if (history.isKeyed()) {
            return List.of(Finding.Untested.ofComparison("Duplicates in the sink. " + advise(history)));
        }

        if (isRequired && history.header.compare() != Compare.IDS && replacesOnlyIds(history)) {
            return List.of(new Finding.Doubt("The output command prints only the newest IDs, which hides duplicates,"
                    + " so exactly-once wasn't checked. Make it print each key with a value that a duplicate would"
                    + " change, such as a total."));
        }
        if (comparesReplacedRows(history)) {
            return List.of(
                    Finding.Untested.ofComparison("Duplicates that don't change what the output command prints."));
        }
        return history.header.compare() == Compare.FINAL_VALUES
                ? List.of(Finding.Untested.ofComparison(
                        "Duplicates that don't change a final value, and a lost record whose value a later one"
                                + " of its key replaces."))
                : List.of();
    }

    /** Final values can't be compared for HTTP requests. */
    private static String advise(History history) {
        return history.hasHttpInput()
                ? "To find duplicates, make the output command print a table that keeps every record."
                : "To find duplicates, add --compare final-values, make the output command print each key with a value"
                        + " that a duplicate would change, such as a total, and " + EMPTY_TABLE + ".";
    }

    /** Returns true if whole records are compared, but the sink doesn't keep all of its lines. */
    static boolean comparesReplacedRows(History history) {
        return history.header.compare() == Compare.RECORDS
                && SinkOutput.lines(history).hasRemovals();
    }

    private static boolean replacesOnlyIds(History history) {
        SinkOutput.Lines lines = SinkOutput.lines(history);
        return lines.hasRemovals() && lines.remaining().stream().allMatch(line -> isOnlyId(history, line));
    }

    /** The line may also contain its key, before or after the ID. */
    private static boolean isOnlyId(History history, Entry.SinkChange line) {
        if (!history.inputs.has(line.input())) {
            return false;
        }
        String rest = line.text().replace(history.inputs.id(line.input()), "").replaceAll("key-\\d+", "");
        return rest.chars().noneMatch(Character::isLetterOrDigit);
    }
}
