package scripts.lib.checks.reported;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.EnumMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import scripts.lib.core.cli.Cli;

/**
 * Extracts the ID by which a program refers to a record. By default, the ID is the key, or the whole value if the
 * record has no key.
 *
 * @param valuePattern finds the ID in the value instead, or null
 * @param header the name of the header that contains the ID instead, or null
 */
public record RecordId(Pattern valuePattern, String header) {
    public static final RecordId KEY = new RecordId(null, null);

    /** A larger length takes more than one byte in Avro and Protobuf. */
    private static final int MAX_LENGTH_BYTE = 127;

    /** A schema's header starts with a version byte and a UUID. */
    private static final int SCHEMA_GUID_BYTES = 17;

    /** Validates the values of --id-in-value and --id-in-header, of which either or both may be null. */
    public static RecordId of(Pattern valuePattern, String header) {
        Cli.require(valuePattern == null || header == null, "Use either --id-in-header or --id-in-value, not both.");
        if (valuePattern != null && valuePattern.matcher("").groupCount() == 0) {
            throw new Cli.Exit(Cli.USAGE, "--id-in-value needs a capturing group around the ID, as in 'id=(\\w+)'.");
        }
        return new RecordId(valuePattern, header);
    }

    /** Returns the texts that the record's ID may stand for, the most likely one first. */
    public Collection<String> candidates(byte[] key, byte[] value, Headers headers) {
        return readings(new RecordContent(key, value, headers)).values();
    }

    /** Returns the record's ID in each encoding that fits. The result is empty if the record doesn't contain an ID. */
    Map<IdEncoding, String> readings(RecordContent record) {
        Map<IdEncoding, String> ids = new EnumMap<>(IdEncoding.class);
        byte[] bytes = bytesWithId(record);
        if (bytes == null) {
            return ids;
        }

        if (valuePattern != null) {
            findInValue(bytes, ids);
            return ids;
        }

        for (IdEncoding encoding : IdEncoding.values()) {
            String id = encoding.decode(bytes);
            if (id != null) {
                ids.put(encoding, id);
            }
        }
        return ids;
    }

    private byte[] bytesWithId(RecordContent record) {
        if (header != null) {
            Header found = record.headers().lastHeader(header);
            return found == null ? null : found.value();
        }
        if (valuePattern != null) {
            return record.value();
        }
        return record.key() == null
                ? withFrame(record.value(), record.headers(), "__value_schema_id")
                : withFrame(record.key(), record.headers(), "__key_schema_id");
    }

    /** Confluent's serializers can put the schema's ID into a header. This gives such a payload its usual frame. */
    private static byte[] withFrame(byte[] payload, Headers headers, String schemaHeader) {
        Header schema = headers.lastHeader(schemaHeader);
        if (payload == null || schema == null || schema.value() == null || schema.value().length < SCHEMA_GUID_BYTES) {
            return payload;
        }

        // For Protobuf, the header ends with the indexes of the message type.
        int indexBytes = schema.value().length - SCHEMA_GUID_BYTES;
        return ByteBuffer.allocate(IdEncoding.FRAME_BYTES + indexBytes + payload.length)
                .position(IdEncoding.FRAME_BYTES)
                .put(schema.value(), SCHEMA_GUID_BYTES, indexBytes)
                .put(payload)
                .array();
    }

    private void findInValue(byte[] value, Map<IdEncoding, String> ids) {
        findInText(LenientText.decode(value), IdEncoding.TEXT, ids);

        // The schema ID can look like text, so the pattern is also applied to the payload alone.
        if (IdEncoding.isFramed(value)) {
            String payload = LenientText.decode(value, IdEncoding.FRAME_BYTES, value.length - IdEncoding.FRAME_BYTES);
            findInText(payload, IdEncoding.FRAMED_TEXT, ids);
        }
    }

    private void findInText(String text, IdEncoding encoding, Map<IdEncoding, String> ids) {
        Matcher matcher = valuePattern.matcher(text);
        int group = matcher.find() ? firstCapturedGroup(matcher) : -1;
        if (group < 0) {
            return;
        }

        String id = matcher.group(group);
        ids.put(encoding, id);

        // Avro and Protobuf don't mark the end of a string, so the match can run into the next field. The byte before
        // the string contains its length, which Avro doubles.
        int lengthByte = matcher.start(group) == 0 ? 0 : text.charAt(matcher.start(group) - 1);
        if (lengthByte == 0 || lengthByte > MAX_LENGTH_BYTE) {
            return;
        }

        byte[] bytes = id.getBytes(UTF_8);
        if (lengthByte % 2 == 0 && lengthByte / 2 <= bytes.length) {
            ids.put(IdEncoding.AVRO_STRING, LenientText.decode(bytes, 0, lengthByte / 2));
        }
        if (lengthByte <= bytes.length) {
            ids.put(IdEncoding.PROTOBUF_STRING, LenientText.decode(bytes, 0, lengthByte));
        }
    }

    /** Returns the option that selects this ID, or null for the default. */
    public String optionName() {
        if (header != null) {
            return "--id-in-header";
        }
        return valuePattern == null ? null : "--id-in-value";
    }

    /** Returns the number of the first group that took part in the current match, or -1 if no group did. */
    static int firstCapturedGroup(Matcher matcher) {
        for (int i = 1; i <= matcher.groupCount(); i++) {
            if (matcher.start(i) >= 0) {
                return i;
            }
        }
        return -1;
    }
}
