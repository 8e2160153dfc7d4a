package scripts.lib.crashtest.checks;

import java.util.List;
import scripts.lib.crashtest.history.Compare;
import scripts.lib.crashtest.history.Entry;
import scripts.lib.crashtest.history.History;

/** Reports a sink in which a repeated record leaves no trace, because it only replaces a row. */
final class HiddenDuplicates {
    private static final String ADVICE = "add --compare final-values, make --output-command print each key with a"
            + " value that a duplicate would change, such as a total, and empty the table with --setup unless it is in"
            + " {state}.";

    private HiddenDuplicates() {}

    static List<Finding> check(History history) {
        boolean isRequired = history.header.guarantee().forbidsDuplicates();
        if (history.isKeyed() && isRequired) {
            return List.of(new Finding.Doubt("The sink keeps one row for each key, which hides duplicates, so"
                    + " exactly-once wasn't checked. To check it, " + ADVICE));
        }
        if (history.isKeyed()) {
            return List.of(new Finding.Untested("Duplicates in the sink. To find them, " + ADVICE));
        }

        if (isRequired && history.header.compare() != Compare.IDS && replacesOnlyIds(history)) {
            return List.of(new Finding.Doubt("The output command prints only the newest IDs, which hides duplicates,"
                    + " so exactly-once wasn't checked. Make it print each key with a value that a duplicate would"
                    + " change, such as a total."));
        }
        if (comparesReplacedRows(history)) {
            return List.of(new Finding.Untested("Duplicates that don't change what the output command prints."));
        }
        return history.header.compare() == Compare.FINAL_VALUES
                ? List.of(new Finding.Untested("Duplicates that don't change a final value."))
                : List.of();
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
