package scripts.lib.core.cli;

import static java.nio.charset.StandardCharsets.*;

import java.io.*;
import java.util.*;
import java.util.regex.*;

/** Measures the terminal's width, and wraps lines that exceed it. */
public final class TerminalWidth {
    /** The width of a file, a pipe, or a writer supplied by another script. */
    public static final int NO_LIMIT = Integer.MAX_VALUE;

    static final Size DEFAULT_SIZE = new Size(24, 80);

    private static final int HANGING_INDENT_COLUMNS = 2;

    /** A table cell would be hard to read if it were wrapped into fewer columns. */
    private static final int MIN_WRAPPED_CELL_COLUMNS = 20;

    /** Matches a table row up to the start of its last cell. At least two spaces separate the cells. */
    private static final Pattern BEFORE_LAST_CELL = Pattern.compile(" *\\S.*\\S {2,}(?=\\S)");

    private static final String PASTED_PROGRAM = "(?:(?:\\./)?jbang|kafka-[a-z-]+\\.sh)";
    private static final String PROGRAM = "(?:" + PASTED_PROGRAM + "|docker|sudo|ss|kill)";

    /**
     * Matches a word. A command counts as one word, so that users can copy it. It stands in backticks or quotes, or
     * it follows a colon at the end of the line.
     */
    private static final Pattern WORD =
            Pattern.compile("(?:`[^`]*+`|'" + PROGRAM + " [^']*+'|(?<=^|: )" + PASTED_PROGRAM + " .*+|[^ ])++");

    record Size(int rows, int columns) {}

    private TerminalWidth() {}

    /** Returns a stream's usable width. It excludes the last column, because terminals wrap differently there. */
    public static int of(PrintWriter stream) {
        return StandardStream.isTerminal(stream) ? readSize(DEFAULT_SIZE).columns - 1 : NO_LIMIT;
    }

    /**
     * Wraps a line at word boundaries without dropping any text. A shell command that starts with "$ " is continued
     * with backslashes, so it can still be copied.
     *
     * <p>In a table row, only the last cell wraps, and it stays in its column. If that column is too narrow, the
     * row is returned unchanged for the caller to truncate.
     */
    public static String wrap(String line, int width) {
        return wrap(line, width, HANGING_INDENT_COLUMNS);
    }

    static String wrap(String line, int width, int hangingColumns) {
        if (length(line) <= width) {
            return line;
        }

        Matcher leadingCells = BEFORE_LAST_CELL.matcher(line);
        if (leadingCells.lookingAt()) {
            int cellStart = leadingCells.end();
            return width - cellStart < MIN_WRAPPED_CELL_COLUMNS ? line : wrapFrom(line, cellStart, cellStart, width);
        }

        int textStart = line.length() - line.stripLeading().length();
        return wrapFrom(line, textStart, textStart + hangingColumns, width);
    }

    /** Wraps the part of the line that begins at {@code start}, and indents the continuation lines. */
    private static String wrapFrom(String line, int start, int indentColumns, int width) {
        String text = line.substring(start);
        String continuation = text.startsWith("$ ") ? " \\" : "";

        StringJoiner wrapped = new StringJoiner(continuation + "\n");
        Matcher word = WORD.matcher(text);
        String current = line.substring(0, start) + (word.find() ? word.group() : "");
        while (word.find()) {
            if (length(current + " " + word.group()) + continuation.length() > width) {
                wrapped.add(current);
                current = " ".repeat(indentColumns) + word.group();
            } else {
                current += " " + word.group();
            }
        }
        return wrapped.add(current).toString();
    }

    /** Returns the fallback if the terminal doesn't report its size. */
    static Size readSize(Size fallback) {
        ProcessBuilder stty = new ProcessBuilder("stty", "size").redirectInput(new File("/dev/tty"));
        try (Scanner output = new Scanner(stty.start().getInputStream(), UTF_8)) {
            int rows = output.nextInt();
            int columns = output.nextInt();
            return new Size(rows > 0 ? rows : fallback.rows, columns > 0 ? columns : fallback.columns);
        } catch (IOException | NoSuchElementException e) {
            return fallback;
        }
    }

    private static int length(String text) {
        return text.codePointCount(0, text.length());
    }
}
