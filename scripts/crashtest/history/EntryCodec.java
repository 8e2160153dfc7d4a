package scripts.crashtest.history;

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
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Converts between an entry and a line of JSON. The field "op" names the kind of entry. */
public final class EntryCodec {
    /** Commands that read events ignore a line without "type". */
    private static final String OP = "op";

    private record Layout(String op, List<RecordComponent> components, Constructor<?> constructor) {}

    private final Map<Class<?>, Layout> byClass = new HashMap<>();
    private final Map<String, Layout> byOp = new HashMap<>();

    /** @param furtherKinds the kinds of entries that neither {@link Entry} nor {@link Evidence} declares */
    public EntryCodec(List<Class<? extends Entry>> furtherKinds) {
        Stream.<Class<?>>concat(
                        Stream.of(Entry.class, Evidence.class)
                                .flatMap(outer -> Stream.of(outer.getDeclaredClasses()))
                                .filter(Class::isRecord),
                        furtherKinds.stream())
                .forEach(this::add);
    }

    private void add(Class<?> type) {
        String op = type.getAnnotation(Op.class).value();
        Layout layout = new Layout(op, List.of(type.getRecordComponents()), type.getConstructors()[0]);
        byClass.put(type, layout);
        if (byOp.put(op, layout) != null) {
            throw new IllegalArgumentException("Two kinds of entries have the name " + op + ".");
        }
    }

    String encode(Entry entry) throws IOException {
        Layout layout = byClass.get(entry.getClass());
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
            return Optional.of(EnumWords.of(constant));
        }
        return Optional.of(value instanceof Instant ? value.toString() : value);
    }

    /** Throws IOException unless the line is a valid entry. */
    Entry decode(String line) throws IOException {
        try {
            Map<String, Object> fields = JSON.std.mapFrom(line);
            Layout layout = byOp.get(fields.get(OP));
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
            return EnumWords.find((Enum<?>[]) plain.getEnumConstants(), value).orElseThrow();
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
