package scripts.crashtest.checks;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import scripts.crashtest.history.EnumWords;
import scripts.lib.checks.verdict.Quantity;
import scripts.lib.core.events.EventFields;

/** The reasons why a record that was fed counts neither as arrived nor as lost. */
enum Excuse {
    UNFINISHED("the run ended first"),
    UNACKNOWLEDGED("the input wasn't accepted"),
    BAD("crash-test made the record bad on purpose"),
    SKIPPED("crash-test skipped the record to get the application past a bad one"),
    TRUNCATED("Kafka lost the input"),
    UNPROVEN("the application may delete or ignore such a record on purpose"),
    REPLACED("another record of its key replaced it before the sink was read, which is normal between the faults");

    private final String reason;

    Excuse(String reason) {
        this.reason = reason;
    }

    /** Returns the counts for the JSON, and a note with the reasons if any record was excused. */
    static List<Finding> account(int fed, long arrived, long lost, Map<Excuse, Integer> excused) {
        EventFields counts = new EventFields().with("arrived", arrived).with("lost", lost);
        List<String> reasons = new ArrayList<>();
        excused.forEach((excuse, count) -> {
            counts.with(EnumWords.of(excuse), count);
            reasons.add(Quantity.of(count) + " because " + excuse.reason);
        });

        Finding field = new Finding.Field("records", counts);
        Finding note = new Finding.Note("Of the " + Quantity.of(fed, "record") + " fed, " + Quantity.of(arrived)
                + " arrived and " + Quantity.of(lost) + " got lost. The others weren't checked: "
                + String.join(", and ", reasons) + ".");
        return excused.isEmpty() ? List.of(field) : List.of(field, note);
    }
}
