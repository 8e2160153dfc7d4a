package scripts.crashtest.input.schema;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Supplier;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that decoding keeps different values apart, and equal values together. Payloads are in hexadecimal. */
@Tag("slow")
class DecodingTest {
    private static final long SEED = 20_240_611;
    private static final int SAMPLES = 3_000;

    private static final String UNION = """
        ["null", "boolean", "int", "long", "float", "double", "string", "bytes",
         {"type": "enum", "name": "A", "symbols": ["a"]}, {"type": "enum", "name": "B", "symbols": ["a"]},
         {"type": "fixed", "name": "F", "size": 1},
         {"type": "record", "name": "Paid", "fields": [{"name": "value", "type": "string"}]},
         {"type": "record", "name": "Cancelled", "fields": [{"name": "value", "type": "string"}]},
         {"type": "map", "values": ["null", "string"]}, {"type": "array", "items": "long"}]
        """;

    private static final String EVENT = """
        syntax = "proto3";
        import "google/protobuf/any.proto"; import "google/protobuf/struct.proto";
        import "google/protobuf/timestamp.proto"; import "google/protobuf/wrappers.proto";
        import "google/type/money.proto"; import "confluent/type/decimal.proto";
        message Event {
          Event next = 1; double ratio = 2; Kind kind = 3; map<string, Event> parts = 4; google.protobuf.Any any = 5;
          google.protobuf.Timestamp at = 6; google.protobuf.DoubleValue score = 7; google.protobuf.Value loose = 8;
          google.type.Money amount = 9; confluent.type.Decimal price = 10; optional int32 count = 11;
          repeated uint64 ids = 12;
        }
        message Other { Event next = 1; }
        enum Kind { NONE = 0; SOME = 1; }
        """;

    private final Random random = new Random(SEED);
    private RegistryServer server;
    private RegistryClient client;
    private RecordCodec codec;

