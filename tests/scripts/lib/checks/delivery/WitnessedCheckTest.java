package scripts.lib.checks.delivery;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.*;

import java.nio.ByteBuffer;
import java.util.*;
import java.util.zip.CRC32C;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.record.TimestampType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.util.Checksum;

/** Plants what a witness saw of clients without identities of ours, and a log: a correct client is not accused. */
class WitnessedCheckTest extends CheckerFixture {
    private static final int BEGAN = 1_000_000;

    private static long checksum(String text) {
        return Checksum.of(text == null ? null : ByteBuffer.wrap(text.getBytes(UTF_8)));
    }

    private static String head(int number) {
        return "{'ledger':4,'run':'r','producer':'app#" + number + "','topic':'t','idempotent':true,'began':" + BEGAN
                + "}";
    }

    /** Returns a line of one record; without an answer if the offset is -1. */
    private static String line(int by, long offset, String key, String value) {
        ByteBuffer record = ByteBuffer.allocate(8).putLong(0, Checksum.of(checksum(key), checksum(value)));
        String outcome = offset < 0 ? "'outcome':'indeterminate'" : "'offset':" + offset;
        return "{'seq':1,'count':1,'partition':0," + outcome + ",'at':1764000000200000,'latencyUs':1,'by':" + by
                + ",'records':'" + Base64.getEncoder().withoutPadding().encodeToString(record.array()) + "'}";
    }

    private static String end(int by) {
        return "{'end':true,'by':" + by + ",'sent':1}";
    }

    private void read(long offset, long timestamp, String key, String value) {
        checker.record(new ConsumerRecord<>(
                "t",
                0,
                offset,
                timestamp,
                TimestampType.CREATE_TIME,
                0,
                0,
                key.getBytes(UTF_8),
                value == null ? null : (Long) checksum(value),
                new RecordHeaders(),
                Optional.empty()));
    }

    @Test
    void aRecordWithoutAValueIsFound() throws Exception {
        load(head(1), line(1, 0, "deleted", null), end(1));
        read(0, BEGAN, "deleted", null);
        checker.reached(0, 1);
        expect("pass");
    }

    /** Their checksums have 32 bits of the key, and 32 of the value. */
    @Test
    void aLedgerOfAnEarlierReleaseIsReadAsBefore() throws Exception {
        ByteBuffer record = ByteBuffer.allocate(8).putInt(crc32c("k")).putInt(crc32c("v"));
        String before = Base64.getEncoder().withoutPadding().encodeToString(record.array());
        String line = line(1, 0, "k", "v").replaceAll("'records':'.*?'", "'records':'" + before + "'");
        load(head(1).replace("'ledger':4", "'ledger':3"), line, end(1));
        read(0, BEGAN, "k", "v");
        checker.reached(0, 1);
        expect("pass");
    }

    private static int crc32c(String text) {
        CRC32C checksum = new CRC32C();
        checksum.update(text.getBytes(UTF_8));
        return (int) checksum.getValue();
    }

    /** As to an idempotent producer that sent its batch again before it had an answer. */
    @Test
    void aRecordThatIsAcknowledgedTwiceAtOneOffsetIsThereOnce() throws Exception {
        load(head(1), line(1, 0, "k", "v"), line(1, 0, "k", "v"), "{'end':true,'by':1,'sent':2}");
        read(0, BEGAN, "k", "v");
        checker.reached(0, 1);
        expect("pass");
    }

    @ParameterizedTest
    @CsvSource({
        "1, Acknowledged with acks=1; when only the leader had to have them; and lost: 1. Set acks=all.",
        "all, Acknowledged with acks=all; and lost: 1. No setting of the client explains that. Look at the topic's"
    })
    void aLossNamesTheSettingThatIsToBlame(String acks, String blame) throws Exception {
        load(head(1).replace("}", ",'acks':'" + acks + "','software':'kcat 1.7'}"), line(1, 0, "k", "v"), end(1));
        checker.reached(0, 1);
        String notes = expect("fail", "LOST", 1).limits();
        assertTrue(notes.startsWith("The client writes with acks=" + acks + ", idempotent (kcat 1.7)."), notes);
        assertTrue(notes.contains(blame.replace(';', ',')), notes);
    }

    /** Two clients of one topic lose records for different reasons; a third one is promised nothing. */
    @Test
    void eachReasonHasItsRecords() throws Exception {
        String[] lines = new String[9];
        List<String> acks = List.of("all", "1", "0");
        for (int client = 1; client <= 3; client++) {
            lines[3 * client - 3] = head(client).replace("}", ",'acks':'" + acks.get(client - 1) + "'}");
            lines[3 * client - 2] = line(client, client == 3 ? -1 : client - 1, "k" + client, "v");
            lines[3 * client - 1] = end(client);
        }
        load(lines);
        checker.reached(0, 2);
        DeliveryVerdict verdict = expect("fail", "LOST", 2);
        assertEquals(
                List.of(AnomalyCause.LEADER_ALONE, AnomalyCause.NOT_THE_CLIENT),
                verdict.reasons().stream().map(Diagnosis::cause).toList());
        assertEquals(
                List.of(1L, 1L),
                verdict.reasons().stream().map(Diagnosis::records).toList());
        assertEquals("1", verdict.acks().orElseThrow(), "of those that lost records");
        List<Diagnosis> afterPowerCut = verdict.afterPowerCut().reasons();
        assertEquals(
                List.of(new Diagnosis(AnomalyCause.POWER_CUT, 2)), afterPowerCut, "acks=all would not have kept them");
    }

