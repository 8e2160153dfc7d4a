package scripts.codecs;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.avro.AvroRuntimeException;
import org.apache.avro.Conversions;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.generic.GenericFixed;
import org.apache.avro.generic.GenericRecord;
import org.apache.avro.io.BinaryDecoder;
import org.apache.avro.io.DecoderFactory;
import org.apache.avro.io.EncoderFactory;
import scripts.lib.clients.schema.SchemaCodec;

/**
 * Converts between Avro and plain JSON. Avro's own JSON decoder would need each value of a union wrapped in its type's
 * name. CodecLibraries compiles this file when it is needed.
 */
public final class AvroCodec implements SchemaCodec {
    public static final Parser PARSER = AvroCodec::new;

    private static final Conversions.DecimalConversion DECIMALS = new Conversions.DecimalConversion();
    private static final ObjectMapper JSON = new ObjectMapper()
            .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS, DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

    private final Schema root;
    private final Map<String, Schema> namedTypes = new LinkedHashMap<>();

    private AvroCodec(String text, Map<String, SchemaCodec> references) {
        references.values().forEach(imported -> namedTypes.putAll(((AvroCodec) imported).namedTypes));
        try {
            Schema.Parser parser = new Schema.Parser().addTypes(namedTypes.values());
            root = parser.parse(text);
            namedTypes.putAll(parser.getTypes());
        } catch (RuntimeException e) {
            // The parser also throws NullPointerException, for an undefined name.
            throw new IllegalArgumentException(
                    e.getCause() instanceof JsonProcessingException syntax ? describe(syntax) : e.getMessage(), e);
        }
    }

    private static String describe(JsonProcessingException problem) {
        String place = problem.getLocation() == null
                ? ""
                : " in line " + problem.getLocation().getLineNr();
        return "It isn't valid JSON" + place + ".";
    }

    @Override
    public List<Integer> findMessage(Optional<String> name) {
        return List.of();
    }

    @Override
    public String identity() {
        return root.toString();
    }

    @Override
    public String serialized() {
        return identity();
    }

    @Override
    public byte[] encode(String json, List<Integer> message) {
        try {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            new GenericDatumWriter<>(root)
                    .write(
                            toDatum(root, JSON.readTree(json), ""),
                            EncoderFactory.get().directBinaryEncoder(bytes, null));
            return bytes.toByteArray();
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException("It isn't valid JSON.", e);
        } catch (IOException | AvroRuntimeException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    /** @param path names the field, as in "items[0].price" */
    private static Object toDatum(Schema schema, JsonNode json, String path) {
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
            case UNION -> schema.getTypes().stream().map(AvroCodec::nameOf).collect(Collectors.joining(" or "));
            case ENUM -> "one of " + String.join(", ", schema.getEnumSymbols());
            default ->
                schema.getLogicalType() == null
                        ? schema.getName()
                        : schema.getLogicalType().getName();
        };
    }

    private static Object toRecord(Schema schema, JsonNode json, String path) {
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
                record.put(
                        field.pos(),
                        GenericData.get()
                                .deepCopy(field.schema(), GenericData.get().getDefaultValue(field)));
            } else if (!field.schema().isNullable()) {
                throw new IllegalArgumentException(
                        "The field '" + prefix + field.name() + "' is missing, and has no default.");
            }
        }
        return record;
    }

    private static Object toArray(Schema schema, JsonNode json, String path) {
        List<Object> items = new ArrayList<>();
        json.forEach(item -> items.add(toDatum(schema.getElementType(), item, path + "[" + items.size() + "]")));
        return items;
    }

    private static Object toMap(Schema schema, JsonNode json, String path) {
        Map<String, Object> entries = new LinkedHashMap<>();
        json.fieldNames()
                .forEachRemaining(
                        name -> entries.put(name, toDatum(schema.getValueType(), json.get(name), path + "." + name)));
        return entries;
    }

    /** Takes the first member that fits. A dump from Avro's console consumer names the member, as in {"int": 7}. */
    private static Optional<Object> toUnionMember(Schema union, JsonNode json, String path) {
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
                if (members.size() == 1) {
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
            BigDecimal number = new BigDecimal(text).setScale(decimal.getScale());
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

    /** A date or a timestamp may be a number, or text in the format of ISO 8601. */
    private static long toWholeNumber(Schema schema, String text) {
        String logicalType =
                schema.getLogicalType() == null ? "" : schema.getLogicalType().getName();
        if (!text.matches("\\d{4}-\\d\\d-.*")) {
            return new BigDecimal(text).longValueExact();
        }
        return switch (logicalType) {
            case "date" -> LocalDate.parse(text.replaceFirst("T.*", "")).toEpochDay();
            case "timestamp-millis" -> OffsetDateTime.parse(text).toInstant().toEpochMilli();
            case "timestamp-micros" ->
                ChronoUnit.MICROS.between(
                        Instant.EPOCH, OffsetDateTime.parse(text).toInstant());
            default -> throw new NumberFormatException(text);
        };
    }

    @Override
    public String decode(byte[] payload, List<Integer> message) {
        try {
            BinaryDecoder decoder = DecoderFactory.get().binaryDecoder(payload, null);
            Object datum = new GenericDatumReader<>(root).read(null, decoder);
            if (!decoder.isEnd()) {
                throw new IOException("The record is longer than its schema.");
            }
            return JSON.writeValueAsString(toPlain(root, datum));
        } catch (IOException | RuntimeException e) {
            throw new IllegalArgumentException("The record doesn't fit its schema.", e);
        }
    }

    /** The keys of a map are sorted, so that equal records have equal text. */
    private static Object toPlain(Schema schema, Object datum) {
        if (schema.getLogicalType() instanceof LogicalTypes.Decimal decimal) {
            return datum instanceof GenericFixed fixed
                    ? DECIMALS.fromFixed(fixed, schema, decimal)
                    : DECIMALS.fromBytes((ByteBuffer) datum, schema, decimal);
        }

        return switch (schema.getType()) {
            case RECORD -> {
                Map<String, Object> fields = new LinkedHashMap<>();
                for (Schema.Field field : schema.getFields()) {
                    fields.put(field.name(), toPlain(field.schema(), ((GenericRecord) datum).get(field.pos())));
                }
                yield fields;
            }
            case MAP -> {
                Map<String, Object> entries = new TreeMap<>();
                ((Map<?, ?>) datum)
                        .forEach((key, value) -> entries.put(key.toString(), toPlain(schema.getValueType(), value)));
                yield entries;
            }
            case ARRAY ->
                ((List<?>) datum)
                        .stream()
                                .map(item -> toPlain(schema.getElementType(), item))
                                .toList();
            case UNION -> toPlain(schema.getTypes().get(GenericData.get().resolveUnion(schema, datum)), datum);
            case BYTES -> StandardCharsets.ISO_8859_1.decode((ByteBuffer) datum).toString();
            case FIXED -> new String(((GenericFixed) datum).bytes(), StandardCharsets.ISO_8859_1);
            case STRING, ENUM -> datum.toString();
            default -> datum;
        };
    }
}
