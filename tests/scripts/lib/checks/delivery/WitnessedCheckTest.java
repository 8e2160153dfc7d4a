package scripts.lib.checks.delivery;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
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

/** Tests that matching a witness ledger's records by checksum finds real losses and causes no false positives. */
class WitnessedCheckTest extends CheckerFixture {
    private static final int WITNESS_START_MS = 1_000_000;
    private static final int NO_RESPONSE = -1;

    private static long checksum(String text) {
        return Checksum.of(text == null ? null : ByteBuffer.wrap(text.getBytes(UTF_8)));
    }

    private static String header(int producer) {
        return "{'ledger':4,'run':'r','producer':'app#" + producer + "','topic':'t','idempotent':true,'began':"
                + WITNESS_START_MS + "}";
    }

    /** Returns the ledger line for one record, which was acknowledged at the offset or got {@link #NO_RESPONSE}. */
    private static String recordLine(int producer, long offset, String key, String value) {
        ByteBuffer record =
                ByteBuffer.allocate(Long.BYTES).putLong(0, Checksum.combine(checksum(key), checksum(value)));
        String outcome = offset < 0 ? "'outcome':'indeterminate'" : "'offset':" + offset;
        return "{'seq':1,'count':1,'partition':0," + outcome + ",'at':1764000000200000,'latencyUs':1,'by':" + producer
                + ",'records':'" + Base64.getEncoder().withoutPadding().encodeToString(record.array()) + "'}";
    }

    /** Changes a line's record number, which is 1 by default. */
    private static String withSeq(int seq, String line) {
        return line.replace("'seq':1", "'seq':" + seq);
    }

    private static String endLine(int producer) {
        return endLine(producer, 1);
    }

    private static String endLine(int producer, int sent) {
        return "{'end':true,'by':" + producer + ",'sent':" + sent + "}";
    }

