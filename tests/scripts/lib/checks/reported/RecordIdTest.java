package scripts.lib.checks.reported;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import scripts.lib.checks.verdict.Result;

/** Finds the reported IDs in binary keys, values and headers. */
class RecordIdTest {
    private static final byte[] VALUE = {1};

    private static byte[] hex(String digits) {
        return HexFormat.of().parseHex(digits);
    }

    private static ReportedVerdict check(BinaryTopic topic, RecordId id, List<String> ids, Result expected)
            throws Exception {
        ReportedVerdict verdict = topic.checkStored(BinaryTopic.reports(ids), id);
        assertEquals(expected, verdict.outcome().result(), verdict.sentence());
        return verdict;
    }

    @ParameterizedTest
    @CsvSource({
        "61626364, abcd",
        "00000011, 17",
        "000000006553f100, 1700000000",
        "00112233445566778899aabbccddeeff, 00112233-4455-6677-8899-aabbccddeeff",
        "00112233445566778899aabbccddeeff, 00112233-4455-6677-8899-AABBCCDDEEFF",
        "33221100554477668899aabbccddeeff, 00112233-4455-6677-8899-aabbccddeeff",
        "00112233445566778899aabb, 00112233445566778899aabb",
        "0000000001046162, ab", // This is an Avro string with the length of a long.
        "0000000001d804, 300", // This is an Avro number.
        "0000000001000a026162, ab", // This is a Protobuf string.
        "00000000010008ac02, 300", // This is a Protobuf number.
        "000000000122616222, ab" // This is a JSON string.
    })
    void decodesKey(String key, String id) throws Exception {
        BinaryTopic topic = new BinaryTopic();
        topic.add(hex(key), VALUE);

        check(topic, BinaryTopic.KEY, List.of(id), Result.PASS);
        check(topic, BinaryTopic.KEY, List.of(id, "lost"), Result.FAIL);
    }

    @Test
    void decodesIntegerThatLooksLikeText() throws Exception {
        BinaryTopic topic = new BinaryTopic();
        topic.add(hex("00000011"), VALUE);
        topic.add(hex("61626364"), VALUE);

        check(topic, BinaryTopic.KEY, List.of("17", "1633837924"), Result.PASS);
    }

    @Test
    void isIncompleteIfTopicMixesEncodings() throws Exception {
        BinaryTopic topic = BinaryTopic.withKeys("a", "b");
        topic.add(hex("00000011"), VALUE);

        check(topic, BinaryTopic.KEY, List.of("a", "b", "17"), Result.INCOMPLETE);
    }

    @Test
    void suggestsAndReadsHeader() throws Exception {
        BinaryTopic topic = new BinaryTopic();
        topic.add(null, VALUE, new RecordHeader("trace", VALUE), new RecordHeader("order", hex("00000011")));

        String sentence =
                check(topic, BinaryTopic.KEY, List.of("17"), Result.INCOMPLETE).sentence();

        assertTrue(sentence.endsWith("try --id-in-header 'order'"), sentence);
        check(topic, new RecordId(null, "order"), List.of("17"), Result.PASS);
    }

    /** Builds a framed Avro record with a number and two strings. The number isn't always valid UTF-8. */
    private static byte[] avro(int number, String id, String text) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        bytes.writeBytes(hex("0000000001"));
        bytes.write(2 * number);
        for (String field : List.of(id, text)) {
            bytes.write(2 * field.getBytes(UTF_8).length);
            bytes.writeBytes(field.getBytes(UTF_8));
        }
        return bytes.toByteArray();
    }

    /** A text of 24 characters has the length byte '0', which looks like another digit of the ID. */
    @ParameterizedTest
    @ValueSource(strings = {"order-", "b\u00fccher-", "a-rather-long-prefix-of-an-order-"})
    void suggestsPatternThatFitsAllAvroRecords(String prefix) throws Exception {
        BinaryTopic topic = new BinaryTopic();
        List<String> ids = new ArrayList<>();
        for (int i = 1; i <= 120; i++) {
            ids.add(prefix + i);
            topic.add(null, avro(i, prefix + i, "x".repeat(i % 30)));
        }

        String sentence = check(topic, BinaryTopic.KEY, ids, Result.INCOMPLETE).sentence();
        Matcher hint = Pattern.compile("try --id-in-value '(.*)'$").matcher(sentence);

        assertTrue(hint.find(), sentence);

        RecordId suggested = new RecordId(Pattern.compile(hint.group(1)), null);
        check(topic, suggested, ids, Result.PASS);
        topic.records.remove(7);

        assertEquals(1, check(topic, suggested, ids, Result.FAIL).count(ReportedAnomaly.NOT_STORED));
    }

    @Test
    void withholdsPatternThatFitsOnlyFirstRecords() throws Exception {
        BinaryTopic topic = new BinaryTopic();
        List<String> ids = new ArrayList<>();
        for (int i = 0; i < 150; i++) {
            ids.add(String.valueOf(i));
            topic.add(null, ((i < 120 ? "id=" : "v2 number=") + i + ";").getBytes(UTF_8));
        }

        String sentence = check(topic, BinaryTopic.KEY, ids, Result.INCOMPLETE).sentence();

        assertFalse(sentence.contains("try --id-in"), sentence);
        check(topic, new RecordId(Pattern.compile("id=(\\d+)"), null), ids, Result.INCOMPLETE);
    }

    @Test
    void mixedEncodingsDoNotExcuseAnIdThatNoEncodingFinds() throws Exception {
        check(BinaryTopic.withKeys("a", "b", "\0\0\0\7"), RecordId.KEY, List.of("a", "b", "7", "lost"), Result.FAIL);
    }

    @Test
    void textWinsATieWithAnotherEncodingInEitherOrder() {
        for (BinaryTopic topic :
                List.of(BinaryTopic.withKeys("a", "\0\0\0\7"), BinaryTopic.withKeys("\0\0\0\7", "a"))) {
            TopicMatches matches = new TopicMatches(BinaryTopic.reports(List.of("a", "7")), RecordId.KEY);
            topic.records.forEach(matches::add);

            assertEquals(IdEncoding.TEXT, matches.encoding());
        }
    }
}
