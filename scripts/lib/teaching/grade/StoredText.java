//DEPS com.fasterxml.jackson.jr:jackson-jr-objects:2.21.7

package scripts.lib.teaching.grade;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.*;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import scripts.lib.core.cli.Cli;

/** A notebook or a page, as text that people read. */
final class StoredText {
    private static final int MOST_BYTES = 50_000_000;
    /** The page's verdict has a class of its own, which gives it its colour. */
    private static final Pattern OUTCOME = Pattern.compile("class=\"verdict (pass|fail|incomplete)\"");

    private final String text;
    private final Set<String> lines;
    private final String words;

    private StoredText(String text) {
        this.text = text;
        lines = text.lines().map(String::stripTrailing).collect(Collectors.toSet());
        words = words(text);
    }

    static Optional<StoredText> read(Path file) throws IOException {
        if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
            return Optional.empty();
        }
        try (InputStream in = Files.newInputStream(file)) {
            String text = new String(in.readNBytes(MOST_BYTES), StandardCharsets.UTF_8);
            return Optional.of(new StoredText(file.toString().endsWith(".ipynb") ? ofCells(text) : text));
        }
    }

    /** Returns the texts of a notebook of Jupyter, which has them as strings or as lists of lines. */
    private static String ofCells(String json) throws IOException {
        StringBuilder text = new StringBuilder();
        addTo(text, JSON.std.mapFrom(json).get("cells"));
        return text.toString();
    }

    private static void addTo(StringBuilder text, Object part) {
        if (part instanceof String line) {
            text.append(line);
        } else if (part instanceof List<?> parts) {
            parts.forEach(each -> addTo(text, each));
        } else if (part instanceof Map<?, ?> fields) {
            for (String field : List.of("source", "outputs", "text")) {
                if (fields.containsKey(field)) {
                    addTo(text, fields.get(field));
                }
                text.append('\n');
            }
        }
    }

    /** Returns letters and digits alone: forms of a text differ in the rest. */
    private static String words(String text) {
        return text.replaceAll("[^\\p{L}\\p{N}]+", "");
    }

    boolean says(String sentence) {
        return words.contains(words(sentence));
    }

    /** Returns whether a line is there, as a run has printed it. */
    boolean has(String line) {
        return lines.contains(Cli.printable(line).stripTrailing());
    }

    /** Returns the outcome that a page shows. */
    Optional<String> outcome() {
        Matcher shown = OUTCOME.matcher(text);
        return shown.find() ? Optional.of(shown.group(1)) : Optional.empty();
    }
}
