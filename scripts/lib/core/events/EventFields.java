package scripts.lib.core.events;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import scripts.lib.core.cli.EventRecords;

/** The fields of an event, in the order in which they are written. */
public final class EventFields {
    private final Map<String, Object> values = new LinkedHashMap<>();

    /** Returns the fields of an event record. */
    public static EventFields of(Record event) {
        EventFields fields = new EventFields();
        fields.values.putAll(EventRecords.fields(event));
        return fields;
    }

    /** Returns the fields for a list of alternating names and values. */
    public static EventFields ofPairs(Object... pairs) {
        EventFields fields = new EventFields();
        for (int i = 0; i < pairs.length; i += 2) {
            fields.values.put((String) pairs[i], pairs[i + 1]);
        }
        return fields;
    }

    /** Adds a field. What is given as EventFields, or as a list of them, is an object in JSON. */
    public EventFields with(String name, Object value) {
        values.put(name, plain(value));
        return this;
    }

    private static Object plain(Object value) {
        if (value instanceof EventFields fields) return fields.values;
        return value instanceof List<?> list
                ? list.stream().map(EventFields::plain).toList()
                : value;
    }

    /** Adds a count for each kind. */
    public <K> EventFields withCounts(Map<K, Long> counts, Function<K, String> name) {
        counts.forEach((kind, n) -> values.put(name.apply(kind), n));
        return this;
    }

    public Map<String, Object> asMap() {
        return values;
    }

    /** Returns names and values in turn, which is what {@code emit} takes. */
    public Object[] toArray() {
        return values.entrySet().stream()
                .flatMap(field -> Stream.of(field.getKey(), field.getValue()))
                .toArray();
    }
}