    @Test
    void eachCauseHasItsTexts() {
        for (String language : List.of("en", "ru")) {
            Messages words = Messages.of(language, Diagnosis.MESSAGES);
            for (AnomalyCause cause : AnomalyCause.values()) {
                assertTrue(new Diagnosis(cause, 7).text(words).contains("7"), language + " " + cause);
            }
            for (AnomalyCause cause : AnomalyCause.values()) {
                assertFalse(new Diagnosis(cause, 7).advice(words).isBlank(), language + " " + cause);
            }
        }
    }

    /** The program may have sent it again by itself, or it is an equal one: what it was first is not in the log. */
    @Test
    void aRecordOutOfOrderFailsNothingThoughTheClientIsIdempotent() throws Exception {
        load(
                head(1),
                line(1, 1, "a", "v"),
                line(1, 0, "b", "v").replace("'seq':1", "'seq':2"),
                "{'end':true,'by':1,'sent':2}");
        read(0, BEGAN, "b", "v");
        read(1, BEGAN, "a", "v");
        checker.reached(0, 2);
        expect("pass", "REORDERED", 1);
    }

    /** As when a program sends what went unanswered with a new producer. */
    @Test
    void whatOneProducerSentInVainIsTheOtherWhoseItIs() throws Exception {
        load(head(1), line(1, -1, "k", "v"), end(1), head(2), line(2, 0, "k", "v"), end(2));
        read(0, BEGAN, "k", "v");
        checker.reached(0, 1);
        expect("pass");
    }

    /** As when a quorum is lost: some requests go unanswered, and some are refused for lack of replicas. */
    @Test
    void ofEqualRecordsTheOneInTheLogIsNotTheRefusedOne() throws Exception {
        String refused =
                line(1, -1, "k", "v").replace("indeterminate", "failed").replace("'seq':1", "'seq':2");
        String unanswered = line(1, -1, "k", "v").replace("'seq':1", "'seq':3");
        load(head(1), line(1, 0, "a", "v"), refused, unanswered, "{'end':true,'by':1,'sent':3}");
        read(0, BEGAN, "a", "v");
        read(1, BEGAN, "k", "v");
        checker.reached(0, 2);
        expect("pass");
    }

    @ParameterizedTest
    @CsvSource({"-1, 0", "1, 1"})
    void anEqualRecordIsADuplicateUnlessItIsOfAnEarlierRun(int later, int copies) throws Exception {
        load(head(1), line(1, -1, "k", "v"), line(1, 5, "k", "v"), "{'end':true,'by':1,'sent':2}");
        read(1, BEGAN + later, "k", "v");
        read(5, BEGAN + 1, "k", "v");
        checker.reached(0, 6);
        if (copies == 0) {
            expect("pass");
        } else {
            expect("pass", "DUPLICATE", copies);
        }
    }

    @Test
    void whatMayHaveBeenCompactedAwayProvesNothing() throws Exception {
        load(
                head(1),
                line(1, 0, "k", "old"),
                line(1, 1, "k", "new").replace("'seq':1", "'seq':2"),
                "{'end':true,'by':1,'sent':2}");
        checker.producers.get(0).isCompacted = true;
        read(1, BEGAN, "k", "new");
        checker.reached(0, 2);
        expect("incomplete", "EXPIRED", 1);
    }

    /** Compaction leaves the log's end where it is. */
    @Test
    void whatIsBeyondTheEndOfACompactedTopicIsLost() throws Exception {
        load(head(1), line(1, 0, "k", "v"), line(1, 1, "k", "w").replace("'seq':1", "'seq':2"), end(2));
        checker.producers.get(0).isCompacted = true;
        read(0, BEGAN, "k", "v");
        checker.reached(0, 1);
        checker.ended(0);
        expect("fail", "LOST", 1);
    }

    @Test
    void whatAProgramGaveUpOnIsSaid() throws Exception {
        load(
                head(1),
                line(1, 0, "a", "v"),
                line(1, -1, "b", "v").replace("'seq':1", "'seq':2"),
                "{'end':true,'by':1,'sent':2}");
        read(0, BEGAN, "a", "v");
        checker.reached(0, 1);
        String said = expect("pass").sentence();
        assertTrue(said.endsWith("; 1 more were sent, never acknowledged, and are not in the log"), said);
    }

