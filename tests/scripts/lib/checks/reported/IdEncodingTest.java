package scripts.lib.checks.reported;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HexFormat;
import java.util.regex.Pattern;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.lib.core.cli.Cli;

/** Tests the limits of each encoding. A wrongly decoded ID could match the report of a lost record. */
class IdEncodingTest {
    private static byte[] hex(String digits) {
        return HexFormat.of().parseHex(digits.replace(" ", ""));
    }

    @ParameterizedTest
    @CsvSource({
        "HEXADECIMAL, 01020304050607, ",
        "HEXADECIMAL, 0102030405060708, 0102030405060708",
        "BINARY_UUID, 00112233445566778899aabbccddeeff, 00112233-4455-6677-8899-aabbccddeeff",
        "FRAMED_TEXT, 0000000001, ",
        "FRAMED_TEXT, 0100000001 61, ",
        "FRAMED_TEXT, 0000000001 22, \"",
        "AVRO_NUMBER, 0000000001 80, ",
        "AVRO_NUMBER, 0000000001 01, -1",
        "AVRO_NUMBER, 0000000001 00, 0",
        "AVRO_NUMBER, 0000000001 8080, ",
        "PROTOBUF_NUMBER, 0000000001 00 0803, 3",
        "PROTOBUF_NUMBER, 0000000001 00 08ffffffffffffffffff01, -1",
        "PROTOBUF_NUMBER, 0000000001 040200 0803, 3", // The message type is nested.
        "PROTOBUF_NUMBER, 0000000001 0201 0803, ", // An index can't be negative.
        "PROTOBUF_NUMBER, 0000000001 01 0803, ", // The number of indexes can't be negative.
        "PROTOBUF_NUMBER, 0000000001 00 1003, " // The number is in the second field.
    })
    void decodesOnlyValidBytes(IdEncoding encoding, String bytes, String expected) {
        assertEquals(expected, encoding.decode(hex(bytes)));
    }

    @Test
    void readsAMalformedFirstByteAsWindows1252() {
        assertEquals("\u20ac1", IdEncoding.TEXT.decode(hex("8031")));
    }

    @ParameterizedTest
    @CsvSource({"'', 04 6162", "0202, 0a02 6162"})
    void decodesAPayloadWhoseSchemaIsInAHeader(String messageIndexes, String payload) {
        byte[] schema = hex("01".repeat(17) + messageIndexes);
        Headers ofKey = new RecordHeaders().add("__key_schema_id", schema);
        Headers ofValue = new RecordHeaders().add("__value_schema_id", schema);

        assertTrue(RecordId.KEY.candidates(hex(payload), null, ofKey).contains("ab"));
        assertTrue(RecordId.KEY.candidates(null, hex(payload), ofValue).contains("ab"));
        assertFalse(RecordId.KEY.candidates(hex(payload), null, ofValue).contains("ab"));
    }

    @ParameterizedTest
    @CsvSource({
        "PROTOBUF_STRING, 0a02 6162",
        "PROTOBUF_STRING, 0a02 6162 68",
        "AVRO_STRING, 04 6162",
        "FRAMED_TEXT, 0000000078 6162"
    })
    void separatesAnIdFromNeighboringBytesThatLookLikeText(IdEncoding encoding, String value) {
        RecordId id = RecordId.of(Pattern.compile("([a-z]+)"), null);

        assertEquals(
                "ab",
                id.readings(new RecordContent(null, hex(value), new RecordHeaders()))
                        .get(encoding));
    }

    @Test
    void rejectsAnAmbiguousLocationOfTheId() {
        assertThrows(Cli.Exit.class, () -> RecordId.of(Pattern.compile("(.+)"), "id"));
        assertThrows(Cli.Exit.class, () -> RecordId.of(Pattern.compile(".+"), null));
    }
}
