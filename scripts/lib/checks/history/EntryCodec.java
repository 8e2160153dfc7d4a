package scripts.lib.checks.history;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Converts between an entry and a line of JSON. The field "op" names the entry's record. */
final class EntryCodec {
    /** Commands that read events ignore a line without "type". */
    private static final String OP = "op";

    private record Layout(String op, List<RecordComponent> components, Constructor<?> constructor) {}

    private static final Map<Class<?>, Layout> BY_CLASS = new HashMap<>();
    private static final Map<String, Layout> BY_OP = new HashMap<>();

    static {
        for (Class<?> type : Entry.class.getPermittedSubclasses()) {
            String op = type.getSimpleName().replaceAll("(?<=.)(?=[A-Z])", "-").toLowerCase(Locale.ROOT);
            Layout layout = new Layout(op, List.of(type.getRecordComponents()), type.getConstructors()[0]);
            BY_CLASS.put(type, layout);
            BY_OP.put(op, layout);
        }
    }

    private EntryCodec() {}

    static String encode(Entry entry) throws IOException {
        Layout layout = BY_CLASS.get(entry.getClass());
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put(OP, layout.op);
        try {
            for (RecordComponent component : layout.components) {
                toJson(component.getAccessor().invoke(entry))
                        .ifPresent(value -> fields.put(component.getName(), value));
            }
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("Cannot read " + entry, e);
        }
        return JSON.std.asString(fields);
    }

    private static Optional<?> toJson(Object value) {
        if (value instanceof Optional<?> optional) {
            return optional;
        }
        if (value instanceof Enum<?> constant) {
            return Optional.of(nameOf(constant));
        }
        return Optional.of(value instanceof Instant ? value.toString() : value);
    }

    private static String nameOf(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Throws IOException unless the line is a valid entry. */
    static Entry decode(String line) throws IOException {
        try {
            Map<String, Object> fields = JSON.std.mapFrom(line);
            Layout layout = BY_OP.get(fields.get(OP));
            Object[] arguments = layout.components.stream()
                    .map(component -> fromJson(fields.get(component.getName()), component.getGenericType()))
                    .toArray();
            return (Entry) layout.constructor.newInstance(arguments);
        } catch (IOException | ReflectiveOperationException | RuntimeException e) {
            throw new IOException("it isn't a valid entry", e);
        }
    }

    private static Object fromJson(Object value, Type type) {
        if (type instanceof ParameterizedType container) {
            Type[] parameters = container.getActualTypeArguments();
            return containerFromJson(value, container.getRawType(), parameters[parameters.length - 1]);
        }
        if (type == boolean.class) {
            return Objects.requireNonNullElse(value, false);
        }
        if (type == long.class || type == Long.class) {
            return ((Number) value).longValue();
        }
        if (type == Instant.class) {
            return Instant.parse((String) value);
        }

        Class<?> plain = (Class<?>) type;
        if (plain.isEnum()) {
            return Stream.of(plain.getEnumConstants())
                    .filter(constant -> nameOf((Enum<?>) constant).equals(value))
                    .findFirst()
                    .orElseThrow();
        }
        return (plain == int.class ? Integer.class : plain).cast(Objects.requireNonNull(value));
    }

    private static Object containerFromJson(Object value, Type container, Type element) {
        if (container == Optional.class) {
            return Optional.ofNullable(value).map(present -> fromJson(present, element));
        }
        if (container == List.class) {
            return Objects.requireNonNullElse((List<?>) value, List.of()).stream()
                    .map(item -> fromJson(item, element))
                    .toList();
        }

        Map<Object, Object> map = new LinkedHashMap<>();
        if (value != null) {
            ((Map<?, ?>) value).forEach((key, item) -> map.put(key, fromJson(item, element)));
        }
        return map;
    }
}
