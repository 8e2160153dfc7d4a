package scripts.lib.checks.reported;

import static org.junit.jupiter.api.Assertions.*;

import java.io.ByteArrayInputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.*;
import java.util.regex.Pattern;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import scripts.lib.checks.log.LogCheck;
import scripts.lib.checks.log.ModelledTopic;
import scripts.lib.checks.log.ModelledTopic.Log;
import scripts.lib.checks.log.ModelledTopic.Row;
import scripts.lib.checks.log.TopicReader;
import scripts.lib.checks.log.TopicSource;
import scripts.lib.checks.verdict.Verdict;
import scripts.lib.core.cli.Cli;

/** What a program says to be stored, against topics whose contents are known. */
class ReportedStoredCheckTest {
    private static final String STORED = "order (\\S+) stored";

    private static ReportedRecords said(String pattern, String log) throws Exception {
        ReportedRecords said = new ReportedRecords("--stored", Pattern.compile(pattern));
        byte[] bytes = log.getBytes(StandardCharsets.UTF_8);
        new ProgramOutput(List.of(said), false).read(new ByteArrayInputStream(bytes), OutputStream.nullOutputStream());
        return said;
    }

    private static Log log(int start, String... records) {
        List<Row> rows = new ArrayList<>();
        for (String record : records) {
            String[] parts = record.split("=", 2);
            rows.add(new Row(0, parts.length == 2 ? parts[0] : null, parts[parts.length - 1], true));
        }
        return new Log(start, rows);
    }

    private static ReportedVerdict check(String log, String idInValue, Map<String, Log> topics) throws Exception {
        return check(log, idInValue, topics, "delete", Map.of());
    }

    private static ReportedVerdict check(
            String log, String idInValue, Map<String, Log> topics, String cleanup, Map<TopicPartition, Long> starts)
            throws Exception {
        RecordId id = new RecordId(idInValue == null ? null : Pattern.compile(idInValue));
        ReportedRecordsCheck.Reader reader = check -> {
            ModelledTopic topic = new ModelledTopic(check.topic, "id", List.of(topics.get(check.topic)));
            TopicReader.read(new Cleaned(topic, cleanup), check);
        };
        return new ReportedStoredCheck(said(STORED, log), id, starts, reader).check(new TreeSet<>(topics.keySet()));
    }

    /** A topic that is cleaned up in another way. */
    private record Cleaned(ModelledTopic topic, String policy) implements TopicSource {
        @Override
        public org.apache.kafka.clients.admin.Admin admin() {
            return ModelledTopic.admin(topic.name(), policy);
        }

        @Override
        public Offsets offsets() {
            return topic.offsets();
        }

        @Override
        public void read(LogCheck view, Map<TopicPartition, Long> starts, Map<TopicPartition, Long> to) {
            topic.read(view, starts, to);
        }
    }

    private static String judged(ReportedVerdict verdict) {
        return verdict.outcome().result() + ": " + verdict.sentence();
    }

    @Test
    void whatIsMissingIsNamed() throws Exception {
        ReportedVerdict verdict = check(
                "order a stored\nretrying\norder b stored\norder c stored\n",
                null,
                Map.of("orders", log(0, "a=1 piece", "c=2 pieces")));
        assertEquals("FAIL: records said to be stored: 3; not in orders: 1", judged(verdict));
        Map<String, Object> example = verdict.outcome().findings().examples().get(0);
        assertEquals(List.of("b", 3L), List.of(example.get("id"), example.get("line")));
    }

    @Test
    void theWholeValueIsTheIdOfARecordWithoutAKey() throws Exception {
        ReportedVerdict verdict = check("order a stored\n", null, Map.of("orders", log(0, "a")));
        assertEquals("PASS: records said to be stored: 1; all are in orders", judged(verdict));
    }

    /** Python writes a space behind a colon; and the id may be a part of another text. */
    @Test
    void thePatternThatIsNamedFindsTheId() throws Exception {
        Map<String, Log> topics = Map.of("orders", log(0, "k={\"customer\": \"c-75\", \"id\": \"5\", \"n\": 1}"));
        ReportedVerdict without = check("order 5 stored\n", null, topics);
        String pattern = "\"id\": \"([^\"]+)";
        assertTrue(without.sentence().endsWith("; try --id-in-value '" + pattern + "'"), without.sentence());
        assertEquals(
                Verdict.Result.PASS,
                check("order 5 stored\n", pattern, topics).outcome().result());
    }

