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

    /** Returns the components that aren't null. An instant becomes ISO-8601 text. */
    public static Map<String, Object> fields(Record event) {
        Map<String, Object> fields = new LinkedHashMap<>();
        for (RecordComponent component : layout(event).components()) {
            try {
                Object value = component.getAccessor().invoke(event);
                if (value != null) {
                    fields.put(component.getName(), value instanceof Instant ? value.toString() : value);
                }
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException("Cannot read " + component, e);
            }
        }
        return fields;
    }

    private static Layout layout(Record event) {
        return LAYOUTS.computeIfAbsent(event.getClass(), type -> {
            String name = type.getSimpleName().replaceFirst("Event$", "").replaceAll("(?<=.)(?=[A-Z])", "-");
            return new Layout(name.toLowerCase(Locale.ROOT), List.of(type.getRecordComponents()));
        });
    }
}
