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

/**
 * Writes the page's sentences, numbers, durations and lists in its language. The English sentence stands where it is
 * used; page_ru.json has the Russian one, also for the page's scripts, whose say() does the same.
 */
public final class ReportTranslator {
    static final ReportTranslator ENGLISH = new ReportTranslator("en", Locale.ROOT, Map.of());

    /** Where something is filled in: {0}, or the form of a word that goes with it: {0|record|records}. */
    private static final Pattern PLACE = Pattern.compile("\\{(\\d)(?:\\|([^}]*))?}");

    final String language;
    final Map<String, Object> translations;
    private final Locale locale;

    private ReportTranslator(String language, Locale locale, Map<String, Object> translations) {
        this.language = language;
        this.locale = locale;
        this.translations = translations;
    }

    /** Returns those of a language, which is English if there are no others for it. */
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

    /** @param translations by the English text */
    static ReportTranslator russian(Map<String, Object> translations) {
        return new ReportTranslator("ru", new Locale("ru"), translations);
    }

    /** A text that is written later, when the page's language is known; by itself, it is English. */
    public record Text(String english, List<Object> parts) {
        static Text of(String english, Object... parts) {
            return new Text(english, List.of(parts));
        }

        @Override
        public String toString() {
            return ENGLISH.say(this);
        }
    }

    // ---- Sentences ----

    String say(Text text) {
        return say(text.english, text.parts.toArray());
    }

    /** Returns a text in the page's language, with its parts filled in. */
    String say(String english, Object... parts) {
        String text = translations.getOrDefault(english, english).toString();
        return PLACE.matcher(text).replaceAll(place -> {
            Object part = parts[Integer.parseInt(place.group(1))];
            String forms = place.group(2);
            return Matcher.quoteReplacement(forms == null ? written(part) : form(((Number) part).longValue(), forms));
        });
    }

    private String written(Object part) {
        if (part instanceof Text text) {
            return say(text);
        }
        return part instanceof Number ? NumberFormat.getNumberInstance(locale).format(part) : part.toString();
    }

    /** Returns the form of a word that goes with a number: one and several or, in Russian, one, few and many. */
    private String form(long n, String forms) {
        String[] all = forms.split("\\|", -1);
        return all[Math.min(language.equals("ru") ? russianForm(n) : englishForm(n), all.length - 1)];
    }

    private static int englishForm(long n) {
        return n == 1 ? 0 : 1;
    }

    private static int russianForm(long n) {
        boolean isTeen = n / 10 % 10 == 1;
        if (n % 10 == 1 && !isTeen) {
            return 0;
        }
        return n % 10 >= 2 && n % 10 <= 4 && !isTeen ? 1 : 2;
    }

    // ---- Numbers, durations and lists ----

    String number(long n) {
        return String.format(locale, "%,d", n);
    }

    /** Returns a duration in the unit that fits, such as "0.59 s", "25.7 s" or "1 min 29 s". */
    String duration(double seconds) {
        if (seconds < 0.995) {
            return say("{0} s", String.format(locale, "%.2f", seconds));
        }
        if (seconds < 59.95) {
            return say("{0} s", String.format(locale, "%.1f", seconds));
        }
        long whole = Math.round(seconds);
        return whole < 3600
                ? say("{0} min {1} s", whole / 60, whole % 60)
                : say("{0} h {1} min", whole / 3600, whole / 60 % 60);
    }

    /** Returns "a", "a and b", or "a, b and c". */
    String list(List<String> parts) {
        if (parts.size() < 2) {
            return String.join("", parts);
        }
        int last = parts.size() - 1;
        return say("{0} and {1}", String.join(", ", parts.subList(0, last)), parts.get(last));
    }

    /** Returns why something is not proved, as a sentence; nothing if there is no reason. */
    static List<String> reasons(Stream<?> reasons) {
        String all = reasons.map(String::valueOf).distinct().collect(Collectors.joining("; "));
        return all.isEmpty() ? List.of() : List.of(capitalized(all) + ".");
    }

    static String capitalized(String text) {
        return text.isEmpty() ? text : text.substring(0, 1).toUpperCase(Locale.ROOT) + text.substring(1);
    }

    /** Returns sentences as a paragraph, without those that are empty. */
    static String paragraph(List<String> sentences) {
        return sentences.stream().filter(sentence -> !sentence.isEmpty()).collect(Collectors.joining(" "));
    }
}
