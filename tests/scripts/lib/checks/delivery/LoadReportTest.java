package scripts.lib.checks.delivery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.lib.checks.log.ModelledTopic.Row;

/** Runs the check of a load test through the topic reader, and tests how it reports the result. */
class LoadReportTest extends LedgerFixture {
    private LoadChecker loadCheck(String... runs) throws Exception {
        Map<String, LoadChecker> checkers = new HashMap<>();
        for (File part : JoinedLedgers.separate(List.of(ledger(runs)))) {
            LoadLedger.read(part, checkers);
        }
        return checkers.get("t");
    }

    @Test
    void addsUpTheRunsAndReadsOnlyTheirOffsets() throws Exception {
        LoadChecker check = loadCheck(loadRun("a", "t", 1, 1), loadRun("b", "t", 3, 1));
        readKeys(check, 0, "before", "a", "between", "b", "after");

        LoadVerdict verdict = check.verdict();

        assertTrue(check.producersEnded());
        assertEquals(4, check.endOf(0, 5));
        assertEquals(
                List.of("pass", 2L, 4L, 6L, 3L), json(verdict, "verdict", "found", "failed", "unresolved", "read"));
        assertEquals("the check found all of the load test's 2 acknowledged records in t", verdict.headline());
        assertEquals("t contains 2 of 2 acknowledged records from the perf runs a, b", verdict.sentence());
        assertFalse(verdict.storedFields().asMap().containsKey("reasons"));
    }

    @ParameterizedTest
    @CsvSource({"1000, the check found 1 of", "1001, t lost 1 of"})
    void acceptsARecordUntilTheLastMillisecondOfTheRun(long timestamp, String headline) throws Exception {
        LoadChecker check = loadCheck(loadRun("a", "t", 0, 1));

        readRows(check, 0, new Row(timestamp, null, "value", true));

        assertContains(headline, check.verdict().headline());
    }

    @Test
    void locatesAndExplainsTheLostRecords() throws Exception {
        LoadChecker check = loadCheck(loadRun("a", "t", 0, 3), loadRun("b", "t", 0, 1));
        readKeys(check, 0, "b");

        LoadVerdict verdict = check.verdict();

        assertEquals("t lost 3 of the load test's 4 acknowledged records", verdict.headline());
        assertContains("3 acknowledged records were lost. With acks=1", verdict.limits());
        assertEquals(
                List.of("PARTITION|ACKNOWLEDGED|READ|LOST|INCONSISTENT", "0|4|1|2|1"),
                rows(verdict.tables().get(0)));
        assertContains(
                "A range of lost records starts at offset 1 of partition 0.",
                verdict.tables().get(1));
    }

    @Test
    void namesNoCauseIfTheRunsUsedDifferentAcks() throws Exception {
        LoadChecker check = loadCheck(loadRun("a", "t", 0, 1).replace("'1'", "'all'"), loadRun("b", "t", 1, 1));
        readKeys(check, 0, "a");

        LoadVerdict verdict = check.verdict();

        assertEquals(1, verdict.lost());
        assertEquals(List.of(), verdict.reasons());
    }

    @Test
    void aGapBeforeAnExpiredRangeIsStillALoss() throws Exception {
        LoadChecker check = loadCheck(loadRun("a", "t", 0, 5));

        check.expired(0, 2, 5);

        assertEquals(List.of(2L, 3L), json(check.verdict(), "lost", "expired"));
    }

    @Test
    void findsTheEndOfEachPartitionInRangesOfAnyOrder() throws Exception {
        File file = ledger(loadRun("a", "t", 5, 2), loadRun("b", "t", 0, 3), loadRun("c", "u", 0, 1));

        assertEquals(
                Map.of(new TopicPartition("t", 0), 7L, new TopicPartition("u", 0), 1L), LoadLedger.endOffsets(file));
    }
}
