package scripts.lib.checks.topic;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.*;

import java.util.*;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.record.TimestampType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.lib.checks.log.ModelledTopic;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.TerminalWidth;

/** Checks check-topic's findings from records alone: each finding is planted, and what is legal is not reported. */
class CheckTopicTest {
    private TopicContents contents = new TopicContents("t", null, false, 1 << 20);
    private int epoch = 3;
    private boolean begun;

    /**
     * Plants a partition's log from offset 0: keys, with null for an offset without a record and "" for a record
     * without a key.
     */
    private void log(int partition, String... keys) {
        if (!begun) contents.room(1000);
        begun = true;
        contents.reached(partition, 0);
        for (int offset = 0; offset < keys.length; offset++)
            if (keys[offset] != null) record(partition, offset, keys[offset], 1000 + offset);
        contents.reached(partition, keys.length);
    }

    private void record(int partition, long offset, String key, long timestamp) {
        contents.record(new ConsumerRecord<>(
                "t",
                partition,
                offset,
                timestamp,
                TimestampType.CREATE_TIME,
                0,
                0,
                key.isEmpty() ? null : key.getBytes(UTF_8),
                null,
                new RecordHeaders(),
                Optional.of(epoch)));
    }

    /** Returns the verdict after checking that it has these findings and no others: name, count, ... */
    private TopicVerdict expect(String verdict, Object... findings) {
        TopicVerdict v = contents.verdict();
        Map<TopicVerdict.Finding, Long> wanted = new EnumMap<>(TopicVerdict.Finding.class);
        for (TopicVerdict.Finding f : TopicVerdict.Finding.values()) wanted.put(f, 0L);
        for (int i = 0; i < findings.length; i += 2)
            wanted.put(TopicVerdict.Finding.valueOf((String) findings[i]), (long) (int) findings[i + 1]);
        assertEquals(wanted, v.outcome().findings().counts());
        assertEquals(verdict, v.verdict());
        assertEquals(Map.of("pass", 0, "fail", 13, "incomplete", 14).get(verdict), v.exitCode());
        return v;
    }

    @Test
    void producersInOrderAndUpdatesOfKeysAreAPass() {
        log(0, "r/p/1", "r/p/3", "r/q/1", "user", "", "");
        log(1, "r/p/2", "r/q/2");
        var v = expect("pass");
        assertEquals(
                List.of(8L, 5L, 2L),
                List.of(v.counts().read(), v.counts().numbered(), v.counts().withoutKey()));
        assertEquals(
                List.of(6L, 2L),
                v.outcome().findings().partitions().stream()
                        .map(partition -> partition.get("to"))
                        .toList());
    }

    @Test
    void anIdentityTwiceIsADuplicateInAnyPartition() {
        log(0, "r/p/1", "r/p/2", "r/p/1");
        log(1, "r/p/2");
        var v = expect("fail", "DUPLICATE", 2);
        assertEquals(
                Map.of(
                        "finding",
                        "duplicates",
                        "key",
                        "r/p/1",
                        "partition",
                        0,
                        "offset",
                        2L,
                        "leaderEpoch",
                        3,
                        "timestamp",
                        "1970-01-01T00:00:01.002Z"),
                v.outcome().findings().examples().get(0));
        assertEquals(1L, v.outcome().findings().partitions().get(1).get("duplicates"));
    }

    @Test
    void aLaterNumberBeforeAnEarlierOneIsReordered() {
        log(0, "r/p/1", "r/p/3", "r/q/2", "r/p/2");
        log(1, "r/q/1");
        expect("fail", "REORDERED", 1);
    }

    @Test
    void anEpochThatGoesBackIsProved() {
        log(0, "r/p/1");
        epoch = 2;
        record(0, 1, "r/p/2", 2000);
        expect("fail", "EPOCH", 1);
    }

    @Test
    void numbersThatNoRecordHasProveNothing() {
        log(0, "r/p/5", "r/p/9", "r/q/1");
        var v = expect("incomplete", "MISSING", 3);
        assertTrue(
                v.incomplete().get(0).contains("lacks 3 sequence numbers of producer r/p in the range 5 to 9"),
                v.incomplete().toString());
    }

    @Test
    void offsetsWithoutARecordProveNothingUnlessTheTopicIsCompacted() {
        log(0, "r/p/1", null, null, "r/p/2", null);
        assertTrue(expect("incomplete", "GAP", 3).incomplete().get(0).contains("3 offsets"), "the last one as well");
        contents = new TopicContents("t", null, false, 1 << 20);
        contents.compacted = true;
        begun = false;
        log(0, "r/p/1", null, null, "r/p/2");
        expect("pass", "GAP", 2);
    }

    /** Plants the second read of partition 0 with read_uncommitted: the offsets of its records. */
    private void uncommitted(long from, int... offsets) {
        assertEquals(from, contents.uncommittedFrom(0));
        for (int offset : offsets) contents.uncommitted(new ConsumerRecord<>("t", 0, offset, null, null));
    }

