package scripts.lib.core.cli;

import java.util.List;
import java.util.regex.*;
import java.util.stream.Collectors;

/** Puts text into Markdown so that names and messages from elsewhere stay text, and on their line. */
public final class Markdown {
    private static final Pattern PARTS = Pattern.compile("`[^`]+`|[^`]+|`");

    private Markdown() {}

    /** Returns a text that Markdown takes for nothing but text. */
    public static String text(String text) {
        return Cli.printable(text).replaceAll("([\\\\|`*\\[\\]])", "\\\\$1").replace("<", "&lt;");
    }

    /** Returns a sentence whose code, between backticks, stays code. */
    public static String sentence(String sentence) {
        String escaped = PARTS.matcher(Cli.printable(sentence))
                .replaceAll(part -> Matcher.quoteReplacement(isCode(part.group()) ? part.group() : text(part.group())));
        return escaped.replaceFirst("^(?=[#>+-])", "\\\\");
    }

    /** Returns a table, its titles first, whose first columns are aligned to the left and whose others to the right. */
    public static String table(List<List<String>> rows, int leftColumns) {
        int rightColumns = rows.get(0).size() - leftColumns;
        String alignment = "|---".repeat(leftColumns) + "|---:".repeat(rightColumns) + "|\n";
        return row(rows.get(0))
                + alignment
                + rows.stream().skip(1).map(Markdown::row).collect(Collectors.joining());
    }

    private static String row(List<String> cells) {
        return cells.stream().map(Markdown::text).collect(Collectors.joining(" | ", "| ", " |\n"));
    }

    private static boolean isCode(String part) {
        return part.length() > 1 && part.startsWith("`");
    }
}
