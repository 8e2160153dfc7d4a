package scripts.lib.checks.delivery;

import static org.junit.jupiter.api.Assertions.*;

import java.io.IOException;
import java.nio.file.*;
import java.util.*;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.lib.checks.verdict.Verdict;

/** Plants what a witness may note of consumers, and expects what they skipped to be found by offset. */
class CommitCheckerTest {
    private static final String HEAD = "{\"ledger\":3,\"run\":\"r\",\"consumer\":%d,\"client\":\"c%<d\"}\n";
    private static final String OF_GROUP = "{\"consumer\":%d,\"group\":\"%s\"}\n";
    private static final String DELIVERED = "{\"consumer\":%d,\"topic\":\"t\",\"partition\":0,\"delivered\":[%d,%d]}\n";
    private static final String COMMITTED = "{\"group\":\"g\",\"topic\":\"t\",\"partition\":0,\"committed\":[%d,%d]}\n";
    private static final String END = "{\"end\":true,\"consumers\":1}\n";

    @TempDir
    Path folder;

    private CommitChecker check(String... lines) throws IOException {
        Path file = folder.resolve("ledger");
        Files.writeString(file, String.join("", lines));
        ConsumerLedger ledger = ConsumerLedger.read(List.of(file.toFile()));
        return new CommitChecker(ledger.committed().iterator().next(), ledger);
    }

    /** Returns the verdict if the log has a record at each of these offsets. */
    private static ConsumerVerdict read(CommitChecker check, long start, long end) {
        TopicPartition partition = new TopicPartition("t", 0);
        check.begins(null, Map.of(partition, start), Map.of(partition, end));
        check.expired(0, 0, start);
        for (long offset = start; offset < end; offset++) {
            check.record(new ConsumerRecord<>("t", 0, offset, new byte[0], 0L));
        }
        return check.verdict();
    }

    private static Map<ConsumerAnomaly, Long> found(ConsumerVerdict verdict) {
        Map<ConsumerAnomaly, Long> found =
                new EnumMap<>(verdict.outcome().findings().counts());
        found.values().removeIf(n -> n == 0);
        return found;
    }

    @Test
    void whatWasDeliveredInAnyOrderAndPlaceIsNotSkipped() throws IOException {
        CommitChecker check = check(
                HEAD.formatted(1),
                HEAD.formatted(2),
                OF_GROUP.formatted(1, "g"),
                OF_GROUP.formatted(2, "g"),
                DELIVERED.formatted(2, 40, 100),
                DELIVERED.formatted(1, 0, 40),
                COMMITTED.formatted(0, 100),
                END);
        ConsumerVerdict verdict = check.verdict();
        assertEquals(Verdict.Result.PASS, verdict.outcome().result());
        assertEquals(Map.of(), found(verdict));
        assertEquals(100, verdict.committed());
        assertEquals(Long.MAX_VALUE, check.startOf(0), "nothing of the log has to be read");
    }

    /** As after auto.offset.reset=latest. */
    @Test
    void whatLiesBetweenTwoDeliveriesIsSkippedIfThereAreRecords() throws IOException {
        String[] lines = {
            HEAD.formatted(1),
            OF_GROUP.formatted(1, "g"),
            DELIVERED.formatted(1, 0, 40),
            DELIVERED.formatted(1, 70, 100),
            COMMITTED.formatted(0, 100),
            END
        };
        ConsumerVerdict verdict = read(check(lines), 0, 100);
        assertEquals(Verdict.Result.FAIL, verdict.outcome().result());
        assertEquals(Map.of(ConsumerAnomaly.SKIPPED, 30L), found(verdict));
        assertEquals(40L, verdict.outcome().findings().examples().get(0).get("offset"));

        CommitChecker compacted = check(lines);
        assertEquals(40, compacted.startOf(0));
        assertEquals(70, compacted.endOf(0, 100));
        assertEquals(Verdict.Result.PASS, compacted.verdict().outcome().result(), "no record is there");
    }

    @Test
    void whatExpiredProvesNothing() throws IOException {
        CommitChecker check = check(
                HEAD.formatted(1),
                OF_GROUP.formatted(1, "g"),
                DELIVERED.formatted(1, 50, 100),
                COMMITTED.formatted(20, 100),
                END);
        ConsumerVerdict verdict = read(check, 50, 100);
        assertEquals(Verdict.Result.INCOMPLETE, verdict.outcome().result());
        assertEquals(Map.of(ConsumerAnomaly.EXPIRED, 30L), found(verdict));
    }

    /** As by a program that commits its position + 1. */
    @Test
    void aCommitAheadOfTheLogFails() throws IOException {
        CommitChecker check = check(
                HEAD.formatted(1),
                OF_GROUP.formatted(1, "g"),
                DELIVERED.formatted(1, 0, 100),
                COMMITTED.formatted(0, 101),
                END);
        ConsumerVerdict verdict = read(check, 0, 100);
        assertEquals(Verdict.Result.FAIL, verdict.outcome().result());
        assertEquals(Map.of(ConsumerAnomaly.AHEAD, 1L), found(verdict));
        assertTrue(verdict.limits().contains("commit the offset of the last record that was processed, plus 1."));
    }

