package compatibility;

import static compatibility.Precision.EXACT;
import static compatibility.Precision.WORDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Checks which changes count as differences. These tests need neither a release nor a cluster. */
class ComparisonTest {
    private static final String TABLE = """
        NODE     ID  STATE  FIRST ACK
        kafka01   1  up       +5.21 s
        kafka02   2           +0.10 s
        """;

    @Test
    void additionsAreCompatible() throws IOException {
        String before = "{'type':'node','state':'up'}";
        String after = "{'type':'link'}\n{'type':'node','rack':'a','state':'up'}";

        assertEquals(List.of(), compare(EXACT, before, after));
        assertEquals(List.of(), compare(WORDS, before, after));
    }

    @Test
    void removedFieldsChangedTypesAndChangedWordsAreReported() throws IOException {
        assertEquals(
                List.of(
                        "node[].id type: integer -> string",
                        "node[].state: up -> running",
                        "node[].pid type: integer -> (nothing)"),
                compare(
                        WORDS,
                        "{'type':'node','id':1,'state':'up','pid':7}",
                        "{'type':'node','id':'1','state':'running'}"));
    }

    @Test
    void numbersAreComparedOnlyAtExactPrecision() throws IOException {
        String before = "{'type':'outage','gap':{'ms':5.5},'nodes':[1,2]}";
        String after = "{'type':'outage','gap':{'ms':0.5},'nodes':[1,2,3]}";

        assertEquals(List.of(), compare(WORDS, before, after));
        assertEquals(
                List.of("outage[0].gap.ms: 5.5 -> 0.5", "outage[0].nodes: [1, 2] -> [1, 2, 3]"),
                compare(EXACT, before, after));
    }

    @Test
    void timestampsAndGeneratedIdsAreNotWords() throws IOException {
        assertEquals(List.of(), compare(WORDS, "{'at':'12:00','id':'p5c606b'}", "{'at':'12:01','id':'pc90dfa'}"));
        assertEquals(List.of(), compare(EXACT, "{'ts':'12:00'}", "{'ts':'12:01'}"));
    }

    @Test
    void aRunIdWithoutDigitsIsNotAWord() {
        Instant now = Instant.parse("2026-12-30T23:35:00Z");

        assertEquals(
                List.of("myarrdic", "matrix-myarrdic"),
                Stream.of("myarrdic", "matrix-myarrdic", "isolated", "up")
                        .filter(word -> Precision.containsTime(word, now))
                        .toList());
    }

    @Test
    void sentencesMayBeReworded() throws IOException {
        assertEquals(List.of(), compare(EXACT, "PASS: all 30 are there.", "PASS: the log has 30 records."));
        assertEquals(List.of(), compare(EXACT, "{'note':'it was mended anew'}", "{'note':'the link was healed'}"));
    }

    @Test
    void theVerdictMustStayOnTheLastLine() throws IOException {
        assertEquals(List.of("last line: PASS: -> (nothing)"), compare(WORDS, "PASS: fine.", "PASS: fine.\nBye."));
    }

    @Test
    void textBetweenEventsIsReported() throws IOException {
        assertEquals(List.of("stdout: only JSON -> JSON and text"), compare(WORDS, "{'a':1}", "{'a':1}\nDone."));
    }

    @Test
    void tableCellsAreFoundByTheirAlignment() throws IOException {
        assertEquals(List.of("table NODE[].STATE: up -> ok"), compare(WORDS, TABLE, TABLE.replace("up", "ok")));
        assertEquals(List.of(), compare(WORDS, TABLE, TABLE.replace("0.10", "0.20")));
        assertEquals(
                List.of("table NODE[1].FIRST ACK: +0.10 s -> +0.20 s"),
                compare(EXACT, TABLE, TABLE.replace("0.10", "0.20")));
    }

    @Test
    void aColumnMayBeAppendedButNotInserted() throws IOException {
        assertEquals(List.of(), compare(WORDS, "NODE  STATE", "NODE  STATE  RACK"));
        assertEquals(List.of("table NODE column 2: STATE -> RACK"), compare(WORDS, "NODE  STATE", "NODE  RACK  STATE"));
    }

