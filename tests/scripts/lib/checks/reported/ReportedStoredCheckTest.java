package scripts.lib.checks.reported;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import scripts.lib.checks.log.EndOffsets;
import scripts.lib.checks.log.LogCheck;
import scripts.lib.checks.log.ModelledTopic;
import scripts.lib.checks.log.ModelledTopic.Log;
import scripts.lib.checks.log.ModelledTopic.Row;
import scripts.lib.checks.log.TopicReader;
import scripts.lib.checks.log.TopicSource;
import scripts.lib.checks.verdict.Result;
import scripts.lib.core.cli.Cli;

/** Compares the records that a program reports as stored with in-memory topics. */
class ReportedStoredCheckTest {
    private static final String STORED_PATTERN = "order (\\S+) stored";

    private static ReportedRecords collectReports(String pattern, String output) throws Exception {
        ReportedRecords reported = new ReportedRecords("--stored", Pattern.compile(pattern));
        byte[] bytes = output.getBytes(StandardCharsets.UTF_8);
        new ProgramOutput("stdout", List.of(reported), ProgramOutput.Source.RECORDED)
                .read(new ByteArrayInputStream(bytes), OutputStream.nullOutputStream());
        return reported;
    }

    /** Builds a partition from records that are written as "key=value", or as "value" if they have no key. */
    private static Log log(int start, String... records) {
        List<Row> rows = new ArrayList<>();
        for (String record : records) {
            String[] parts = record.split("=", 2);
            rows.add(new Row(0, parts.length == 2 ? parts[0] : null, parts[parts.length - 1], true));
        }
        return new Log(start, rows);
    }

    private static ReportedVerdict check(String output, String idInValue, Map<String, Log> topics) throws Exception {
        return check(output, idInValue, topics, "delete", Map.of());
    }

    private static ReportedVerdict check(
            String output,
            String idInValue,
            Map<String, Log> topics,
            String cleanupPolicy,
            Map<TopicPartition, Long> starts)
            throws Exception {
        RecordId id = new RecordId(idInValue == null ? null : Pattern.compile(idInValue), null);
        ReportedRecordsCheck.Reader reader = check -> {
            ModelledTopic topic = new ModelledTopic(check.topic, "id", List.of(topics.get(check.topic)));
            TopicReader.read(new TopicWithPolicy(topic, cleanupPolicy), check);
        };
        return new ReportedStoredCheck(
                        collectReports(STORED_PATTERN, output), id, new EndOffsets(starts, Map.of()), reader)
                .check(new TreeSet<>(topics.keySet()));
    }

    private static ReportedVerdict checkIn(Set<String> intendedTopics, String output, Map<String, Log> topics)
            throws Exception {
        ReportedRecords reported = collectReports(STORED_PATTERN, output);
        reported.intendedTopics = intendedTopics;
        ReportedRecordsCheck.Reader reader = check ->
                TopicReader.read(new ModelledTopic(check.topic, "id", List.of(topics.get(check.topic))), check);
        return new ReportedStoredCheck(reported, new RecordId(null, null), new EndOffsets(Map.of(), Map.of()), reader)
                .check(new TreeSet<>(topics.keySet()));
    }

    /** Overrides the cleanup policy of an in-memory topic. */
    private record TopicWithPolicy(ModelledTopic topic, String policy) implements TopicSource {
        @Override
        public Admin admin() {
            return ModelledTopic.admin(topic.name(), policy);
        }

        @Override
        public Offsets offsets() {
            return topic.offsets();
        }

        @Override
        public void read(LogCheck check, Map<TopicPartition, Long> starts, Map<TopicPartition, Long> ends) {
            topic.read(check, starts, ends);
        }
    }

    private static String summarize(ReportedVerdict verdict) {
        return verdict.outcome().result() + ": " + verdict.sentence();
    }

    @Test
    void countsNoMissingRecordsIfTheTopicCannotBeRead() throws Exception {
        ReportedVerdict verdict = new ReportedStoredCheck(
                        collectReports(STORED_PATTERN, "order a stored\n"),
                        new RecordId(null, null),
                        new EndOffsets(Map.of(), Map.of()),
                        check -> check.incomplete.add("topic typo does not exist"))
                .check(new TreeSet<>(List.of("typo")));

        assertEquals(
                "INCOMPLETE: the program reported 1 distinct ID as stored; topic typo does not exist",
                summarize(verdict));
    }

