package scripts.lib.checks.reported;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.header.Header;
import scripts.lib.core.cli.Cli;

/** Proposes an option that finds the reported IDs in records whose keys don't match them. */
final class IdSuggestion {
    private static final int MAX_SAMPLED_IDS = 100;
    private static final int MAX_CONTEXT_PATTERNS = 20;
    private static final String UUID_PATTERN = "(\\p{XDigit}{8}(?:-\\p{XDigit}{4}){3}-\\p{XDigit}{12})";

    private IdSuggestion() {}

    /** Returns the candidate that matches the most sampled records. The caller must verify it on the whole topic. */
    static Optional<RecordId> bestCandidate(ReportedRecords reported, List<RecordContent> samples) {
        RecordId best = null;
        int bestMatchedIds = 0;
        for (RecordId candidate : candidates(reported, samples)) {
            TopicMatches matches = new TopicMatches(reported, candidate);
            samples.forEach(matches::add);
            if (matches.matchedIds() > bestMatchedIds) {
                best = candidate;
                bestMatchedIds = matches.matchedIds();
            }
        }
        return Optional.ofNullable(best);
    }

    /**
     * Returns true if a candidate explains every reported ID or every record. If both have leftovers, the candidate may
     * be extracting the wrong text from some records, and following it would cause a false failure.
     */
    static boolean isVerified(TopicMatches matches) {
        return matches.hasMatches()
                && (matches.matchedIds() == matches.reported.count() || matches.matchedRecords() == matches.records());
    }

    /** Formats the option for a shell. */
    static String toArguments(RecordId id) {
        String argument = id.header() != null ? id.header() : id.valuePattern().pattern();
        return id.optionName() + " '" + argument + "'";
    }

    private static List<RecordId> candidates(ReportedRecords reported, List<RecordContent> samples) {
        List<String> ids = reported.all().stream()
                .limit(MAX_SAMPLED_IDS)
                .map(record -> record.id)
                .toList();

        Set<String> headers = new LinkedHashSet<>();
        Set<String> patterns = new LinkedHashSet<>();
        for (RecordContent sample : samples) {
            for (Header header : sample.headers()) {
                headers.add(header.key());
            }
            if (sample.value() != null && patterns.size() < MAX_CONTEXT_PATTERNS) {
                String value = LenientText.decode(sample.value());
                ids.forEach(id -> patternFromContext(id, value).ifPresent(patterns::add));
            }
        }
        patterns.add(UUID_PATTERN);
        patterns.add("(" + escapeRegex(commonPrefix(ids)) + "[\\w.-]+)");

        List<RecordId> candidates = new ArrayList<>();
        headers.stream().filter(IdSuggestion::canBeTyped).forEach(name -> candidates.add(new RecordId(null, name)));
        patterns.stream()
                .filter(IdSuggestion::canBeTyped)
                .forEach(pattern -> candidates.add(new RecordId(Pattern.compile(pattern), null)));
        return candidates;
    }

    private static boolean canBeTyped(String argument) {
        return !argument.contains("'") && Cli.printable(argument).equals(argument);
    }

    /**
     * Builds a pattern from the text around the ID. The prefix reaches back to the last comma or opening brace, which
     * in JSON is where the field starts. The group ends at the character that follows the ID.
     */
    private static Optional<String> patternFromContext(String id, String value) {
        if (value.equals(id)) {
            return Optional.of("(.+)");
        }
        if (!value.contains(id)) {
            return Optional.empty();
        }

        Matcher wholeWord =
                Pattern.compile("(?<!\\w)" + Pattern.quote(id) + "(?!\\w)").matcher(value);
        if (!wholeWord.find()) {
            return Optional.empty();
        }

        String before = value.substring(0, wholeWord.start());
        String prefix = before.substring(Math.max(before.lastIndexOf(','), before.lastIndexOf('{')) + 1);
        int end = wholeWord.end();
        String group = end == value.length() ? "(.+)" : "([^" + escapeRegex(value.substring(end, end + 1)) + "]+)";

        // A single quote would end the argument in a shell.
        return Optional.of((escapeRegex(prefix.stripLeading()) + group).replace("'", "\\x27"));
    }

    /** Returns the start that the IDs share, without trailing digits, which later IDs may not share. */
    private static String commonPrefix(List<String> ids) {
        String prefix = ids.get(0);
        for (String id : ids) {
            while (!id.startsWith(prefix)) {
                prefix = prefix.substring(0, prefix.length() - 1);
            }
        }
        return prefix.replaceFirst("\\d+$", "");
    }

    private static String escapeRegex(String text) {
        return text.replaceAll("[\\\\\\[\\](){}.*+?^$|]", "\\\\$0");
    }
}
