package scripts.crashtest.output;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.crashtest.input.AppRecord;
import scripts.crashtest.input.InputRecords;
import scripts.crashtest.input.Template;
import scripts.crashtest.input.TemplateInput;
import scripts.crashtest.input.file.InputFile;
import scripts.lib.checks.reported.RecordId;
import support.Inputs;

class InputIdsTest {
    private static AppRecord record(String key, String value) {
        return Inputs.record(key, value);
    }

    private static InputRecords listed(String... keys) {
        return Inputs.listed(Stream.of(keys).map(key -> record(key, "v")).toList(), RecordId.KEY);
    }

    @Test
    void suggestsWhereTheOutputCarriesItsId() {
        InputRecords input = listed("a", "b", "c");
        AppRecord withHeader = record("x", "y");
        withHeader.headers().add("source", "c".getBytes(UTF_8));

        assertTrue(OutputAdvice.suggest(input, List.of(withHeader)).endsWith("--id-in-header source."));
        assertTrue(OutputAdvice.suggest(input, List.of(record("x", "{\"n\":1,\"order\":\"b\"}")))
                .contains("'\"order\":\"([\\w.@-]+)'"));
    }

    @Test
    void aSinkMayPrintABinaryKeyAsANumber() {
        assertEquals(1, listed("a", "\0\0\0\7").sourceOfLine("7", RecordId.KEY));
    }

    @Test
    void findsAProtobufKeyOfALaterMessageAndAKeyWhoseSchemaIsInAHeader() {
        InputRecords input = listed("a", "bc");
        AppRecord avro = record("\4bc", "v");
        avro.headers().add("__key_schema_id", ("\1" + "g".repeat(16)).getBytes(ISO_8859_1));

        assertEquals(1, input.sourceOf(record("\0\0\0\0\1\2\2\n\2bc", "v"), RecordId.KEY));
        assertEquals(1, input.sourceOf(avro, RecordId.KEY));
    }

    @Test
    void generatedIdsAvoidTheRowsOfEarlierRuns() {
        InputRecords input = Inputs.generated("{id}");
        Stream<String> rows = LongStream.range(0, 10_000)
                .map(step -> 1_000_000_000 + 100_000 * step)
                .filter(id -> id < 1_500_000_000 || id > 1_510_000_000)
                .mapToObj(id -> "order|" + id);

        input.avoidIdsIn(rows);

        long first = Long.parseLong(input.id(0));
        assertTrue(first > 1_499_900_000 && first <= 1_505_000_000, input.id(0));
    }

    @Test
    void anEmptyValueInAFileIsATombstone(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(directory.resolve("dump.txt"), "a:\n");

        assertNull(InputFile.read(file).records().get(0).value());
    }

    @Test
    void withKeysTheIdIsFoundAmongOtherNumbersInTheValue() {
        TemplateInput input = Inputs.generated("{id}");
        input.spreadOver(3);

        assertEquals("key-1", new String(input.get(4).key(), UTF_8));
        assertEquals(4, input.sourceOf(record("key-1", "time=2147000000 id=" + input.id(4)), RecordId.KEY));
    }

    @Test
    void anIgnoredFieldIsRemovedAtAnyDepthOrByItsPath() {
        IgnoredFields fields = new IgnoredFields(List.of("time", "meta.id"));
        String value = "{\"id\":1.50,\"time\":1,\"meta\":{\"id\":2},\"items\":[{\"time\":3,\"n\":null}]}";

        assertEquals(
                "{\"id\":1.50,\"meta\":{},\"items\":[{\"n\":null}]}",
                new String(fields.removeFrom(value.getBytes(UTF_8)), UTF_8));
        assertEquals("{time", new String(fields.removeFrom("{time".getBytes(UTF_8)), UTF_8));
    }

    private static int find(IdFinder finder, String topic, String key, String value) {
        return finder.sourceOf(topic, record(key, value), record(key, value));
    }

    @Test
    void theIdsInATopicsValuesAreUsedIfItsKeysHaveNone() {
        InputRecords input = Inputs.generated("{id}");
        input.get(5);
        IdFinder finder = new IdFinder(input, RecordId.KEY);

        assertEquals(3, find(finder, "out", "customer", "{\"order\":" + input.id(3) + "}"));
        assertTrue(finder.describePlace("out").orElseThrow().contains("IDs in their values"));

        // A value that names two records would let one of them stand in for the other.
        assertEquals(InputRecords.NOT_FOUND, find(finder, "out", "customer", input.id(3) + " before " + input.id(4)));

        assertEquals(1, find(finder, "keyed", input.id(1), "v"));
        assertEquals(InputRecords.NOT_FOUND, find(finder, "keyed", "error", input.id(2)));
    }

    @Test
    void aShortIdCountsOnlyUnderTheNameThatItHasInTheInput() {
        InputRecords input = Inputs.listed(
                List.of(record(null, "{\"orderId\":1,\"amount\":2}"), record(null, "{\"orderId\":2,\"amount\":1}")),
                InputFile.locationOf("orderId"));
        IdFinder finder = new IdFinder(input, RecordId.KEY);

        assertEquals(InputRecords.NOT_FOUND, find(finder, "numbered", null, "{\"invoice\": 1}"));
        assertEquals(1, find(finder, "by-customer", "1", "{\"orderId\":2}"));
        assertEquals(InputRecords.NOT_FOUND, find(finder, "by-customer", "1", "{}"));
        assertEquals(1, find(finder, "out", null, "{\"amount\": 1, \"orderId\": 2}"));
        assertEquals(0, find(finder, "out", null, "{\"amount\": 2, \"orderId\": 1}"));
    }

    @Test
    void aTemplateDerivesAUuidAndABinaryKeyFromTheId() {
        InputRecords input = new TemplateInput(List.of(record("{id.long}", "{uuid} {now} {now.ms}")));
        AppRecord record = Template.withTime(input.get(7), 1_000);
        String[] words = new String(record.value(), UTF_8).split(" ");

        assertEquals(Long.parseLong(input.id(7)), ByteBuffer.wrap(record.key()).getLong());
        assertEquals(7, input.sourceOf(record, RecordId.KEY));
        assertEquals(4, UUID.fromString(words[0]).version());
        assertEquals(7, input.sourceOfLine(words[0].toUpperCase(Locale.ROOT), RecordId.KEY));
        assertEquals(List.of("1970-01-01T00:00:01.000Z", "1000"), List.of(words[1], words[2]));
    }

    @Test
    void suggestsFinalValuesForAnAggregation() {
        List<AppRecord> totals = List.of(record("total", "1"), record("total", "2"));

        assertTrue(OutputAdvice.suggest(listed("a", "b"), totals).endsWith("Add --compare final-values."));
    }

    @Test
    void anIntegerKeyHasFourBytes() {
        InputRecords input = new TemplateInput(List.of(record("{id.int}", "text")));

        assertEquals(Integer.BYTES, input.get(7).key().length);
        assertEquals(
                Integer.parseInt(input.id(7)),
                ByteBuffer.wrap(input.get(7).key()).getInt());
        assertEquals(7, input.sourceOf(input.get(7), RecordId.KEY));
    }
}
