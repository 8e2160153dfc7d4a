package scripts.crashtest.checks;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests the duplicates of the dead-lettered record "a" in a sink, from which the application can also delete. */
class RecordCountsTest {
    private static Differences duplicatesOf(String script) {
        Differences differences = new Differences(0);
        count(script).addDeadLetteredDuplicates(count("feed 1; insert a / feed 1; insert b"), differences);
        return differences;
    }

    private static RecordCounts count(String script) {
        return new RecordCounts(RunScript.history("records sink", script), Set.of(0));
    }

    @Test
    void aCopyThatIsDeletedInALaterPeriodIsNotADuplicate() {
        Differences differences = duplicatesOf("feed 1; insert a; insert a / feed 1; insert b; delete a");

        assertEquals(0, differences.total(Differences.Kind.DUPLICATED));
    }

    @Test
    void aDuplicateBelongsToThePeriodOfTheSecondCopy() {
        Differences differences = duplicatesOf("feed 1; insert a / feed 1; insert a; insert b");

        assertEquals(Set.of(1), differences.periods(Differences.Kind.DUPLICATED));
    }
}
