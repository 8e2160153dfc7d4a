package scripts.lib.core.cli;

import java.lang.reflect.RecordComponent;
import java.time.Instant;
import java.util.*;
import java.util.concurrent.*;

/** Converts a record into an event. Its name gives the type, and its components are the fields, in order. */
public final class EventRecords {
    private record Layout(String type, List<RecordComponent> components) {}

    /** Reflection looks at each class only once, because a run can have millions of events. */
    private static final Map<Class<?>, Layout> LAYOUTS = new ConcurrentHashMap<>();

    private EventRecords() {}

    /** Returns the type of the event. For a {@code SendErrorEvent}, that is {@code send-error}. */
    public static String type(Record event) {
        return layout(event).type();
    }

    /** Returns the entries of a map, or the components of a record that aren't null. */
    public static Map<String, Object> fields(Object recordOrMap) {
        Map<String, Object> fields = new LinkedHashMap<>();
        if (recordOrMap instanceof Map<?, ?> map) {
            map.forEach((name, value) -> fields.put((String) name, toPlainValue(value)));
            return fields;
        }

        for (RecordComponent component : layout((Record) recordOrMap).components()) {
            try {
                Object value = component.getAccessor().invoke(recordOrMap);
                if (value != null) {
                    fields.put(component.getName(), toPlainValue(value));
                }
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException("Cannot read " + component, e);
            }
        }
        return fields;
    }

    /** Listeners expect the values that a JSON parser returns, so records become maps, and instants become text. */
    private static Object toPlainValue(Object value) {
        if (value instanceof Record || value instanceof Map<?, ?> map && hasRecords(map.values())) {
            return fields(value);
        }
        if (value instanceof List<?> list && hasRecords(list)) {
            return list.stream().map(EventRecords::toPlainValue).toList();
        }
        return value instanceof Instant ? value.toString() : value;
    }

    private static boolean hasRecords(Collection<?> values) {
        return values.stream().anyMatch(Record.class::isInstance);
    }

    private static Layout layout(Record event) {
        return LAYOUTS.computeIfAbsent(event.getClass(), type -> {
            String name = type.getSimpleName().replaceFirst("Event$", "").replaceAll("(?<=.)(?=[A-Z])", "-");
            List<RecordComponent> components = List.of(type.getRecordComponents());
            // A standalone script's records needn't be public.
            components.forEach(component -> component.getAccessor().setAccessible(true));
            return new Layout(name.toLowerCase(Locale.ROOT), components);
        });
    }
}
