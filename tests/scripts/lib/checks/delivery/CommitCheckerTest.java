package scripts.lib.checks.delivery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.lib.checks.verdict.Result;

/** Checks hand-written witness ledgers, and verifies that skipped records are found at the right offsets. */
class CommitCheckerTest {
    private static final String HEADER = "{\"ledger\":3,\"run\":\"r\",\"consumer\":%d,\"client\":\"c%<d\"}\n";
    private static final String MEMBERSHIP = "{\"consumer\":%d,\"group\":\"%s\"}\n";
    private static final String DELIVERED = "{\"consumer\":%d,\"topic\":\"t\",\"partition\":0,\"delivered\":[%d,%d]}\n";
    private static final String COMMITTED = "{\"group\":\"g\",\"topic\":\"t\",\"partition\":0,\"committed\":[%d,%d]}\n";
    private static final String END = "{\"end\":true,\"consumers\":1}\n";

    @TempDir
    Path directory;

    private CommitChecker checkerFor(String... lines) throws IOException {
        Path file = directory.resolve("ledger");
        Files.writeString(file, String.join("", lines));
        ConsumerLedger ledger = ConsumerLedger.read(JoinedLedgers.separate(List.of(file.toFile())));
        return new CommitChecker(ledger.commits().get(0), ledger);
    }

    /** Returns the verdict for a log that has a record at every offset from start (inclusive) to end (exclusive). */
    private static ConsumerVerdict readLog(CommitChecker checker, long start, long end) {
        TopicPartition partition = new TopicPartition("t", 0);
        checker.begins(null, Map.of(partition, start), Map.of(partition, end));
        checker.expired(0, 0, start);
        for (long offset = start; offset < end; offset++) {
            checker.record(new ConsumerRecord<>("t", 0, offset, new byte[0], 0L));
        }
        return checker.verdict();
    }

    private static Map<ConsumerAnomaly, Long> anomalies(ConsumerVerdict verdict) {
        Map<ConsumerAnomaly, Long> counts =
                new EnumMap<>(verdict.outcome().findings().counts());
        counts.values().removeIf(count -> count == 0);
        return counts;
    }

    @Test
    void acceptsDeliveriesInAnyOrderToAnyMember() throws IOException {
        CommitChecker checker = checkerFor(
                HEADER.formatted(1),
                HEADER.formatted(2),
                MEMBERSHIP.formatted(1, "g"),
                MEMBERSHIP.formatted(2, "g"),
                DELIVERED.formatted(2, 40, 100),
                DELIVERED.formatted(1, 0, 40),
                COMMITTED.formatted(0, 100),
                END);

        ConsumerVerdict verdict = checker.verdict();

        assertEquals(Result.PASS, verdict.outcome().result());
        assertEquals(Map.of(), anomalies(verdict));
        assertEquals(100, verdict.committed());
        assertEquals(Long.MAX_VALUE, checker.startOf(0), "the log should not be read");
    }

    /** An offset reset with auto.offset.reset=latest leaves such a gap. */
    @Test
    void reportsGapAsSkippedOnlyIfItContainsRecords() throws IOException {
        String[] lines = {
            HEADER.formatted(1),
            MEMBERSHIP.formatted(1, "g"),
            DELIVERED.formatted(1, 0, 40),
            DELIVERED.formatted(1, 70, 100),
            COMMITTED.formatted(0, 100),
            END
        };
        ConsumerVerdict verdict = readLog(checkerFor(lines), 0, 100);

        assertEquals(Result.FAIL, verdict.outcome().result());
        assertEquals(Map.of(ConsumerAnomaly.SKIPPED, 30L), anomalies(verdict));
        assertEquals(40L, verdict.outcome().findings().examples().get(0).get("offset"));

        CommitChecker compacted = checkerFor(lines);

        assertEquals(40, compacted.startOf(0));
        assertEquals(70, compacted.endOf(0, 100));
        assertEquals(Result.PASS, compacted.verdict().outcome().result(), "the gap contains no records");
    }

