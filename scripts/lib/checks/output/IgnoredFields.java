package scripts.lib.checks.output;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Removes fields such as a timestamp from JSON values. A name matches at any depth, and a dotted path such as
 * "meta.time" matches from the top.
 */
public record IgnoredFields(List<String> names) {
    private static final JSON LOSSLESS_JSON =
            JSON.std.with(JSON.Feature.USE_BIG_DECIMAL_FOR_FLOATS, JSON.Feature.WRITE_NULL_PROPERTIES);

    /** Returns any value that isn't JSON unchanged. */
    byte[] removeFrom(byte[] value) {
        try {
            Optional<Object> json = names.isEmpty() ? Optional.empty() : parse(new String(value, UTF_8));
            return json.isPresent() ? LOSSLESS_JSON.asBytes(without(json.get(), "")) : value;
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

    /** Returns the value if the whole text is one JSON object or array. */
    private static Optional<Object> parse(String text) {
        try {
            List<Object> values =
                    text.matches("(?s)\\s*[{\\[].*") ? LOSSLESS_JSON.listFrom("[" + text + "]") : List.of();
            return values.size() == 1 ? Optional.of(values.get(0)) : Optional.empty();
        } catch (IOException notJson) {
            return Optional.empty();
        }
    }

    private Object without(Object json, String path) {
        if (json instanceof List<?> list) {
            return list.stream().map(item -> without(item, path)).toList();
        }
        if (!(json instanceof Map<?, ?> object)) {
            return json;
        }

        Map<Object, Object> kept = new LinkedHashMap<>();
        object.forEach((name, value) -> {
            if (!names.contains(name.toString()) && !names.contains(path + name)) {
                kept.put(name, without(value, path + name + "."));
            }
        });
        return kept;
    }

    /** A field that has different values in two JSON texts. */
    public record Difference(String path, String first, String second) {}

    /** Returns the fields in which two JSON objects differ, or nothing if they aren't JSON. */
    public static List<Difference> compare(String first, String second) {
        Map<String, Object> firstFields = new LinkedHashMap<>();
        Map<String, Object> secondFields = new LinkedHashMap<>();
        parse(first).ifPresent(json -> flatten(json, "", firstFields));
        parse(second).ifPresent(json -> flatten(json, "", secondFields));
        return firstFields.keySet().stream()
                .filter(path ->
                        secondFields.containsKey(path) && !firstFields.get(path).equals(secondFields.get(path)))
                .map(path -> new Difference(
                        path,
                        firstFields.get(path).toString(),
                        secondFields.get(path).toString()))
                .toList();
    }

    /** The values of a field inside an array are joined. */
    private static void flatten(Object json, String path, Map<String, Object> fields) {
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
