package scripts.lib.checks.reported;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.lib.checks.delivery.CommittedOffsets;
import scripts.lib.checks.log.TopicReader;
import scripts.lib.checks.verdict.Result;
import scripts.lib.core.util.OffsetRanges;

/** Compares the records that a program reports as processed with the offsets that its group committed. */
class ReportedProcessedCheckTest {
    private static CommittedOffsets commits(long first, long last) {
        OffsetRanges offsets = new OffsetRanges();
        offsets.add(new OffsetRanges.Range(first, last));
        return new CommittedOffsets(
                "billing",
                BinaryTopic.NAME,
                null,
                Map.of(0, offsets),
                List.of(),
                Map.of(),
                Map.of(),
                Set.of(),
                new TreeSet<>());
    }

    private static ReportedVerdict check(BinaryTopic topic, CommittedOffsets commits, ReportedRecords reported)
            throws Exception {
        return ReportedProcessedCheck.check(
                        List.of(commits), reported, BinaryTopic.KEY, null, check -> TopicReader.read(topic, check))
                .get(0);
    }

    private static ReportedVerdict check(BinaryTopic topic, CommittedOffsets commits, String... ids) throws Exception {
        return check(topic, commits, BinaryTopic.reports(List.of(ids)));
    }

    private static void assertResult(Result expected, String text, ReportedVerdict verdict) {
        assertEquals(expected, verdict.outcome().result(), verdict.sentence());
        assertTrue(verdict.sentence().contains(text), verdict.sentence());
    }

    @Test
    void comparesCountsOfRepeatedId() throws Exception {
        BinaryTopic topic = BinaryTopic.withKeys("a", "a");

        assertResult(Result.PASS, "committed no other records", check(topic, commits(0, 1), "a", "a"));
        assertResult(
                Result.INCOMPLETE,
                "in 1 line of the program's output but in 2 records",
                check(topic, commits(0, 1), "a"));
        assertResult(Result.INCOMPLETE, "may hide a skipped record", check(topic, commits(0, 1), "a", "a", "a"));
    }

    @Test
    void passesRedeliveredRecordAndItsDuplicate() throws Exception {
        BinaryTopic topic = new BinaryTopic();
        topic.add("a".getBytes(UTF_8), new byte[] {1});
        topic.add("a".getBytes(UTF_8), new byte[] {1});

        assertResult(
                Result.PASS,
                "2 lines report an ID that was already processed",
                check(topic, commits(0, 1), "a", "a", "a", "a"));
    }

    @Test
    void isIncompleteOnlyIfCommittedRecordsHaveExpired() throws Exception {
        BinaryTopic topic = BinaryTopic.withKeys("a", "b");
        topic.logStart = 1;

        assertResult(Result.INCOMPLETE, "begins at offset 1", check(topic, commits(0, 1), "b"));
        assertResult(Result.PASS, "committed no other records", check(topic, commits(1, 1), "b"));
    }

    @Test
    void isIncompleteOnlyIfOpenTransactionHidesCommittedRecords() throws Exception {
        BinaryTopic topic = BinaryTopic.withKeys("a", "b");
        topic.lastStable = 1;

        assertResult(Result.INCOMPLETE, "has an open transaction", check(topic, commits(0, 1), "a"));
        assertResult(Result.PASS, "committed no other records", check(topic, commits(0, 0), "a"));
    }

    @Test
    void isIncompleteIfCommittedRecordsWereTruncatedOrCompacted() throws Exception {
        BinaryTopic topic = BinaryTopic.withKeys("a", "b");

        assertResult(Result.INCOMPLETE, "ends at offset 2", check(topic, commits(0, 2), "a", "b"));

        topic.cleanupPolicy = "compact";
        topic.records.set(0, null);

        assertResult(Result.INCOMPLETE, "compaction may have removed", check(topic, commits(0, 1), "b"));
    }

    @Test
    void failsForUnreportedRecordEvenIfOthersHaveExpired() throws Exception {
        BinaryTopic topic = BinaryTopic.withKeys("a", "b", "c");
        topic.logStart = 1;

        assertResult(
                Result.FAIL, "committed 1 record that the program didn't report", check(topic, commits(0, 2), "b"));
    }

    @Test
    void ignoresDestroyedLinesUnlessRecordIsUnreported() throws Exception {
        BinaryTopic topic = BinaryTopic.withKeys("a", "b");
        ReportedRecords reported = BinaryTopic.reports(List.of("a"));
        reported.markLinesDestroyed("the log was truncated");

        assertResult(Result.PASS, "committed no other records", check(topic, commits(0, 0), reported));
        assertResult(Result.INCOMPLETE, "the log was truncated", check(topic, commits(0, 1), reported));
    }

