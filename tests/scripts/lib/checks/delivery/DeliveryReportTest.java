package scripts.lib.checks.delivery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.lib.checks.stored.ResultWriter;

/** Tests the sentences, tables and JSON fields that report the result of a delivery check. */
class DeliveryReportTest extends LedgerFixture {
    /** Acknowledges one record per second, from offset 0. */
    private static void acknowledge(ProducerLedger ledger, int records) {
        for (int offset = 0; offset < records; offset++) {
            ledger.acknowledged(offset + 1, 0, offset, offset * 1000L);
        }
    }

    @Test
    void aFlawlessRunHasNoRemarksOrOptionalFields() {
        acknowledge(written(true), 2);
        log(0, "run/p/1", "run/p/2");

        DeliveryVerdict verdict = expect("pass");

        assertEquals("all 2 acknowledged records are in t, once and in order", verdict.headline());
        assertEquals(
                "producer run/p had 2 records acknowledged in t; no record was lost, duplicated or reordered",
                verdict.sentence());
        assertEquals(List.of(), verdict.remarks());
        assertEquals(List.of(), verdict.notices());
        assertEquals("", verdict.limits());
        for (String field : List.of("lostFrom", "lostTo", "permitted", "clients", "reasons")) {
            assertFalse(ResultWriter.fields(verdict).asMap().containsKey(field), field);
        }

        List<List<String>> tables = verdict.tables().stream()
                .filter(table -> !table.isEmpty())
                .map(table -> rows(table))
                .toList();
        assertEquals(2, tables.size(), "Only the totals and the partitions need a table: " + tables);
        assertTrue(
                tables.stream().anyMatch(rows -> rows.containsAll(List.of("read|2", "of other runs|0", "lost|0"))),
                tables.toString());
        assertTrue(tables.contains(List.of("PARTITION|ACKNOWLEDGED|READ", "0|2|2")), tables.toString());
    }

    @ParameterizedTest
    @CsvSource({
        "run/p/1, the check found no loss in t",
        "run/p/1 run/p/1, t contains duplicates",
        "run/p/1 run/p/9, t doesn't match the ledger",
        ", the check of t is inconclusive"
    })
    void theHeadlineNamesTheResult(String keys, String headline) {
        acknowledge(written(true), 1);
        log(0, keys == null ? new String[0] : keys.split(" "));

        assertEquals(headline + " (1 acknowledged record)", checker.verdict().headline());
    }

    @Test
    void relatesLostRecordsToTheFaults() {
        checker.faults.add(new FaultWindow(1, "kill", 500, 2000));
        checker.faults.add(new FaultWindow(2, "pause", 2250, Long.MAX_VALUE));
        acknowledge(written(true), 3);
        log(0, null, null, null);

        DeliveryVerdict verdict = expect("fail", "LOST", 3);

        assertEquals("t lost 3 of 3 acknowledged records", verdict.headline());
        assertEquals(
                List.of(
                        "2 anomalies coincided with the kill fault on node 1.",
                        "1 anomaly coincided with the pause fault on node 2."),
                verdict.remarks());
        assertEquals(List.of("1970-01-01T00:00:00Z", "1970-01-01T00:00:02Z"), json(verdict, "lostFrom", "lostTo"));
        assertEquals(
                List.of(
                        "FAULT|FROM|UNTIL|ANOMALIES",
                        "kill 1|1970-01-01T00:00:00.500Z|1970-01-01T00:00:02Z|2",
                        "pause 2|1970-01-01T00:00:02.250Z|the end|1"),
                rows(verdict.tables().get(2)));
        assertEquals(
                List.of(
                        "lost|0|0|-|1970-01-01T00:00:00Z|kill 1 -0.50 s|run/p/1",
                        "lost|0|1|-|1970-01-01T00:00:01Z|kill 1 +0.50 s|run/p/2"),
                rows(verdict.tables().get(3)).subList(1, 3));
        assertEquals(
                List.of(
                        Map.of(
                                "node",
                                1,
                                "mode",
                                "kill",
                                "at",
                                "1970-01-01T00:00:00.500Z",
                                "until",
                                "1970-01-01T00:00:02Z",
                                "anomalies",
                                2L),
                        Map.of("node", 2, "mode", "pause", "at", "1970-01-01T00:00:02.250Z", "anomalies", 1L)),
                json(verdict, "faults").get(0));
    }

    @Test
    void separatesPermittedDuplicatesFromTheCauseOfTheFailure() throws Exception {
        load(client(1, "t", "1"), batch(1, 1, NO_RESPONSE, "a"), batch(1, 1, "'offset':1", "a", "b"), end(1, 3));
        readKeys(checker, 0, "a", "a");

        DeliveryVerdict verdict = expect("fail", "LOST", 1, "DUPLICATE", 1);

        assertEquals(List.of(List.of("duplicates")), json(verdict, "permitted"));
        assertEquals(List.of(new Diagnosis(AnomalyCause.LEADER_ONLY_ACKS, 1)), verdict.reasonsOfFailure());
        assertEquals(
                List.of(true, false),
                verdict.reasons().stream().map(Diagnosis::explainsLoss).toList());
        assertContains("Set acks=all.", verdict.explanation(Anomaly.LOST));
        assertContains("Set enable.idempotence=true", verdict.explanation(Anomaly.DUPLICATE));
        assertFalse(verdict.explanation(Anomaly.DUPLICATE).contains("Set acks=all."));
        assertEquals(List.of(), verdict.warnings(Diagnosis.ENGLISH));
    }

