package scripts.lib.checks.reported;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import scripts.lib.core.util.Guarantee;

/** Tests that every form of a verdict distinguishes a loss from a duplicate, and names the record. */
class ReportedVerdictTest {
    private static ReportedVerdict check(String ids, String... keys) throws Exception {
        ReportedRecords reported = BinaryTopic.reports(List.of(ids.split(" ")));
        reported.guarantee = Guarantee.EXACTLY_ONCE;
        return BinaryTopic.withKeys(keys).checkStored(reported, RecordId.KEY);
    }

    @Test
    void aDuplicateIsNotDescribedAsALoss() throws Exception {
        ReportedVerdict verdict = check("a", "a", "a");

        assertEquals(
                "the program repeated records of topic orders (1 distinct ID reported as stored)", verdict.headline());
    }

    @Test
    void aLossIsReportedWithItsLineEvenIfAnotherIdIsInDoubt() throws Exception {
        ReportedVerdict verdict = check("a a lost", "a");
        Map<String, Object> example = verdict.outcome().findings().examples().get(0);

        assertEquals(false, verdict.storedFields().asMap().get("onlyDuplicates"));
        assertFalse(verdict.storedFields().asMap().containsKey("group"));
        assertEquals("record lost in line 3 of the program's output", verdict.describeExample(example));
        assertTrue(
                verdict.tables().get(0).lines().anyMatch(row -> row.matches(".* lost +3 +- *")),
                verdict.tables().get(0));
    }
}