    @BeforeEach
    void start() throws IOException {
        server = new RegistryServer();
        client = new RegistryClient(server.url(), true);
        codec = new RecordCodec(Optional.of(client), Optional.empty());
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private String frame(SchemaFormat format, String schema) {
        return "00%08x".formatted(client.idOf("out-value", new Schema(format, schema, Map.of())));
    }

    private String decode(String bytes) {
        return new String(codec.decodeValue(HexFormat.of().parseHex(bytes), new RecordHeaders()), ISO_8859_1);
    }

    private static String record(String name, String type) {
        return "{\"type\":\"record\",\"name\":\"" + name + "\",\"fields\":[{\"name\":\"f\",\"type\":" + type + "}]}";
    }

    /** The generator writes each value in only one way, so different payloads are different values. */
    private void assertAllDiffer(String frame, Supplier<String> payloads) {
        Map<String, String> payloadsByText = new HashMap<>();
        int decoded = 0;
        for (int i = 0; i < SAMPLES; i++) {
            String payload = payloads.get();
            String text = decode(frame + payload);
            assertEquals(payloadsByText.computeIfAbsent(text, unused -> payload), payload, text);
            decoded += text.startsWith("\0") ? 0 : 1;
        }

        assertTrue(2 * decoded > SAMPLES, "Most values must be decoded.");
    }

    private String pick(String... choices) {
        return choices[random.nextInt(choices.length)];
    }

    private static String hex(String text) {
        return HexFormat.of().formatHex(text.getBytes(ISO_8859_1));
    }

    private static String avroText(String text) {
        return "%02x".formatted(2 * text.length()) + hex(text);
    }

    private String anyAvroText() {
        return avroText(pick("a", "1", "1.0", "null", "true", "NaN", "{}", "[]", "Paid", "A", "\u00fe", "\u00ff"));
    }

    private String anyDouble() {
        return pick("000000000000f03f", "0000000000000080", "000000000000f87f", "010000000000f87f");
    }

    private String anyUnionValue() {
        int member = random.nextInt(15);
        String typeEntry = avroText("@type") + "02" + anyAvroText();
        String valueEntry = avroText("value") + pick("00", "02" + anyAvroText());
        return "%02x".formatted(2 * member)
                + switch (member) {
                    case 0 -> "";
                    case 1 -> pick("00", "01", "02");
                    case 2, 3 -> pick("00", "02");
                    case 4 -> pick("0000803f", "00000000", "00000080", "0000c07f", "0100c07f");
                    case 5 -> pick(anyDouble(), "0000000000000000");
                    case 8, 9 -> pick("00", "02");
                    case 10 -> hex(pick("a", "1"));
                    case 13 -> pick("", "02" + valueEntry, "04" + valueEntry + typeEntry) + "00";
                    case 14 -> pick("00", "020200");
                    default -> anyAvroText();
                }
                + pick("", "", "", "", "", "", "", "00");
    }

    @Test
    void differentAvroValuesNeverHaveTheSameText() {
        assertAllDiffer(frame(SchemaFormat.AVRO, UNION), this::anyUnionValue);
        assertAllDiffer(frame(SchemaFormat.AVRO, record("Event", UNION)), this::anyUnionValue);
    }

    private static String nested(int field, String content) {
        int length = content.length() / 2;
        return "%02x".formatted(field * 8 + 2)
                + (length < 128 ? "%02x".formatted(length) : "%02x%02x".formatted(length % 128 + 128, length / 128))
                + content;
    }

    private String anyUnknownField() {
        return pick("", "", "7801", "7802");
    }

    private String anyEvent(int depth) {
        String inner = depth == 0 ? anyUnknownField() : anyEvent(depth - 1) + anyUnknownField();
        String number = pick("", "0801", "1001", "1081808080" + "04") + anyUnknownField();
        return switch (random.nextInt(11)) {
            case 0 -> nested(1, inner);
            case 1 -> "11" + anyDouble();
            case 2 -> pick("1801", "1802", "1803");
            case 3 -> nested(4, nested(1, hex(pick("a", "b"))) + nested(2, inner) + anyUnknownField());
            case 4 ->
                nested(
                        5,
                        nested(1, hex(pick("x/Event", "y/Event", "x/Absent")))
                                + nested(2, "5801" + anyUnknownField())
                                + anyUnknownField());
            case 5 -> nested(6, number);
            case 6 -> nested(7, pick("", "09" + anyDouble()) + anyUnknownField());
            case 7 ->
                nested(
                        8,
                        pick(
                                "",
                                "0800",
                                "11" + anyDouble(),
                                "110000000000000000",
                                nested(3, hex("NaN")),
                                nested(5, "")));
            case 8 -> nested(9, pick("", "1064", "10c801") + anyUnknownField());
            case 9 -> pick("5800", "5801");
            default -> "";
        };
    }

    @Test
    void differentProtobufValuesNeverHaveTheSameText() {
        assertAllDiffer(
                frame(SchemaFormat.PROTOBUF, EVENT), () -> pick("00", "0202") + nested(1, anyEvent(random.nextInt(3))));
    }

    @Test
    void differentJsonValuesNeverHaveTheSameText() {
        assertAllDiffer(frame(SchemaFormat.JSON, "{}"), () -> {
            String value = pick("1", " 1", "null", "true", "{}", "[1]", "a", "{a", "[\"\u00fe\"]", "[\"\u00ff\"]");
            return hex(pick(value, "\"" + value + "\""));
        });
    }

    @Test
    void recordsOfDifferentTypesDiffer() {
        String paid = frame(SchemaFormat.AVRO, record("Paid", "\"string\""));
        String cancelled = frame(SchemaFormat.AVRO, record("Cancelled", "\"string\""));

        assertEquals("{\"f\":\"1\",\"@type\":\"Paid\"}", decode(paid + "0231"));
        assertEquals("{\"f\":\"1\",\"@type\":\"Cancelled\"}", decode(cancelled + "0231"));
    }

    @Test
    void anUndecodablePayloadKeepsTheFrameFromItsHeader() {
        byte[] frame = HexFormat.of().parseHex(frame(SchemaFormat.AVRO, "\"string\""));
        byte[] payload = {2, -1};

        assertEquals(
                ByteBuffer.allocate(frame.length + payload.length)
                        .put(frame)
                        .put(payload)
                        .flip(),
                ByteBuffer.wrap(codec.decodeValue(payload, new RecordHeaders().add("__value_schema_id", frame))));
    }

    @Test
    void invalidTextInProto2StaysDifferent() {
        String frame = frame(SchemaFormat.PROTOBUF, "syntax = 'proto2'; message A { optional string s = 1; }");

        assertNotEquals(decode(frame + "000a01fe"), decode(frame + "000a01ff"));
    }

    @Test
    void equalValuesHaveTheSameText() {
        String map = frame(SchemaFormat.AVRO, "{\"type\":\"map\",\"values\":\"int\"}");
        assertEquals(decode(map + "04026102026204" + "00"), decode(map + "02026204" + "02026102" + "00"));

        String event = frame(SchemaFormat.PROTOBUF, EVENT) + "00";
        String a = nested(4, nested(1, hex("a")));
        String b = nested(4, nested(1, hex("b")));
        String type = nested(1, hex("x/Event"));
        for (List<String> pair : List.of(
                List.of(a + b, b + a),
                List.of("1800", ""),
                List.of("18015801", "58011801"),
                List.of("60016002", nested(12, "0102")),
                List.of(nested(5, type + nested(2, a + b)), nested(5, type + nested(2, b + a))))) {
            assertEquals(decode(event + pair.get(0)), decode(event + pair.get(1)));
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        4a070a034555521064 | "amount":{"currency_code":"EUR","units":"100"}
        52050a01641802 | "price":{"value":"ZA==","scale":2}
        32020801 | "at":"1970-01-01T00:00:01Z"
        420c2a0a0a080a016112031a0162 | "loose":{"a":"b"}
        0a051801 7a0131 | "next":{"kind":"SOME","@unknown":"z\\u00011"}
        """)
    void protobufKeepsItsStandardForm(String payload, String field) {
        String text = decode(frame(SchemaFormat.PROTOBUF, EVENT) + "00" + payload.replace(" ", ""));

        assertEquals("{" + field + ",\"@type\":\"Event\"}", text);
    }

    @Test
    void theFieldsOfAUnionKeepTheirPaths() {
        String nullable =
                frame(SchemaFormat.AVRO, record("A", "[\"null\"," + record("B", "[\"long\",\"string\"]") + "]"));
        String ambiguous = frame(SchemaFormat.AVRO, record("Event", UNION));

        assertEquals("{\"f\":{\"f\":7},\"@type\":\"A\"}", decode(nullable + "02000e"));
        assertEquals("{\"f\":{\"value\":\"1\",\"@type\":\"Paid\"},\"@type\":\"Event\"}", decode(ambiguous + "160231"));
    }

    @Test
    void aPlainIdLosesItsQuotes() {
        byte[] key =
                HexFormat.of().parseHex(frame(SchemaFormat.AVRO, "[\"null\",\"string\"]") + "02" + avroText("123"));

        assertEquals("123", new String(codec.decodeKey(key, new RecordHeaders()), UTF_8));
    }

    @Test
    void invalidNamesAndDefaultsDontPreventDecoding() {
        String frame = frame(SchemaFormat.AVRO, record("my-shop.A", "\"string\",\"default\":null"));

        assertEquals("{\"f\":\"1\",\"@type\":\"my-shop.A\"}", decode(frame + "0231"));
    }

    @Test
    void billionsOfNullsStayUndecoded() {
        String frame = frame(SchemaFormat.AVRO, "{\"type\":\"array\",\"items\":\"null\"}");

        assertTrue(decode(frame + "8080808008" + "00").startsWith("\0"));
    }
}