    @Test
    void isIncompleteIfUndeliveredRecordsExpired() throws IOException {
        CommitChecker checker = checkerFor(
                HEADER.formatted(1),
                MEMBERSHIP.formatted(1, "g"),
                DELIVERED.formatted(1, 50, 100),
                COMMITTED.formatted(20, 100),
                END);

        ConsumerVerdict verdict = readLog(checker, 50, 100);

        assertEquals(Result.INCOMPLETE, verdict.outcome().result());
        assertEquals(Map.of(ConsumerAnomaly.EXPIRED, 30L), anomalies(verdict));
    }

    /** A program that commits its position plus one causes this. */
    @Test
    void failsCommitBeyondLogEnd() throws IOException {
        CommitChecker checker = checkerFor(
                HEADER.formatted(1),
                MEMBERSHIP.formatted(1, "g"),
                DELIVERED.formatted(1, 0, 100),
                COMMITTED.formatted(0, 101),
                END);

        ConsumerVerdict verdict = readLog(checker, 0, 100);

        assertEquals(Result.FAIL, verdict.outcome().result());
        assertEquals(Map.of(ConsumerAnomaly.AHEAD, 1L), anomalies(verdict));
        assertTrue(verdict.limits().contains("Commit the offset of the last processed record plus 1."));
    }

    @Test
    void countsRedeliveriesWithoutFailing() throws IOException {
        CommitChecker checker = checkerFor(
                HEADER.formatted(1),
                MEMBERSHIP.formatted(1, "g"),
                DELIVERED.formatted(1, 0, 60),
                DELIVERED.formatted(1, 50, 100),
                COMMITTED.formatted(0, 100),
                END);

        ConsumerVerdict verdict = checker.verdict();

        assertEquals(Result.PASS, verdict.outcome().result());
        assertEquals(Map.of(ConsumerAnomaly.TWICE, 10L), anomalies(verdict));
    }

    /** A consumer without a known group may read for this group, but a member of another group can't. */
    @Test
    void ignoresDeliveriesToAnotherGroup() throws IOException {
        String[] lines = {
            HEADER.formatted(1),
            HEADER.formatted(2),
            MEMBERSHIP.formatted(1, "g"),
            DELIVERED.formatted(1, 50, 100),
            DELIVERED.formatted(2, 0, 50),
            COMMITTED.formatted(0, 100),
            END
        };

        assertEquals(Map.of(), anomalies(readLog(checkerFor(lines), 0, 100)));

        lines[2] += MEMBERSHIP.formatted(2, "other");

        assertEquals(Map.of(ConsumerAnomaly.SKIPPED, 50L), anomalies(readLog(checkerFor(lines), 0, 100)));
    }

    /** After {@code cat a.jsonl b.jsonl}, each of the two ledgers numbers its consumers from 1. */
    @Test
    void readsConcatenatedLedgersSeparately() throws IOException {
        String[] lines = {
            HEADER.formatted(1),
            MEMBERSHIP.formatted(1, "other"),
            DELIVERED.formatted(1, 0, 100),
            END,
            HEADER.formatted(1).replace("\"run\":\"", "\"run\":\"later"),
            MEMBERSHIP.formatted(1, "g"),
            DELIVERED.formatted(1, 50, 100),
            COMMITTED.formatted(0, 100),
            END
        };

        assertEquals(Map.of(ConsumerAnomaly.SKIPPED, 50L), anomalies(readLog(checkerFor(lines), 0, 100)));

        lines[3] = "";

        assertEquals(
                Result.INCOMPLETE,
                readLog(checkerFor(lines), 0, 100).outcome().result(),
                "the first ledger lacks its end line");
    }

    /** One of the two deliveries may have been for the other group. */
    @Test
    void countsNoRedeliveriesForClientIdInTwoGroups() throws IOException {
        for (String otherGroup : List.of("other", "")) {
            CommitChecker checker = checkerFor(
                    HEADER.formatted(1),
                    MEMBERSHIP.formatted(1, "g"),
                    MEMBERSHIP.formatted(1, otherGroup),
                    DELIVERED.formatted(1, 0, 100),
                    DELIVERED.formatted(1, 0, 100),
                    COMMITTED.formatted(0, 100),
                    END);
            assertEquals(Map.of(), anomalies(checker.verdict()));
        }
    }

