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

/** Tests the sentences, tables and JSON fields that report the result of a delivery check. */
class DeliveryReportTest extends LedgerFixture {
    /** Acknowledges one record per second, from offset 0. */
    private static void acknowledge(ProducerLedger ledger, int records) {
        for (int offset = 0; offset < records; offset++) {
            ledger.acknowledged(offset + 1, 0, offset, offset * 1000L);
        }
    }

    /** Checks the facts in a text, but not the words between them. */
    private static void assertMentions(String text, String... facts) {
        for (String fact : facts) {
            assertContains(fact, text);
        }
    }

    @Test
    void aFlawlessRunHasNoRemarksOrOptionalFields() {
        acknowledge(written(true), 2);
        log(0, "run/p/1", "run/p/2");

        DeliveryVerdict verdict = expect("pass");

        assertMentions(verdict.headline(), "all 2", "in t,", "once", "in order");
        assertMentions(verdict.sentence(), "run/p", "2 records", "no record");
        assertEquals(List.of(), verdict.remarks());
        assertEquals(List.of(), verdict.notices());
        assertEquals("", verdict.limits());
        for (String field : List.of("lostFrom", "lostTo", "permitted", "clients", "reasons")) {
            assertFalse(verdict.storedFields().asMap().containsKey(field), field);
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
    @CsvSource({"run/p/1, no loss", "run/p/1 run/p/1, duplicates", "run/p/1 run/p/9, doesn't match", ", inconclusive"})
    void theHeadlineNamesTheResult(String keys, String result) {
        acknowledge(written(true), 1);
        log(0, keys == null ? new String[0] : keys.split(" "));

        assertMentions(checker.verdict().headline(), result, "1 acknowledged record");
    }

    @Test
    void relatesLostRecordsToTheFaults() {
        checker.faults.add(new FaultWindow(1, "kill", 500, 2000));
        checker.faults.add(new FaultWindow(2, "pause", 2250, Long.MAX_VALUE));
        acknowledge(written(true), 3);
        log(0, null, null, null);

        DeliveryVerdict verdict = expect("fail", "LOST", 3);

        assertMentions(verdict.headline(), "lost", "3 of 3");
        assertEquals(2, verdict.remarks().size());
        assertMentions(verdict.remarks().get(0), "2 anomalies", "kill", "node 1");
        assertMentions(verdict.remarks().get(1), "1 anomaly", "pause", "node 2");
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
        assertContains("Set acks=all", verdict.explanation(Anomaly.LOST));
        assertContains("enable.idempotence=true", verdict.explanation(Anomaly.DUPLICATE));
        assertFalse(verdict.explanation(Anomaly.DUPLICATE).contains("Set acks=all"));
        assertEquals(List.of(), verdict.warnings(Diagnosis.ENGLISH));
    }

    @Test
    void anOverwrittenOffsetHasTheSameExplanationAsTheLoss() throws Exception {
        load(HEAD.replace("'all'", "'1'"), ACK, end(1, 1));
        log(0, "other");

        DeliveryVerdict verdict = expect("fail", "LOST", 1, "INCONSISTENT", 1);

        assertContains("Set acks=all", verdict.explanation(Anomaly.INCONSISTENT));
        assertContains(
                "cause=leader-alone, of=lost, records=1",
                json(verdict, "reasons").toString());
        assertContains("acks=1", verdict.reasons().get(0).describeWithoutCount(Diagnosis.ENGLISH));
        assertFalse(verdict.storedFields().asMap().containsKey("permitted"));
    }

    @Test
    void countsUnacknowledgedAndUnlistedRecordsSeparately() throws Exception {
        load(HEAD, ACK, UNKNOWN, FAILED, UNKNOWN.replace("'seq':2", "'seq':4"));
        log(0, "run/p/1", "run/p/2", "run/p/5");

        DeliveryVerdict verdict = expect("incomplete");

        assertEquals(List.of(2L, 1L, 1L), json(verdict, "indeterminate", "failed", "unknown"));
        assertEquals(2, verdict.remarks().size());
        assertMentions(verdict.remarks().get(0), "ledger", "1 record");
        assertMentions(verdict.remarks().get(1), "2 unacknowledged records");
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

        assertMentions(verdict.headline(), "no loss", "3 acknowledged records");
        assertEquals(1, verdict.notices().size());
        assertMentions(verdict.notices().get(0), "1 record", "same key and value");
        assertEquals(2, verdict.remarks().size());
        assertMentions(verdict.remarks().get(0), verdict.notices().get(0));
        assertMentions(verdict.remarks().get(1), "deleted 1");
        assertMentions(verdict.sentence(), "deleted 1");
        assertTrue(rows(verdict.tables().get(0)).contains("deleted by a program itself|1"));
        assertMentions(verdict.limits(), "acks=all", "not idempotent");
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
        assertMentions(verdict.limits(), "2 configurations", "2 records sent with acks=0", "With acks=1", "Topic t");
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

        assertEquals(1, verdict.notices().size());
        assertMentions(verdict.notices().get(0), "2 writes", "rejected");
        assertEquals(1, verdict.warnings(Diagnosis.ENGLISH).size());
    }
}
