package scripts.lib.core.cli;

import static java.nio.charset.StandardCharsets.*;

import java.io.*;
import java.nio.charset.Charset;
import java.util.*;
import java.util.function.UnaryOperator;

/**
 * Redraws a status area in the last lines of a terminal, while normal output scrolls above it. If the stream is a
 * pipe, a file, a dumb terminal or a writer supplied by another script, this class doesn't draw or write any
 * control characters. It never hides the cursor, so the terminal needs no cleanup when the script exits.
 *
 * <p>JLine isn't used because it takes 250 ms instead of 50 ms to open a terminal, fails if stdin isn't a terminal,
 * and adds two jars.
 */
public final class StatusArea {
    /** The process's stdout, in the encoding of the terminal. */
    public static final PrintWriter OUT = newWriter(System.out);

    public static final PrintWriter ERR = newWriter(System.err);

    public static final boolean COLOR_ENABLED =
            System.getenv().getOrDefault("NO_COLOR", "").isEmpty();

    /** Whether the terminal can display non-ASCII characters, such as the blocks of a bar chart. */
    public static final boolean SUPPORTS_UNICODE = stdoutEncoding().equalsIgnoreCase("UTF-8");

    private static final long SIZE_CHECK_INTERVAL_NANOS = 400_000_000;

    private static final String ERASE_TO_LINE_END = "\033[K";
    private static final String ERASE_TO_SCREEN_END = "\033[J";
    private static final String CURSOR_UP = "\033[A";
    private static final char ELLIPSIS = '\u2026';

    private static final int FIRST_COMBINING_CODE_POINT = 0x300;
    private static final int FIRST_CJK_CODE_POINT = 0x2e80;

    /** Adds colors to a line after it has been truncated to the terminal's width. */
    public UnaryOperator<String> colorizer = line -> line;

    /** The terminal to draw on, or null if the area is disabled or closed. */
    private PrintWriter terminal;

    private List<String> drawnLines = List.of();
    private TerminalWidth.Size size = TerminalWidth.DEFAULT_SIZE;
    private long lastSizeCheckNanos = System.nanoTime() - SIZE_CHECK_INTERVAL_NANOS;

    private StatusArea(PrintWriter terminal) {
        this.terminal = terminal;
    }

    /** Returns an area that never draws. */
    public static StatusArea none() {
        return new StatusArea(null);
    }

    /** Returns an area that draws on the stream if the stream is a terminal. */
    public static StatusArea on(PrintWriter stream) {
        return StandardStream.isTerminal(stream) ? new StatusArea(stream) : none();
    }

    public boolean isOn() {
        return terminal != null;
    }

    /** Returns the usable width. It excludes the last column, because terminals differ in how they wrap there. */
    public synchronized int width() {
        if (System.nanoTime() - lastSizeCheckNanos >= SIZE_CHECK_INTERVAL_NANOS) {
            lastSizeCheckNanos = System.nanoTime();
            size = TerminalWidth.readSize(size);
        }
        return size.columns() - 1;
    }

    /** Returns how many lines fit, as of the latest call of {@link #width}. */
    public synchronized int height() {
        return Math.max(1, size.rows() - 1);
    }

    /** Replaces the area's content. Lines that don't fit on the screen are truncated or omitted. */
    public synchronized void draw(List<String> lines) {
        if (terminal == null) {
            return;
        }

        // Between draws, the cursor rests at the start of the area's last line.
        int width = width();
        int previousRows = drawnLines.stream().mapToInt(this::rowsOccupiedBy).sum();
        int rowsUp = drawnLines.isEmpty() ? 0 : previousRows - rowsOccupiedBy(drawnLines.getLast());
        String moveToTop = rowsUp == 0 ? "\r" : "\r\033[" + rowsUp + "A";

        drawnLines = lines.stream()
                .limit(height())
                .map(line -> truncate(Output.printable(line), width))
                .toList();
        List<String> colored = drawnLines.stream().map(colorizer).toList();

        // Erase line by line, because tmux copies the screen to its history if the whole screen is cleared at once.
        terminal.print(moveToTop + ERASE_TO_LINE_END + String.join("\n" + ERASE_TO_LINE_END, colored));
        if (!drawnLines.isEmpty()) {
            terminal.print(ERASE_TO_SCREEN_END + "\r");
        } else if (previousRows > 1) {
            terminal.print("\n" + ERASE_TO_SCREEN_END + CURSOR_UP + "\r");
        } else {
            terminal.print("\r");
        }
        terminal.flush();
    }

