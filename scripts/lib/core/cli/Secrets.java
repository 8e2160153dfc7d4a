//DEPS com.fasterxml.jackson.jr:jackson-jr-objects:2.23.1

package scripts.lib.core.cli;

import static java.nio.charset.StandardCharsets.*;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.*;
import java.net.URLDecoder;
import java.util.*;
import java.util.concurrent.*;
import java.util.regex.*;

/**
 * The passwords and tokens of one command, which are masked where text leaves the program. A secret is always
 * masked in its place, as in "password=***". The more it resembles a name, the less it is masked elsewhere. This
 * class is thread-safe.
 */
public final class Secrets {
    public static final String MASK = SecretValue.MASK;

    /** Matches a topic, a group, an ID, a path or an address. */
    static final Pattern NAME = Pattern.compile("[\\w./-]++(:\\d++)?");

    /** Matches a string, and the colon that makes it a field's name. */
    private static final Pattern JSON_STRING = Pattern.compile("(\"(?:[^\"\\\\]++|\\\\.)*+\")(\\s*+:)?");

    /** Unlike a topic's name, these fields may contain any character. */
    private static final Set<String> IDENTIFYING_FIELDS = Set.of("group", "producer", "id", "key");

    private static final Pattern NOT_A_SECRET = Pattern.compile("[\\s*'\"]*|-----.*-----|\\{env\\.\\w+}");
    private static final Pattern INVALID_ESCAPE = Pattern.compile("%(?!\\p{XDigit}{2})");

    /** The longest values come first, so that a secret which contains another one is masked whole. */
    private final Map<String, SecretValue> values = new ConcurrentSkipListMap<>(
            Comparator.comparing(String::length).reversed().thenComparing(Comparator.naturalOrder()));

    /** The user has typed these names, so they stay visible even if they contain a password. */
    final Set<String> typedNames = ConcurrentHashMap.newKeySet();

    /** The lead is the text before the secret, such as "password=". */
    void add(String lead, String secret) {
        add(lead, secret, SecretValue.Reach.EVERYWHERE);
    }

    /** A log is masked line by line, a program may decode a URL, and a parser's error may quote only a fragment. */
    void add(String lead, String secret, SecretValue.Reach widest) {
        List<String> forms = new ArrayList<>(List.of(secret.split("\\R|(\\\\r)?\\\\n")));
        forms.add(secret);
        if (!INVALID_ESCAPE.matcher(secret).find()) {
            forms.add(URLDecoder.decode(secret.replace("+", "%2B"), UTF_8));
            forms.add(URLDecoder.decode(secret, UTF_8));
        }

        forms.forEach(form -> put(lead, form, widest));
        if (widest == SecretValue.Reach.EVERYWHERE) {
            List.of(secret.split("[,;&|<>'\"#?]")).forEach(fragment -> addPart(lead, fragment));
        }
    }

    /** Adds a part of a secret. An ordinary word is masked only after the lead. */
    void addPart(String lead, String part) {
        put(lead, part, SecretValue.isToken(part) ? SecretValue.Reach.EVERYWHERE : SecretValue.Reach.IN_PLACE);
    }

    private void put(String lead, String form, SecretValue.Reach widest) {
        String text = SecretValue.withoutQuotes(form);
        if (!NOT_A_SECRET.matcher(text).matches()) {
            values.computeIfAbsent(text, SecretValue::new).addPlace(lead, widest);
        }
    }

    /**
     * Reports quote the user's commands, so each further copy of a secret in one becomes a place of that secret.
     */
    void addPlacesIn(String command) {
        values.values().forEach(value -> value.addPlacesIn(command, typedNames));
    }

    /** Masks the output of a user's program or of a library, which may print a secret anywhere. */
    public String hide(String text) {
        return hide("", text, SecretValue.Reach.IN_FOREIGN_TEXT, typedNames);
    }

    /** Masks a message or a report. */
    public String hideInOwnText(String text) {
        return hide("", text, SecretValue.Reach.IN_OWN_TEXT, typedNames);
    }

    /** Masks a result that a program may read, such as a table. No name in it changes. */
    public String hideInData(String text) {
        return hide("", text, SecretValue.Reach.EVERYWHERE, typedNames);
    }

    /** Masks the secrets that have the needed reach or are in their places. The context precedes the text. */
    String hide(String context, String text, SecretValue.Reach needed, Set<String> visibleNames) {
        String hidden = text;
        for (SecretValue value : values.values()) {
            if (value.mayBeIn(hidden)) {
                hidden = value.hideIn(context, hidden, needed, visibleNames);
            }
        }
        return hidden;
    }

    /** Masks the text inside the strings of a JSON document, and leaves its structure and its numbers alone. */
    public String hideInJson(String json) {
        if (!mayBeIn(json)) {
            return json;
        }

        StringBuilder hidden = new StringBuilder();
        String field = "";
        Matcher string = JSON_STRING.matcher(json);
        while (string.find()) {
            String literal = string.group(1);
            if (string.group(2) != null) {
                field = literal.substring(1, literal.length() - 1);
            } else if (!IDENTIFYING_FIELDS.contains(field) && mayBeIn(literal)) {
                string.appendReplacement(hidden, Matcher.quoteReplacement(hideInField(field, literal)));
            }
        }
        return string.appendTail(hidden).toString();
    }

    private String hideInField(String field, String literal) {
        try {
            String text = (String) JSON.std.anyFrom(literal);
            var needed = NAME.matcher(text).matches() ? SecretValue.Reach.EVERYWHERE : SecretValue.Reach.IN_OWN_TEXT;
            String hidden = hide(field + "=", text, needed, typedNames);
            return hidden.equals(text) ? literal : ControlCharacters.escape(JSON.std.asString(hidden));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private boolean mayBeIn(String text) {
        return !values.isEmpty() && values.values().stream().anyMatch(value -> value.mayBeIn(text));
    }
}
