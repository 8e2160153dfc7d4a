package scripts.lib.checks.delivery;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.Arrays;
import java.util.List;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.lib.checks.log.ModelledTopic.Row;
import scripts.lib.core.cli.Cli;

/** Runs the delivery check through the topic reader, including the second pass that looks for aborted records. */
class DeliveryReadingTest extends LedgerFixture {
    @Test
    void addsEveryBackgroundLedgerOnceBeforeTheFirstRecord() throws Exception {
        checker.load(List.of(
                ledger(HEAD, ACK, end(1, 1)),
                ledger(HEAD.replace("'p'", "'q'"), ACK.replace("'offset':0", "'offset':1"), end(1, 1))));

        readKeys(checker, 0, "run/p/1", null);
        checker.awaitLedgers();

        assertEquals(
                List.of(List.of("run/p", "run/q"), 2L), json(expect("fail", "LOST", 1), "producers", "acknowledged"));
    }

    @Test
    void rejectsLedgersOfARecreatedTopic() throws Exception {
        load(with(HEAD, "'topicId':'old'"), ACK, end(1, 1));

        Cli.Exit exit = assertThrows(
                Cli.Exit.class, () -> load(HEAD.replace("'p'", "'q'"), with(end(1, 0), "'topicId':'new'")));

        assertContains("deleted and recreated", exit.getMessage());
    }

    @Test
    void distinguishesAbortedFromLostRecordsOfAWitnessedClient() throws Exception {
        load(client(1, "t", "all"), batch(1, 1, "'offset':0", "a", "b", "c"), end(1, 3));

        readRows(
                checker,
                0,
                new Row(0, "a", "value", false),
                new Row(0, "b", "value", true),
                new Row(0, null, null, true));

        DeliveryVerdict verdict = expect("fail", "ABORTED", 1, "LOST", 1);
        assertEquals(List.of("2025-11-24T16:00:00Z"), json(verdict, "lostFrom"));
    }

    @Test
    void startsAtTheFirstAcknowledgementIfEveryOutcomeIsKnown() throws Exception {
        load(client(1, "t", "all"), batch(1, 1, "'offset':2", "a"), end(1, 1));

        readKeys(checker, 0, "old", "old", "a");

        assertEquals(1, expect("pass").log().read());
        assertEquals(-1, checker.uncommittedFrom(0));
    }

    @Test
    void findsAnIndeterminateRecordBeforeTheFirstAcknowledgement() throws Exception {
        load(client(1, "t", "all"), batch(1, 1, NO_RESPONSE, "a"), batch(1, 2, "'offset':1", "b"), end(1, 2));

        readKeys(checker, 0, "a", "b");

        assertEquals(new ProducerLedger.Counts(1, 0, 1, 0), expect("pass").ledger());
    }

    @Test
    void matchesEachEqualRecordWithADifferentSend() throws Exception {
        load(
                client(1, "t", "all"),
                client(2, "t", "all"),
                batch(1, 1, NO_RESPONSE, "a", "a"),
                batch(2, 1, NO_RESPONSE, "a"),
                batch(2, 2, "'offset':3", "b"),
                end(1, 2),
                end(2, 2));

        readKeys(checker, 0, "a", "a", "a", "b");

        assertEquals(new ProducerLedger.Counts(1, 0, 3, 0), expect("pass").ledger());
    }

    @Test
    void failsIfARejectedRecordIsInTheLog() throws Exception {
        load(client(1, "t", "all"), batch(1, 1, REJECTED, "a"), batch(1, 2, "'offset':1", "b"), end(1, 2));

        readKeys(checker, 0, "a", "b");

        expect("fail", "ABORTED_READ", 1);
    }

    @Test
    void aDuplicateHasItsOwnTimestamp() throws Exception {
        load(client(1, "t", "all"), batch(1, 1, NO_RESPONSE, "a"), batch(1, 1, "'offset':1", "a", "b"), end(1, 3));

        readRows(
                checker,
                0,
                new Row(10, "a", "value", true),
                new Row(20, "a", "value", true),
                new Row(30, "b", "value", true));

        DeliveryVerdict verdict = expect("pass", "DUPLICATE", 1);
        assertEquals(
                List.of(example(Anomaly.DUPLICATE, "r/app#1/1", 1, 0, 1, 0, 20)),
                verdict.outcome().findings().examples());
        assertEquals(List.of(new Diagnosis(AnomalyCause.RETRIED, 1)), verdict.reasons());
    }

    @ParameterizedTest
    @CsvSource({"t, id, 2, pass, 0", "t, id, 1, incomplete, 1", "t, old, 2, incomplete, 2", "u, id, 2, incomplete, 2"})
    void excusesOnlyTheRecordsThatAClientDeleted(String topic, String id, int before, String result, int expired)
            throws Exception {
        load(
                with(client(1, "t", "all"), "'topicId':'id'"),
                batch(1, 1, "'offset':0", "a", "b", "c"),
                "{'deleted':" + before + ",'topic':'" + topic + "','topicId':'" + id + "','partition':0}",
                end(1, 3));

        readKeys(checker, 2, "a", "b", "c");

        assertEquals(2 - expired, expect(result, "EXPIRED", expired).log().deleted());
    }

