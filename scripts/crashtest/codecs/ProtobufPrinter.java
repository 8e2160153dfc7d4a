package scripts.crashtest.codecs;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static scripts.crashtest.input.schema.SchemaCodec.TYPE_FIELD;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Prints a message in Protobuf's standard JSON form, but without losing any of its content. The library's printer omits
 * unknown fields, so it is used only for well-known types, and only if its result can be parsed back.
 */
record ProtobufPrinter(JsonFormat.TypeRegistry types) {
    private static final String UNKNOWN_FIELD = "@unknown";

    /** Marks a well-known type that is printed field by field, which could otherwise look like a Struct. */
    private static final String LITERAL_FIELD = "@literal";

    /** The parser limits the depth, except across the payloads of Any. */
    private static final int MAX_DEPTH = 200;

    /** The type is named, because one topic can have messages of several types. */
    String print(Message message) {
        JsonElement json = toJson(message, 0);
        if (!isWellKnown(message.getDescriptorForType())) {
            json.getAsJsonObject()
                    .addProperty(TYPE_FIELD, message.getDescriptorForType().getFullName());
        }
        return json.toString();
    }

    private static boolean isWellKnown(Descriptor type) {
        return type.getFullName().startsWith("google.protobuf.");
    }

    private JsonElement toJson(Message message, int depth) {
        if (depth > MAX_DEPTH) {
            throw new IllegalArgumentException("The message is nested too deeply.");
        }

        Descriptor type = message.getDescriptorForType();
        if (!isWellKnown(type)) {
            return toFields(message, depth);
        }

        boolean isAny = type.getFullName().equals(Any.getDescriptor().getFullName());
        return (isAny ? unpack(message, depth) : toStandardForm(message)).orElseGet(() -> {
            JsonObject fields = toFields(message, depth);
            fields.addProperty(LITERAL_FIELD, true);
            return fields;
        });
    }

    private static Optional<JsonElement> toStandardForm(Message message) {
        try {
            String json = JsonFormat.printer()
                    .preservingProtoFieldNames()
                    .sortingMapKeys()
                    .print(message);
            Message.Builder builder = message.newBuilderForType();
            JsonFormat.parser().merge(json, builder);
            Message restored = builder.build();

            // The entries of a Struct can have any order, so its bytes can differ.
            boolean isIntact =
                    message.getDescriptorForType().getFile().getName().endsWith("/struct.proto")
                            ? restored.equals(message) && restored.getSerializedSize() == message.getSerializedSize()
                            : restored.toByteString().equals(message.toByteString());
            return isIntact && !json.contains(LITERAL_FIELD)
                    ? Optional.of(JsonParser.parseString(json))
                    : Optional.empty();
        } catch (InvalidProtocolBufferException | IllegalArgumentException unprintable) {
            return Optional.empty();
        }
    }

    private Optional<JsonElement> unpack(Message message, int depth) {
        try {
            Any any = Any.parseFrom(message.toByteString());
            Descriptor type =
                    types.find(any.getTypeUrl().substring(any.getTypeUrl().lastIndexOf('/') + 1));
            if (type == null || !any.getUnknownFields().asMap().isEmpty()) {
                return Optional.empty();
            }

            JsonElement content = toJson(DynamicMessage.parseFrom(type, any.getValue()), depth + 1);
            JsonObject json = new JsonObject();
            json.addProperty(TYPE_FIELD, any.getTypeUrl());
            if (isWellKnown(type)) {
                json.add("value", content);
            } else {
                content.getAsJsonObject().entrySet().forEach(field -> json.add(field.getKey(), field.getValue()));
            }
            return Optional.of(json);
        } catch (InvalidProtocolBufferException unreadable) {
            return Optional.empty();
        }
    }

    private JsonObject toFields(Message message, int depth) {
        JsonObject json = new JsonObject();
        message.getAllFields()
                .forEach((field, value) -> json.add(
                        field.getName(),
                        value instanceof List<?> items
                                ? toCollection(field, items, depth)
                                : toValue(field, value, depth)));

        // In Latin-1, an ID among these bytes stays readable.
        if (!message.getUnknownFields().asMap().isEmpty()) {
            json.addProperty(
                    UNKNOWN_FIELD, message.getUnknownFields().toByteString().toString(ISO_8859_1));
        }
        return json;
    }

    /** A map's keys are sorted. It is printed as a list if an object couldn't show all of its entries in full. */
    private JsonElement toCollection(FieldDescriptor field, List<?> items, int depth) {
        Map<String, Message> entries = new TreeMap<>();
        for (Object item : field.isMapField() ? items : List.of()) {
            if (item instanceof Message entry
                    && entry.getUnknownFields().asMap().isEmpty()) {
                entries.put(partOf(entry, "key", depth).getAsString(), entry);
            }
        }

        if (field.isMapField() && entries.size() == items.size()) {
            JsonObject map = new JsonObject();
            entries.forEach((key, entry) -> map.add(key, partOf(entry, "value", depth)));
            return map;
        }

        JsonArray list = new JsonArray();
        items.forEach(item -> list.add(toValue(field, item, depth)));
        return list;
    }

    private JsonElement partOf(Message entry, String name, int depth) {
        FieldDescriptor part = entry.getDescriptorForType().findFieldByName(name);
        return toValue(part, entry.getField(part), depth);
    }

    private JsonElement toValue(FieldDescriptor field, Object value, int depth) {
        return switch (field.getType()) {
            case MESSAGE, GROUP -> toJson((Message) value, depth + 1);
            case BOOL -> new JsonPrimitive((Boolean) value);
            case INT32, SINT32, SFIXED32 -> new JsonPrimitive((Integer) value);
            case UINT32, FIXED32 -> new JsonPrimitive(Integer.toUnsignedLong((Integer) value));
            case INT64, SINT64, SFIXED64 -> new JsonPrimitive(value.toString());
            case UINT64, FIXED64 -> new JsonPrimitive(Long.toUnsignedString((Long) value));
            case FLOAT ->
                toFraction((Float) value, Float.floatToRawIntBits((Float) value), Float.floatToIntBits((Float) value));
            case DOUBLE ->
                toFraction((Double) value, Double.doubleToRawLongBits((Double) value), Double.doubleToLongBits((Double)
                        value));
            case BYTES -> new JsonPrimitive(Base64.getEncoder().encodeToString(((ByteString) value).toByteArray()));
            case ENUM -> {
                EnumValueDescriptor constant = (EnumValueDescriptor) value;
                yield constant.getIndex() < 0
                        ? new JsonPrimitive(constant.getNumber())
                        : new JsonPrimitive(constant.getName());
            }
            case STRING -> {
                // In proto2, the parser replaces all invalid bytes with this character.
                if (!field.needsUtf8Check() && value.toString().contains("\ufffd")) {
                    throw new IllegalArgumentException("A string may not be valid UTF-8.");
                }
                yield new JsonPrimitive(value.toString());
            }
        };
    }

    /** The bits differ from the usual ones only for an unusual NaN. */
    private static JsonElement toFraction(Number number, long bits, long usualBits) {
        if (Double.isFinite(number.doubleValue())) {
            return new JsonPrimitive(number);
        }
        return new JsonPrimitive(number + (bits == usualBits ? "" : "(" + Long.toHexString(bits) + ")"));
    }
}
