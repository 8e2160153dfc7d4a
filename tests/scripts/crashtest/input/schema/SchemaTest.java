package scripts.crashtest.input.schema;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import scripts.lib.core.cli.Cli;

/** Uses the real Avro and Protobuf libraries. The expected bytes follow from the formats' specifications. */
@Tag("slow")
class SchemaTest {
    private static final String ORDER = """
        {"type": "record", "name": "Order", "fields": [
          {"name": "id", "type": "string"},
          {"name": "count", "type": ["null", "long"], "default": null},
          {"name": "price", "type": {"type": "bytes", "logicalType": "decimal", "precision": 6, "scale": 2}},
          {"name": "at", "type": {"type": "long", "logicalType": "timestamp-millis"}, "default": 0},
          {"name": "items", "default": [], "type": {"type": "array", "items": {"type": "record", "name": "Item",
            "fields": [{"name": "size", "type": {"type": "enum", "name": "Size", "symbols": ["S", "L"]}}]}}}]}
        """;

    @TempDir
    Path directory;

    private SchemaFile write(String name, String text, String message) throws IOException {
        Files.createDirectories(directory.resolve(name).getParent());
        return SchemaFile.read(Files.writeString(directory.resolve(name), text) + message);
    }

    private SchemaFile shop() throws IOException {
        write("shop/money.proto", "syntax = 'proto3'; package shop; message Money { int32 cents = 1; }", "");
        return write("shop/order.proto", """
            syntax = "proto3";
            import "shop/money.proto";
            message Other {}
            message Order { string order_id = 1; repeated shop.Money prices = 2; }
            """, ":Order");
    }

    private static String hex(byte[] bytes) {
        return HexFormat.of().formatHex(bytes);
    }

    /** A second client has to fetch the schema, as a reader of the output does. */
    private static void assertRoundTrip(SchemaFile schema, String json, String bytes, String decoded)
            throws IOException {
        try (RegistryServer server = new RegistryServer()) {
            var writer = new RecordCodec(Optional.of(new RegistryClient(server.url(), true)), Optional.empty());
            var reader = new RecordCodec(Optional.of(new RegistryClient(server.url(), false)), Optional.empty());
            byte[] encoded = writer.encoderFor("in", schema).apply(json.getBytes(UTF_8));

            assertEquals(bytes, hex(encoded));
            assertEquals(decoded, new String(reader.decodeValue(encoded, new RecordHeaders()), UTF_8));
        }
    }

    @Test
    void serializesJsonSchemaAsItsOriginalText() {
        String text = "{ \"type\": \"object\" }";

        assertEquals(text, new JsonCodec(text).serialized());
    }

    @Test
    void encodesPlainJsonAsAvro() throws IOException {
        assertRoundTrip(
                write("order.avsc", ORDER, ""),
                "{\"id\":\"a\",\"count\":3,\"price\":1.5,\"at\":\"1970-01-01T00:00:00.002Z\","
                        + "\"items\":[{\"size\":\"L\"}]}",
                "0000000001" + "0261" + "0206" + "040096" + "04" + "020200",
                "{\"id\":\"a\",\"count\":3,\"price\":1.50,\"at\":2,\"items\":[{\"size\":\"L\"}],\"@type\":\"Order\"}");
    }

    @Test
    void encodesPlainJsonAsALaterProtobufMessageWithAnImport() throws IOException {
        assertRoundTrip(
                shop(),
                "{\"orderId\":\"a\",\"prices\":[{\"cents\":5}]}",
                "0000000002" + "0202" + "0a0161" + "12020805",
                "{\"order_id\":\"a\",\"prices\":[{\"cents\":5}],\"@type\":\"Order\"}");
    }

    @Test
    void aJsonSchemaIsFramedLikeTheOthers() throws IOException {
        SchemaFile schema = write("order.json", "{\"type\":\"object\"}", "");

        assertEquals(SchemaFormat.JSON, schema.schema().format());
        assertRoundTrip(schema, "{}", "0000000001" + "7b7d", "{}");
        assertThrows(Cli.Exit.class, () -> schema.requireFit("{".getBytes(UTF_8), "The value"));
        assertEquals(SchemaFormat.AVRO, write("order.json", ORDER, "").schema().format());
    }

