package scripts.lib.core.events;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;

/**
 * One event of the stream, whose fields are read when they are used: the exception for one that is missing, or of
 * another kind, names it. Times are microseconds since 1970.
 */
public record Event(Map<String, Object> fields) {
    private static final int LONGEST_TEXT = 300;
    /** The length of 2026-11-23T12:40:32.938153Z, and of what comes before its microseconds. */
    private static final int USUAL_TIME = 27;

    private static final int SECOND = 20;

    /** The second in which the latest time was: most of millions of events are in the same one as the one before. */
    private static volatile Second latest = new Second("none", 0);

    private record Second(String text, long micros) {}

    public Object value(String field) {
        return fields.get(field);
    }

    public boolean has(String field) {
        return value(field) != null;
    }

    /** Returns whether it is a line of a ledger, as in {@code cat *.jsonl}: only its heads and ends have a time. */
    public boolean isOfLedger() {
        return !has("type") && (!has("ts") || has("run") || has("processing") || has("end"));
    }

    public String type() {
        return text("type");
    }

    public String text(String field) {
        return shortened(of(String.class, field));
    }

    public String text(String field, String otherwise) {
        return has(field) ? shortened(value(field).toString()) : otherwise;
    }

    public double number(String field) {
        return of(Number.class, field).doubleValue();
    }

    public long whole(String field) {
        if (isWhole(value(field))) return ((Number) value(field)).longValue();
        throw wrong(field);
    }

    /** Returns whether it is a whole number, also as 3.0, which data frames make of one that not all events have. */
    private static boolean isWhole(Object value) {
        return value instanceof Number number && number.doubleValue() == number.longValue();
    }

    public long whole(String field, long otherwise) {
        return has(field) ? whole(field) : otherwise;
    }

    /** Returns null if the field is missing or isn't an integer. */
    public Long optionalLong(String field) {
        return isWhole(value(field)) ? whole(field) : null;
    }

    /** Returns the id of a node or of a partition. */
    public int id(String field) {
        return (int) whole(field);
    }

    public TopicPartition partition() {
        return new TopicPartition(text("topic"), id("partition"));
    }

    /** Returns an object in it, whose fields are read in the same way; empty where there is none. */
    public Optional<Event> object(String field) {
        return value(field) instanceof Map<?, ?> object ? Optional.of(of(object)) : Optional.empty();
    }

    /** Returns the objects of a list; an empty one where there is none. */
    public List<Event> objects(String field) {
        return list(field).stream()
                .filter(Map.class::isInstance)
                .map(object -> of((Map<?, ?>) object))
                .toList();
    }

    private static Event of(Map<?, ?> object) {
        Map<String, Object> fields = new LinkedHashMap<>();
        object.forEach((name, value) -> fields.put(name.toString(), value));
        return new Event(fields);
    }

    /** Returns a list; an empty one where there is none. */
    public List<?> list(String field) {
        return value(field) instanceof List<?> list ? list : List.of();
    }

    /** Returns the ids of nodes or of partitions. */
    public List<Integer> ids(String field) {
        Collection<?> list = of(Collection.class, field);
        if (!list.stream().allMatch(Event::isWhole)) throw wrong(field);
        return list.stream().map(id -> ((Number) id).intValue()).toList();
    }

    /** Returns the numbers, truth values and texts, without what may be long. */
    public Map<String, Object> scalars() {
        Map<String, Object> scalars = new TreeMap<>(fields);
        scalars.values()
                .removeIf(value -> !(value instanceof Number || value instanceof Boolean || value instanceof String));
        scalars.replaceAll((field, value) -> value instanceof String text ? shortened(text) : value);
        return scalars;
    }

    /** Returns whether the event says of itself that something is not so; absent means that it is. */
    public boolean denies(String field) {
        return Boolean.FALSE.equals(value(field));
    }

    // ---- Times ----

    /** Returns when the event was written. */
    public long time() {
        return time("ts");
    }

    /** Returns when it happened, which may be before the event was written. */
    public long at() {
        return time(has("at") ? "at" : "ts");
    }

    public long time(String field) {
        try {
            return micros(text(field));
        } catch (DateTimeException | ArithmeticException | NumberFormatException e) {
            throw wrong(field);
        }
    }

    private static long micros(String text) {
        boolean isUsual = text.length() == USUAL_TIME && text.endsWith("Z");
        Second second = latest;
        if (isUsual && text.startsWith(second.text)) {
            return second.micros + Integer.parseUnsignedInt(text, SECOND, USUAL_TIME - 1, 10);
        }
        Instant at = Instant.parse(text.replace(' ', 'T')); // as databases and data frames write it
        if (isUsual) latest = new Second(text.substring(0, SECOND), micros(at.truncatedTo(ChronoUnit.SECONDS)));
        return micros(at);
    }

    public static long micros(Instant moment) {
        return ChronoUnit.MICROS.between(Instant.EPOCH, moment);
    }

    public static Instant instant(long micros) {
        return Instant.EPOCH.plus(micros, ChronoUnit.MICROS);
    }

    // ---- What is wrong ----

    private <T> T of(Class<T> type, String field) {
        if (!type.isInstance(value(field))) throw wrong(field);
        return type.cast(value(field));
    }

    private IllegalArgumentException wrong(String field) {
        String type = value("type") instanceof String text ? "'" + shortened(text) + "' event" : "JSON object";
        String fault = has(field) ? " with an invalid '" : " with no '";
        return new IllegalArgumentException(type + fault + field + "' field");
    }

    /** Returns a text that may come from anywhere in a length that can be kept and shown. */
    public static String shortened(String text) {
        if (text.length() <= LONGEST_TEXT) return text;
        int end = Character.isHighSurrogate(text.charAt(LONGEST_TEXT - 2)) ? LONGEST_TEXT - 2 : LONGEST_TEXT - 1;
        return text.substring(0, end) + "\u2026"; // no half of a character
    }

    /** Returns the ID of the cluster that the event describes, if its command has recorded that. */
    public Optional<String> clusterId() {
        return Optional.of(text("clusterId", "")).filter(id -> !id.isEmpty());
    }
}
