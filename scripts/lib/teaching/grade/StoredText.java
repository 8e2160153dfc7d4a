//DEPS com.fasterxml.jackson.jr:jackson-jr-objects:2.23.1

package scripts.lib.teaching.grade;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import scripts.lib.core.cli.Cli;

/** The searchable text of a submitted notebook or HTML report. */
final class StoredText {
    private static final int MAX_FILE_BYTES = 50_000_000;

    /** Matches the CSS class that sets the color of the verdict in the HTML report. */
    private static final Pattern VERDICT_CLASS = Pattern.compile("class=\"verdict (pass|fail|incomplete)\"");

    private static final List<String> JUPYTER_TEXT_FIELDS = List.of("source", "outputs", "text");

    private final String text;
    private final Set<String> lines;
    private final String normalizedText;

    private StoredText(String text) {
        this.text = text;
        lines = text.lines().map(String::stripTrailing).collect(Collectors.toSet());
        normalizedText = normalize(text);
    }

    /** Reads a file. The result is empty if the path isn't a regular file. */
    static Optional<StoredText> read(Path file) throws IOException {
        if (!RunFiles.isRegularFile(file)) {
            return Optional.empty();
        }
        try (InputStream in = Files.newInputStream(file)) {
            String content = new String(in.readNBytes(MAX_FILE_BYTES), StandardCharsets.UTF_8);
            return Optional.of(new StoredText(file.toString().endsWith(".ipynb") ? extractCellText(content) : content));
        }
    }

    String text() {
        return text;
    }

    /** Searches for a sentence, ignoring spaces and punctuation. */
    boolean containsSentence(String sentence) {
        return normalizedText.contains(normalize(sentence));
    }

    /** Searches for a complete line, exactly as the lab would have printed it. */
    boolean containsLine(String line) {
        return lines.contains(Cli.printable(line).stripTrailing());
    }

    /** Returns the verdict that an HTML report shows. */
    Optional<String> reportVerdict() {
        Matcher matcher = VERDICT_CLASS.matcher(text);
        return matcher.find() ? Optional.of(matcher.group(1)) : Optional.empty();
    }

    private static String extractCellText(String notebookJson) throws IOException {
        StringBuilder text = new StringBuilder();
        appendText(text, JSON.std.mapFrom(notebookJson).get("cells"));
        return text.toString();
    }

    /** Jupyter stores text either as one string or as a list of lines. */
    private static void appendText(StringBuilder text, Object json) {
        if (json instanceof String string) {
            text.append(string);
        } else if (json instanceof List<?> elements) {
            elements.forEach(element -> appendText(text, element));
        } else if (json instanceof Map<?, ?> fields) {
            for (String field : JUPYTER_TEXT_FIELDS) {
                if (fields.containsKey(field)) {
                    appendText(text, fields.get(field));
                }
                text.append('\n');
            }
        }
    }

    /** Keeps only letters and digits, because each file format wraps and marks up the same text differently. */
    static String normalize(String text) {
        StringBuilder kept = new StringBuilder(text.length());
        text.codePoints().filter(StoredText::isLetterOrNumber).forEach(kept::appendCodePoint);
        return kept.toString();
    }

    private static boolean isLetterOrNumber(int codePoint) {
        return Character.isLetterOrDigit(codePoint)
                || Character.getType(codePoint) == Character.LETTER_NUMBER
                || Character.getType(codePoint) == Character.OTHER_NUMBER;
    }
}
