package scripts.lib.core.cli;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.*;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Texts by key in the reader's language, from properties files, so that a translator needs no Java.
 * {@link String#format} fills them in and not MessageFormat, in which an apostrophe swallows what follows; numbers are
 * the language's (24.57 s in English, 24,57 in Russian).
 */
public final class Messages {
    private static final Map<String, Locale> LANGUAGES =
            new TreeMap<>(Map.of("en", Locale.ROOT, "ru", Locale.forLanguageTag("ru")));

    /** Matches {1|record|records}, which selects a plural form for the argument that %1$d inserts. */
    private static final Pattern PLURAL_FORMS = Pattern.compile("\\{(\\d)\\|([^}]*)}");

    public final String language;
    public final Locale locale;
    private final Map<String, String> texts = new HashMap<>();

    private Messages(String language) {
        this.language = language;
        locale = LANGUAGES.get(language);
    }

    /** Throws an Exit if the texts aren't translated into the language. */
    public static void requireLanguage(String language) {
        if (!LANGUAGES.containsKey(language)) {
            String known = String.join(" or ", LANGUAGES.keySet());
            throw new Cli.Exit(2, "'" + language + "' is not a supported language. Use --lang " + known + ".");
        }
    }

    /** Reads the texts of one or several bundles. Throws an Exit when they are not translated into the language. */
    public static Messages of(String language, String... bundles) {
        requireLanguage(language);

        Messages messages = new Messages(language);
        for (String name : bundles) {
            ResourceBundle bundle = ResourceBundle.getBundle(
                    name,
                    messages.locale,
                    ResourceBundle.Control.getNoFallbackControl(ResourceBundle.Control.FORMAT_PROPERTIES));
            bundle.keySet().forEach(key -> messages.texts.put(key, bundle.getString(key)));
        }
        return messages;
    }

    /** Returns a text with its parts filled in: moments to milliseconds, as people read them. */
    public String text(String key, Object... args) {
        return format(key, arg -> arg instanceof Instant moment ? moment.truncatedTo(ChronoUnit.MILLIS) : arg, args);
    }

    /** Converts each argument before inserting it. Plural forms are selected by the original arguments. */
    public String format(String key, UnaryOperator<Object> converter, Object... args) {
        String text = texts.get(key);
        if (text == null) {
            throw new MissingResourceException("No text for " + key, "Messages", key);
        }
        return String.format(
                locale,
                withPluralForms(text, args),
                Stream.of(args).map(converter).toArray());
    }

    /** Returns the messages whose keys start with the prefix, with their placeholders intact. */
    public Map<String, String> templates(String keyPrefix) {
        Map<String, String> templates = new TreeMap<>(texts);
        templates.keySet().removeIf(key -> !key.startsWith(keyPrefix));
        return templates;
    }

    private String withPluralForms(String text, Object[] args) {
        return PLURAL_FORMS.matcher(text).replaceAll(forms -> {
            Number count = (Number) args[Integer.parseInt(forms.group(1)) - 1];
            return Matcher.quoteReplacement(Plurals.select(language, count.longValue(), forms.group(2)));
        });
    }
}