    @Test
    void anOverwrittenOffsetHasTheSameExplanationAsTheLoss() throws Exception {
        load(HEAD.replace("'all'", "'1'"), ACK, end(1, 1));
        log(0, "other");

        DeliveryVerdict verdict = expect("fail", "LOST", 1, "INCONSISTENT", 1);

        assertContains("Set acks=all.", verdict.explanation(Anomaly.INCONSISTENT));
        assertContains(
                "cause=leader-alone, of=lost, records=1",
                json(verdict, "reasons").toString());
        assertContains("The producer used acks=1", verdict.reasons().get(0).describeWithoutCount(Diagnosis.ENGLISH));
        assertFalse(ResultWriter.fields(verdict).asMap().containsKey("permitted"));
    }

    @Test
    void countsUnacknowledgedAndUnlistedRecordsSeparately() throws Exception {
        load(HEAD, ACK, UNKNOWN, FAILED, UNKNOWN.replace("'seq':2", "'seq':4"));
        log(0, "run/p/1", "run/p/2", "run/p/5");

        DeliveryVerdict verdict = expect("incomplete");

        assertEquals(List.of(2L, 1L, 1L), json(verdict, "indeterminate", "failed", "unknown"));
        assertEquals(
                List.of(
                        "The ledger has no entry for 1 record in the topic.",
                        "The topic doesn't contain 2 unacknowledged records. Only acknowledged records can count as"
                                + " lost."),
                verdict.remarks());
        assertTrue(rows(verdict.tables().get(0)).contains("not in the ledger|1"));
    }

    @Test
    void mentionsDeletedAndEqualRecords() throws Exception {
        load(
                client(1, "t", "all"),
                batch(1, 1, "'offset':0", "a", "b", "b"),
                "{'deleted':1,'topic':'t','partition':0}",
                end(1, 3));
        readKeys(checker, 1, "a", "b", "b");

        DeliveryVerdict verdict = expect("pass");

        String equal = "1 record was written more than once, with the same key and value";
        assertEquals("the check found no loss in t (3 acknowledged records)", verdict.headline());
        assertEquals(List.of(equal), verdict.notices());
        assertEquals(
                List.of(
                        equal + ". The check can't tell whether the program meant to repeat them.",
                        "A client deleted 1 acknowledged record."),
                verdict.remarks());
        assertContains("; a client deleted 1 acknowledged record", verdict.sentence());
        assertTrue(rows(verdict.tables().get(0)).contains("deleted by a program itself|1"));
        assertEquals("The client uses this configuration: acks=all, not idempotent.", verdict.limits());
    }

    @Test
    void warnsAboutWeakSettingsEvenIfTheCheckPasses() throws Exception {
        load(
                with(client(1, "t", "1"), "'topicMadeByAsking':true"),
                client(2, "t", "0"),
                batch(1, 1, "'offset':0", "a"),
                batch(2, 1, NO_RESPONSE, "b", "c"),
                end(1, 1),
                end(2, 2));
        readKeys(checker, 0, "a");

        DeliveryVerdict verdict = expect("pass");

        assertEquals(Optional.of("0"), verdict.acks());
        assertContains("The clients use 2 configurations", verdict.limits());
        assertContains("2 records sent with acks=0 are missing", verdict.limits());
        assertContains("With acks=1, records that haven't been replicated", verdict.limits());
        assertContains("Topic t didn't exist", verdict.limits());
        assertEquals(
                List.of(
                        Map.of("software", "", "acks", "1", "idempotent", false),
                        Map.of("software", "", "acks", "0", "idempotent", false)),
                json(verdict, "clients").get(0));
    }

    @Test
    void namesTheAcksOfTheClientThatLostRecords() {
        assertEquals(
                Optional.of("all"),
                PlantedVerdicts.witnessed("t", Map.of("1", 0L, "all", 3L)).acks());
    }

    @Test
    void anAbortedTransactionIsNotARejectedWrite() throws Exception {
        load(
                client(1, "t", "all"),
                batch(1, 1, "'offset':0", "a"),
                batch(1, 2, REJECTED, "b", "c"),
                batch(1, 4, "'outcome':'failed','error':'TRANSACTION_ABORTABLE'", "d"),
                end(1, 4));
        readKeys(checker, 0, "a");

        DeliveryVerdict verdict = expect("pass");

        assertEquals(List.of("2 writes to t were rejected and never retried"), verdict.notices());
        assertEquals(1, verdict.warnings(Diagnosis.ENGLISH).size());
    }
}
