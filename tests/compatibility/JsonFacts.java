package compatibility;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Extracts facts from a sequence of JSON objects. The subject {@code node[].state type} holds a field's type in all
 * {@code node} events, and {@code node[0].state} holds its value in the first one.
 */
final class JsonFacts {
    private final Facts facts;
    private final Precision precision;
    private final String prefix;
    private final Map<String, Integer> countsByType = new HashMap<>();

    /** @param prefix the start of every subject, which names the file that the objects come from */
    JsonFacts(Facts facts, Precision precision, String prefix) {
        this.facts = facts;
        this.precision = precision;
        this.prefix = prefix;
    }

    void add(List<String> objects) throws IOException {
        for (String object : objects) {
            Map<String, Object> fields = JSON.std.mapFrom(object);
            String type = prefix + Objects.toString(fields.get("type"), "object");
            int index = countsByType.merge(type, 1, Integer::sum) - 1;

            // The timestamp of an event is the time of the test run, and its process has a random ID.
            fields.computeIfPresent("process", (name, value) -> value instanceof String ? "" : value);
            fields.computeIfPresent("ts", (name, value) -> value instanceof String ? "" : value);
            addValue(type + precision.position(index), fields);
        }

        if (precision == Precision.EXACT) {
            countsByType.forEach((type, count) -> facts.add(type + " count", count));
        }
    }

    private void addValue(String path, Object value) {
        facts.add(path.replaceAll("\\[\\d+]", "[]") + " type", typeOf(value));

        if (value instanceof Map<?, ?> object) {
            object.forEach((name, field) -> addValue(path + "." + name, field));
        } else if (value instanceof List<?> list) {
            addList(path, list);
        } else if (value instanceof String text) {
            precision.comparablePart(text).ifPresent(part -> facts.add(path, part));
        } else if (precision == Precision.EXACT) {
            facts.add(path, value);
        }
    }

    private void addList(String path, List<?> list) {
        // A list of node IDs is one value, so that a missing node is one difference.
        if (precision == Precision.EXACT && list.stream().allMatch(Number.class::isInstance)) {
            facts.add(path, list);
            return;
        }

        if (precision == Precision.EXACT) {
            facts.add(path + " count", list.size());
        }
        for (int i = 0; i < list.size(); i++) {
            addValue(path + precision.position(i), list.get(i));
        }
    }

    private static String typeOf(Object value) {
        if (value == null) {
            return "null";
        }
        if (value instanceof Number) {
            return value instanceof Double ? "decimal" : "integer";
        }
        if (value instanceof Map) {
            return "object";
        }
        if (value instanceof List) {
            return "list";
        }
        return value instanceof Boolean ? "boolean" : "string";
    }
}