    @Test
    void anIdInTheValueIsFoundAndOtherwiseThePatternForItIsNamed() throws Exception {
        Map<String, Log> topics = Map.of("orders", log(0, "k={\"n\":1,\"id\":\"a\"}", "k={\"n\":2,\"id\":\"b\"}"));
        String lines = "order a stored\norder b stored\n";
        ReportedVerdict without = check(lines, null, topics);
        assertEquals(Verdict.Result.INCOMPLETE, without.outcome().result());
        String pattern = "\"id\":\"([^\"]+)";
        assertTrue(without.sentence().endsWith("; try --id-in-value '" + pattern + "'"), without.sentence());
        assertEquals(
                Verdict.Result.PASS, check(lines, pattern, topics).outcome().result());
    }

    @Test
    void aRecordInAnyOfSeveralTopicsIsStored() throws Exception {
        Map<String, Log> topics = Map.of("audit", log(0, "b=2", "a=1"), "orders", log(0, "a=1"));
        ReportedVerdict verdict = check("order a stored\norder b stored\n", null, topics);
        assertEquals("PASS: records said to be stored: 2; all are in audit, orders", judged(verdict));
    }

    @Test
    void copiesAreCountedAndFailNothing() throws Exception {
        ReportedVerdict verdict = check("order a stored\n", null, Map.of("orders", log(0, "a=1", "a=1", "a=1")));
        assertEquals(Verdict.Result.PASS, verdict.outcome().result());
        assertEquals(2, verdict.count(ReportedAnomaly.MORE_OFTEN));
    }

    @Test
    void recordsOfEarlierRunsDoNotCount() throws Exception {
        Map<TopicPartition, Long> starts = Map.of(new TopicPartition("orders", 0), 1L);
        Map<String, Log> topics = Map.of("orders", log(0, "a=of yesterday", "b=1"));
        ReportedVerdict verdict = check("order a stored\norder b stored\n", null, topics, "delete", starts);
        assertEquals(1, verdict.count(ReportedAnomaly.NOT_STORED), verdict.sentence());
        assertEquals(Verdict.Result.FAIL, verdict.outcome().result());
    }

    @Test
    void whatMayHaveBeenThereAccusesNobody() throws Exception {
        String lines = "order a stored\norder b stored\n";
        ReportedVerdict compacted = check(lines, null, Map.of("orders", log(0, "b=1")), "compact", Map.of());
        assertEquals(Verdict.Result.INCOMPLETE, compacted.outcome().result(), compacted.sentence());
        ReportedVerdict expired = check(lines, null, Map.of("orders", log(1, "a=1", "b=1")));
        assertEquals(Verdict.Result.INCOMPLETE, expired.outcome().result(), expired.sentence());
        assertTrue(expired.sentence().contains("begins at offset 1"), expired.sentence());
    }

    @Test
    void nothingSaidProvesNothing() throws Exception {
        ReportedVerdict verdict = check("Order a is stored\n", null, Map.of("orders", log(0, "a=1")));
        assertEquals(Verdict.Result.INCOMPLETE, verdict.outcome().result());
        assertTrue(
                verdict.sentence().contains("finds nothing in 1 lines, of which the last is 'Order a is stored'"),
                verdict.sentence());
    }

    @Test
    void aPatternNeedsAGroup() {
        Cli.Exit exit = assertThrows(Cli.Exit.class, () -> said("order .+ stored", ""));
        assertEquals(Cli.USAGE, exit.code);
    }

    /** As serializers of whole numbers write them, which a log has as digits. */
    @Test
    void keysMayBeNumbers() {
        RecordId id = new RecordId(null);
        assertEquals("17", id.of(new byte[] {0, 0, 0, 17}, "x"));
        assertEquals("1700000000", id.of(new byte[] {0, 0, 0, 0, 0x65, 0x53, (byte) 0xf1, 0}, "x"));
        assertEquals("abcd", id.of("abcd".getBytes(StandardCharsets.UTF_8), "x"));
    }

    @Test
    void coloursAndLinesInPartsAreRead() throws Exception {
        ReportedRecords said = new ReportedRecords("--stored", Pattern.compile(STORED));
        byte[] bytes = "order \u001b[32ma\u001b[0m stored\r\norder \u00e9 stored".getBytes(StandardCharsets.UTF_8);
        var inParts = new ByteArrayInputStream(bytes) {
            @Override
            public synchronized int read(byte[] buffer, int from, int length) {
                return super.read(buffer, from, Math.min(length, 3));
            }
        };
        var copy = new java.io.ByteArrayOutputStream();
        new ProgramOutput(List.of(said), true).read(inParts, copy);
        assertArrayEquals(bytes, copy.toByteArray());
        assertEquals(
                List.of("a", "\u00e9"), said.all().stream().map(one -> one.id).toList());
    }
}
