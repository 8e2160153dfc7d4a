package scripts.lib.checks.output;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import scripts.lib.checks.reported.RecordId;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.TextFile;

/** Reads --input-file, which has either KEY:VALUE lines or JSON Lines. docs/reference/crash-test.md has the formats. */
public final class InputFile {
    /** With its batch header, a record of this size stays below Kafka's default limit of 1 MiB. */
    static final int MAX_RECORD_BYTES = 1_000_000;

    static final int MAX_RECORDS = 200_000;
    static final int MAX_TOTAL_BYTES = 64_000_000;

    private static final List<String> FIELDS =
            List.of("key", "keyBase64", "value", "valueBase64", "headers", "headersBase64");
    private static final JSON LOSSLESS_JSON =
            JSON.std.with(JSON.Feature.USE_BIG_DECIMAL_FOR_FLOATS, JSON.Feature.WRITE_NULL_PROPERTIES);

    private final Path file;
    private final List<AppRecord> records = new ArrayList<>();
    private boolean isJsonLines;
    private int lineNumber;
    private long totalBytes;

    private InputFile(Path file) {
        this.file = file;
    }

    /** Throws {@link Cli.Exit} if the file is unreadable, invalid or too large. */
    public static InputRecords read(Path file, RecordId location) {
        InputFile input = new InputFile(file);
        try (BufferedReader lines = TextFile.newReader(file.toFile())) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                input.readLine(line);
            }
        } catch (IOException e) {
            throw new Cli.Exit(Cli.USAGE, "Cannot read " + file + ": " + TextFile.describeError(e) + ".");
        }
        return input.toRecords(location);
    }

    private InputRecords toRecords(RecordId location) {
        if (records.isEmpty()) {
            throw new Cli.Exit(Cli.USAGE, file + " contains no records. Write one KEY:VALUE on each line.");
        }

        boolean areTemplates = records.stream().allMatch(TemplateInput::hasPlaceholder);
        if (!areTemplates && records.stream().anyMatch(TemplateInput::hasPlaceholder)) {
            throw new Cli.Exit(Cli.USAGE, "Only some records in " + file + " contain {id}. Use it in all or in none.");
        }
        return areTemplates ? new TemplateInput(records) : new ListedInput(records, location);
    }

    private void readLine(String text) {
        lineNumber++;

        // Concatenated files have a byte order mark in the middle.
        String line = TextFile.requireUtf8(file, text).replaceFirst("^\ufeff", "");
        if (line.isBlank()) {
            return;
        }
        if (records.isEmpty()) {
            isJsonLines = file.toString().matches("(?i).*\\.(json|jsonl|ndjson)") || startsWithJsonObject(line);
        }

        AppRecord record = isJsonLines ? parseJson(line) : parseKeyAndValue(line);
        requireRoom(record);
        records.add(record);
    }

    /** In a KEY:VALUE line, the key can be a JSON object too. */
    private static boolean startsWithJsonObject(String line) {
        return line.matches("(?s)\\s*\\{\\s*\".*") && !line.matches("(?s)\\s*\\{[^{}]*}:.*");
    }

    private void requireRoom(AppRecord record) {
        totalBytes += record.sizeBytes();
        if (record.sizeBytes() > MAX_RECORD_BYTES) {
            throw error(String.format(
                    Locale.ROOT,
                    "The record has %,d bytes, but the limit is %,d.",
                    record.sizeBytes(),
                    MAX_RECORD_BYTES));
        }
        if (records.size() == MAX_RECORDS || totalBytes > MAX_TOTAL_BYTES) {
            throw error(String.format(
                    Locale.ROOT,
                    "The file is too large. The limits are %,d records and %,d bytes, so use a sample.",
                    MAX_RECORDS,
                    MAX_TOTAL_BYTES));
        }
    }

    /** As with kcat -Z, an empty key or value is null, and a line without a colon is a value without a key. */
    private static AppRecord parseKeyAndValue(String line) {
        int colon = line.indexOf(':');
        byte[] key = colon <= 0 ? null : line.substring(0, colon).getBytes(UTF_8);
        String value = line.substring(colon + 1);
        return new AppRecord(key, value.isEmpty() ? null : value.getBytes(UTF_8), new RecordHeaders());
    }

    private AppRecord parseJson(String line) {
        try {
            Map<String, Object> fields = parseObject(line);
            for (String name : fields.keySet()) {
                if (!FIELDS.contains(name)) {
                    throw error("'" + name + "' isn't a field of a record. Write {\"key\": ..., \"value\": ...}, or"
                            + " KEY:VALUE. The valid fields are " + String.join(", ", FIELDS) + ".");
                }
            }
            return new AppRecord(readPart(fields, "key"), readPart(fields, "value"), readHeaders(fields));
        } catch (IOException e) {
            throw error("The file is read as JSON Lines, but this line isn't exactly one valid JSON object."
                    + (line.contains(TemplateInput.PLACEHOLDER)
                            ? " In JSON Lines, {id} must be inside a string."
                            : ""));
        }
    }

    private static Map<String, Object> parseObject(String line) throws IOException {
        List<Object> values = LOSSLESS_JSON.listFrom("[" + line + "]");
        if (values.size() != 1 || !(values.get(0) instanceof Map<?, ?> object)) {
            throw new IOException("not one object");
        }

        Map<String, Object> fields = new LinkedHashMap<>();
        object.forEach((name, value) -> fields.put(name.toString(), value));
        return fields;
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
        for (var header : headersIn(fields, "headers").entrySet()) {
            headers.add(header.getKey().toString(), toBytes(header.getValue()));
        }
        for (var header : headersIn(fields, "headersBase64").entrySet()) {
            headers.add(header.getKey().toString(), decode(header.getValue()));
        }
        return headers;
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
        return value instanceof String text ? text.getBytes(UTF_8) : LOSSLESS_JSON.asBytes(value);
    }

    private byte[] decode(Object base64) {
        try {
            return base64 == null ? null : Base64.getDecoder().decode(base64.toString());
        } catch (IllegalArgumentException e) {
            throw error("A field whose name ends with Base64 doesn't contain valid Base64.");
        }
    }

    private Cli.Exit error(String problem) {
        return new Cli.Exit(Cli.USAGE, file + ", line " + lineNumber + ": " + problem);
    }
}