    @Test
    void theFilesThatSerializersDontRegisterNeedNoLocalCopy() throws IOException {
        SchemaFile schema = write("a.proto", """
            syntax = "proto3";
            import "confluent/meta.proto";
            import "confluent/types/decimal.proto";
            import "google/type/interval.proto";
            import "google/type/money.proto";
            message A {
              google.type.Money amount = 1 [(confluent.field_meta) = { tags: "PII" }];
              confluent.type.Decimal rate = 2;
            }
            """, "");

        assertEquals(
                "0a021064" + "12021802",
                hex(schema.encode("{\"amount\":{\"units\":100},\"rate\":{\"scale\":2}}".getBytes(UTF_8))));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        "long","logicalType":"local-timestamp-millis" | "1970-01-01T00:00:00.002Z" | 04
        "long","logicalType":"local-timestamp-micros" | "1970-01-01T00:00:00.000002" | 04
        "long","logicalType":"timestamp-nanos" | "1970-01-01T01:00:00.000000002+01:00" | 04
        "bytes","logicalType":"decimal","precision":4,"scale":2 | "\\u0000\\u0096" | 040096
        "bytes","logicalType":"decimal","precision":4,"scale":2 | "1.5" | 040096
        "bytes","logicalType":"decimal","precision":2,"scale":2 | 0 | 0200
        "fixed","name":"F","size":2,"logicalType":"decimal","precision":4 | "\\u00ff\\u00fe" | fffe
        """)
    void encodesLogicalTypes(String type, String json, String bytes) throws IOException {
        assertEquals(bytes, hex(write("a.avsc", "{\"type\":" + type + "}", "").encode(json.getBytes(UTF_8))));
    }

    @Test
    void anInvalidDefaultMattersOnlyIfItIsNeeded() throws IOException {
        SchemaFile schema = write("a.avsc", ORDER.replace("\"string\"", "\"string\", \"default\": null"), "");

        schema.requireFit("{\"id\":\"a\",\"price\":1}".getBytes(UTF_8), "The value");
        assertRefused(schema, "{\"price\":1}", "'id' is missing, and its default doesn't fit");
    }

    private static void assertRefused(SchemaFile schema, String json, String message) {
        Cli.Exit refusal = assertThrows(Cli.Exit.class, () -> schema.requireFit(json.getBytes(UTF_8), "The value"));

        assertTrue(refusal.getMessage().contains(message), refusal.getMessage());
    }

    @ParameterizedTest
    @ValueSource(strings = {"int32", "uint32", "int64", "uint64", "double", "google.protobuf.UInt64Value"})
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void aHugeNumberIsRefusedWithoutBeingWrittenOut(String type) throws IOException {
        SchemaFile schema = write(
                "a.proto",
                "syntax = 'proto3'; import 'google/protobuf/wrappers.proto'; message A { " + type + " n = 1; }",
                "");

        for (String number : List.of("1e999999999", "\"1e999999999\"", "\"" + "1".repeat(900_000) + "\"")) {
            assertRefused(schema, "{\"n\":" + number + "}", "doesn't fit");
        }
    }

    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void noSchemaTakesForever() throws IOException {
        write("blank.avsc", "\n".repeat(1_000_000) + "\"string\"", "");
        write("blank.proto", "syntax = 'proto3';" + "\n".repeat(1_000_000) + "message A {}", "");

        SchemaFile unions = write("unions.avsc", """
            {"type": "record", "name": "A", "fields": [{"name": "n", "type": ["A",
              {"type": "record", "name": "B", "fields": [{"name": "n", "type": ["A", "B"]}]}]}]}
            """, "");
        assertRefused(unions, "{\"n\":".repeat(40) + "1" + "}".repeat(40), "must be A or B");

        for (int level = 0; level < 60; level++) {
            Files.writeString(
                    directory.resolve(level + ".proto"),
                    "import '%d.proto'; import '%d.proto';".formatted(level + 1, level + 2));
        }
        Cli.Exit refusal = assertThrows(
                Cli.Exit.class,
                () -> SchemaFile.read(directory.resolve("0.proto").toString()));
        assertTrue(refusal.getMessage().contains("too many imports"), refusal.getMessage());
    }

    @Test
    void withoutARegistryARecordHasNoFrame() throws IOException {
        RecordCodec codec = new RecordCodec(Optional.empty(), Optional.of(shop()));
        byte[] encoded = codec.encoderFor("in", shop()).apply("{\"order_id\":\"a\"}".getBytes(UTF_8));

        assertEquals("0a0161", hex(encoded));
        assertEquals(
                "{\"order_id\":\"a\",\"@type\":\"Order\"}",
                new String(codec.decodeValue(encoded, new RecordHeaders()), UTF_8));
    }

    @Test
    void bytesThatOnlyLookLikeAFrameStayAsTheyAre() throws IOException {
        try (RegistryServer server = new RegistryServer()) {
            var codec = new RecordCodec(Optional.of(new RegistryClient(server.url(), true)), Optional.empty());
            codec.encoderFor("in", write("order.avsc", ORDER, ""));

            for (String bytes : List.of("", "00", "0000000049960200", "000000000900", "00000000017f")) {
                assertEquals(bytes, hex(codec.decodeKey(HexFormat.of().parseHex(bytes), new RecordHeaders())));
            }
        }
    }

    @Test
    void theUsersOwnRegistryIsOnlyRead() throws IOException {
        try (RegistryServer server = new RegistryServer()) {
            RegistryClient own = new RegistryClient(server.url(), false);
            Schema schema = write("order.avsc", ORDER, "").schema();

            assertThrows(Cli.Exit.class, () -> own.idOf("in-value", schema));
            assertEquals(Optional.empty(), own.find("ids/1"));

            Schema respelled = new Schema(SchemaFormat.AVRO, ORDER.replace(": ", ":"), Map.of());
            assertEquals(
                    new RegistryClient(server.url(), true).idOf("in-value", respelled), own.idOf("in-value", schema));
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        avro | {"id":1,"price":1} | The field 'id' must be string, but it is 1.
        avro | {"id":"a"} | The field 'price' is missing
        avro | {"id":"a","price":1.234} | 'price' must be decimal(6,2)
        avro | {"id":"a","price":1,"count":1.5} | The field 'count' must be long
        avro | {"id":"a","price":1,"items":[{"size":"M"}]} | 'items[0].size' must be one of S, L
        avro | {"id":"a","prise":1} | has no field 'prise'
        avro | {"id":"a","price":1e99999999} | 'price' must be decimal(6,2)
        avro | {"id":"a","price":"1e-99999999"} | 'price' must be decimal(6,2)
        avro | {"id":"a","price":"N/A"} | 'price' must be decimal(6,2)
        avro | {"id":"a","price":"1,5"} | 'price' must be decimal(6,2)
        avro | {"id":"a","price":"cheap"} | 'price' must be decimal(6,2)
        avro | {"id":"a","price":1,"count":1e99999999} | The field 'count' must be long
        avro | {"id":"a",} | trailing comma
        proto | {"prices":[{"cents":1e99999999}]} | 'prices.cents'
        avro | {"id": | It isn't valid JSON.
        proto | {"prices":[{"cents":"x"}]} | The field 'prices.cents' is wrong.
        proto | {"order":"a"} | The field 'order' is wrong.
        """)
    void anErrorNamesTheField(String format, String json, String message) throws IOException {
        assertRefused(format.equals("avro") ? write("order.avsc", ORDER, "") : shop(), json, message);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        a.avsc | {"type": | It isn't valid JSON in line 1.
        a.avsc | {"type":"record","name":"A","fields":[{"name":"b","type":"strng"}]} | strng
        a.json | {"type":"object",} | JSON Schema: It isn't valid JSON in line 1. JSON doesn't allow a trailing comma
        a.proto | syntax = "proto3"; message A { strng b = 1; } | Line 1: "strng" is not defined.
        a.proto | syntax = "proto3"; import "absent.proto"; message A {} | absent.proto
        a.proto | syntax = "proto3"; import "a.proto"; message A {} | imports itself
        a.proto | syntax = "proto3"; | It defines no message.
        """)
    void aBadSchemaIsAUsageError(String name, String text, String message) {
        Cli.Exit refusal = assertThrows(Cli.Exit.class, () -> write(name, text, ""));

        assertEquals(Cli.USAGE, refusal.code);
        assertTrue(refusal.getMessage().contains(message), refusal.getMessage());
    }
}
