package scripts.lib.checks.output;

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
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import scripts.lib.checks.reported.RecordId;
import scripts.lib.core.cli.Cli;

class InputFileTest {
    @TempDir
    Path directory;

    private InputRecords read(byte[] bytes) throws IOException {
        return InputFile.read(Files.write(directory.resolve("input"), bytes), RecordId.KEY);
    }

    private InputRecords read(String text) throws IOException {
        return read(text.getBytes(UTF_8));
    }

    private static List<String> describe(InputRecords records) {
        return IntStream.range(0, records.limit())
                .mapToObj(records::get)
                .map(record -> AppRecord.summarize(record.key()) + "=" + AppRecord.summarize(record.value()))
                .toList();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"a:x:1\nb:\u00e9\n", "{\"key\":\"a\",\"value\":\"x:1\"}\n{\"key\":\"b\",\"value\":\"\u00e9\"}\n"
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

        Cli.Exit refusal = assertThrows(Cli.Exit.class, () -> InputFile.read(file, RecordId.KEY));

        assertTrue(refusal.getMessage().contains("line 1: The file is read as JSON Lines"), refusal.getMessage());
    }

    @Test
    void jsonLinesCarryBinaryDataHeadersAndNulls() throws IOException {
        InputRecords records = read("""
            {"keyBase64":"AP8=","value":{"price":1.10,"note":null},"headers":{"h":"1"},"headersBase64":{"b":"/w=="}}
            {"key":"gone","value":null}
            """);

        AppRecord first = records.get(0);
        assertArrayEquals(new byte[] {0, -1}, first.key());
        assertEquals("{\"price\":1.10,\"note\":null}", new String(first.value(), UTF_8));
        assertArrayEquals("1".getBytes(UTF_8), first.headers().lastHeader("h").value());
        assertArrayEquals(new byte[] {-1}, first.headers().lastHeader("b").value());
        assertNull(records.get(1).value());
    }

    @Test
    void recordsWithAPlaceholderAreRepeatedWithNewIds() throws IOException {
        InputRecords records = read("a:{id}\nb:{id}\n");

        assertEquals(InputRecords.UNLIMITED, records.limit());
        assertEquals("a", new String(records.get(2).key(), UTF_8));
        assertEquals(2, records.indexOf(new String(records.get(2).value(), UTF_8)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        ;; | contains no records
        {"orderId":1} | line 1: 'orderId' isn't a field of a record
        {"value":1};a:b | line 2: The file is read as JSON Lines
        {"value":1} {"value":2} | line 1: The file is read as JSON Lines
        {"valueBase64":"?"} | valid Base64
        {"value":"a","valueBase64":"YQ=="} | not both
        {"headers":[]} | must be an object
        a:{id};b:1 | Only some records
        """)
    void namesTheProblem(String lines, String message) {
        assertRefused(lines.replace(';', '\n'), message);
    }

    @Test
    void refusesWhatExceedsTheLimits() throws IOException {
        String largest = "k:" + "x".repeat(InputFile.MAX_RECORD_BYTES - 1) + "\n";

        assertEquals(1, read(largest).limit());
        assertRefused("k" + largest, "line 1: The record has 1,000,001 bytes");
        assertRefused(largest.repeat(InputFile.MAX_TOTAL_BYTES / InputFile.MAX_RECORD_BYTES + 1), "too large");
        assertRefused("k:v\n".repeat(InputFile.MAX_RECORDS + 1), "too large");
    }

    private void assertRefused(String text, String message) {
        Cli.Exit exit = assertThrows(Cli.Exit.class, () -> read(text));
        assertEquals(Cli.USAGE, exit.code);
        assertTrue(exit.getMessage().contains(message), exit.getMessage());
    }
}