    @Test
    void doesNotFailIfOutputWasPartlyRead() throws Exception {
        ReportedRecords reported = BinaryTopic.reports(List.of("a"));
        reported.markPartlyRead("a file is missing");

        assertResult(
                Result.INCOMPLETE, "a file is missing", check(BinaryTopic.withKeys("a", "b"), commits(0, 1), reported));
    }

    @Test
    void aPassClaimsOnlyThatTheCommittedRecordsWereReported() throws Exception {
        ReportedVerdict verdict = check(BinaryTopic.withKeys("a"), commits(0, 0), "a", "not-in-the-topic");

        assertEquals(
                "the program reported every record that group billing committed in " + BinaryTopic.NAME
                        + " (2 distinct IDs reported as processed)",
                verdict.headline());
    }

    @Test
    void countsEverySkippedRecordAmongTheCommittedOffsets() throws Exception {
        BinaryTopic topic = BinaryTopic.withKeys("abcdefghijklmnop".split(""));

        ReportedVerdict verdict = check(topic, commits(1, 14), "b", "p");

        assertEquals(13, verdict.count(ReportedAnomaly.NOT_PROCESSED));
        assertEquals("c", verdict.outcome().findings().examples().get(0).get("id"));
    }

    @Test
    void aCompactedTopicPassesIfEveryCommittedRecordStillExists() throws Exception {
        BinaryTopic topic = BinaryTopic.withKeys("a", "b");
        topic.cleanupPolicy = "compact";

        assertResult(Result.PASS, "committed no other records", check(topic, commits(0, 1), "a", "b"));
    }

    @Test
    void isIncompleteIfTheIdIsInAnotherPartOfTheRecord() throws Exception {
        assertResult(
                Result.INCOMPLETE,
                "no reported ID matches a record key in orders, or the value of a record without a key (the program"
                        + " reported 0, but the first record has key abcd and value value 0), so try --id-in-value",
                check(BinaryTopic.withKeys("abcd"), commits(0, 0), "0"));
    }

    @Test
    void isIncompleteIfTheIdsHaveDifferentEncodings() throws Exception {
        BinaryTopic topic = BinaryTopic.withKeys("a", "\0\0\0\7");

        assertResult(Result.INCOMPLETE, "not all encoded in the same way", check(topic, commits(0, 1), "a", "7"));
    }

    @ParameterizedTest
    @CsvSource({"0, FAIL, committed 1 record", "0 1, INCOMPLETE, --id-in-value can't find an ID in 1 record"})
    void aRecordWithoutAnIdWasSkippedOnlyIfNoLineIsLeftForIt(String ids, Result expected, String text)
            throws Exception {
        BinaryTopic topic = BinaryTopic.withKeys("a", "b");
        RecordId firstOnly = RecordId.of(Pattern.compile("value (0)"), null);
        ReportedRecords reported = BinaryTopic.reports(List.of(ids.split(" ")));

        List<ReportedVerdict> verdicts = ReportedProcessedCheck.check(
                List.of(commits(0, 1)), reported, firstOnly, null, check -> TopicReader.read(topic, check));

        assertResult(expected, text, verdicts.get(0));
    }

    @Test
    void groupsThatCommittedDifferentIdsAreCheckedSeparately() throws Exception {
        BinaryTopic topic = BinaryTopic.withKeys("a", "b", "c");
        CommittedOffsets shipping = new CommittedOffsets(
                "shipping",
                BinaryTopic.NAME,
                null,
                commits(1, 2).partitions(),
                List.of(),
                Map.of(),
                Map.of(),
                Set.of(),
                new TreeSet<>());

        List<ReportedVerdict> verdicts = ReportedProcessedCheck.check(
                List.of(commits(0, 0), shipping),
                BinaryTopic.reports(List.of("a", "b")),
                RecordId.KEY,
                null,
                check -> TopicReader.read(topic, check));

        assertResult(Result.PASS, "group billing", verdicts.get(0));
        assertResult(Result.FAIL, "group shipping", verdicts.get(1));
    }

    @Test
    void countsTheRecordsOfARepeatedIdThatHaveNoLine() throws Exception {
        ReportedVerdict verdict = check(BinaryTopic.withKeys("a", "a", "a"), commits(0, 2), "a");

        assertEquals(2, verdict.count(ReportedAnomaly.FEWER_PROCESSED));
    }
}