    @Test
    void reportsIdAndLineOfMissingRecord() throws Exception {
        ReportedVerdict verdict = check(
                "order a stored\nretrying\norder b stored\norder c stored\n",
                null,
                Map.of("orders", log(0, "a=1 piece", "c=2 pieces")));

        assertEquals(
                "FAIL: the program reported 3 distinct IDs as stored; 1 reported ID isn't in orders",
                summarize(verdict));

        Map<String, Object> example = verdict.outcome().findings().examples().get(0);

        assertEquals(List.of("b", 3L), List.of(example.get("id"), example.get("line")));
    }

    @Test
    void usesValueAsIdIfRecordHasNoKey() throws Exception {
        ReportedVerdict verdict = check("order a stored\n", null, Map.of("orders", log(0, "a")));

        assertEquals(
                "PASS: the program reported 1 distinct ID as stored; every reported ID is in orders",
                summarize(verdict));
    }

    /** Python's JSON has a space after each colon, and here the ID also occurs inside another field. */
    @Test
    void suggestsPatternDespiteSpacesAndPartialMatches() throws Exception {
        Map<String, Log> topics = Map.of("orders", log(0, "k={\"customer\": \"c-75\", \"id\": \"5\", \"n\": 1}"));
        ReportedVerdict withoutPattern = check("order 5 stored\n", null, topics);
        String pattern = "\"id\": \"([^\"]+)";

        assertTrue(
                withoutPattern.sentence().endsWith(", so try --id-in-value '" + pattern + "'"),
                withoutPattern.sentence());
        assertEquals(
                Result.PASS,
                check("order 5 stored\n", pattern, topics).outcome().result());
    }

    @Test
    void suggestsPatternIfIdIsInValue() throws Exception {
        Map<String, Log> topics = Map.of("orders", log(0, "k={\"n\":1,\"id\":\"a\"}", "k={\"n\":2,\"id\":\"b\"}"));
        String output = "order a stored\norder b stored\n";
        ReportedVerdict withoutPattern = check(output, null, topics);

        assertEquals(Result.INCOMPLETE, withoutPattern.outcome().result());

        String pattern = "\"id\":\"([^\"]+)";

        assertTrue(
                withoutPattern.sentence().endsWith(", so try --id-in-value '" + pattern + "'"),
                withoutPattern.sentence());
        assertEquals(Result.PASS, check(output, pattern, topics).outcome().result());
    }

    @Test
    void aRecordInAnotherTopicDoesNotProveItsDelivery() throws Exception {
        String output = "order a stored\norder b stored\n";
        Map<String, Log> split = Map.of("dead-letters", log(0, "b=2"), "orders", log(0, "a=1"));
        Map<String, Log> audited = Map.of("audit", log(0, "b=2", "a=1"), "orders", log(0, "a=1"));

        assertEquals("incomplete", check(output, null, split).verdict());
        assertEquals(
                "INCOMPLETE: the program reported 2 distinct IDs as stored; some reported IDs, such as b, are only in"
                        + " audit, which may be the wrong topic (name the right ones with --topic)",
                summarize(check(output, null, audited)));
        assertEquals("incomplete", checkIn(Set.of("orders"), output, audited).verdict());
        assertEquals("pass", checkIn(Set.of("audit"), output, audited).verdict());
    }

    @Test
    void passesIfEveryTopicWithReportedIdsHasThemAll() throws Exception {
        Map<String, Log> topics =
                Map.of("audit", log(0, "b=2", "a=1"), "metrics", log(0, "cpu=1"), "orders", log(0, "a=1", "b=2"));

        assertEquals(
                "pass", check("order a stored\norder b stored\n", null, topics).verdict());
    }

    @Test
    void acceptsRecordInAnyOfTheNamedTopics() throws Exception {
        Map<String, Log> topics = Map.of("audit", log(0, "b=2", "a=1"), "orders", log(0, "a=1"));
        ReportedVerdict verdict = checkIn(topics.keySet(), "order a stored\norder b stored\n", topics);

        assertEquals(
                "PASS: the program reported 2 distinct IDs as stored; every reported ID is in audit, orders",
                summarize(verdict));
    }

    @Test
    void countsDuplicatesWithoutFailing() throws Exception {
        ReportedVerdict verdict = check("order a stored\n", null, Map.of("orders", log(0, "a=1", "a=1", "a=1")));

        assertEquals(Result.PASS, verdict.outcome().result());
        assertEquals(2, verdict.count(ReportedAnomaly.MORE_OFTEN));
    }

