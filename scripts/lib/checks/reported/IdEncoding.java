package scripts.lib.checks.reported;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HexFormat;
import java.util.Locale;
import java.util.UUID;
import org.apache.kafka.common.utils.internals.ByteUtils;

/** The ways in which the bytes of a record can represent the ID that a program prints. Earlier ones win a tie. */
enum IdEncoding {
    TEXT,

    /** The output of Kafka's ShortSerializer, IntegerSerializer or LongSerializer. */
    INTEGER,

    BINARY_UUID,
    UPPERCASE_UUID,

    /** The byte order of .NET, in which the first three fields of a UUID are little-endian. */
    DOTNET_GUID,

    HEXADECIMAL,
    AVRO_STRING,
    AVRO_NUMBER,
    PROTOBUF_STRING,
    PROTOBUF_NUMBER,

    /** Text in a Schema Registry frame. A JSON string loses its quotes. */
    FRAMED_TEXT;

    /** A Schema Registry frame starts with a zero byte and a four-byte schema ID. */
    static final int FRAME_BYTES = 5;

    private static final int UUID_BYTES = 16;

    /** The hexadecimal form of fewer bytes could be mistaken for a decimal number. */
    private static final int MIN_HEXADECIMAL_BYTES = 8;

    private static final int MAX_HEXADECIMAL_BYTES = 64;

    // These are the tags of field 1.
    private static final byte PROTOBUF_STRING_TAG = 0x0a;
    private static final byte PROTOBUF_NUMBER_TAG = 0x08;

    static boolean isFramed(byte[] bytes) {
        return bytes.length > FRAME_BYTES && bytes[0] == 0;
    }

    /** Returns the ID that the bytes represent, or null if they aren't valid in this encoding. */
    String decode(byte[] bytes) {
        return switch (this) {
            case TEXT -> LenientText.decode(bytes);
            case INTEGER -> decodeInteger(ByteBuffer.wrap(bytes));
            case BINARY_UUID, UPPERCASE_UUID, DOTNET_GUID -> bytes.length == UUID_BYTES ? decodeUuid(bytes) : null;
            case HEXADECIMAL -> decodeHexadecimal(bytes);
            case AVRO_STRING, AVRO_NUMBER, PROTOBUF_STRING, PROTOBUF_NUMBER, FRAMED_TEXT ->
                isFramed(bytes) ? decodePayload(ByteBuffer.wrap(bytes).position(FRAME_BYTES)) : null;
        };
    }

    private static String decodeInteger(ByteBuffer bytes) {
        return switch (bytes.remaining()) {
            case Short.BYTES -> String.valueOf(bytes.getShort());
            case Integer.BYTES -> String.valueOf(bytes.getInt());
            case Long.BYTES -> String.valueOf(bytes.getLong());
            default -> null;
        };
    }

    private String decodeUuid(byte[] bytes) {
        ByteBuffer buffer = ByteBuffer.wrap(bytes);
        long high = buffer.getLong();
        long low = buffer.getLong();
        if (this == DOTNET_GUID) {
            buffer.rewind().order(ByteOrder.LITTLE_ENDIAN);
            high = ByteBuffer.allocate(Long.BYTES)
                    .putInt(buffer.getInt())
                    .putShort(buffer.getShort())
                    .putShort(buffer.getShort())
                    .getLong(0);
        }

        String text = new UUID(high, low).toString();
        return this == UPPERCASE_UUID ? text.toUpperCase(Locale.ROOT) : text;
    }

    private static String decodeHexadecimal(byte[] bytes) {
        boolean isPlausible = bytes.length >= MIN_HEXADECIMAL_BYTES && bytes.length <= MAX_HEXADECIMAL_BYTES;
        return isPlausible ? HexFormat.of().formatHex(bytes) : null;
    }

    /** Decodes a payload that consists of one string or number. */
    private String decodePayload(ByteBuffer payload) {
        if (this == FRAMED_TEXT) {
            String text = remainingText(payload);
            boolean isQuoted = text.length() > 1 && text.startsWith("\"") && text.endsWith("\"");
            return isQuoted ? text.substring(1, text.length() - 1) : text;
        }

        boolean isProtobuf = this == PROTOBUF_STRING || this == PROTOBUF_NUMBER;
        byte tag = this == PROTOBUF_STRING ? PROTOBUF_STRING_TAG : PROTOBUF_NUMBER_TAG;
        if (isProtobuf && !(skipMessageIndexes(payload) && payload.remaining() > 1 && payload.get() == tag)) {
            return null;
        }
        if (!startsWithVarint(payload)) {
            return null;
        }

        // Kafka reads a varint in the zigzag encoding of Avro. Protobuf doesn't use that encoding by default.
        long signed = ByteUtils.readVarlong(payload);
        long number = isProtobuf ? (signed << 1) ^ (signed >> (Long.SIZE - 1)) : signed;
        if (this == AVRO_NUMBER || this == PROTOBUF_NUMBER) {
            return payload.hasRemaining() ? null : String.valueOf(number);
        }
        return number == payload.remaining() ? remainingText(payload) : null;
    }

    /** Skips the list that selects a message type in a Protobuf file. Returns false if there is no such list. */
    private static boolean skipMessageIndexes(ByteBuffer payload) {
        long count = startsWithVarint(payload) ? ByteUtils.readVarlong(payload) : -1;
        for (long i = 0; i < count; i++) {
            if (!startsWithVarint(payload) || ByteUtils.readVarlong(payload) < 0) {
                return false;
            }
        }
        return count >= 0;
    }

    private static boolean startsWithVarint(ByteBuffer bytes) {
        int maxLength = Math.min(bytes.remaining(), ByteUtils.sizeOfVarlong(Long.MIN_VALUE));
        for (int i = 0; i < maxLength; i++) {
            if (bytes.get(bytes.position() + i) >= 0) {
                return true;
            }
        }
        return false;
    }

    private static String remainingText(ByteBuffer bytes) {
        return LenientText.decode(bytes.array(), bytes.position(), bytes.remaining());
    }
}
