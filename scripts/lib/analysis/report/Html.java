package scripts.lib.analysis.report;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Builds an HTML element. All text and attribute values are escaped, so they may come from untrusted input. */
public final class Html {
    /** If a name contained one of these bidirectional control characters, it could reverse the text that follows. */
    static final String BIDI_CONTROLS = "\u061c\u200e\u200f\u202a\u202b\u202c\u202d\u202e\u2066\u2067\u2068\u2069";

    /** Matches bidirectional control characters, and unpaired surrogates, which can't be encoded as UTF-8. */
    private static final Pattern UNSAFE_CHARACTER = Pattern.compile("[\\p{Cs}" + BIDI_CONTROLS + "]");

    private final String tag;
    private final Map<String, String> attributes = new LinkedHashMap<>();
    private final StringBuilder content = new StringBuilder();

    private Html(String tag) {
        this.tag = tag;
    }

    public static Html of(String tag) {
        return new Html(tag);
    }

    public static Html of(String tag, String text) {
        return new Html(tag).text(text);
    }

    /** Concatenates the markup of several elements. */
    public static String join(List<Html> elements) {
        return elements.stream().map(Html::toString).collect(Collectors.joining());
    }

    /** Formats a ratio as a CSS number, which is 0 if the total is 0. */
    public static String ratio(double part, double total) {
        return String.format(Locale.ROOT, "%.4f", total == 0 ? 0 : part / total);
    }

    /** Sets an attribute. */
    public Html with(String name, Object value) {
        attributes.put(name, String.valueOf(value));
        return this;
    }

    /** Appends text to the element's content. */
    public Html text(String text) {
        content.append(escape(text));
        return this;
    }

    /** Appends a sentence in which backticks mark code. */
    public Html textWithCode(String sentence) {
        String[] parts = sentence.split("`", -1);
        for (int index = 0; index < parts.length; index++) {
            if (index % 2 == 0) {
                text(parts[index]);
            } else if (index < parts.length - 1) {
                add(of("code", parts[index]));
            } else {
                text("`" + parts[index]);
            }
        }
        return this;
    }

    /** Appends the child's current markup. Later changes to the child have no effect on this element. */
    public Html add(Html child) {
        content.append(child);
        return this;
    }

    public Html addAll(List<Html> children) {
        children.forEach(this::add);
        return this;
    }

    private static String escape(String text) {
        return UNSAFE_CHARACTER
                .matcher(text)
                .replaceAll("\ufffd")
                .replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;")
                .replace("\"", "&quot;");
    }

    @Override
    public String toString() {
        StringBuilder startTag = new StringBuilder("<" + tag);
        attributes.forEach((name, value) -> startTag.append(" " + name + "=\"" + escape(value) + "\""));
        startTag.append(">");

        return startTag.toString() + content + "</" + tag + ">";
    }
}
