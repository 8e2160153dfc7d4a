package scripts.lib.checks.delivery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the part of the log that the check of a group reads, and how it reports the result. */
class GroupReportTest extends LedgerFixture {
    private CommitChecker group(String... lines) throws Exception {
        ConsumerLedger ledger = ConsumerLedger.read(
                JoinedLedgers.separate(List.of(ledger(CONSUMER, String.join("\n", lines), CONSUMERS_END))));
        return new CommitChecker(ledger.commits().get(0), ledger);
    }

    @Test
    void passesWithoutANoticeAboutRedeliveries() throws Exception {
        ConsumerVerdict verdict = group(delivered("t", 2, 5), delivered("t", 4, 5), committed("t", 2, 5))
                .verdict();

        assertEquals("group g received every record that it committed in t (3 committed offsets)", verdict.headline());
        assertContains("group g committed 3 offsets in t; it received every record", verdict.sentence());
        assertEquals(List.of(), verdict.notices());
        assertEquals(1, verdict.limits().lines().count());
        assertEquals(List.of(List.of("c"), 1L), json(verdict, "clients", "deliveredTwice"));
        assertEquals(
                List.of(
                        "PARTITION|FROM|COMMITTED|SKIPPED|AHEAD OF THE LOG|EXPIRED|DELIVERED MORE THAN ONCE",
                        "0|2|5|0|0|0|1"),
                rows(verdict.tables().get(0)));
    }

    @Test
    void explainsACommitBeyondTheEnd() throws Exception {
        CommitChecker check = group(delivered("t", 0, 1), committed("t", 0, 2));
        readKeys(check, 0, "a");

        ConsumerVerdict verdict = check.verdict();

        assertEquals(List.of("1 committed offset is beyond the end of the topic"), verdict.notices());
        assertContains("Commit the offset of the last processed record plus 1.", verdict.limits());
        assertEquals("", verdict.explanation(ConsumerAnomaly.SKIPPED));
    }

    @Test
    void readsOnlyTheUndeliveredOffsets() throws Exception {
        CommitChecker check = group(delivered("t", 0, 2), delivered("t", 4, 9), committed("t", 0, 9));

        assertEquals(List.of(2L, 4L, 0L), List.of(check.startOf(0), check.endOf(0, 9), check.endOf(1, 9)));
    }

    @ParameterizedTest
    @CsvSource({"3, incomplete", "4, pass"})
    void anOpenTransactionMattersOnlyIfItHidesUndeliveredOffsets(long from, String result) throws Exception {
        CommitChecker check = group(delivered("t", 0, 2), committed("t", 0, 4));

        check.open(0, from);

        assertEquals(result, check.verdict().verdict());
    }

    @ParameterizedTest
    @CsvSource({"true, fail, 2, 0, 3", "false, pass, 0, 2, 1"})
    void recordsBeforeTheStartAreSkippedOnlyInAnAddedPartition(
            boolean isAdded, String result, long skipped, long neverRead, long commits) throws Exception {
        CommitChecker check = group(
                "{'group':'g','topic':'t','partition':0,'began':2,'added':" + isAdded + "}",
                delivered("t", 2, 3),
                committed("t", 2, 3));
        assertTrue(check.needsLog());

        readKeys(check, 0, "a", "b", "c");

        assertEquals(
                List.of(result, skipped, neverRead, commits),
                json(check.verdict(), "verdict", "skipped", "neverRead", "committed"));
    }

    @Test
    void findsSkippedRecordsInAnAddedPartitionWithoutACommit() throws Exception {
        CommitChecker check = group("{'group':'g','topic':'t','partition':0,'began':1,'added':true}");

        readKeys(check, 0, "a");

        assertEquals(List.of("fail", 1L), json(check.verdict(), "verdict", "skipped"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'consumer':1,'topic':'t','partition':0,'delivered':[3,2]}",
                "{'consumer':1,'topic':'t','partition':0,'delivered':[-1,2]}",
                "{'consumer':1,'topic':'t','delivered':[0,2]}",
                "{'consumer':0,'topic':'t','partition':0,'delivered':[0,2]}",
                "{'consumer':2,'topic':'t','partition':0,'delivered':[0,2]}",
                "{'group':'g','topic':'t','partition':0,'committed':[1]}"
            })
    void aMalformedLineMakesSkippedRecordsInconclusive(String line) throws Exception {
        CommitChecker check = group(delivered("t", 0, 1), committed("t", 0, 2), line);
        readKeys(check, 0, "a", "b");

        ConsumerVerdict verdict = check.verdict();

        assertEquals("the check is inconclusive for group g in t (2 committed offsets)", verdict.headline());
        assertContains("contains malformed lines", verdict.sentence());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'consumer':1,'topic':'t','partition':0,'delivered':[2,2]}",
                "{'consumer':1,'streams':'g'}",
                "{'consumer':1,'unchecked':'reset','subject':'h'}",
                "{'group':'g','topic':'t','partition':0,'resumed':[0]}",
                "{'group':'g','topic':'t','partition':0,'began':0}"
            })
    void otherValidLinesDoNotAffectTheVerdict(String line) throws Exception {
        assertEquals(
                "pass",
                group(delivered("t", 0, 2), committed("t", 0, 2), line)
                        .verdict()
                        .verdict());
    }

    @Test
    void anAppendedLedgerDoesNotFinishThePreviousOne() throws Exception {
        assertContains(
                "is unfinished",
                group(delivered("t", 0, 2), committed("t", 0, 2), CONSUMER.replace("'run':'", "'run':'later"))
                        .verdict()
                        .sentence());
    }

    @Test
    void deliveriesFromARecreatedTopicDoNotCoverTheCommitsInItsPredecessor() throws Exception {
        CommitChecker check = group(
                with(delivered("t", 0, 1), "'topicId':'old'"), with(committed("t", 0, 2), "'topicId':'old'"),
                with(delivered("t", 0, 5), "'topicId':'new'"), with(committed("t", 0, 5), "'topicId':'new'"));

        readKeys(check, 0, "a", "b");

        assertEquals(List.of("fail", 1L, 2L), json(check.verdict(), "verdict", "skipped", "committed"));
    }
}
