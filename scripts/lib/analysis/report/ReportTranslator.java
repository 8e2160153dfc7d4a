//RESOURCES report-messages*.properties

package scripts.lib.analysis.report;

import java.text.NumberFormat;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import scripts.lib.core.cli.Messages;

/**
 * Looks up the report's messages, and formats numbers, durations and lists for the report's language. In the browser,
 * translation.js does the same job with the same messages.
 */
public final class ReportTranslator {
    static final ReportTranslator ENGLISH = new ReportTranslator("en");

    // These are the smallest durations that round up to "1.00 s" and "60.0 s".
    private static final double ROUNDS_TO_ONE_SECOND = 0.995;
    private static final double ROUNDS_TO_ONE_MINUTE = 59.95;

    final String language;
    final Messages messages;
    private final Locale locale;

    /** A text that is translated later, once the report's language is known. {@link #toString} returns English. */
    public record Text(String key, List<Object> arguments) {
        static Text of(String key, Object... arguments) {
            return new Text(key, List.of(arguments));
        }

        @Override
        public String toString() {
            return ENGLISH.translate(this);
        }
    }

    private ReportTranslator(String language) {
        this.language = language;
        messages = Messages.of(language, "report-messages");
        locale = messages.locale;
    }

    /** Returns the translator for a language code. Unsupported languages fall back to English. */
    static ReportTranslator of(String language) {
        return language.equals("ru") ? new ReportTranslator(language) : ENGLISH;
    }

    String translate(Text text) {
        return translate(text.key, text.arguments.toArray());
    }

    /** Pass a literal key, so that MessageBundlesTest can check it. */
    String translate(String key, Object... arguments) {
        return messages.format(key, this::formatArgument, arguments);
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
    String duration(double exactSeconds) {
        // A sum of phases and the length of their stall can differ in the last bit, which must not change the result.
        double seconds = Math.round(exactSeconds * 1000) / 1000.0;
        if (seconds < ROUNDS_TO_ONE_SECOND) {
            return translate("web.format.seconds", String.format(locale, "%.2f", seconds));
        }
        if (seconds < ROUNDS_TO_ONE_MINUTE) {
            return translate("web.format.seconds", String.format(locale, "%.1f", seconds));
        }

        long roundedSeconds = Math.round(seconds);
        long minutes = roundedSeconds / 60;
        return minutes < 60
                ? translate("web.format.minutes", minutes, roundedSeconds % 60)
                : translate("web.format.hours", minutes / 60, minutes % 60);
    }

    /** Formats a list as "a", "a and b", or "a, b and c". */
    String list(List<String> items) {
        if (items.size() < 2) {
            return String.join("", items);
        }

        int lastIndex = items.size() - 1;
        return translate("format.and", String.join(", ", items.subList(0, lastIndex)), items.get(lastIndex));
    }

    static String capitalize(String text) {
        return text.isEmpty() ? text : text.substring(0, 1).toUpperCase(Locale.ROOT) + text.substring(1);
    }

    /** Joins the non-empty sentences with spaces. */
    static String paragraph(List<String> sentences) {
        return sentences.stream().filter(sentence -> !sentence.isEmpty()).collect(Collectors.joining(" "));
    }
}
