package scripts.crashtest.input.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import scripts.lib.core.util.JsonText;

/** Passes on the values of a JSON Schema, which are JSON already. It doesn't validate them against the schema. */
record JsonCodec(String text) implements SchemaCodec {
    private static final Set<String> OWN_TYPES = Set.of("object", "integer", "number");
    private static final Set<String> AVRO_TYPES = Set.of("record", "error", "enum", "fixed", "map");
    private static final Set<String> OWN_KEYWORDS =
            Set.of("$schema", "$id", "$ref", "$defs", "definitions", "properties", "oneOf", "anyOf", "allOf");

    /** A text that is valid in both formats, such as {"type": "string"}, counts as Avro. */
    static boolean isSchema(Path file, String text) {
        try {
            return JsonText.isValid(text)
                    && JSON.std.anyFrom(text) instanceof Map<?, ?> schema
                    && (schema.containsKey("$schema") || !file.toString().endsWith(".avsc"))
                    && isSchema(schema);
        } catch (IOException e) {
            return false;
        }
    }

    private static boolean isSchema(Map<?, ?> schema) {
        Object type = schema.get("type");
        if (AVRO_TYPES.contains(String.valueOf(type))) {
            return false;
        }
        return type instanceof List
                || OWN_TYPES.contains(String.valueOf(type))
                || OWN_KEYWORDS.stream().anyMatch(schema::containsKey)
                || (schema.get("items") instanceof Map<?, ?> items && isSchema(items));
    }

    @Override
    public byte[] encode(String json, List<Integer> message) {
        return requireValid(json).getBytes(UTF_8);
    }

    /** An object or an array may be invalid, because some serializers write NaN. */
    @Override
    public String decode(byte[] payload, List<Integer> message) {
        try {
            String json = JsonText.fromUtf8(payload);
            return json.startsWith("{") || json.startsWith("[") ? json : requireValid(json);
        } catch (CharacterCodingException e) {
            throw new IllegalArgumentException("It isn't valid UTF-8.", e);
        }
    }

    private static String requireValid(String json) {
        if (!JsonText.isValid(json)) {
            throw new IllegalArgumentException("It isn't valid JSON.");
        }
        return json;
    }

    @Override
    public String identity() {
        try {
            return JSON.std.with(JSON.Feature.WRITE_NULL_PROPERTIES).asString(JSON.std.anyFrom(text));
        } catch (IOException e) {
            return text;
        }
    }

    @Override
    public String serialized() {
        return text;
    }
}