    /** Erases the area until the next draw. */
    public synchronized void clear() {
        if (!drawnLines.isEmpty()) {
            draw(List.of());
        }
    }

    /** Erases the area and stops drawing. */
    public synchronized void close() {
        clear();
        terminal = null;
    }

    /** Stops drawing, but leaves the current content on the screen. */
    public synchronized void closeKeepingContent() {
        // Redraw to overwrite the ^C that the terminal may have echoed.
        draw(drawnLines);
        if (!drawnLines.isEmpty()) {
            terminal.println();
        }

        drawnLines = List.of();
        terminal = null;
    }

    /**
     * Wraps a stream so that its lines appear above the area.
     *
     * @param format transforms each line if the stream is a terminal
     */
    public PrintWriter writerAbove(PrintWriter stream, UnaryOperator<String> format) {
        if (terminal == null) {
            return stream;
        }

        boolean isStreamTerminal = StandardStream.isTerminal(stream);
        StringWriter lineBuffer = new StringWriter() {
            @Override
            public void flush() {
                synchronized (StatusArea.this) {
                    int completeLinesEnd = getBuffer().lastIndexOf("\n") + 1;
                    if (completeLinesEnd == 0) {
                        return;
                    }

                    List<String> status = drawnLines;
                    clear();

                    String completeLines = getBuffer().substring(0, completeLinesEnd);
                    if (isStreamTerminal) {
                        completeLines.lines().map(format).forEach(stream::println);
                    } else {
                        stream.print(completeLines);
                    }
                    stream.flush();
                    getBuffer().delete(0, completeLinesEnd);

                    // Piped output may reach the terminal later, so the area then stays erased until the next draw.
                    if (isStreamTerminal && !status.isEmpty()) {
                        draw(status);
                    }
                }
            }
        };

        return new PrintWriter(lineBuffer, true) {
            @Override
            public boolean checkError() {
                return super.checkError() || stream.checkError();
            }
        };
    }

    /** Returns the number of terminal columns that the line occupies. */
    public static int displayWidth(String line) {
        return line.codePoints().map(StatusArea::codePointWidth).sum();
    }

    /** Shortens a line to fit the columns and marks the truncation. Control characters become question marks. */
    public static String truncate(String line, int columns) {
        StringBuilder result = new StringBuilder();
        int remainingColumns = displayWidth(line) <= columns ? columns : columns - 1;
        for (int codePoint : line.codePoints().toArray()) {
            remainingColumns -= codePointWidth(codePoint);
            if (remainingColumns < 0) {
                return result.append(SUPPORTS_UNICODE ? ELLIPSIS : '>').toString();
            }
            result.appendCodePoint(Character.isISOControl(codePoint) ? '?' : codePoint);
        }
        return result.toString();
    }

    /**
     * Treats every character from the CJK blocks onward as wide. An overestimate only truncates a line early,
     * whereas an underestimate would make it wrap.
     */
    private static int codePointWidth(int codePoint) {
        if (codePoint < FIRST_COMBINING_CODE_POINT) {
            return 1;
        }
        return switch (Character.getType(codePoint)) {
            case Character.NON_SPACING_MARK, Character.ENCLOSING_MARK, Character.FORMAT -> 0;
            default -> codePoint < FIRST_CJK_CODE_POINT ? 1 : 2;
        };
    }

    /** A drawn line occupies several rows if the user has narrowed the terminal since the last draw. */
    private int rowsOccupiedBy(String line) {
        return Math.max(1, (displayWidth(line) + size.columns() - 1) / size.columns());
    }

    /** If no locale is set, as in a container or under cron, Java assumes ASCII, but readers expect UTF-8. */
    private static PrintWriter newWriter(PrintStream stream) {
        Charset charset = Charset.forName(stdoutEncoding());
        return new StandardStream(stream, charset.equals(US_ASCII) ? UTF_8 : charset);
    }

    private static String stdoutEncoding() {
        return System.getProperty("stdout.encoding", Charset.defaultCharset().name());
    }
}
