//DEPS com.fasterxml.jackson.jr:jackson-jr-objects:2.21.7
//RESOURCES report/=web/page_ru.json

package scripts.lib.analysis.report;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.io.InputStream;
import java.text.NumberFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.cli.Plurals;

/**
 * Translates the report's text, and formats numbers, durations and lists for the report's language. The English text at
 * each call site is the key of its Russian translation in page_ru.json. In the browser, translation.js does the same
 * job with the same translations.
 */
public final class ReportTranslator {
    static final ReportTranslator ENGLISH = new ReportTranslator("en", Locale.ROOT, Map.of());

    /** Matches {0}, which inserts an argument, and {0|record|records}, which selects a plural form for it. */
    private static final Pattern PLACEHOLDER = Pattern.compile("\\{(\\d)(?:\\|([^}]*))?}");

    // These are the smallest durations that round up to "1.00 s" and "60.0 s".
    private static final double ROUNDS_TO_ONE_SECOND = 0.995;
    private static final double ROUNDS_TO_ONE_MINUTE = 59.95;

    final String language;
    final Messages messages;
    final Map<String, Object> translations;
    private final Locale locale;

    /** A text that is translated later, once the report's language is known. {@link #toString} returns English. */
    public record Text(String english, List<Object> arguments) {
        static Text of(String english, Object... arguments) {
            return new Text(english, List.of(arguments));
        }

        @Override
        public String toString() {
            return ENGLISH.translate(this);
        }
    }

    private ReportTranslator(String language, Locale locale, Map<String, Object> translations) {
        this.language = language;
        this.locale = locale;
        messages = Messages.of(language);
        this.translations = translations;
    }

    /** Returns the translator for a language code. Unsupported languages fall back to English. */
    static ReportTranslator of(String language) throws IOException {
        if (!language.equals("ru")) {
            return ENGLISH;
        }

        try (InputStream in = ReportTranslator.class.getClassLoader().getResourceAsStream("report/page_ru.json")) {
            if (in == null) {
                throw new IOException("page_ru.json is not on the class path");
            }
            return russian(JSON.std.mapFrom(in));
        }
    }

    /** Creates a translator from a map of English texts to Russian texts. */
    static ReportTranslator russian(Map<String, Object> translations) {
        return new ReportTranslator("ru", new Locale("ru"), translations);
    }

    String translate(Text text) {
        return translate(text.english, text.arguments.toArray());
    }

    /** Translates a text and fills in its placeholders. Pass a literal, because a test finds the keys in the source. */
    String translate(String english, Object... arguments) {
        String template = translations.getOrDefault(english, english).toString();
        return PLACEHOLDER.matcher(template).replaceAll(placeholder -> {
            Object argument = arguments[Integer.parseInt(placeholder.group(1))];
            String pluralForms = placeholder.group(2);
            String replacement = pluralForms == null
                    ? formatArgument(argument)
                    : Plurals.select(language, ((Number) argument).longValue(), pluralForms);
            return Matcher.quoteReplacement(replacement);
        });
    }

    private String formatArgument(Object argument) {
        if (argument instanceof Text text) {
            return translate(text);
        }
        if (argument instanceof Number) {
            return NumberFormat.getNumberInstance(locale).format(argument);
        }
        return argument.toString();
    }

    /** Formats an integer with the language's thousands separator. */
    String number(long value) {
        return String.format(locale, "%,d", value);
    }

    /** Formats a number with the language's separators and a fixed number of decimal places. */
    String decimal(double value, int decimalPlaces) {
        return String.format(locale, "%,." + decimalPlaces + "f", value);
    }

    /** Formats a duration in suitable units, such as "0.59 s", "25.7 s" or "1 min 29 s". */
    String duration(double seconds) {
        if (seconds < ROUNDS_TO_ONE_SECOND) {
            return translate("{0} s", String.format(locale, "%.2f", seconds));
        }
        if (seconds < ROUNDS_TO_ONE_MINUTE) {
            return translate("{0} s", String.format(locale, "%.1f", seconds));
        }

        long roundedSeconds = Math.round(seconds);
        long minutes = roundedSeconds / 60;
        return minutes < 60
                ? translate("{0} min {1} s", minutes, roundedSeconds % 60)
                : translate("{0} h {1} min", minutes / 60, minutes % 60);
    }

    /** Formats a list as "a", "a and b", or "a, b and c". */
    String list(List<String> items) {
        if (items.size() < 2) {
            return String.join("", items);
        }

        int lastIndex = items.size() - 1;
        return translate("{0} and {1}", String.join(", ", items.subList(0, lastIndex)), items.get(lastIndex));
    }

    /** Joins the distinct reasons for an inconclusive check into one sentence. Without reasons, the list is empty. */
    static List<String> joinReasons(Stream<?> reasons) {
        String joined = reasons.map(String::valueOf).distinct().collect(Collectors.joining("; "));
        return joined.isEmpty() ? List.of() : List.of(capitalize(joined) + ".");
    }

    static String capitalize(String text) {
        return text.isEmpty() ? text : text.substring(0, 1).toUpperCase(Locale.ROOT) + text.substring(1);
    }

    /** Joins the non-empty sentences with spaces. */
    static String paragraph(List<String> sentences) {
        return sentences.stream().filter(sentence -> !sentence.isEmpty()).collect(Collectors.joining(" "));
    }
}