    @Test
    void ignoresRecordsFromEarlierRuns() throws Exception {
        Map<TopicPartition, Long> starts = Map.of(new TopicPartition("orders", 0), 1L);
        Map<String, Log> topics = Map.of("orders", log(0, "a=of yesterday", "b=1"));
        ReportedVerdict verdict = check("order a stored\norder b stored\n", null, topics, "delete", starts);

        assertEquals(1, verdict.count(ReportedAnomaly.NOT_STORED), verdict.sentence());
        assertEquals(Result.FAIL, verdict.outcome().result());
    }

    @Test
    void doesNotCountOlderRecordWithRepeatedId() throws Exception {
        Map<TopicPartition, Long> starts = Map.of(new TopicPartition("orders", 0), 1L);
        Map<String, Log> topics = Map.of("orders", log(0, "a=old", "a=1"));
        ReportedVerdict verdict = check("order a stored\n".repeat(2), null, topics, "delete", starts);

        assertEquals(Result.INCOMPLETE, verdict.outcome().result());
        assertEquals(1, verdict.count(ReportedAnomaly.FEWER_STORED));
    }

    @Test
    void doesNotPassIfStartOfRunIsUnknown() throws Exception {
        Map<TopicPartition, Long> starts = Map.of(new TopicPartition("orders", 0), EndOffsets.UNKNOWN);
        Map<String, Log> topics = Map.of("orders", log(0, "a=old", "a=1"));
        ReportedVerdict equalCounts = check("order a stored\n".repeat(2), null, topics, "delete", starts);
        ReportedVerdict missing = check("order a stored\norder b stored\n", null, topics, "delete", starts);

        assertEquals(Result.INCOMPLETE, equalCounts.outcome().result());
        assertTrue(equalCounts.sentence().contains("unavailable when the program started"), equalCounts.sentence());
        assertEquals(Result.FAIL, missing.outcome().result());
    }

    /** The topic reader refuses a topic with another ID, whose first records the start offsets would skip. */
    @Test
    void requiresSameTopicUnlessItWasEmptyAtStart() throws Exception {
        EndOffsets starts = new EndOffsets(
                Map.of(new TopicPartition("used", 0), 5L, new TopicPartition("empty", 0), 0L),
                Map.of("used", "id 1", "empty", "id 2"));
        Map<String, String> requiredIds = new HashMap<>();
        ReportedRecordsCheck.Reader reader = check -> requiredIds.put(check.topic, String.valueOf(check.topicId));

        new ReportedStoredCheck(BinaryTopic.reports(List.of("a")), BinaryTopic.KEY, starts, reader)
                .check(Set.of("used", "empty"));

        assertEquals(Map.of("used", "id 1", "empty", "null"), requiredIds);
    }

    @Test
    void isIncompleteIfMissingRecordMayBeCompactedOrExpired() throws Exception {
        String output = "order a stored\norder b stored\n";
        ReportedVerdict compacted = check(output, null, Map.of("orders", log(0, "b=1")), "compact", Map.of());

        assertEquals(Result.INCOMPLETE, compacted.outcome().result(), compacted.sentence());

        ReportedVerdict expired = check(output, null, Map.of("orders", log(1, "a=1", "b=1")));

        assertEquals(Result.INCOMPLETE, expired.outcome().result(), expired.sentence());
        assertTrue(expired.sentence().contains("begins at offset 1"), expired.sentence());
    }

    @Test
    void isIncompleteIfPatternMatchesNoLine() throws Exception {
        ReportedVerdict verdict = check("Order a is stored\n", null, Map.of("orders", log(0, "a=1")));

        assertEquals(Result.INCOMPLETE, verdict.outcome().result());
        assertTrue(
                verdict.sentence()
                        .contains("matches nothing in the program's output (1 line, ending with 'Order a is stored')"),
                verdict.sentence());
    }

    @Test
    void rejectsPatternWithoutGroup() {
        Cli.Exit exit = assertThrows(Cli.Exit.class, () -> collectReports("order .+ stored", ""));

        assertEquals(Cli.USAGE, exit.code);
    }

    @Test
    void isIncompleteIfRepeatedIdHasFewerRecordsThanLines() throws Exception {
        ReportedVerdict verdict = check("order a stored\n".repeat(3), null, Map.of("orders", log(0, "a=1", "a=2")));

        assertEquals(Result.INCOMPLETE, verdict.outcome().result());
        assertEquals(1, verdict.count(ReportedAnomaly.FEWER_STORED));
        assertTrue(
                verdict.sentence().contains("the ID a appears in 3 lines of the program's output but in 2 records"),
                verdict.sentence());
    }

