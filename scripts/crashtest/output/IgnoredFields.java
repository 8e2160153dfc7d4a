package scripts.crashtest.output;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.jr.ob.JSON;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import scripts.lib.core.util.JsonText;

/**
 * Removes fields such as a timestamp from JSON values. A name matches at any depth, and a dotted path such as
 * "meta.time" matches from the top.
 */
public record IgnoredFields(List<String> names) {
    private static final JSON EXACT_DECIMALS = JSON.std.with(JSON.Feature.USE_BIG_DECIMAL_FOR_FLOATS);

    /** Returns any value that isn't JSON unchanged. */
    byte[] removeFrom(byte[] value) {
        try {
            String text = names.isEmpty() ? "" : JsonText.fromUtf8(value);
            if (!isObjectOrArray(text)) {
                return value;
            }

            ByteArrayOutputStream kept = new ByteArrayOutputStream();
            try (JsonParser in = JsonText.FACTORY.createParser(text);
                    JsonGenerator out = JsonText.FACTORY.createGenerator(kept)) {
                in.nextToken();
                copy(in, out, "");
            }
            return kept.toByteArray();
        } catch (IOException e) {
            return value;
        }
    }

    /** A line of a sink may have other columns before its JSON object. */
    byte[] removeFromLine(String line) {
        int start = line.startsWith("[") ? 0 : Math.max(0, line.indexOf('{'));
        String json = new String(removeFrom(line.substring(start).getBytes(UTF_8)), UTF_8);
        return (line.substring(0, start) + json).getBytes(UTF_8);
    }

    private static boolean isObjectOrArray(String text) {
        return text.matches("(?s)\\s*[{\\[].*") && JsonText.isValid(text);
    }

    /** Copies tokens, because a tree would lose a repeated field and the sign of -0.0. */
    private void copy(JsonParser in, JsonGenerator out, String path) throws IOException {
        if (in.currentToken().isNumeric()) {
            out.writeNumber(in.getText());
            return;
        }

        out.copyCurrentEvent(in);
        if (!in.currentToken().isStructStart()) {
            return;
        }

        while (!in.nextToken().isStructEnd()) {
            if (!in.hasToken(JsonToken.FIELD_NAME)) {
                copy(in, out, path);
                continue;
            }

            String name = in.currentName();
            in.nextToken();
            if (names.contains(name) || names.contains(path + name)) {
                in.skipChildren();
            } else {
                out.writeFieldName(name);
                copy(in, out, path + name + ".");
            }
        }
        out.copyCurrentEvent(in);
    }

    private static Map<String, String> fieldsOf(String text) {
        try {
            Map<String, String> fields = new LinkedHashMap<>();
            if (isObjectOrArray(text)) {
                flatten(EXACT_DECIMALS.anyFrom(text), "", fields);
            }
            return fields;
        } catch (IOException | NumberFormatException unreadable) {
            return Map.of();
        }
    }

    /** A field that has different values in two JSON texts. */
    public record Difference(String path, String first, String second) {}

    /** Returns the fields in which two JSON objects differ, or nothing if they aren't JSON. */
    public static List<Difference> compare(String first, String second) {
        Map<String, String> firstFields = fieldsOf(first);
        Map<String, String> secondFields = fieldsOf(second);
        return firstFields.keySet().stream()
                .filter(path ->
                        secondFields.containsKey(path) && !firstFields.get(path).equals(secondFields.get(path)))
                .map(path -> new Difference(path, firstFields.get(path), secondFields.get(path)))
                .toList();
    }

    /** The values of a field inside an array are joined. */
    private static void flatten(Object json, String path, Map<String, String> fields) {
        if (json instanceof Map<?, ?> object) {
            object.forEach(
                    (name, value) -> flatten(value, path.isEmpty() ? name.toString() : path + "." + name, fields));
        } else if (json instanceof List<?> list) {
            list.forEach(item -> flatten(item, path, fields));
        } else if (!path.isEmpty()) {
            fields.merge(path, String.valueOf(json), (earlier, later) -> earlier + "," + later);
        }
    }
}
