package scripts.lib.core.cli;

import java.io.*;
import java.nio.charset.StandardCharsets;
import java.util.*;
import java.util.regex.*;

/** How many columns a terminal has, and what is done with a line that is longer. */
public final class TerminalWidth {
    /** Of a file, a pipe, or a script that another one calls. */
    public static final int NO_LIMIT = Integer.MAX_VALUE;

    private static final int USUAL = 80;
    /** Columns that the last cell of a table needs to be folded: in fewer, it is hard to read. */
    private static final int ROOM_FOR_WORDS = 20;

    private static final Pattern LAST_CELL = Pattern.compile(" *\\S.*\\S {2,}(?=\\S)");
    /** A command in backticks stays whole, so that it can be copied. */
    private static final Pattern BETWEEN_WORDS = Pattern.compile(" (?=(?:[^`]*`[^`]*`)*[^`]*$)");

    private TerminalWidth() {}

    /** Returns the columns to use where a stream ends: all but the last one, after which terminals differ. */
    public static int of(PrintWriter stream) {
        if (!Terminal.isTerminal(stream)) {
            return NO_LIMIT;
        }
        ProcessBuilder stty = new ProcessBuilder("stty", "size").redirectInput(new File("/dev/tty"));
        try (Scanner size = new Scanner(stty.start().getInputStream(), StandardCharsets.UTF_8)) {
            size.nextInt(); // the rows
            int columns = size.nextInt();
            return (columns > 0 ? columns : USUAL) - 1;
        } catch (IOException | NoSuchElementException unknown) {
            return USUAL - 1;
        }
    }

    /**
     * Folds a line at words, so that nothing is lost, and a command can still be copied. Of a table's row the last cell
     * is folded, below itself; a row without room for that is as it was, for the caller to cut.
     */
    public static String fold(String line, int width) {
        if (length(line) <= width) {
            return line;
        }
        Matcher cells = LAST_CELL.matcher(line);
        boolean isRow = cells.lookingAt();
        int start = isRow ? cells.end() : line.length() - line.stripLeading().length();
        if (isRow && width - start < ROOM_FOR_WORDS) {
            return line;
        }
        String text = line.substring(start);
        String below = " ".repeat(isRow ? start : start + 2);
        String continued = text.startsWith("$ ") ? " \\" : "";
        StringBuilder folded = new StringBuilder();
        StringBuilder row = new StringBuilder(line.substring(0, start));
        boolean isFirst = true;
        for (String word : BETWEEN_WORDS.split(text)) {
            if (!isFirst && length(row + " " + word) + continued.length() > width) {
                folded.append(row).append(continued).append('\n');
                row = new StringBuilder(below);
                isFirst = true;
            }
            row.append(isFirst ? "" : " ").append(word);
            isFirst = false;
        }
        return folded.append(row).toString();
    }

    private static int length(String text) {
        return text.codePointCount(0, text.length());
    }
}