    @Test
    void aRetriedRecordMayHaveHadItsOnlyCopyAmongTheDeletedRecords() throws Exception {
        load(
                client(1, "t", "1"),
                batch(1, 1, NO_RESPONSE, "a"),
                batch(1, 1, "'offset':1", "a", "b"),
                "{'deleted':1,'topic':'t','partition':0}",
                end(1, 3));

        readKeys(checker, 1, "a");

        DeliveryVerdict verdict = expect("fail", "EXPIRED", 1, "LOST", 1);
        assertEquals(
                List.of("lost 2", "expired 1"),
                verdict.outcome().findings().examples().stream()
                        .map(example -> example.get("anomaly") + " " + example.get("seq"))
                        .toList());
    }

    @Test
    void aRecordIsInconsistentIfItWasAcknowledgedBeyondTheEndButIsElsewhere() throws Exception {
        written(true).acknowledged(1, 0, 5, 0);

        readKeys(checker, 0, "run/p/1");

        expect("fail", "INCONSISTENT", 1);
    }

    @ParameterizedTest
    @CsvSource({"2, pass, 0", "1, fail, 1", "garbage, fail, 1", ", fail, 1"})
    void takesTheAttemptFromTheHeaderAndDefaultsToTheFirst(String header, String result, int abortedReads) {
        ProducerLedger ledger = written(true);
        ledger.failed(1, 1);
        ledger.acknowledged(1, 0, 0, 0);
        ConsumerRecord<byte[], Long> record = new ConsumerRecord<>("t", 0, 0, "run/p/1".getBytes(UTF_8), null);
        record.headers().add("attempt", header == null ? null : header.getBytes(UTF_8));

        checker.record(record);
        checker.reached(0, 1);

        expect(result, "ABORTED_READ", abortedReads);
    }

    @ParameterizedTest
    @CsvSource({"1, 2, fail, 1", "1, 3, pass, 0", "2, 2, pass, 0"})
    void aFailedRetryConcernsOnlyItsOwnRecordAndAttempt(int seq, int attempt, String result, int abortedReads) {
        ProducerLedger ledger = written(true);
        ledger.failed(1, 2);
        ledger.acknowledged(seq, 0, 0, 0);

        record(0, 0, "run/p/" + seq, attempt);
        checker.reached(0, 1);

        expect(result, "ABORTED_READ", abortedReads);
    }

    @Test
    void findsThousandsOfWitnessedRecords() throws Exception {
        String[] keys = new String[2100];
        Arrays.setAll(keys, i -> "key" + i);
        load(client(1, "t", "all"), batch(1, 1, "'offset':0", keys), end(1, keys.length));

        readKeys(checker, 0, keys);

        assertEquals(keys.length, expect("pass").acknowledged());
    }

    @Test
    void aSecondCopyOfAnIndeterminateRecordIsADuplicate() throws Exception {
        load(client(1, "t", "all"), batch(1, 1, NO_RESPONSE, "a"), batch(1, 2, "'offset':2", "b"), end(1, 2));

        readKeys(checker, 0, "a", "a", "b");

        expect("pass", "DUPLICATE", 1);
    }

    @Test
    void aCopyIsNotADuplicateIfAnotherClientMayHaveWrittenIt() throws Exception {
        load(
                client(1, "t", "all"),
                client(2, "t", "all"),
                batch(1, 1, NO_RESPONSE, "a"),
                batch(1, 1, "'offset':0", "a"),
                batch(2, 1, NO_RESPONSE, "a"),
                end(1, 2),
                end(2, 1));

        readKeys(checker, 0, "a", "a");

        assertEquals(new ProducerLedger.Counts(1, 0, 1, 0), expect("pass").ledger());
    }

    @ParameterizedTest
    @CsvSource({"0, other", "1, a"})
    void aRejectedRecordMatchesOnlyItsOwnPartitionAndContents(int partition, String key) throws Exception {
        load(
                client(1, "t", "all"),
                batch(1, 1, "'offset':0", "b"),
                batch(1, 2, REJECTED, key).replace("'partition':0", "'partition':" + partition),
                end(1, 2));

        readKeys(checker, 0, "b", "a");

        assertEquals(2, expect("pass").log().read());
    }

    @Test
    void anAbortedCopyAtAnotherOffsetDoesNotExcuseAMisplacedRecord() throws Exception {
        written(true).acknowledged(1, 0, 0, 0);

        readRows(
                checker,
                0,
                new Row(0, null, null, true),
                new Row(0, "run/p/1", "value", false),
                new Row(0, "run/p/1", "value", true));

        expect("fail", "INCONSISTENT", 1);
    }

    @Test
    void theFirstRecordOfAnOpenTransactionDoesNotCountAsAborted() {
        written(true).acknowledged(1, 0, 0, 0);
        checker.reached(0, 1);

        checker.uncommitted(new ConsumerRecord<>("t", 0, 1, "run/p/1".getBytes(UTF_8), null));

        expect("fail", "LOST", 1);
    }
}