    @Test
    void deliveriesAgainAreCountedAndFailNothing() throws IOException {
        CommitChecker check = check(
                HEAD.formatted(1),
                OF_GROUP.formatted(1, "g"),
                DELIVERED.formatted(1, 0, 60),
                DELIVERED.formatted(1, 50, 100),
                COMMITTED.formatted(0, 100),
                END);
        ConsumerVerdict verdict = check.verdict();
        assertEquals(Verdict.Result.PASS, verdict.outcome().result());
        assertEquals(Map.of(ConsumerAnomaly.TWICE, 10L), found(verdict));
    }

    /** Who has no group may read for this one; who has another does not. */
    @Test
    void whatAnotherGroupWasDeliveredDoesNotCount() throws IOException {
        String[] lines = {
            HEAD.formatted(1),
            HEAD.formatted(2),
            OF_GROUP.formatted(1, "g"),
            DELIVERED.formatted(1, 50, 100),
            DELIVERED.formatted(2, 0, 50),
            COMMITTED.formatted(0, 100),
            END
        };
        assertEquals(Map.of(), found(read(check(lines), 0, 100)));
        lines[2] += OF_GROUP.formatted(2, "other");
        assertEquals(Map.of(ConsumerAnomaly.SKIPPED, 50L), found(read(check(lines), 0, 100)));
    }

    /** As by {@code cat a.jsonl b.jsonl}: each counts its consumers from 1. */
    @Test
    void ledgersThatWereJoinedAreReadAsTheyWere() throws IOException {
        String[] lines = {
            HEAD.formatted(1),
            OF_GROUP.formatted(1, "other"),
            DELIVERED.formatted(1, 0, 100),
            END,
            HEAD.formatted(1),
            OF_GROUP.formatted(1, "g"),
            DELIVERED.formatted(1, 50, 100),
            COMMITTED.formatted(0, 100),
            END
        };
        assertEquals(Map.of(ConsumerAnomaly.SKIPPED, 50L), found(read(check(lines), 0, 100)));
        lines[3] = "";
        assertEquals(
                Verdict.Result.INCOMPLETE, read(check(lines), 0, 100).outcome().result(), "the first has no end");
    }

    /** One of them may have read for the other group. */
    @Test
    void deliveriesToANameInTwoGroupsAreNotCountedAgain() throws IOException {
        for (String other : List.of("other", "")) {
            CommitChecker check = check(
                    HEAD.formatted(1),
                    OF_GROUP.formatted(1, "g"),
                    OF_GROUP.formatted(1, other),
                    DELIVERED.formatted(1, 0, 100),
                    DELIVERED.formatted(1, 0, 100),
                    COMMITTED.formatted(0, 100),
                    END);
            assertEquals(Map.of(), found(check.verdict()));
        }
    }

    /** As with auto.offset.reset=latest, which is the default. */
    @Test
    void whatWasThereBeforeAGroupBeganIsSaidAndFailsNothing() throws IOException {
        String began = "{'group':'g','topic':'t','partition':0,'topicId':'x','began':50}\n".replace('\'', '"');
        CommitChecker check = check(
                HEAD.formatted(1),
                OF_GROUP.formatted(1, "g"),
                began,
                began.replace("\"partition\":0", "\"partition\":1").replace("50", "7"),
                DELIVERED.formatted(1, 50, 100),
                COMMITTED.formatted(50, 100),
                END);
        check.begins(null, Map.of(new TopicPartition("t", 1), 0L), Map.of());
        ConsumerVerdict verdict = read(check, 20, 100);
        assertEquals(Verdict.Result.PASS, verdict.outcome().result());
        assertEquals(37, verdict.neverRead(), "the first 20 were deleted, and 7 are where it committed nothing");
        assertTrue(verdict.limits().contains("began after 37 offsets of t that it never reads"), verdict.limits());
    }

    @ParameterizedTest
    @CsvSource({"40, INCOMPLETE", "60, PASS"})
    void aCommitWhoseAnswerIsLostMayHaveLeftOutWhatWasNotDelivered(int delivered, Verdict.Result result)
            throws IOException {
        CommitChecker check = check(
                HEAD.formatted(1),
                OF_GROUP.formatted(1, "g"),
                DELIVERED.formatted(1, 0, delivered),
                COMMITTED.formatted(0, 40),
                COMMITTED.formatted(40, 60).replace("committed", "unanswered"),
                END);
        assertEquals(result, check.verdict().outcome().result());
    }

    @Test
    void aLedgerWithoutItsEndAccusesNobody() throws IOException {
        CommitChecker check = check(
                HEAD.formatted(1),
                OF_GROUP.formatted(1, "g"),
                DELIVERED.formatted(1, 0, 50),
                COMMITTED.formatted(0, 100));
        assertEquals(Verdict.Result.INCOMPLETE, read(check, 0, 100).outcome().result());
    }

    /** Earlier releases noted no ids of topics with what was delivered. */
    @Test
    void deliveriesOfATopicThatIsGoneProveNothingOfItsSuccessor() throws IOException {
        String committed = COMMITTED.formatted(0, 100).replace("}", ",\"topicId\":\"%s\"}");
        CommitChecker check = check(
                HEAD.formatted(1),
                OF_GROUP.formatted(1, "g"),
                DELIVERED.formatted(1, 0, 100),
                committed.formatted("before"),
                committed.formatted("now"),
                END);
        assertEquals(Verdict.Result.INCOMPLETE, check.verdict().outcome().result());
    }
}
