package scripts.lib.checks.input;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import scripts.lib.checks.output.AppRecord;
import scripts.lib.checks.output.Template;

/** Reads the output of kafka-console-consumer with print.key=true, which separates the columns with tabs. */
final class ConsoleDump {
    /** The options print.timestamp, print.partition and print.offset add these columns before the others. */
    private static final Pattern METADATA = Pattern.compile(
            "^(?:(?:(?:CreateTime|LogAppendTime|Partition|Offset|Delivery|Epoch):\\w+|NO_TIMESTAMP)\\t)+");

    private static final String NULL = "null";
    private static final String NO_HEADERS = "NO_HEADERS";

    private ConsoleDump() {}

    /** In a KEY:VALUE line or in JSON, a tab may be part of the value, so one line must show that it isn't. */
    static boolean isDump(List<String> lines) {
        List<String> records = lines.stream().filter(line -> !line.isEmpty()).toList();
        if (records.isEmpty()) {
            return false;
        }

        // A title or a warning above the records must cause an error, and not a different format.
        long dumped = records.stream().filter(ConsoleDump::endsKeyWithTab).count();
        return endsKeyWithTab(records.get(0))
                || (dumped > 0 && records.stream().allMatch(line -> line.contains("\t")))
                || (2 * dumped >= records.size() && !records.get(0).strip().matches("[{\\[].*"));
    }

    private static boolean endsKeyWithTab(String line) {
        int tab = line.indexOf('\t');
        if (tab < 0 || JsonRecords.isJson(line)) {
            return false;
        }

        String before = line.substring(0, tab);
        String value = line.substring(line.lastIndexOf('\t') + 1);
        boolean isJsonValue = value.matches("[{\\[].*") && JsonRecords.isJson(value);
        if (before.matches("\\s*[{\\[].*") && !Template.hasId(before)) {
            return JsonRecords.isJson(before);
        }
        return METADATA.matcher(line).find() || !before.contains(":") || (isJsonValue && !before.endsWith(":"));
    }

    static List<AppRecord> read(List<String> lines, RecordList records) {
        for (int index = 0; index < lines.size(); index++) {
            if (!lines.get(index).isEmpty()) {
                records.add(index + 1, parse(lines.get(index), index + 1, records));
            }
        }
        return records.all;
    }

    private static AppRecord parse(String line, int lineNumber, RecordList records) {
        String content = METADATA.matcher(line).replaceFirst("");
        List<String> columns = new ArrayList<>(List.of(content.split("\t", -1)));
        Headers headers = new RecordHeaders();
        if (columns.size() == 3
                && (columns.get(0).equals(NO_HEADERS) || columns.get(0).contains(":"))) {
            addHeaders(columns.remove(0), headers);
        }
        if (columns.size() == 1 && !content.equals(line)) {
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
            for (String header : column.split(",(?=[\\w.-]+:)")) {
                String[] parts = header.split(":", 2);
                headers.add(parts[0], toBytes(parts.length == 2 ? parts[1] : NULL));
            }
        }
    }

    private static byte[] toBytes(String column) {
        return column.equals(NULL) ? null : column.getBytes(UTF_8);
    }
}