    /** A new group starts after the existing records with the default, auto.offset.reset=latest. */
    @Test
    void reportsRecordsBeforeStartOffsetWithoutFailing() throws IOException {
        String startLine = "{'group':'g','topic':'t','partition':0,'topicId':'x','began':50}\n".replace('\'', '"');
        CommitChecker checker = checkerFor(
                HEADER.formatted(1),
                MEMBERSHIP.formatted(1, "g"),
                startLine,
                startLine.replace("\"partition\":0", "\"partition\":1").replace("50", "7"),
                DELIVERED.formatted(1, 50, 100),
                COMMITTED.formatted(50, 100),
                END);

        checker.begins(null, Map.of(new TopicPartition("t", 1), 0L), Map.of());
        ConsumerVerdict verdict = readLog(checker, 20, 100);

        assertEquals(Result.PASS, verdict.outcome().result());
        assertEquals(37, verdict.neverRead(), "expected offsets 20 to 49 of partition 0, and 7 offsets of partition 1");
        assertTrue(verdict.limits().contains("a position that leaves 37 offsets of t unread"), verdict.limits());
    }

    @ParameterizedTest
    @CsvSource({"40, INCOMPLETE", "60, PASS"})
    void isIncompleteIfUncertainCommitCoversUndeliveredOffsets(int delivered, Result result) throws IOException {
        CommitChecker checker = checkerFor(
                HEADER.formatted(1),
                MEMBERSHIP.formatted(1, "g"),
                DELIVERED.formatted(1, 0, delivered),
                COMMITTED.formatted(0, 40),
                COMMITTED.formatted(40, 60).replace("committed", "unanswered"),
                END);

        assertEquals(result, checker.verdict().outcome().result());
    }

    @ParameterizedTest
    @CsvSource({"20, INCOMPLETE", "0, PASS"})
    void isIncompleteIfUnknownOffsetMayHideSkippedRecords(int firstDelivered, Result result) throws IOException {
        CommitChecker checker = checkerFor(
                HEADER.formatted(1),
                MEMBERSHIP.formatted(1, "g"),
                DELIVERED.formatted(1, firstDelivered, 60),
                COMMITTED.formatted(0, 40).replace("\"committed", "\"lookupError\":\"denied\",\"unanswered"),
                COMMITTED.formatted(40, 60),
                END);

        ConsumerVerdict verdict = checker.verdict();

        assertEquals(result, verdict.outcome().result());
        assertEquals(
                result == Result.INCOMPLETE,
                verdict.sentence().contains("the witness proxy couldn't fetch the group's previous offset (denied)"),
                verdict.sentence());
    }

    @Test
    void isIncompleteIfLedgerLacksEndLine() throws IOException {
        CommitChecker checker = checkerFor(
                HEADER.formatted(1),
                MEMBERSHIP.formatted(1, "g"),
                DELIVERED.formatted(1, 0, 50),
                COMMITTED.formatted(0, 100));

        assertEquals(Result.INCOMPLETE, readLog(checker, 0, 100).outcome().result());
    }

    /** Earlier releases recorded deliveries without a topic ID. */
    @Test
    void isIncompleteIfDeliveriesMayBelongToDeletedTopic() throws IOException {
        String committed = COMMITTED.formatted(0, 100).replace("}", ",\"topicId\":\"%s\"}");
        CommitChecker checker = checkerFor(
                HEADER.formatted(1),
                MEMBERSHIP.formatted(1, "g"),
                DELIVERED.formatted(1, 0, 100),
                committed.formatted("before"),
                committed.formatted("now"),
                END);

        assertEquals(Result.INCOMPLETE, checker.verdict().outcome().result());
    }

    @Test
    void anEmptyDeliveryCoversNoRecords() throws IOException {
        CommitChecker checker = checkerFor(
                HEADER.formatted(1),
                MEMBERSHIP.formatted(1, "g"),
                DELIVERED.formatted(1, 5, 5),
                COMMITTED.formatted(0, 10),
                END);

        assertEquals(Map.of(ConsumerAnomaly.SKIPPED, 10L), anomalies(readLog(checker, 0, 10)));
    }
}
