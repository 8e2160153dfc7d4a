package scripts.lib.teaching.notebook;

import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;

/** A chart in a notebook. Markdown notebooks use Mermaid, which Git hosts render, and Jupyter notebooks use PNG. */
public interface Chart {
    /** Returns the Mermaid source, without a code fence. */
    String mermaid();

    byte[] png() throws IOException;

    /**
     * Replaces the characters that Mermaid could interpret as syntax, and keeps letters and digits in any alphabet. For
     * example, a colon separates a Gantt task from its times, and two percent signs start a comment.
     */
    static String sanitize(String text) {
        String safe = text.replaceAll("[^\\p{L}\\p{N} .,/_()+-]", " ");
        return safe.replaceAll("\\s+", " ").strip();
    }

    static String quote(String text) {
        return '"' + sanitize(text) + '"';
    }

    /** Formats values as a Mermaid array. Integers have no decimals, and other values have two. */
    static String formatSeries(DoubleStream values) {
        return values.mapToObj(Chart::formatValue).collect(Collectors.joining(", ", "[", "]"));
    }

    private static String formatValue(double value) {
        return value == Math.rint(value) ? String.valueOf((long) value) : String.format(Locale.ROOT, "%.2f", value);
    }

    /**
     * Assembles the source of a Mermaid diagram.
     *
     * @param config the {@code init} directive, in Mermaid's single-quoted JSON
     */
    static String diagram(String config, String type, List<String> lines) {
        String body = lines.stream().map(line -> "    " + line + "\n").collect(Collectors.joining());
        return "%%{init: " + config + "}%%\n" + type + "\n" + body;
    }
}