    @Test
    void abortedSentAgainAndCommittedIsNoDuplicate() {
        log(0, null, null, null, "r/p/1", "r/p/2", null); // two aborted, marker, two committed, marker
        uncommitted(0, 0, 1, 3, 4);
        var v = expect("incomplete", "GAP", 4);
        assertEquals(
                List.of(2L, 0L, 2L),
                List.of(v.counts().aborted(), v.counts().open(), v.counts().read()));
        assertTrue(
                v.incomplete().get(0).startsWith("2 offsets have no record"),
                v.incomplete().toString());
    }

    @Test
    void abortedRecordsAloneAreNothingToRead() {
        log(0, new String[11]);
        uncommitted(0, 0, 1, 2, 3, 4, 5, 6, 7, 8, 9);
        assertEquals(10L, expect("incomplete", "GAP", 11).counts().aborted());
    }

    @Test
    void whatIsInAnOpenTransactionIsSaidAndNotJudged() {
        contents.open(0, 2);
        log(0, "r/p/1", "r/p/2");
        uncommitted(2, 2, 3, 4);
        var v = expect("incomplete");
        assertEquals(List.of(0L, 3L), List.of(v.counts().aborted(), v.counts().open()));
        assertTrue(
                v.incomplete().get(0).contains("partition 0 has an open transaction that starts at offset 2"),
                v.incomplete().toString());
    }

    @Test
    void withoutAGapThereIsNothingMoreToLookAt() {
        log(0, "r/p/1", "r/p/2");
        uncommitted(-1);
        expect("pass");
    }

    @Test
    void aLogThatBecomesShorterWhileItIsReadIsNoPass() {
        log(0, "r/p/1");
        contents.ended(0);
        assertTrue(expect("incomplete").incomplete().get(0).contains("now ends at offset 1"));
    }

    @Test
    void anEmptyTopicProvesNothing() {
        log(0);
        log(1, null, null);
        assertTrue(expect("incomplete", "GAP", 2).incomplete().toString().contains("no record could be read"));
    }

    @Test
    void whatIsDeletedWhileItIsReadIsNoGapAndMakesItIncomplete() {
        contents.room(1000);
        contents.expired(0, 0, 3); // the log start offset had moved before the read
        contents.reached(0, 3);
        record(0, 3, "r/p/1", 1000);
        contents.expired(0, 4, 7);
        contents.reached(0, 7);
        record(0, 7, "r/p/2", 1001);
        var v = expect("incomplete");
        assertTrue(
                v.incomplete().get(0).contains("before offset 7 in partition 0 were deleted during the check"),
                v.incomplete().toString());
        assertEquals(3L, v.outcome().findings().partitions().get(0).get("from"));
    }

    @Test
    void keysThatDriveATerminalAreEscaped() {
        String bad = "r/p\u001b[2J\r\nFORGED: 3 records/1";
        log(0, bad, bad);
        java.io.StringWriter out = new java.io.StringWriter();
        contents.verdict().longForm(TerminalWidth.NO_LIMIT).forEach(new java.io.PrintWriter(out, true)::println);
        assertTrue(out.toString().contains("\\u001b[2J\\u000d\\u000aFORGED: 3 records/1"), out.toString());
        assertFalse(
                out.toString().contains("\u001b") || out.toString().lines().anyMatch(l -> l.startsWith("FORGED")),
                out.toString());
    }

    @Test
    void aKeyAgainIsToldAndIsADuplicateOnlyWhereKeysAreUnique() {
        log(0, "user", "user", "other");
        expect("pass", "REPEATED", 1);
        contents = new TopicContents("t", null, true, 1 << 20);
        begun = false;
        log(0, "user", "user", "other");
        expect("fail", "DUPLICATE", 1);
    }

    @Test
    void timesThatGoBackAreOnlyTold() {
        log(0, "a");
        record(0, 1, "b", 5);
        expect("pass", "CLOCK", 1);
    }

    @Test
    void whatTheKeysNumberIsSaidByAnExpression() {
        contents = new TopicContents("t", Pattern.compile("(.*)-(\\d+)"), false, 1 << 20);
        log(0, "till7-2", "till7-1", "till8-1");
        expect("fail", "REORDERED", 1);
        assertEquals(
                2, assertThrows(Cli.Exit.class, () -> new TopicContents("t", Pattern.compile(".*"), false, 1)).code);
    }

