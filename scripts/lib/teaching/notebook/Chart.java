package scripts.lib.teaching.notebook;

import java.io.IOException;
import java.util.*;
import java.util.stream.*;

/** A chart of a notebook: Git hosts draw Mermaid in Markdown, and everything else shows pictures. */
public interface Chart {
    /** Returns it for Mermaid, without the fence around it. */
    String mermaid();

    /** Returns it as a picture in PNG. */
    byte[] png() throws IOException;

    /**
     * Returns what Mermaid does not take for its own: letters and figures of any script, and what does not end a name,
     * a line, or a block. A colon divides a gantt's task from its times, and two percent signs begin a comment.
     */
    static String plain(String text) {
        String known = text.replaceAll("[^\\p{L}\\p{N} .,/_()+-]", " ");
        return known.replaceAll("\\s+", " ").strip();
    }

    static String quoted(String text) {
        return '"' + plain(text) + '"';
    }

    /** Returns numbers with two decimals at most. */
    static String numbers(DoubleStream values) {
        return values.mapToObj(v -> v == Math.rint(v) ? "" + (long) v : String.format(Locale.ROOT, "%.2f", v))
                .collect(Collectors.joining(", ", "[", "]"));
    }

    /** Returns a diagram with its settings, in Mermaid's own form of JSON. */
    static String diagram(String settings, String kind, List<String> lines) {
        return "%%{init: " + settings + "}%%\n" + kind + "\n"
                + lines.stream().map(line -> "    " + line + "\n").collect(Collectors.joining());
    }
}
