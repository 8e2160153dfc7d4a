package scripts.lib.analysis.report;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** An element of the page with its attributes and content. Text is never markup, wherever it comes from. */
public final class Html {
    /** A name that sets the direction of text would turn the words after it as well. */
    static final String DIRECTIONS = "\u061c\u200e\u200f\u202a\u202b\u202c\u202d\u202e\u2066\u2067\u2068\u2069";

    /** Among them half a character, which a file cannot have. */
    private static final Pattern HARMFUL = Pattern.compile("[\\p{Cs}" + DIRECTIONS + "]");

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

    /** Returns the markup of several elements. */
    public static String join(List<Html> elements) {
        return elements.stream().map(Html::toString).collect(Collectors.joining());
    }

    public Html with(String name, Object value) {
        attributes.put(name, "" + value);
        return this;
    }

    public Html text(String text) {
        content.append(escaped(text));
        return this;
    }

    public Html add(Html child) {
        content.append(child);
        return this;
    }

    public Html addAll(List<Html> children) {
        children.forEach(this::add);
        return this;
    }

    private static String escaped(String text) {
        return HARMFUL.matcher(text)
                .replaceAll("\ufffd")
                .replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;")
                .replace("\"", "&quot;");
    }

    @Override
    public String toString() {
        StringBuilder html = new StringBuilder("<").append(tag);
        attributes.forEach((name, value) -> html.append(' ')
                .append(name)
                .append("=\"")
                .append(escaped(value))
                .append('"'));
        return html.append('>')
                .append(content)
                .append("</")
                .append(tag)
                .append('>')
                .toString();
    }
}
