package scripts.crashtest.input.file;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import scripts.crashtest.input.AppRecord;
import scripts.lib.core.cli.Cli;
import support.TestOrder;

@Order(TestOrder.LONG)
class InputFileTest {
    @TempDir
    Path directory;

    private InputFile read(byte[] bytes) throws IOException {
        return InputFile.read(Files.write(directory.resolve("input"), bytes));
    }

    private InputFile read(String text) throws IOException {
        return read(text.getBytes(UTF_8));
    }

    private static List<String> describe(InputFile file) {
        return file.records().stream()
                .map(record -> AppRecord.summarize(record.key()) + "=" + AppRecord.summarize(record.value()))
                .toList();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a:x:1\nb:\u00e9\n",
                "a\tx:1\nb\t\u00e9\nProcessed a total of 2 messages\n",
                "Option --property is deprecated and will be removed. Use another.\na\tx:1\nb\t\u00e9\n",
                "The consumer rebalance protocol (KIP-848) is ready! Set group.protocol\na\tx:1\nb\t\u00e9\n",
                "CreateTime:1\tPartition:0\tNO_HEADERS\ta\tx:1\nCreateTime:2\tPartition:1\th:1\tb\t\u00e9\n",
                "{\"key\":\"a\",\"value\":\"x:1\"}\n{\"key\":\"b\",\"value\":\"\u00e9\"}\n",
                "[\n\t{\"key\": \"a\",\n\t\"value\": \"x:1\"},\n\t{\"key\": \"b\", \"value\": \"\u00e9\"}\n]\n",
                """
                {"topic":"t","partition":0,"offset":0,"ts":1,"headers":["h","1"],"key":"a","payload":"x:1"}
                {"topic":"t","partition":0,"offset":1,"ts":2,"key":"b","payload":"\u00e9"}
                % Reached end of topic t [0] at offset 2: exiting
                """
            })
    void readsTheSameRecordsHoweverTheFileWasSaved(String text) throws IOException {
        List<String> expected = List.of("a=x:1", "b=\u00e9");

        for (String saved : List.of(
                text,
                text.strip(),
                "\ufeff" + text,
                text.replace("\n", "\r\n"),
                text.replace("\n", "\r"),
                "\n \n" + text.replace("\n", "\n\t\n"),
                text.replace("\n", "\n\ufeff"))) {
            assertEquals(expected, describe(read(saved)), saved);
        }
        assertEquals(expected, describe(read(text.getBytes(UTF_16))));
    }

    @ParameterizedTest
    @ValueSource(strings = {"[", "// exported", "```jsonl"})
    void aJsonFileIsNeverReadAsKeysAndValues(String firstLine) throws IOException {
        Path file = Files.writeString(directory.resolve("input.jsonl"), firstLine + "\n{\"key\":\"a\"}\n");

        Cli.Exit refusal = assertThrows(Cli.Exit.class, () -> InputFile.read(file));

        assertTrue(refusal.getMessage().contains(": The file is read as JSON"), refusal.getMessage());
    }

    @Test
    void jsonLinesCarryBinaryDataHeadersAndNulls() throws IOException {
        List<AppRecord> records = read("""
            {"keyBase64":"AP8=","value":{"price":1.10,"note":null},"headers":{"h":"1"},"headersBase64":{"b":"/w=="}}
            {"key":"gone","value":null}
            """).records();

        AppRecord first = records.get(0);
        assertArrayEquals(new byte[] {0, -1}, first.key());
        assertEquals("{\"price\":1.10,\"note\":null}", new String(first.value(), UTF_8));
        assertArrayEquals("1".getBytes(UTF_8), first.headers().lastHeader("h").value());
        assertArrayEquals(new byte[] {-1}, first.headers().lastHeader("b").value());
        assertNull(records.get(1).value());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"n\":1.10,\"orderId\":\"a b\"}\n{\"n\":1.10,\"orderId\":\"c\"}",
                "[{\"n\":1.10,\"orderId\":\"a b\"},{\"n\":1.10,\"orderId\":\"c\"}]",
                "[\n {\n  \"n\": 1.10,\n  \"orderId\": \"a b\"\n },\n {\n  \"n\": 1.10,\n  \"orderId\": \"c\"\n }\n]",
                "null\t{\"n\":1.10,\"orderId\":\"a b\"}\nnull\t{\"n\":1.10,\"orderId\":\"c\"}"
            })
    void plainEventsStayAsTheyAreAndHaveAnIdField(String text) throws IOException {
        InputFile file = read(text);

        assertEquals(
                List.of("(null)={\"n\":1.10,\"orderId\":\"a b\"}", "(null)={\"n\":1.10,\"orderId\":\"c\"}"),
                describe(file));
        assertEquals(Optional.of("orderId"), file.findIdField());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        user:1~{"a":1} | user:1={"a":1}
        {"k":1}~{"a":1} | {"k":1}={"a":1}
        {id}~{"a":{id}} | {id}={"a":{id}}
        gone~null | gone=(null)
        {"s":"a}:b"} | (null)={"s":"a}:b"}
        {"k":1}:v | {"k":1}=v
        k:{"a":~1} | k={"a":~1}
        {"a":~{id}} | (null)={"a":~{id}}
        {id}:{"a":{id}} | {id}={"a":{id}}
        """)
    void findsTheEndOfTheKey(String line, String record) throws IOException {
        assertEquals(List.of(record.replace('~', '\t')), describe(read(line.replace('~', '\t'))));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        CreateTime:1~h:1~a;CreateTime:2~NO_HEADERS~b | (null)=a | 1 | false
        NO_HEADERS~a;h:1~b | (null)=a | 0 | false
        CreateTime:1~h:1,g:2~a | (null)=a | 2 | true
        CreateTime:1~user:1~a | user:1=a | 0 | true
        CreateTime:1~user:1~a;CreateTime:2~null~b | user:1=a | 0 | false
        """)
    void tellsHeadersFromKeysOrWarns(String lines, String first, int headers, boolean warns) throws IOException {
        InputFile file = read(lines.replace(';', '\n').replace('~', '\t'));

        assertEquals(first, describe(file).get(0));
        assertEquals(headers, file.records().get(0).headers().toArray().length);
        assertEquals(warns, file.warning().isPresent());
    }

    @Test
    void valuesKeepTheirTextAcrossTheParsersBuffers() throws IOException {
        List<String> values = List.of("[{id}]", "7", "\"" + "x".repeat(9_000) + "\"", "{\"n\": {now.ms}}", "true", "8");
        String array = "[" + String.join(",", values) + "]";

        for (String text : List.of(String.join("\n", values), "\n" + String.join(" ", values), array)) {
            InputFile file = InputFile.read(Files.writeString(directory.resolve("input.json"), text));
            assertEquals(
                    values,
                    file.records().stream()
                            .map(record -> new String(record.value(), UTF_8))
                            .toList());
        }
    }

    /** The invalid text at the end of each file would cause another error if it were read. */
    @Tag("slow")
    @ParameterizedTest
    @ValueSource(strings = {",", ",\t", ",\r\n"})
    void theLayoutOfALargeArrayDoesNotMatter(String separator) throws IOException {
        // The lengths differ, so that the pieces of a line end at every position of an event.
        List<String> events = IntStream.range(0, 17_000)
                .mapToObj(number ->
                        "{\"text\":\"" + "x".repeat(990 + number % 23) + "\",\"n\":[0" + ",{id}".repeat(9) + "]}")
                .toList();

        InputFile file = read("[" + String.join(separator, events) + "]");

        assertTrue(events.equals(file.records().stream()
                .map(record -> new String(record.value(), UTF_8))
                .toList()));
    }

    @Test
    void stopsReadingAtALimit() {
        int count = 2 * RecordList.MAX_RECORDS;

        assertRefused("k:v\n".repeat(count) + "\0", "line 200001: The file is too large");
        assertRefused("k\tv\n".repeat(count) + "\0", "line 200001: The file is too large");
        assertRefused("[" + "{\"n\":1},\n".repeat(count) + "\0", "line 200001: The file is too large");
        assertRefused("{\"n\":[" + "1,".repeat(2 * RecordList.MAX_RECORD_BYTES), "line 1: The record is too large");
    }

    @Test
    void warnsIfAColonOrATabCouldEndTheKey() throws IOException {
        InputFile file = read("user:1\tgold\n");

        assertEquals(List.of("user=1\tgold"), describe(file));
        assertTrue(file.warning().orElseThrow().contains("kcat -J"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        ;; | contains no records
        {"key":"a","vaule":1} | line 1: This looks like a record with a key, but 'vaule' isn't one of the fields
        {"value":1};a:b | line 2: The file is read as JSON
        {"value":1};{"vaule":2} | line 2: Some values in the file describe a record
        {"value":{id}} | {id} must be inside a string
        a~1;rest of the value | line 2: Other lines have a key, a tab and a value, but this line has no tab
        Warning: deprecated;a~{"n":1};b~{"n":2} | line 1: Other lines have a key, a tab and a value
        // exported;{"n":1};{"n":2} | line 1: The file is read as JSON
        a~1;b~2~3 | line 2: Other lines have a key, a tab and a value, but this line has several tabs
        {"valueBase64":"?"} | valid Base64
        {"value":"a","valueBase64":"YQ=="} | not both
        [;{"n":1},;] | line 3: The file is read as JSON, but it isn't valid here. JSON doesn't allow a trailing comma
        {"n":1,} | trailing comma before a closing bracket (column 8).
        {"n":1 "m":2} | was expecting comma to separate Object entries (column 8).
        {"n":1e9999999999} | A number in this value is too large.
        {"headers":[]} | must be an object
        """)
    void namesTheProblem(String lines, String message) {
        assertRefused(lines.replace(';', '\n').replace('~', '\t'), message);
    }

    @Tag("slow")
    @Test
    void refusesWhatExceedsTheLimits() throws IOException {
        String largest = "k:" + "x".repeat(RecordList.MAX_RECORD_BYTES - 1) + "\n";

        assertEquals(1, read(largest).records().size());
        assertRefused("k" + largest, "line 1: The record has 1,000,001 bytes");
        assertRefused(largest.repeat(RecordList.MAX_TOTAL_BYTES / RecordList.MAX_RECORD_BYTES + 1), "too large");
        assertRefused("k:v\n".repeat(RecordList.MAX_RECORDS + 1), "too large");
    }

    private void assertRefused(String text, String message) {
        Cli.Exit exit = assertThrows(Cli.Exit.class, () -> read(text));
        assertEquals(Cli.USAGE, exit.code);
        assertTrue(exit.getMessage().contains(message), exit.getMessage());
    }
}