    /** A typing error in the expression would make a pass of every topic. */
    @ParameterizedTest
    @CsvSource({
        "(.*):(\\d+), 'the order of the records wasn''t checked, because --identity doesn''t find a producer"
                + " and a sequence number in any key, such as till7-1'",
        "(.*)(-),      'the order of the records wasn''t checked, because --identity doesn''t find a producer"
                + " and a sequence number in any key, such as till7-1'"
    })
    void anExpressionThatMatchesNoKeyIsNoPass(String identity, String reason) {
        contents = new TopicContents("t", Pattern.compile(identity), false, 1 << 20);
        log(0, "", "till7-1", "till8-1");
        assertTrue(expect("incomplete").incomplete().get(0).startsWith(reason));
    }

    @Test
    void anExpressionForKeysThatThereAreNotIsNoPass() {
        contents = new TopicContents("t", Pattern.compile("(.*)-(\\d+)"), false, 1 << 20);
        log(0, "", "");
        assertEquals(
                List.of("the order of the records wasn't checked, because no record has a key for --identity to match"),
                expect("incomplete").incomplete());
    }

    @Test
    void aNumberThatIsNoneIsAKeyAsAnyOther() {
        contents = new TopicContents("t", Pattern.compile("(.*)-(\\w*|(x))"), false, 1 << 20);
        log(0, "a-1", "a-20261124152746903850191", "a-x", "a-", "a-2");
        assertEquals(2, expect("pass").counts().numbered());
    }

    @Test
    void aNumberWrittenInTwoWaysDoesNotHideOneThatIsMissing() {
        log(0, "r/p/7", "r/p/07", "r/q/1", "r/q/3");
        expect("incomplete", "MISSING", 1);
    }

    @Test
    void keysBeyondTheBoundMakeItIncompleteAndNeverAFalseAlarm() {
        contents = new TopicContents("t", null, true, 1024); // 128 slots, of which 96 may be used
        String[] keys = new String[1000];
        for (int i = 0; i < keys.length; i++) keys[i] = "r/p/" + (i + 1);
        keys[50] = keys[40];
        keys[900] = keys[800];
        log(0, keys);
        var v = contents.verdict();
        assertEquals("fail", v.verdict(), "what was found before holds");
        assertEquals(1L, v.outcome().findings().counts().get(TopicVerdict.Finding.DUPLICATE));
        assertTrue(
                v.incomplete().get(0).contains("only the first 96 were checked"),
                v.incomplete().toString());
    }

    @ParameterizedTest
    @CsvSource({"compact, pass", "delete, incomplete", ", incomplete"})
    void onlyAKnownCompactionExplainsAGap(String policy, String verdict) throws Exception {
        TopicPartition partition = new TopicPartition("t", 0);
        contents.begins(ModelledTopic.admin("t", policy), Map.of(partition, 0L), Map.of(partition, 100L));
        contents.reached(0, 0);
        for (int offset = 1; offset < 100; offset++) {
            record(0, offset, "r/p/" + offset, 1000);
        }

        expect(verdict, "GAP", 1);
    }

    @Test
    void aReturnToTheFirstEpochFails() {
        log(0, "r/p/1");
        epoch = 0;
        record(0, 1, "r/p/2", 2000);

        expect("fail", "EPOCH", 1);
    }

    @Test
    void abortedRecordsExplainTheGapsBetweenCommittedRecords() {
        log(0, "r/p/1", "r/p/2", null, "r/p/3", null, "r/p/4");
        uncommitted(2, 2, 3, 4, 5);

        assertEquals(2, expect("pass", "GAP", 2).counts().aborted());
    }

    @Test
    void aDeletionMattersOnlyIfItRemovesUnreadRecords() {
        log(0, "r/p/1");
        contents.expired(0, 0, 1);
        assertEquals(Set.of(), contents.incomplete);

        contents.expired(0, 1, 2);
        expect("incomplete");
    }

    @ParameterizedTest
    @CsvSource({"10, 10, the topic lacks 1 sequence number", "12, 11, also missing for 2 other producers"})
    void namesTenProducersWithMissingNumbersAndCountsTheRest(int producers, int reasons, String lastReason) {
        for (int producer = 0; producer < producers; producer++) {
            log(producer, "r/" + producer + "/1", "r/" + producer + "/3");
        }

        List<String> incomplete = expect("incomplete", "MISSING", producers).incomplete();
        assertEquals(reasons, incomplete.size());
        assertTrue(incomplete.get(reasons - 1).contains(lastReason), incomplete.toString());
    }

    @Test
    void theSummaryMentionsEachFindingOnce() {
        log(0, "r/p/1", "r/p/1", "r/p/3");

        assertEquals(
                "the check read 3 records from t (3 with a sequence number, 0 without a key); 1 record is a duplicate;"
                        + " the topic lacks 1 sequence number of producer r/p in the range 1 to 3",
                contents.verdict().sentence());
    }

    @Test
    void oneKeyBeyondTheBoundPreventsAPass() {
        contents = new TopicContents("t", null, true, 1024);
        log(0, IntStream.range(0, 97).mapToObj(String::valueOf).toArray(String[]::new));

        expect("incomplete");
    }
}
