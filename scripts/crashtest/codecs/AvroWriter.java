package scripts.crashtest.codecs;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.avro.AvroRuntimeException;
import org.apache.avro.Conversions;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.generic.GenericRecord;
import org.apache.avro.io.EncoderFactory;

/** Encodes one plain JSON value. Avro's own JSON decoder would need a wrapper around each value of a union. */
final class AvroWriter {
    private static final Conversions.DecimalConversion DECIMALS = new Conversions.DecimalConversion();
    private static final Pattern NUMBER = Pattern.compile("[+-]?(\\d++\\.?\\d*+|\\.\\d++)([eE][+-]?\\d++)?");
    private static final Pattern TIMESTAMP_TYPE = Pattern.compile("(local-)?timestamp-(millis|micros|nanos)");

    /** The time for arithmetic grows with the square of a number's length. */
    private static final int MAX_DIGITS = 1_000;

    private static final int MAX_FIXED_BYTES = 1_000_000;

    /** Each level of nested unions multiplies the members to try. */
    private static final int MAX_MISFITS = 200_000;

    private int misfits;

    private AvroWriter() {}

    static byte[] write(Schema schema, JsonNode json) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        new GenericDatumWriter<>(schema)
                .write(
                        new AvroWriter().toDatum(schema, json, ""),
                        EncoderFactory.get().directBinaryEncoder(bytes, null));
        return bytes.toByteArray();
    }

    /** @param path names the field, as in "items[0].price" */
    private Object toDatum(Schema schema, JsonNode json, String path) {
        Optional<Object> datum;
        try {
            datum = switch (schema.getType()) {
                case RECORD -> json.isObject() ? Optional.of(toRecord(schema, json, path)) : Optional.empty();
                case ARRAY -> json.isArray() ? Optional.of(toArray(schema, json, path)) : Optional.empty();
                case MAP -> json.isObject() ? Optional.of(toMap(schema, json, path)) : Optional.empty();
                case UNION -> toUnionMember(schema, json, path);
                default -> json.isValueNode() && !json.isNull() ? toScalar(schema, json) : Optional.empty();
            };
        } catch (ArithmeticException | NumberFormatException | DateTimeException | AvroRuntimeException e) {
            datum = Optional.empty();
        }

        if (json.isNull() && schema.isNullable()) {
            return null;
        }
        return datum.orElseThrow(() -> new IllegalArgumentException(
                (path.isEmpty() ? "The value" : "The field '" + path + "'") + " must be " + nameOf(schema)
                        + ", but it is " + (json.isContainerNode() ? "an " + kindOf(json) : json) + "."
                        + (json.isNumber() && schema.getType() == Schema.Type.STRING ? " Put it in quotes." : "")));
    }

    private static String kindOf(JsonNode container) {
        return container.isArray() ? "array" : "object";
    }

    private static String nameOf(Schema schema) {
        if (schema.getLogicalType() instanceof LogicalTypes.Decimal decimal) {
            return "decimal(" + decimal.getPrecision() + "," + decimal.getScale() + ")";
        }
        return switch (schema.getType()) {
            case UNION -> schema.getTypes().stream().map(AvroWriter::nameOf).collect(Collectors.joining(" or "));
            case ENUM -> "one of " + String.join(", ", schema.getEnumSymbols());
            default ->
                schema.getLogicalType() == null
                        ? schema.getName()
                        : schema.getLogicalType().getName();
        };
    }

    private Object toRecord(Schema schema, JsonNode json, String path) {
        String prefix = path.isEmpty() ? "" : path + ".";
        json.fieldNames().forEachRemaining(name -> {
            if (schema.getField(name) == null) {
                String names =
                        schema.getFields().stream().map(Schema.Field::name).collect(Collectors.joining(", "));
                throw new IllegalArgumentException(
                        "The schema has no field '" + prefix + name + "'. The fields there are " + names + ".");
            }
        });

        GenericRecord record = new GenericData.Record(schema);
        for (Schema.Field field : schema.getFields()) {
            if (json.has(field.name())) {
                record.put(field.pos(), toDatum(field.schema(), json.get(field.name()), prefix + field.name()));
            } else if (field.hasDefaultValue()) {
                record.put(field.pos(), defaultOf(field, prefix + field.name()));
            } else if (!field.schema().isNullable()) {
                throw new IllegalArgumentException(
                        "The field '" + prefix + field.name() + "' is missing, and has no default.");
            }
        }
        return record;
    }

    private static Object defaultOf(Schema.Field field, String path) {
        try {
            return GenericData.get().deepCopy(field.schema(), GenericData.get().getDefaultValue(field));
        } catch (AvroRuntimeException e) {
            if (field.schema().isNullable()) {
                return null;
            }
            throw new IllegalArgumentException(
                    "The field '" + path + "' is missing, and its default doesn't fit its type.", e);
        }
    }

    private Object toArray(Schema schema, JsonNode json, String path) {
        List<Object> items = new ArrayList<>();
        json.forEach(item -> items.add(toDatum(schema.getElementType(), item, path + "[" + items.size() + "]")));
        return items;
    }

    private Object toMap(Schema schema, JsonNode json, String path) {
        Map<String, Object> entries = new LinkedHashMap<>();
        json.fieldNames()
                .forEachRemaining(
                        name -> entries.put(name, toDatum(schema.getValueType(), json.get(name), path + "." + name)));
        return entries;
    }

    /** Takes the first member that fits. A dump from Avro's console consumer names the member, as in {"int": 7}. */
    private Optional<Object> toUnionMember(Schema union, JsonNode json, String path) {
        List<Schema> members = new ArrayList<>(union.getTypes());
        members.removeIf(member -> json.isNull() || member.getType() == Schema.Type.NULL);
        for (Schema member : members) {
            if (json.size() == 1 && json.has(member.getFullName())) {
                return Optional.of(toDatum(member, json.get(member.getFullName()), path));
            }
        }

        // A number in quotes also fits a numeric type, so a string must get the first chance.
        if (json.isTextual() && members.stream().anyMatch(member -> member.getType() == Schema.Type.STRING)) {
            return Optional.of(json.asText());
        }
        for (Schema member : members) {
            try {
                return Optional.of(toDatum(member, json, path));
            } catch (IllegalArgumentException e) {
                if (members.size() == 1 || ++misfits > MAX_MISFITS) {
                    throw e;
                }
            }
        }
        return Optional.empty();
    }

    /** A number may be in quotes, because {id} must be inside a string in some input files. */
    private static Optional<Object> toScalar(Schema schema, JsonNode json) {
        String text = json.asText();
        if (schema.getLogicalType() instanceof LogicalTypes.Decimal decimal) {
            BigDecimal number = toDecimal(schema, decimal, json);
            return Optional.of(
                    schema.getType() == Schema.Type.FIXED
                            ? DECIMALS.toFixed(number, schema, decimal)
                            : DECIMALS.toBytes(number, schema, decimal));
        }

        byte[] bytes = text.getBytes(StandardCharsets.ISO_8859_1);
        return Optional.ofNullable(
                switch (schema.getType()) {
                    case STRING -> json.isTextual() ? text : null;
                    case BOOLEAN -> json.isBoolean() ? json.booleanValue() : null;
                    case INT -> Math.toIntExact(toWholeNumber(schema, text));
                    case LONG -> toWholeNumber(schema, text);
                    case FLOAT -> Float.valueOf(text);
                    case DOUBLE -> Double.valueOf(text);
                    case ENUM -> schema.hasEnumSymbol(text) ? new GenericData.EnumSymbol(schema, text) : null;
                    case BYTES -> json.isTextual() ? ByteBuffer.wrap(bytes) : null;
                    case FIXED -> bytes.length == schema.getFixedSize() ? new GenericData.Fixed(schema, bytes) : null;
                    default -> null;
                });
    }

    /**
     * Text that isn't a number holds the bytes of the unscaled value, as in Avro's own JSON encoding. Readable text
     * such as "19,99" is more likely a mistake.
     */
    private static BigDecimal toDecimal(Schema schema, LogicalTypes.Decimal type, JsonNode json) {
        String text = json.asText();
        boolean isFixed = schema.getType() == Schema.Type.FIXED;
        if (text.length() > MAX_DIGITS || (isFixed && schema.getFixedSize() > MAX_FIXED_BYTES)) {
            throw new ArithmeticException("The decimal is too long.");
        }

        boolean isBinary = json.isTextual()
                && !NUMBER.matcher(text).matches()
                && !text.matches("\\p{Print}{3,}")
                && StandardCharsets.ISO_8859_1.newEncoder().canEncode(text)
                && (!isFixed || text.length() == schema.getFixedSize());
        BigDecimal number = isBinary
                ? new BigDecimal(new BigInteger(text.getBytes(StandardCharsets.ISO_8859_1)), type.getScale())
                : new BigDecimal(text).stripTrailingZeros();

        // The size is checked first, because setScale would write out every digit of 1e99999999.
        long digits = number.signum() == 0 ? 0 : (long) number.precision() - number.scale() + type.getScale();
        if (number.scale() > type.getScale() || digits > Math.min(type.getPrecision(), MAX_DIGITS)) {
            throw new ArithmeticException("The decimal has too many digits.");
        }
        return number.setScale(type.getScale());
    }

    /** A date or a timestamp may be a number, or text in the format of ISO 8601. */
    private static long toWholeNumber(Schema schema, String text) {
        if (text.length() > MAX_DIGITS) {
            throw new ArithmeticException("The number is too long.");
        }
        if (!text.matches("\\d{4}-\\d\\d-.*")) {
            return new BigDecimal(text).longValueExact();
        }

        String type =
                schema.getLogicalType() == null ? "" : schema.getLogicalType().getName();
        if (type.equals("date")) {
            return LocalDate.parse(text.replaceFirst("T.*", "")).toEpochDay();
        }
        if (!TIMESTAMP_TYPE.matcher(type).matches()) {
            throw new NumberFormatException(text);
        }

        // A local timestamp is the reading of a clock, so it ignores the offset that {now} has.
        Instant time = type.startsWith("local-")
                ? LocalDateTime.parse(text, DateTimeFormatter.ISO_DATE_TIME).toInstant(ZoneOffset.UTC)
                : OffsetDateTime.parse(text).toInstant();
        if (type.endsWith("millis")) {
            return time.toEpochMilli();
        }
        return (type.endsWith("micros") ? ChronoUnit.MICROS : ChronoUnit.NANOS).between(Instant.EPOCH, time);
    }
}