    private void readRecord(long offset, long timestamp, String key, String value) {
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
    void findsTombstone() throws Exception {
        load(header(1), recordLine(1, 0, "deleted", null), endLine(1));

        readRecord(0, WITNESS_START_MS, "deleted", null);
        checker.reached(0, 1);

        expect("pass");
    }

    /** A checksum in ledger version 3 has 32 bits for the key and 32 bits for the value. */
    @Test
    void readsLedgerWithLegacyChecksums() throws Exception {
        ByteBuffer record = ByteBuffer.allocate(Long.BYTES).putInt(crc32c("k")).putInt(crc32c("v"));
        String legacyChecksum = Base64.getEncoder().withoutPadding().encodeToString(record.array());
        String line = recordLine(1, 0, "k", "v").replaceAll("'records':'.*?'", "'records':'" + legacyChecksum + "'");
        load(header(1).replace("'ledger':4", "'ledger':3"), line, endLine(1));

        readRecord(0, WITNESS_START_MS, "k", "v");
        checker.reached(0, 1);

        expect("pass");
    }

    private static int crc32c(String text) {
        CRC32C checksum = new CRC32C();
        checksum.update(text.getBytes(UTF_8));
        return (int) checksum.getValue();
    }

    /** This happens when an idempotent producer retries a batch before the first response arrives. */
    @Test
    void acceptsTwoAcknowledgementsAtSameOffset() throws Exception {
        load(header(1), recordLine(1, 0, "k", "v"), recordLine(1, 0, "k", "v"), endLine(1, 2));

        readRecord(0, WITNESS_START_MS, "k", "v");
        checker.reached(0, 1);

        expect("pass");
    }

    @ParameterizedTest
    @CsvSource({
        "1, 1 acknowledged record was lost. With acks=1; the leader acknowledges a record without waiting for it to"
                + " be replicated. Set acks=all.",
        "all, 1 record was lost even though it was acknowledged with acks=all. The client's configuration isn't the"
                + " cause. Check the topic's"
    })
    void diagnosesLossFromAcksSetting(String acks, String expectedDiagnosis) throws Exception {
        load(
                header(1).replace("}", ",'acks':'" + acks + "','software':'kcat 1.7'}"),
                recordLine(1, 0, "k", "v"),
                endLine(1));

        checker.reached(0, 1);

        String notes = expect("fail", "LOST", 1).limits();
        assertTrue(
                notes.startsWith("The client uses this configuration: acks=" + acks + ", idempotent (kcat 1.7)."),
                notes);
        assertTrue(notes.contains(expectedDiagnosis.replace(';', ',')), notes);
    }

    /** Two clients lose records for different reasons. The third uses acks=0, so it has no acknowledged records. */
    @Test
    void attributesEachLostRecordToItsCause() throws Exception {
        String[] lines = new String[9];
        List<String> acks = List.of("all", "1", "0");
        for (int client = 1; client <= 3; client++) {
            lines[3 * client - 3] = header(client).replace("}", ",'acks':'" + acks.get(client - 1) + "'}");
            lines[3 * client - 2] = recordLine(client, client == 3 ? NO_RESPONSE : client - 1, "k" + client, "v");
            lines[3 * client - 1] = endLine(client);
        }
        load(lines);

        checker.reached(0, 2);

        DeliveryVerdict verdict = expect("fail", "LOST", 2);
        assertEquals(
                List.of(AnomalyCause.LEADER_ONLY_ACKS, AnomalyCause.NOT_THE_CLIENT),
                verdict.reasons().stream().map(Diagnosis::cause).toList());
        assertEquals(
                List.of(1L, 1L),
                verdict.reasons().stream().map(Diagnosis::records).toList());
        assertEquals("1", verdict.acks().orElseThrow(), "only clients that lost records count");

        DeliveryChecker withPowerCut = new DeliveryChecker();
        withPowerCut.powerLoss = PowerLoss.ALL_REPLICAS;
        LedgerReader.read(ledger(lines)).forEach(withPowerCut::add);
        withPowerCut.reached(0, 2);
        List<Diagnosis> afterPowerCut = withPowerCut.verdict().reasons();

        assertEquals(
                List.of(new Diagnosis(AnomalyCause.POWER_CUT, 2)),
                afterPowerCut,
                "acks=all would not have prevented the loss");
    }

    @Test
    void everyCauseHasMessagesInBothLanguages() {
        for (String language : List.of("en", "ru")) {
            Messages messages = Messages.of(language, Diagnosis.MESSAGES);
            for (AnomalyCause cause : AnomalyCause.values()) {
                assertTrue(new Diagnosis(cause, 7).explanation(messages).contains("7"), language + " " + cause);
            }
            for (AnomalyCause cause : AnomalyCause.values()) {
                assertFalse(new Diagnosis(cause, 7).advice(messages).isBlank(), language + " " + cause);
            }
        }
    }

    /** The log can't show whether the program itself resent the record, or sent an equal one later. */
    @Test
    void passesReorderedRecordsOfIdempotentClient() throws Exception {
        load(header(1), recordLine(1, 1, "a", "v"), withSeq(2, recordLine(1, 0, "b", "v")), endLine(1, 2));

        readRecord(0, WITNESS_START_MS, "b", "v");
        readRecord(1, WITNESS_START_MS, "a", "v");
        checker.reached(0, 2);

        expect("pass", "REORDERED", 1);
    }

    /** This happens when a program creates a new producer to resend records that got no response. */
    @Test
    void attributesRecordToProducerThatGotTheAcknowledgement() throws Exception {
        load(
                header(1),
                recordLine(1, NO_RESPONSE, "k", "v"),
                endLine(1),
                header(2),
                recordLine(2, 0, "k", "v"),
                endLine(2));

        readRecord(0, WITNESS_START_MS, "k", "v");
        checker.reached(0, 1);

        expect("pass");
    }

    /** Without a quorum, some requests time out and others are rejected for lack of replicas. */
    @Test
    void matchesIndeterminateRecordBeforeEqualRejectedRecord() throws Exception {
        String rejected = withSeq(2, recordLine(1, NO_RESPONSE, "k", "v").replace("indeterminate", "failed"));
        String indeterminate = withSeq(3, recordLine(1, NO_RESPONSE, "k", "v"));
        load(header(1), recordLine(1, 0, "a", "v"), rejected, indeterminate, endLine(1, 3));

        readRecord(0, WITNESS_START_MS, "a", "v");
        readRecord(1, WITNESS_START_MS, "k", "v");
        checker.reached(0, 2);

        expect("pass");
    }

    @ParameterizedTest
    @CsvSource({"-1, 0", "1, 1"})
    void countsEqualRecordAsDuplicateUnlessItPredatesTheRun(int timestampShiftMs, int duplicates) throws Exception {
        load(header(1), recordLine(1, NO_RESPONSE, "k", "v"), recordLine(1, 5, "k", "v"), endLine(1, 2));

        readRecord(1, WITNESS_START_MS + timestampShiftMs, "k", "v");
        readRecord(5, WITNESS_START_MS + 1, "k", "v");
        checker.reached(0, 6);

        if (duplicates == 0) {
            expect("pass");
        } else {
            expect("pass", "DUPLICATE", duplicates);
        }
    }

    @Test
    void isIncompleteIfMissingRecordMayBeCompacted() throws Exception {
        load(header(1), recordLine(1, 0, "k", "old"), withSeq(2, recordLine(1, 1, "k", "new")), endLine(1, 2));
        checker.producers.get(0).isCompacted = true;

        readRecord(1, WITNESS_START_MS, "k", "new");
        checker.reached(0, 2);

        expect("incomplete", "EXPIRED", 1);
    }

    /** Compaction never moves the log end offset, so it can't explain this loss. */
    @Test
    void reportsLossBeyondEndOfCompactedTopic() throws Exception {
        load(header(1), recordLine(1, 0, "k", "v"), withSeq(2, recordLine(1, 1, "k", "w")), endLine(2));
        checker.producers.get(0).isCompacted = true;

        readRecord(0, WITNESS_START_MS, "k", "v");
        checker.reached(0, 1);
        checker.ended(0);

        expect("fail", "LOST", 1);
    }

    @Test
    void mentionsUnacknowledgedRecordsMissingFromLog() throws Exception {
        load(header(1), recordLine(1, 0, "a", "v"), withSeq(2, recordLine(1, NO_RESPONSE, "b", "v")), endLine(1, 2));

        readRecord(0, WITNESS_START_MS, "a", "v");
        checker.reached(0, 1);

        String summary = expect("pass").sentence();
        assertTrue(
                summary.endsWith("; 1 unacknowledged record isn't in the topic, which doesn't count as a loss"),
                summary);
    }

    /** kafkajs does this if sends aren't awaited. The broker drops the second batch, but acknowledges both. */
    @Test
    void diagnosesLossFromReusedSequenceNumber() throws Exception {
        String second = withSeq(2, recordLine(1, 0, "k", "second")).replace("'by'", "'reusedNumber':true,'by'");
        load(header(1).replace("}", ",'acks':'all'}"), recordLine(1, 0, "k", "first"), second, endLine(1, 2));

        readRecord(0, WITNESS_START_MS, "k", "first");
        checker.reached(0, 1);

        DeliveryVerdict verdict = expect("fail", "LOST", 1, "INCONSISTENT", 1);
        assertEquals(List.of(new Diagnosis(AnomalyCause.REUSED_SEQUENCE, 1)), verdict.reasons());
    }

    @Test
    void warnsAboutRejectedAndPendingRecords() throws Exception {
        String rejected = withSeq(2, recordLine(1, NO_RESPONSE, "b", "v").replace("indeterminate", "failed"));
        String aborted = rejected.replace("'seq':2", "'seq':4").replace("}", ",'error':'TRANSACTION_ABORTABLE'}");
        load(
                header(1).replace("}", ",'acks':'all'}"),
                recordLine(1, 0, "a", "v"),
                rejected,
                withSeq(3, recordLine(1, NO_RESPONSE, "c", "v")),
                aborted,
                "{'end':true,'by':1,'sent':4,'unansweredAtEnd':1}");

        readRecord(0, WITNESS_START_MS, "a", "v");
        checker.reached(0, 1);

        String notes = expect("pass").limits();
        assertTrue(
                notes.contains("The broker rejected 1 record, and the client didn't retry it. Make sure that the"
                        + " application detects failed sends."),
                notes);
        assertTrue(
                notes.contains("The client disconnected before it received a response for 1 record. Make sure that the"
                        + " application flushes"),
                notes);
    }

    /** When kafkajs retries, it skips brokers that have already responded, and then reports success. */
    @Test
    void countsErrorWithoutRetryAsRejection() throws Exception {
        String ambiguous = withSeq(2, recordLine(1, NO_RESPONSE, "b", "v"));
        load(
                header(1).replace("}", ",'acks':'all'}"),
                recordLine(1, 0, "a", "v"),
                ambiguous.replace("'at'", "'error':'NOT_LEADER_OR_FOLLOWER','at'"),
                endLine(1, 2));

        readRecord(0, WITNESS_START_MS, "a", "v");
        checker.reached(0, 1);

        String notes = expect("pass").limits();
        assertTrue(
                notes.contains("The broker rejected 1 record, and the client didn't retry it. Make sure that the"
                        + " application detects failed sends."),
                notes);
    }

    /** The record was acknowledged twice: at an offset that now holds another record, and beyond the log end. */
    @Test
    void reportsLossIfOffsetHoldsAnotherRecord() throws Exception {
        load(header(1).replace("true", "false"), recordLine(1, 0, "k", "v"), recordLine(1, 2, "k", "v"), endLine(1));

        readRecord(0, WITNESS_START_MS, "other", "v");
        checker.reached(0, 1);
        checker.gapsKnownTo(0, 0); // The log had no gaps that needed a second read.
        checker.ended(0);

        expect("fail", "INCONSISTENT", 1, "LOST", 1);
    }

    /**
     * The first record got no response and was retried. An equal second record was lost with its leader. Two records
     * were acknowledged, so the check passes only if the log has two copies, which requires the first attempt.
     */
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void requiresOneCopyPerAcknowledgedEqualRecord(int copiesInLog) throws Exception {
        String second = withSeq(2, recordLine(1, 2, "k", "v"));
        load(
                header(1).replace("true", "false"),
                recordLine(1, NO_RESPONSE, "k", "v"),
                recordLine(1, 1, "k", "v"),
                second,
                endLine(1, 3));

        if (copiesInLog == 2) {
            readRecord(0, WITNESS_START_MS, "k", "v");
        }
        readRecord(1, WITNESS_START_MS, "k", "v");
        checker.reached(0, 2);
        checker.ended(0);

        if (copiesInLog == 2) {
            expect("pass");
        } else {
            expect("fail", "LOST", 1);
        }
    }

    /** Equal records can't be distinguished from a retry after an acknowledgement, which kafkajs may send. */
    @Test
    void doesNotRuleOutDuplicatesIfRecordsAreEqual() throws Exception {
        load(header(1), recordLine(1, 0, "k", "v"), withSeq(2, recordLine(1, 1, "k", "v")), endLine(1, 2));

        readRecord(0, WITNESS_START_MS, "k", "v");
        readRecord(1, WITNESS_START_MS, "k", "v");
        checker.reached(0, 2);

        String summary = expect("pass").sentence();
        assertTrue(
                summary.endsWith("; no record was lost or reordered; 1 record was written more than once,"
                        + " with the same key and value"),
                summary);
    }

    @Test
    void reportsEqualRecordsAlongsideDuplicates() throws Exception {
        load(
                header(1).replace("true", "false"),
                recordLine(1, 0, "k", "v"),
                withSeq(2, recordLine(1, 1, "k", "v")),
                withSeq(3, recordLine(1, NO_RESPONSE, "other", "v")),
                withSeq(3, recordLine(1, 3, "other", "v")),
                endLine(1, 4));

        int offset = 0;
        for (String key : List.of("k", "k", "other", "other")) {
            readRecord(offset++, WITNESS_START_MS + 1, key, "v");
        }
        checker.reached(0, 4);

        String summary = expect("pass", "DUPLICATE", 1).sentence();
        assertTrue(
                summary.endsWith("; 1 duplicate record was found; 1 record was written more than once,"
                        + " with the same key and value"),
                summary);
    }
}
