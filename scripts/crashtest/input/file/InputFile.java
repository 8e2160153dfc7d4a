package scripts.crashtest.input.file;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.common.header.internals.RecordHeaders;
import scripts.crashtest.input.AppRecord;
import scripts.lib.checks.reported.RecordId;
import scripts.lib.core.cli.Cli;

/**
 * The records in a user's file. docs/reference/crash-test.md describes the formats.
 *
 * @param isDump true for a format whose records may have no keys, so that their IDs must be found in their values
 * @param warning says that the file could also be read in another way
 */
public record InputFile(List<AppRecord> records, boolean isDump, Optional<String> warning) {
    private static final int SAMPLED_LINES = 100;
    private static final int LINES_OF_JSON_START = 3;

    /** Each candidate for the ID costs a search through the records. */
    private static final int MAX_ID_CANDIDATES = 100;

    private enum Format {
        CONSOLE_DUMP,
        JSON,
        KEYS_AND_VALUES
    }

    /** In a KEY:VALUE line, the key can be a JSON object too. */
    private static final Pattern JSON_START =
            Pattern.compile("(?s)(?!\\{[^{}\\n]*}:)(\\{\\s*[\"}]|\\[\\s*(\\{\\s*\"|]\\s*$)).*");

    /** Throws {@link Cli.Exit} if the file is unreadable, invalid or too large. */
    public static InputFile read(Path file) {
        // The first pass keeps no records, so that a file beyond the limits can't fill the heap.
        RecordList discarded = new RecordList(file, record -> {});
        Format format = findFormat(discarded);
        parse(format, discarded, List.of());

        List<AppRecord> kept = new ArrayList<>();
        InputFile result = parse(format, new RecordList(file, kept::add), kept);
        Cli.require(!kept.isEmpty(), file + " contains no records. Write one KEY:VALUE on each line.");
        return result;
    }

    private static Format findFormat(RecordList records) {
        List<String> sample = InputLines.sample(records);

        // JSON may contain tabs, and the beginning of a line can't be shown to be valid JSON.
        boolean isLongJson = startsLikeJson(sample) && InputLines.isCutOff(sample.get(0));
        if (!isLongJson && ConsoleDump.isDump(sample)) {
            return Format.CONSOLE_DUMP;
        }

        boolean hasJsonName = records.file.toString().matches("(?i).*\\.(json|jsonl|ndjson)(\\.gz)?");
        return hasJsonName || startsLikeJson(sample) || isMostlyJson(sample) ? Format.JSON : Format.KEYS_AND_VALUES;
    }

    private static boolean startsLikeJson(List<String> sample) {
        String start = sample.stream()
                .limit(LINES_OF_JSON_START)
                .map(line -> line.substring(0, Math.min(line.length(), RecordList.MAX_RECORD_BYTES)))
                .collect(Collectors.joining("\n"));
        return JSON_START.matcher(start.strip()).matches();
    }

    /** A comment above JSON events must cause an error, instead of a split at the first colon of each event. */
    private static boolean isMostlyJson(List<String> sample) {
        List<Boolean> areObjects = sample.stream()
                .limit(SAMPLED_LINES)
                .map(line -> line.startsWith("{\"") && JsonValues.isJson(line))
                .toList();
        return areObjects.contains(true) && 2 * Collections.frequency(areObjects, true) >= areObjects.size();
    }

    /** @param kept the list that receives the records, if there is one */
    private static InputFile parse(Format format, RecordList records, List<AppRecord> kept) {
        return switch (format) {
            case CONSOLE_DUMP -> new InputFile(kept, true, ConsoleDump.read(records));
            case KEYS_AND_VALUES -> new InputFile(kept, false, readKeysAndValues(records));
            case JSON -> {
                JsonRecords json = new JsonRecords(records);
                json.read();
                yield new InputFile(kept, json.isDump(), Optional.empty());
            }
        };
    }

    /** Returns a warning if the lines could also be a dump. */
    private static Optional<String> readKeysAndValues(RecordList records) {
        boolean hasTabs = true;
        try (InputLines lines = new InputLines(records)) {
            for (String line = lines.nextFilled(); line != null; line = lines.nextFilled()) {
                records.add(lines.number(), parseKeyAndValue(line));
                hasTabs &= line.contains("\t");
            }
        }

        String warning = "Each line of " + records.file + " has a colon before its tab, so the colon was taken as the"
                + " end of the key. If the tab ends the key, dump the topic with 'kcat -J' instead.";
        return hasTabs ? Optional.of(warning) : Optional.empty();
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
                .distinct()
                .limit(MAX_ID_CANDIDATES)
                .filter(name -> isUnique(locationOf(name)))
                .findFirst();
    }

    public static RecordId locationOf(String field) {
        // The decoder wraps a member of an ambiguous union.
        return new RecordId(
                Pattern.compile("\"" + field + "\"\\s*:\\s*(?:\\{\"@value\":)?\"?([^\"\\s,{}\\[\\]]+)"), null);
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
