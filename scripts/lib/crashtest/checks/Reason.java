package scripts.lib.crashtest.checks;

import java.util.Optional;
import java.util.Set;
import scripts.lib.crashtest.history.History;
import scripts.lib.crashtest.history.Period;
import scripts.lib.crashtest.story.Mechanism;
import scripts.lib.crashtest.story.Narrator;
import scripts.lib.crashtest.story.RecordLife;
import scripts.lib.crashtest.story.Story;

/** A sentence about some records, of which the first gets its story told. */
record Reason(int index, String text, Set<Mechanism> mechanisms) {
    Finding.Cause toCause(History history, Period period, String fate) {
        Story story = new Story(
                index,
                period.title() + ": ID " + history.inputs.id(index) + " was " + fate + ".",
                "the row '" + period.title() + "'",
                Narrator.tell(new RecordLife(history, index)),
                new Story.Signature(mechanisms, Optional.empty()));
        return new Finding.Cause(period.number, text, Optional.of(story));
    }
}
