package scripts.crashtest.output;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import scripts.crashtest.input.AppRecord;
import scripts.crashtest.input.InputRecords;
import scripts.lib.checks.reported.RecordId;
import scripts.lib.core.cli.Invocation;

/** Suggests the option that fits an application whose output lacks input IDs even without a fault. */
public final class OutputAdvice {
    private static final Pattern POSSIBLE_ID = Pattern.compile("[\\w.@-]+");
    private static final Pattern DIGITS = Pattern.compile("\\d+");

    /** Matches the field name and the punctuation at the end of the text before an ID, such as {@code "id":"}. */
    private static final Pattern LABEL = Pattern.compile("(?:\"?\\w{1,30}\"?\\s{0,2}[:=]\\s{0,2}\"?)?[\\w-]{0,20}$");

    private static final int MAX_LABEL_CHARACTERS = 60;

    private OutputAdvice() {}

    /** @param unmatched output records that carry no known ID in the expected place */
    public static String suggest(InputRecords input, List<AppRecord> unmatched) {
        for (AppRecord record : unmatched) {
            Optional<RecordId> location = findLocations(input, record).findFirst();
            if (location.isPresent()) {
                return "The output carries the IDs elsewhere. Add " + toOption(location.get()) + ".";
            }
        }

        long keys = unmatched.stream()
                .map(record -> AppRecord.summarize(record.key()))
                .distinct()
                .count();
        boolean hasKeys = unmatched.stream().allMatch(record -> record.key() != null);
        if (hasKeys && 2 * keys <= unmatched.size()) {
            return "The output has no IDs and its keys repeat, as in an aggregation. Add --compare final-values.";
        }
        return "If the application filters, splits or transforms records, add --compare records.";
    }

    /** Returns the places in an output record's headers and value that contain an ID. */
    static Stream<RecordId> findLocations(InputRecords input, AppRecord record) {
        Stream<RecordId> headers =
                Stream.of(record.headers().toArray()).map(header -> new RecordId(null, header.key()));
        return Stream.concat(headers, findInValue(input, record))
                .filter(location -> input.sourceOf(record, location) != InputRecords.NOT_FOUND);
    }

    private static Stream<RecordId> findInValue(InputRecords input, AppRecord record) {
        String value = record.value() == null ? "" : new String(record.value(), ISO_8859_1);
        return Stream.of(DIGITS, POSSIBLE_ID)
                .flatMap(shape -> shape.matcher(value)
                        .results()
                        .filter(match -> input.indexOf(match.group()) != InputRecords.NOT_FOUND)
                        .map(match -> regexFor(value.substring(0, match.start()), match.group())))
                .map(regex -> new RecordId(Pattern.compile(regex), null));
    }

    private static String regexFor(String textBefore, String id) {
        Matcher label = LABEL.matcher(textBefore.substring(Math.max(0, textBefore.length() - MAX_LABEL_CHARACTERS)));
        return (label.find() ? label.group() : "") + (DIGITS.matcher(id).matches() ? "(\\d+)" : "([\\w.@-]+)");
    }

    static String toOption(RecordId location) {
        return location.header() == null
                ? "--id-in-value " + Invocation.quote(location.valuePattern().pattern())
                : "--id-in-header " + Invocation.quote(location.header());
    }
}
