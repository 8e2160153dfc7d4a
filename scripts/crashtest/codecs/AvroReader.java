package scripts.crashtest.codecs;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static scripts.crashtest.input.schema.SchemaCodec.TYPE_FIELD;

import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;
import org.apache.avro.io.BinaryDecoder;
import org.apache.avro.io.DecoderFactory;
import scripts.lib.core.util.JsonText;

/**
 * Reads one payload into maps, lists and scalars. Everything that it reads ends up in the result, or causes an
 * exception. Avro's own reader would replace invalid text, and take any byte as a boolean.
 */
final class AvroReader {
    private static final int MAX_DEPTH = 1_000;

    /** A null takes no bytes, so a short payload can contain billions of them. */
    private static final int MAX_EMPTY_VALUES = 1_000_000;

    private static final int MAX_VALUES_PER_BYTE = 4;

    private final BinaryDecoder in;
    private final int payloadBytes;
    private long remainingValues;

    private AvroReader(byte[] payload) {
        in = DecoderFactory.get().binaryDecoder(payload, null);
        payloadBytes = payload.length;
        remainingValues = MAX_EMPTY_VALUES + (long) MAX_VALUES_PER_BYTE * payload.length;
    }

    static Object read(Schema schema, byte[] payload) throws IOException {
        AvroReader reader = new AvroReader(payload);
        Object value = reader.read(schema, 0);
        require(reader.in.isEnd(), "The record is longer than its schema.");

        // One topic can have records of several types.
        return schema.getType() == Schema.Type.RECORD ? withType(schema, value) : value;
    }

    private Object read(Schema schema, int depth) throws IOException {
        require(depth < MAX_DEPTH && remainingValues-- > 0, "The record is too large.");
        return switch (schema.getType()) {
            case NULL -> null;
            case BOOLEAN -> List.of(false, true).get(readBytes(1)[0]);
            case INT, LONG -> in.readLong();
            case FLOAT -> {
                float number = in.readFloat();
                yield Float.isNaN(number)
                        ? nameOfNaN(Float.floatToRawIntBits(number), Float.floatToIntBits(number))
                        : number;
            }
            case DOUBLE -> {
                double number = in.readDouble();
                yield Double.isNaN(number)
                        ? nameOfNaN(Double.doubleToRawLongBits(number), Double.doubleToLongBits(number))
                        : number;
            }
            case STRING -> readString();
            case BYTES -> fromBytes(schema, readBytes(in.readLong()));
            case FIXED -> fromBytes(schema, readBytes(schema.getFixedSize()));
            case ENUM -> schema.getEnumSymbols().get(Math.toIntExact(in.readLong()));
            case RECORD -> readRecord(schema, depth + 1);
            case ARRAY -> readArray(schema, depth + 1);
            case MAP -> readMap(schema, depth + 1);
            case UNION -> readUnion(schema, depth);
        };
    }

    private static String nameOfNaN(long bits, long usualBits) {
        return bits == usualBits ? "NaN" : "NaN(" + Long.toHexString(bits) + ")";
    }

    private byte[] readBytes(long length) throws IOException {
        require(length >= 0 && length <= payloadBytes, "A length is invalid.");
        byte[] bytes = new byte[(int) length];
        in.readFixed(bytes);
        return bytes;
    }

    private String readString() throws IOException {
        return JsonText.fromUtf8(readBytes(in.readLong()));
    }

    private static Object fromBytes(Schema schema, byte[] bytes) {
        return schema.getLogicalType() instanceof LogicalTypes.Decimal decimal
                ? new BigDecimal(new BigInteger(bytes), decimal.getScale())
                : new String(bytes, ISO_8859_1);
    }

    private Object readRecord(Schema schema, int depth) throws IOException {
        Map<String, Object> fields = new LinkedHashMap<>();
        for (Schema.Field field : schema.getFields()) {
            fields.put(escape(field.name()), read(field.schema(), depth));
        }
        return fields;
    }

    private Object readArray(Schema schema, int depth) throws IOException {
        List<Object> items = new ArrayList<>();
        for (long count = in.readArrayStart(); count > 0; count = in.arrayNext()) {
            for (long i = 0; i < count; i++) {
                items.add(read(schema.getElementType(), depth));
            }
        }
        return items;
    }

    /** The keys are sorted, so that equal maps have equal text. */
    private Object readMap(Schema schema, int depth) throws IOException {
        Map<String, Object> entries = new TreeMap<>();
        for (long count = in.readMapStart(); count > 0; count = in.mapNext()) {
            for (long i = 0; i < count; i++) {
                String key = escape(readString());
                require(!entries.containsKey(key), "A map has the same key twice.");
                entries.put(key, read(schema.getValueType(), depth));
            }
        }
        return entries;
    }

    /** Only a value that names its type may have the type's field. */
    private static String escape(String name) {
        return name.endsWith(TYPE_FIELD) ? "@" + name : name;
    }

    /**
     * The members that stay plain all have different kinds of JSON, and every other member names its type. At the top,
     * a string may lose its quotes, so a number can't stay plain.
     */
    private Object readUnion(Schema union, int depth) throws IOException {
        Schema member = union.getTypes().get(Math.toIntExact(in.readLong()));
        Object value = read(member, depth);

        boolean isOnlyMember = union.getTypes().size() == (union.isNullable() ? 2 : 1);
        boolean isPlain = switch (member.getType()) {
            case NULL, BOOLEAN, STRING, ARRAY, MAP -> true;
            case LONG -> isOnlyMember || depth > 0;
            case INT -> isOnlyMember || (depth > 0 && union.getIndexNamed("long") == null);
            case RECORD -> isOnlyMember && depth > 0;
            default -> isOnlyMember;
        };
        return isPlain ? value : withType(member, value);
    }

    /** A record gets no wrapper, so that the paths to its fields stay the same. */
    private static Object withType(Schema schema, Object value) {
        Map<Object, Object> fields =
                new LinkedHashMap<>(value instanceof Map<?, ?> record ? record : Map.of("@value", value));
        fields.put(TYPE_FIELD, schema.getFullName());
        return fields;
    }

    private static void require(boolean condition, String problem) throws IOException {
        if (!condition) {
            throw new IOException(problem);
        }
    }
}
