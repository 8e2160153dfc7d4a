package scripts.crashtest.input.file;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import scripts.crashtest.input.AppRecord;
import scripts.crashtest.input.Template;

/** Reads the output of kafka-console-consumer with print.key=true, which separates the columns with tabs. */
final class ConsoleDump {
    /** The options print.timestamp, print.partition and print.offset add these columns before the others. */
    private static final Pattern METADATA = Pattern.compile(
            "^(?:(?:(?:CreateTime|LogAppendTime|Partition|Offset|Delivery|Epoch):\\w+|NO_TIMESTAMP)\\t)++");

    private static final String NULL = "null";
    private static final String NO_HEADERS = "NO_HEADERS";

    private static final Pattern HEADER = Pattern.compile("[\\w.-]+:");
    private static final Pattern NEXT_HEADER = Pattern.compile(",(?=" + HEADER + ")");

    /** The columns after the metadata are the headers, the key and the value. */
    private static final int MAX_COLUMNS = 3;

    /** This leaves room for the metadata and the separators. */
    private static final int MAX_LINE_CHARACTERS = 2 * RecordList.MAX_RECORD_BYTES;

    private enum Column {
        KEYS,
        LIKELY_KEYS,
        LIKELY_HEADERS,
        HEADERS
    }

    private ConsoleDump() {}

    /** In a KEY:VALUE line or in JSON, a tab may be part of the value, so one line must show that it isn't. */
    static boolean isDump(List<String> sample) {
        if (sample.isEmpty()) {
            return false;
        }

        String first = sample.get(0);
        if (endsKeyWithTab(first)) {
            return true;
        }

        // A title or a warning above the records must cause an error, and not a different format.
        long dumped = sample.stream().filter(ConsoleDump::endsKeyWithTab).count();
        return (dumped > 0 && sample.stream().allMatch(line -> line.contains("\t")))
                || (2 * dumped >= sample.size() && !first.strip().matches("[{\\[].*"));
    }

    private static boolean endsKeyWithTab(String line) {
        int tab = line.indexOf('\t');
        if (tab < 0 || JsonValues.isJson(line)) {
            return false;
        }

        String before = line.substring(0, tab);
        String value = line.substring(line.lastIndexOf('\t') + 1);
        boolean isJsonValue = value.matches("[{\\[].*") && JsonValues.isJson(value);
        if (before.matches("\\s*[{\\[].*") && !Template.hasId(before)) {
            return JsonValues.isJson(before);
        }
        return METADATA.matcher(line).find() || !before.contains(":") || (isJsonValue && !before.endsWith(":"));
    }

    /** Returns a warning if a column could contain either the keys or the headers. */
    static Optional<String> read(RecordList records) {
        Column column = findColumnBeforeValue(records);
        try (InputLines lines = new InputLines(records)) {
            for (String line = lines.nextFilled(); line != null; line = lines.nextFilled()) {
                records.add(lines.number(), parse(line, column, lines.number(), records));
            }
        }

        String warning = "The column before the values in " + records.file + " could contain keys or headers, and was"
                + " read as " + (column == Column.LIKELY_KEYS ? "keys" : "headers")
                + ". To be sure, dump the topic with both print.key=true and print.headers=true.";
        return column == Column.KEYS || column == Column.HEADERS ? Optional.empty() : Optional.of(warning);
    }

    /** Without print.key, the headers take the place of the key, and one header looks like the key "user:1". */
    private static Column findColumnBeforeValue(RecordList records) {
        Column found = Column.KEYS;
        for (String line : InputLines.sample(records)) {
            List<String> columns = split(line);
            String first = columns.get(0);
            if (columns.size() != 2
                    || !(first.equals(NO_HEADERS) || HEADER.matcher(first).lookingAt())) {
                return Column.KEYS;
            }

            if (first.equals(NO_HEADERS) || found == Column.HEADERS) {
                found = Column.HEADERS;
            } else if (METADATA.matcher(line).lookingAt() && found != Column.LIKELY_HEADERS) {
                found = NEXT_HEADER.matcher(first).find() ? Column.LIKELY_HEADERS : Column.LIKELY_KEYS;
            }
        }
        return found;
    }

    private static List<String> split(String line) {
        return new ArrayList<>(List.of(METADATA.matcher(line).replaceFirst("").split("\t", MAX_COLUMNS + 1)));
    }

    private static AppRecord parse(String line, Column beforeValue, int lineNumber, RecordList records) {
        if (line.length() > MAX_LINE_CHARACTERS) {
            throw records.recordTooLarge(lineNumber);
        }

        List<String> columns = split(line);
        if (columns.size() == 2 && (beforeValue == Column.HEADERS || beforeValue == Column.LIKELY_HEADERS)) {
            columns.add(1, NULL);
        }

        Headers headers = new RecordHeaders();
        if (columns.size() == MAX_COLUMNS
                && (columns.get(0).equals(NO_HEADERS) || columns.get(0).contains(":"))) {
            addHeaders(columns.remove(0), headers);
        }
        if (columns.size() == 1 && METADATA.matcher(line).lookingAt()) {
            columns.add(0, NULL);
        }

        if (columns.size() != 2) {
            throw records.error(
                    lineNumber,
                    "Other lines have a key, a tab and a value, but this line has "
                            + (columns.size() == 1 ? "no tab" : "several tabs")
                            + ". Remove it if it isn't a record. If the values contain tabs or line breaks, dump the"
                            + " topic with 'kcat -J' instead.");
        }
        return new AppRecord(toBytes(columns.get(0)), toBytes(columns.get(1)), headers);
    }

    private static void addHeaders(String column, Headers headers) {
        if (!column.equals(NO_HEADERS)) {
            for (String header : NEXT_HEADER.split(column)) {
                String[] parts = header.split(":", 2);
                headers.add(parts[0], toBytes(parts.length == 2 ? parts[1] : NULL));
            }
        }
    }

    private static byte[] toBytes(String column) {
        return column.equals(NULL) ? null : column.getBytes(UTF_8);
    }
}
