package scripts.lib.checks.input;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.kafka.common.header.internals.RecordHeaders;
import scripts.lib.checks.output.AppRecord;
import scripts.lib.checks.reported.RecordId;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.TextFile;

/**
 * The records in a user's file. docs/reference/crash-test.md describes the formats.
 *
 * @param isDump true for a format whose records may have no keys, so that their IDs must be found in their values
 * @param warning says that the file could also be read in another way
 */
public record InputFile(List<AppRecord> records, boolean isDump, Optional<String> warning) {
    /** The escapes and the metadata of a dump take more room than its records. */
    private static final int MAX_FILE_BYTES = 3 * RecordList.MAX_TOTAL_BYTES;

    private static final int SAMPLED_LINES = 100;

    /** Kafka's console consumer and kcat print these lines to stderr, which often ends up in the file too. */
    private static final Pattern TOOL_MESSAGE =
            Pattern.compile("Processed a total of \\d+ messages|% (Reached end of topic|Auto-selecting) .*");

    /** In a KEY:VALUE line, the key can be a JSON object too. */
    private static final Pattern JSON_START =
            Pattern.compile("(?s)(?!\\{[^{}\\n]*}:)(\\{\\s*[\"}]|\\[\\s*(\\{\\s*\"|]\\s*$)).*");

    /** Throws {@link Cli.Exit} if the file is unreadable, invalid or too large. */
    public static InputFile read(Path file) {
        List<String> lines = readLines(file);
        RecordList records = new RecordList(file);
        String text = String.join("\n", lines);
        boolean hasJsonName = file.toString().matches("(?i).*\\.(json|jsonl|ndjson)(\\.gz)?");

        InputFile result;
        if (ConsoleDump.isDump(lines)) {
            result = new InputFile(ConsoleDump.read(lines, records), true, Optional.empty());
        } else if (hasJsonName || JSON_START.matcher(text.strip()).matches() || isMostlyJson(lines)) {
            JsonRecords json = new JsonRecords(text, records);
            result = new InputFile(json.read(), json.isDump(), Optional.empty());
        } else {
            result = readKeysAndValues(file, lines, records);
        }

        if (result.records.isEmpty()) {
            throw new Cli.Exit(Cli.USAGE, file + " contains no records. Write one KEY:VALUE on each line.");
        }
        return result;
    }

    /** A comment above JSON events must cause an error, instead of a split at the first colon of each event. */
    private static boolean isMostlyJson(List<String> lines) {
        List<String> sample = lines.stream()
                .filter(line -> !line.isEmpty())
                .limit(SAMPLED_LINES)
                .toList();
        long objects = sample.stream()
                .filter(line -> line.startsWith("{\"") && JsonRecords.isJson(line))
                .count();
        return objects > 0 && 2 * objects >= sample.size();
    }

    /** A line without a record stays in the list as an empty one, so that the others keep their numbers. */
    private static List<String> readLines(Path file) {
        List<String> lines = new ArrayList<>();
        long size = 0;
        try (BufferedReader reader = TextFile.newReader(file.toFile())) {
            for (String text = reader.readLine(); text != null; text = reader.readLine()) {
                // Concatenated files have a byte order mark in the middle.
                String line = TextFile.requireUtf8(file, text).replaceFirst("^\ufeff", "");
                lines.add(line.isBlank() || TOOL_MESSAGE.matcher(line).matches() ? "" : line);
                size += line.length() + 1;
                if (size > MAX_FILE_BYTES) {
                    throw new RecordList(file).tooLarge(lines.size());
                }
            }
        } catch (IOException e) {
            throw new Cli.Exit(Cli.USAGE, "Cannot read " + file + ": " + TextFile.describeError(e) + ".");
        }
        return lines;
    }

    private static InputFile readKeysAndValues(Path file, List<String> lines, RecordList records) {
        for (int index = 0; index < lines.size(); index++) {
            if (!lines.get(index).isEmpty()) {
                records.add(index + 1, parseKeyAndValue(lines.get(index)));
            }
        }

        boolean hasTabs = lines.stream().allMatch(line -> line.isEmpty() || line.contains("\t"));
        String warning = "Each line of " + file + " has a colon before its tab, so the colon was taken as the end of"
                + " the key. If the tab ends the key, dump the topic with 'kcat -J' instead.";
        return new InputFile(records.all, false, Optional.of(warning).filter(text -> hasTabs));
    }

    /** As with kcat -Z, an empty key or value is null, and a line without a colon is a value without a key. */
    private static AppRecord parseKeyAndValue(String line) {
        int colon = line.indexOf(':', line.matches("\\{\\s*\"[^{}]*}:.*") ? line.indexOf('}') : 0);
        byte[] key = colon <= 0 ? null : line.substring(0, colon).getBytes(UTF_8);
        String value = line.substring(colon + 1);
        return new AppRecord(key, value.isEmpty() ? null : value.getBytes(UTF_8), new RecordHeaders());
    }

    /** Returns a JSON field that identifies each record, if the records have no keys. Its name should suggest that. */
    public Optional<String> findIdField() {
        if (!isDump || records.stream().anyMatch(record -> record.key() != null || record.value() == null)) {
            return Optional.empty();
        }

        return Pattern.compile("\"(\\w*(?:Id|ID|_id|[uU]uid)|id)\"\\s*:")
                .matcher(new String(records.get(0).value(), UTF_8))
                .results()
                .map(match -> match.group(1))
                .filter(name -> isUnique(locationOf(name)))
                .findFirst();
    }

    public static RecordId locationOf(String field) {
        return new RecordId(Pattern.compile("\"" + field + "\"\\s*:\\s*\"?([^\"\\s,{}\\[\\]]+)"), null);
    }

    private boolean isUnique(RecordId location) {
        Set<String> seen = new HashSet<>();
        return records.stream()
                .allMatch(record -> location.candidates(null, record.value(), record.headers()).stream()
                        .findFirst()
                        .filter(seen::add)
                        .isPresent());
    }
}
