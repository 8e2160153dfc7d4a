package scripts.lib.checks.processing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.lib.checks.verdict.Result;
import scripts.lib.clients.group.ProcessingMode;

class ProcessingVerdictTest {
    private final PlantedGroup group = new PlantedGroup(ProcessingMode.AT_LEAST_ONCE);

    @Test
    void aFlawlessRunIsReportedAsOnceAndInOrder() throws Exception {
        group.work(0, 29);

        assertEquals(
                "group g committed 30 records of t in at-least-once mode; it processed each record once and in order",
                group.check().sentence());
    }

    @Test
    void aPassWithDuplicatesIsNotReportedAsOnce() throws Exception {
        group.processed("m-1", 0, 4);
        group.assigned("m-2");
        group.work(0, 29);

        assertEquals(
                "group g committed 30 records of t in at-least-once mode; 5 records were processed twice",
                group.check().sentence());
    }

    @Test
    void theHeadlineDoesNotClaimAnOrderForOneRecord() throws Exception {
        group.work(0, 0);
        group.logEnd = 1;
        group.committed = 1;

        assertEquals(
                "group g passed the check for at-least-once mode (1 committed record of t)",
                group.check().headline());
    }

    @Test
    void theEventSeparatesCommittedProcessedAndRemainingRecords() throws Exception {
        group.work(0, 19);
        group.processed("m-1", 20, 24);
        group.committed = 20;

        Map<String, Object> fields = group.check().storedFields().asMap();

        assertEquals(20L, fields.get("committed"));
        assertEquals(25L, fields.get("processed"));
        assertEquals(10L, fields.get("behind"));
    }

    @Test
    void aResetToOffsetZeroIsNotReportedAsAnExpiredOffset() throws Exception {
        group.work(0, 29);
        group.committed = 0;

        String sentence = group.check().sentence();

        assertTrue(sentence.contains("is 0 despite a confirmed commit of offset 30"), sentence);
    }

    @Test
    void aDeletedOffsetIsReportedEvenIfItWasZero() throws Exception {
        group.committed("m-1", 0);
        group.committed = 0;
        group.meanwhile = checker -> checker.later(Map.of(), false);

        String sentence = group.check().sentence();

        assertTrue(sentence.contains("has expired or was deleted"), sentence);
    }

    @ParameterizedTest
    @CsvSource({"1, PASS", "2, INCOMPLETE"})
    void aKilledMemberExcusesOneCutLineHoweverOftenTheGroupRestarts(int cutLines, Result expected) throws Exception {
        group.work(0, 29);
        for (int restart = 0; restart < cutLines; restart++) {
            group.line("{'by");
            group.head(30, PlantedGroup.TOPIC_ID);
        }

        assertEquals(expected, group.check().outcome().result());
    }

    @ParameterizedTest
    @CsvSource({"28999, INCOMPLETE", "29000, FAIL"})
    void aRecordCountsAsSkippedOnlyIfItExistedBeforeTheMembersStopped(long stopMicros, Result expected)
            throws Exception {
        group.polled("m-1", 0, 28);
        group.work(0, 28);
        group.line("{'by':'m-1','end':true,'at':%d}", stopMicros);

        assertEquals(expected, group.check().outcome().result());
    }

    @Test
    void theGroupMayGoBackAfterTheOnlyCommittedRecordWasLost() throws Exception {
        group.epoch = 0;
        group.work(0, 0);
        group.lose(0);
        group.committed("m-1", 0);
        group.work(0, 29);

        Map<String, Object> fields = group.check().storedFields().asMap();

        assertEquals(1L, fields.get("lostSince"));
        assertEquals(0L, fields.get("backwards"));
    }
}