    @Test
    void passesRepeatedIdOnlyIfCountsAgree() throws Exception {
        String output = "order a stored\n".repeat(2);
        ReportedVerdict equal = check(output, null, Map.of("orders", log(0, "a=1", "a=2")));
        ReportedVerdict withOlder = check(output, null, Map.of("orders", log(0, "a=old", "a=old", "a=1")));

        assertEquals(Result.PASS, equal.outcome().result());
        assertEquals(Result.INCOMPLETE, withOlder.outcome().result());
    }

    @Test
    void failsForMissingRecordDespiteRepeatedLines() throws Exception {
        String output = "order a stored\norder b stored\n".repeat(2);
        ReportedVerdict verdict = check(output, null, Map.of("orders", log(0, "a=1")));

        assertEquals(Result.FAIL, verdict.outcome().result());
        assertEquals(1, verdict.count(ReportedAnomaly.NOT_STORED));
        assertTrue(verdict.sentence().startsWith("the program reported 2 distinct IDs as stored"), verdict.sentence());
    }

    @Test
    void addsUpTopicsUnlessRecordsAreMirrored() throws Exception {
        Map<String, Log> topics = Map.of("audit", log(0, "a=1", "a=2"), "orders", log(0, "a=1", "a=2"));
        ReportedVerdict linePerCopy = check("order a stored\n".repeat(4), null, topics);
        ReportedVerdict lostInBoth = check("order a stored\n".repeat(3), null, topics);

        assertEquals(Result.PASS, linePerCopy.outcome().result());
        assertEquals(1, lostInBoth.count(ReportedAnomaly.FEWER_STORED));
    }

    @Test
    void isIncompleteIfCleanupPolicyIsUnknownAndRecordIsMissing() throws Exception {
        String output = "order a stored\norder b stored\n";
        ReportedVerdict verdict = check(output, null, Map.of("orders", log(0, "b=1")), null, Map.of());

        assertEquals(Result.INCOMPLETE, verdict.outcome().result());
    }

    @Test
    void handlesColorCodesAndFragmentedLines() throws Exception {
        ReportedRecords reported = new ReportedRecords("--stored", Pattern.compile(STORED_PATTERN));
        byte[] bytes = "order \u001b[32ma\u001b[0m stored\r\norder \u00e9 stored".getBytes(StandardCharsets.UTF_8);
        var fragmentedInput = new ByteArrayInputStream(bytes) {
            @Override
            public synchronized int read(byte[] buffer, int offset, int length) {
                return super.read(buffer, offset, Math.min(length, 3));
            }
        };

        var copy = new ByteArrayOutputStream();
        new ProgramOutput("stdout", List.of(reported), ProgramOutput.Source.LIVE).read(fragmentedInput, copy);

        assertArrayEquals(bytes, copy.toByteArray());
        assertEquals(
                List.of("a", "\u00e9"),
                reported.all().stream().map(record -> record.id).toList());
    }

    @Test
    void anUnrelatedTopicDoesNotExcuseAMissingRecord() throws Exception {
        Map<String, Log> topics = Map.of("metrics", log(0, "unrelated"), "orders", log(0, "id:a"));

        assertEquals(
                "fail",
                check("order a stored\norder b stored\n", "id:(.+)", topics).verdict());
    }

    @Test
    void aCompactedTopicPassesIfNoRecordIsMissing() throws Exception {
        assertEquals(
                "pass",
                check("order a stored\n", null, Map.of("orders", log(0, "a=1")), "compact", Map.of())
                        .verdict());
    }

    @Test
    void aDuplicateWithinOneTopicDoesNotMeanThatTheTopicsAreMirrored() throws Exception {
        Map<String, Log> topics = Map.of("audit", log(0, "b=1"), "orders", log(0, "a=1", "a=1", "b=2"));

        assertEquals(
                "pass",
                checkIn(topics.keySet(), "order a stored\norder b stored\norder b stored\n", topics)
                        .verdict());
    }

    @Test
    void readsNoFurtherTopicAfterAnInterruption() throws Exception {
        List<String> readTopics = new ArrayList<>();
        ReportedRecordsCheck.Reader reader = check -> {
            readTopics.add(check.topic);
            check.interrupt();
        };

        ReportedVerdict verdict = new ReportedStoredCheck(
                        BinaryTopic.reports(List.of("a")), RecordId.KEY, new EndOffsets(Map.of(), Map.of()), reader)
                .check(Set.of("audit", "orders"));

        assertEquals(1, readTopics.size());
        assertThrows(InterruptedException.class, verdict::requireNotInterrupted);
    }
}