    @Test
    void stableLinesKeepTheirFormat() throws IOException {
        String line = "50 records sent, 1.25 ms avg latency, 3 ms 99.9th.";

        assertEquals(List.of(), compare(WORDS, line, "9 records sent, 310.00 ms avg latency, 12 ms 99.9th."));
        assertEquals(1, compare(WORDS, line, line.replace("1.25", "1.2")).size());
        assertEquals(1, compare(WORDS, line, line.replace("99.9th", "99.5th")).size());
        assertEquals(List.of(), compare(WORDS, "Error sending 1: too large", "Error sending 1: rejected"));
        assertEquals(List.of("line: Sent: N -> (nothing)"), compare(WORDS, "Sent: 1", "Sent 1"));
        assertEquals(List.of("line: 2 -> (nothing)"), compare(EXACT, "2", "node 2"));
    }

    @Test
    void filesAndTheirJsonAreCompared() throws IOException {
        Output before = new Output(0, "", Map.of("report.html", "", "verdict.json", "{\n\"verdict\": \"pass\"\n}"));
        Output after = new Output(0, "", Map.of("verdict.json", "{\"verdict\": \"ok\"}"));

        assertEquals(
                List.of("files: report.html -> (nothing)", "verdict.json object[].verdict: pass -> ok"),
                compare(Case.of(WORDS), before, after).stream().sorted().toList());
    }

    @Test
    void ignoredSubjectsKeepTheirTypes() throws IOException {
        Case testCase = Case.of(EXACT).ignoring("*.lag");

        assertEquals(List.of(), compare(testCase, printed("{'lag':1}"), printed("{'lag':2}")));
        assertEquals(
                List.of("object[].lag type: integer -> decimal"),
                compare(testCase, printed("{'lag':1}"), printed("{'lag':1.0}")));
    }

    @Test
    void exitCodesMustMatchEachOtherAndTheCase() throws IOException {
        Output usageError = new Output(2, "", Map.of());

        assertEquals(List.of("exit code: 0 -> 2"), compare(Case.of(WORDS), printed(""), usageError));
        assertEquals(List.of(), compare(Case.of(WORDS).exits(2), usageError, usageError));
        assertEquals(
                List.of("exit code of both releases: expected 0 -> 2"),
                compare(Case.of(WORDS), usageError, usageError));
    }

    @Test
    void shortNamesAndAritiesAreComparedButHiddenOptionsAreNot() {
        CommandSpec before = CommandSpec.create()
                .addOption(OptionSpec.builder("-t", "--topic").arity("1").build())
                .addOption(OptionSpec.builder("--hold").arity("1").hidden(true).build());
        CommandSpec after = CommandSpec.create()
                .addOption(OptionSpec.builder("--topic").arity("1..*").build())
                .addOption(OptionSpec.builder("--new").build());

        assertEquals(
                List.of("-t arity: 1 -> (nothing)", "--topic arity: 1 -> 1..*"),
                withoutOrigin(OptionFacts.of(before).missingFrom(OptionFacts.of(after), "")));
    }

    @Test
    void anEntryExcusesOnlyItsOwnDifference() {
        IntendedDifferences intended = new IntendedDifferences("""
            Reason: The state is up,
              as in earlier releases.
            healthy: cluster status*: running -> up
            healthy: nodes*
            node-down: nodes*
            """);
        Difference correction = new Difference("healthy: cluster status: node[0].state", "running", "up");
        Difference regression = new Difference("healthy: cluster status: node[0].state", "up", "running");

        assertEquals(List.of(regression), intended.unintended(List.of(correction, regression)));
        assertEquals(List.of("healthy: nodes*"), intended.unused(Situation.HEALTHY));
    }

    @Test
    void anEntryNeedsAReasonAndASituation() {
        assertThrows(IllegalArgumentException.class, () -> new IntendedDifferences("Reason: x\n\nhealthy: nodes*"));
        assertThrows(IllegalArgumentException.class, () -> new IntendedDifferences("Reason: x\n*: nodes*"));
    }

    private static List<String> compare(Precision precision, String before, String after) throws IOException {
        return compare(Case.of(precision), printed(before), printed(after));
    }

    private static List<String> compare(Case testCase, Output before, Output after) throws IOException {
        return withoutOrigin(Comparison.compare("", testCase, before, after));
    }

    /** The tests write JSON with single quotes, which need no escaping. */
    private static Output printed(String stdout) {
        return new Output(0, stdout.replace('\'', '"'), Map.of());
    }

    private static List<String> withoutOrigin(List<Difference> differences) {
        return differences.stream()
                .map(difference -> difference.toString().replaceFirst(": ", ""))
                .toList();
    }
}