    /** As by kafkajs, if sends are not awaited: the broker takes the second for the first, and acknowledges both. */
    @Test
    void aLossByANumberThatWasUsedBeforeIsTheLibrarysFault() throws Exception {
        String second =
                line(1, 0, "k", "second").replace("'seq':1", "'seq':2").replace("'by'", "'reusedNumber':true,'by'");
        load(head(1).replace("}", ",'acks':'all'}"), line(1, 0, "k", "first"), second, "{'end':true,'by':1,'sent':2}");
        read(0, BEGAN, "k", "first");
        checker.reached(0, 1);
        DeliveryVerdict verdict = expect("fail", "LOST", 1, "INCONSISTENT", 1);
        assertEquals(List.of(new Diagnosis(AnomalyCause.REUSED_NUMBER, 1)), verdict.reasons());
    }

    @Test
    void whatWasSentInVainIsAQuestionToTheProgram() throws Exception {
        String refused =
                line(1, -1, "b", "v").replace("indeterminate", "failed").replace("'seq':1", "'seq':2");
        String aborted = refused.replace("'seq':2", "'seq':4").replace("}", ",'error':'TRANSACTION_ABORTABLE'}");
        load(
                head(1).replace("}", ",'acks':'all'}"),
                line(1, 0, "a", "v"),
                refused,
                line(1, -1, "c", "v").replace("'seq':1", "'seq':3"),
                aborted,
                "{'end':true,'by':1,'sent':4,'unansweredAtEnd':1}");
        read(0, BEGAN, "a", "v");
        checker.reached(0, 1);
        String notes = expect("pass").limits();
        assertTrue(notes.contains("Refused and not sent again: 1. Does the program know?"), notes);
        assertTrue(notes.contains("Unanswered at the end: 1. Does the program flush"), notes);
    }

    /** As by kafkajs, which leaves out brokers that have answered, and says that all was stored. */
    @Test
    void anErrorAfterWhichNothingCameIsARefusal() throws Exception {
        String unsure = line(1, -1, "b", "v").replace("'seq':1", "'seq':2");
        load(
                head(1).replace("}", ",'acks':'all'}"),
                line(1, 0, "a", "v"),
                unsure.replace("'at'", "'error':'NOT_LEADER_OR_FOLLOWER','at'"),
                "{'end':true,'by':1,'sent':2}");
        read(0, BEGAN, "a", "v");
        checker.reached(0, 1);
        String notes = expect("pass").limits();
        assertTrue(notes.contains("Refused and not sent again: 1. Does the program know?"), notes);
    }

    /** It was acknowledged twice: where another record is by now, and beyond the end of the log. */
    @Test
    void aRecordWhoseOffsetHasAnotherOneIsLost() throws Exception {
        load(head(1).replace("true", "false"), line(1, 0, "k", "v"), line(1, 2, "k", "v"), end(1));
        read(0, BEGAN, "other", "v");
        checker.reached(0, 1);
        checker.gapsKnownTo(0, 0); // there was none to look for
        checker.ended(0);
        expect("fail", "INCONSISTENT", 1, "LOST", 1);
    }

    /**
     * The first record was written, went unanswered, and was sent again; the equal second one was lost with its leader.
     * Two were acknowledged: are there two?
     */
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void ofEqualRecordsItCountsHowManyAreThere(int there) throws Exception {
        String second = line(1, 2, "k", "v").replace("'seq':1", "'seq':2");
        load(
                head(1).replace("true", "false"),
                line(1, -1, "k", "v"),
                line(1, 1, "k", "v"),
                second,
                "{'end':true,'by':1,'sent':3}");
        if (there == 2) {
            read(0, BEGAN, "k", "v");
        }
        read(1, BEGAN, "k", "v");
        checker.reached(0, 2);
        checker.ended(0);
        if (there == 2) {
            expect("pass");
        } else {
            expect("fail", "LOST", 1);
        }
    }

    /** They may have been sent again after they were acknowledged, as by kafkajs; nobody can know. */
    @Test
    void whereRecordsAreEqualItIsNeverSaidThatNoneIsThereTwice() throws Exception {
        load(
                head(1),
                line(1, 0, "k", "v"),
                line(1, 1, "k", "v").replace("'seq':1", "'seq':2"),
                "{'end':true,'by':1,'sent':2}");
        read(0, BEGAN, "k", "v");
        read(1, BEGAN, "k", "v");
        checker.reached(0, 2);
        String said = expect("pass").sentence();
        assertTrue(said.endsWith(": all in the log, 1 there twice or equal to others, none out of order"), said);
    }

    /** Also where others are certainly there twice. */
    @Test
    void equalRecordsAreNamedBesideDuplicates() throws Exception {
        int offset = 0;
        load(
                head(1).replace("true", "false"),
                line(1, 0, "k", "v"),
                line(1, 1, "k", "v").replace("'seq':1", "'seq':2"),
                line(1, -1, "other", "v").replace("'seq':1", "'seq':3"),
                line(1, 3, "other", "v").replace("'seq':1", "'seq':3"),
                "{'end':true,'by':1,'sent':4}");
        for (String key : List.of("k", "k", "other", "other")) {
            read(offset++, BEGAN + 1, key, "v");
        }
        checker.reached(0, 4);
        String said = expect("pass", "DUPLICATE", 1).sentence();
        assertTrue(said.endsWith("; 1 duplicated; 1 more there twice or equal to others"), said);
    }
}
