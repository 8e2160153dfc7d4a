package scripts.crashtest.input.file;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import scripts.crashtest.input.AppRecord;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.util.JsonText;

/**
 * Reads a file of JSON values, or one array of them. Each value describes a record with its key, comes from kcat -J, or
 * is a plain event.
 */
final class JsonRecords {
    private enum Kind {
        RECORD,
        DUMPED_RECORD,
        EVENT
    }

    private static final List<String> FIELDS =
            List.of("key", "keyBase64", "value", "valueBase64", "headers", "headersBase64");
    private static final List<String> POSITION_FIELDS = List.of("topic", "partition", "offset");
    private static final JSON LOSSLESS_JSON =
            JSON.std.with(JSON.Feature.USE_BIG_DECIMAL_FOR_FLOATS, JSON.Feature.WRITE_NULL_PROPERTIES);

    /** Matches a string, which must stay as it is, or the space between two tokens. */
    private static final Pattern STRING_OR_SPACE = Pattern.compile("(\"(?:[^\"\\\\]++|\\\\.)*+\")|\\s+");

    private final RecordList records;
    private Optional<Kind> kind = Optional.empty();
    private int lineNumber;

    JsonRecords(RecordList records) {
        this.records = records;
    }

    boolean isDump() {
        return !kind.equals(Optional.of(Kind.RECORD));
    }

    void read() {
        JsonValues.forEach(records, (json, line) -> {
            lineNumber = line;
            try {
                records.add(lineNumber, toRecord(json));
            } catch (IOException | NumberFormatException e) {
                throw error(
                        JsonText.isValid(json)
                                ? "A number in this value is too large."
                                : "In a record with \"key\" and \"value\", {id} must be inside a string. For a numeric"
                                        + " ID, write the event alone, as in {\"orderId\":{id}}.");
            }
        });
    }

    private AppRecord toRecord(String json) throws IOException {
        Map<String, Object> fields =
                json.startsWith("{") ? LOSSLESS_JSON.mapFrom(JsonValues.withNumbers(json)) : Map.of();
        Kind found = classify(fields);
        if (kind.isPresent() && kind.get() != found) {
            throw error("Some values in the file describe a record with \"key\" and \"value\", and others don't. Use"
                    + " one form for all of them. The fields of a record are " + String.join(", ", FIELDS) + ".");
        }

        kind = Optional.of(found);
        if (found == Kind.EVENT) {
            String line = json.contains("\n") ? STRING_OR_SPACE.matcher(json).replaceAll("$1") : json;
            return new AppRecord(null, line.getBytes(UTF_8), new RecordHeaders());
        }

        Map<String, Object> exact = LOSSLESS_JSON.mapFrom(json);
        String valueField = exact.containsKey("payload") ? "payload" : "value";
        return new AppRecord(readPart(exact, "key"), readPart(exact, valueField), readHeaders(exact));
    }

    private Kind classify(Map<String, Object> fields) {
        Set<String> names = fields.keySet();
        if (names.containsAll(POSITION_FIELDS) && (names.contains("payload") || names.contains("value"))) {
            return Kind.DUMPED_RECORD;
        }

        Optional<String> unknown =
                names.stream().filter(name -> !FIELDS.contains(name)).findFirst();
        if (unknown.isEmpty()) {
            return names.isEmpty() ? kind.orElse(Kind.EVENT) : Kind.RECORD;
        }
        if (names.stream().anyMatch(name -> name.equals("key") || (FIELDS.contains(name) && name.endsWith("Base64")))) {
            throw error("This looks like a record with a key, but '" + unknown.get() + "' isn't one of the fields "
                    + String.join(", ", FIELDS) + ". If each object is a whole event, wrap it as {\"value\": ...}.");
        }
        return Kind.EVENT;
    }

    private byte[] readPart(Map<String, Object> fields, String name) throws IOException {
        Object encoded = fields.get(name + "Base64");
        if (encoded != null && fields.get(name) != null) {
            throw error("Use either '" + name + "' or '" + name + "Base64', not both.");
        }
        return encoded == null ? toBytes(fields.get(name)) : decode(encoded);
    }

    private Headers readHeaders(Map<String, Object> fields) throws IOException {
        Headers headers = new RecordHeaders();
        if (isDump() && fields.get("headers") instanceof List<?> list) {
            addDumpedHeaders(list.iterator(), headers);
            return headers;
        }

        for (var header : headersIn(fields, "headers").entrySet()) {
            headers.add(header.getKey().toString(), toBytes(header.getValue()));
        }
        for (var header : headersIn(fields, "headersBase64").entrySet()) {
            headers.add(header.getKey().toString(), decode(header.getValue()));
        }
        return headers;
    }

    /** kcat lists the names and the values in turn. Other tools write an object for each header. */
    private static void addDumpedHeaders(Iterator<?> items, Headers headers) throws IOException {
        while (items.hasNext()) {
            Object item = items.next();
            if (item instanceof Map<?, ?> header) {
                headers.add(String.valueOf(header.get("key")), toBytes(header.get("value")));
            } else {
                headers.add(String.valueOf(item), items.hasNext() ? toBytes(items.next()) : null);
            }
        }
    }

    private Map<?, ?> headersIn(Map<String, Object> fields, String name) {
        if (Objects.requireNonNullElse(fields.get(name), Map.of()) instanceof Map<?, ?> headers) {
            return headers;
        }
        throw error("'" + name + "' must be an object that maps each header's name to its value.");
    }

    /** A string stands for its text, and any other value for its JSON. */
    private static byte[] toBytes(Object value) throws IOException {
        if (value == null) {
            return null;
        }
        return value instanceof String string ? string.getBytes(UTF_8) : LOSSLESS_JSON.asBytes(value);
    }

    private byte[] decode(Object base64) {
        try {
            return base64 == null ? null : Base64.getDecoder().decode(base64.toString());
        } catch (IllegalArgumentException e) {
            throw error("A field whose name ends with Base64 doesn't contain valid Base64.");
        }
    }

    private Cli.Exit error(String problem) {
        return records.error(lineNumber, problem);
    }
}
