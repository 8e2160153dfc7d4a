package scripts.lib.core.cli;

import static java.nio.charset.StandardCharsets.*;

import java.io.*;
import java.nio.charset.Charset;
import java.util.*;
import java.util.function.UnaryOperator;

/**
 * A status area in the last lines of a terminal, redrawn in place; printed lines scroll by above it. Where the
 * stream is no terminal (a pipe, a file, TERM=dumb, a script that another one calls), nothing is drawn and no
 * control character is written. The cursor is never hidden, so there is nothing to restore, however the
 * script ends.
 *
 * <p>Not JLine: its terminal opens in 250 ms instead of 50, fails if stdin is no terminal, and takes two more jars.
 */
public final class StatusArea {
    /** The streams of the process, which main passes on: where any other stream leads is not known. */
    public static final PrintWriter OUT = writer(System.out), ERR = writer(System.err);

    public static final boolean COLOURS = environment("NO_COLOR").isEmpty();
    /** Whether the terminal can show block characters. */
    public static final boolean UNICODE = encoding().equalsIgnoreCase("UTF-8");

    private static final long RESIZE_NANOS = 400_000_000;

    /** Adds colours to a line that has its final width. */
    public UnaryOperator<String> paint = line -> line;

    private PrintWriter terminal;
    private List<String> drawn = List.of();
    private int columns = 80, rows = 24;
    private long measuredAt = System.nanoTime() - RESIZE_NANOS;

    private StatusArea(PrintWriter terminal) {
        this.terminal = terminal;
    }

    private static String environment(String name) {
        return Objects.requireNonNullElse(System.getenv(name), "");
    }

    private static String encoding() {
        return System.getProperty("stdout.encoding", Charset.defaultCharset().name());
    }

    /** Without a locale, as in a container or under cron, Java assumes ASCII; the reader has UTF-8. */
    private static PrintWriter writer(PrintStream stream) {
        var set = Charset.forName(encoding());
        boolean isAscii = set.name().equals("US-ASCII"); // which has other names in newer Java
        return new PrintWriter(stream, true, isAscii ? UTF_8 : set);
    }

    public static StatusArea none() {
        return new StatusArea(null);
    }

    public static StatusArea on(PrintWriter stream) {
        return isTerminal(stream) ? new StatusArea(stream) : none();
    }

    @SuppressWarnings("unused")
    public boolean isOn() {
        return terminal != null;
    }

    /** Asks test(1), since System.console() is about stdin and stdout together or, in newer Java, about neither. */
    public static boolean isTerminal(PrintWriter stream) {
        if (stream != OUT && stream != ERR || System.getenv("JPY_PARENT_PID") != null) {
            return false; // a cell
        }
        return !List.of("", "dumb").contains(environment("TERM")) && test("-t", stream == OUT ? "1" : "2");
    }

    private static boolean test(String question, String about) {
        ProcessBuilder test = new ProcessBuilder("test", question, about).inheritIO();
        try {
            return test.start().onExit().join().exitValue() == 0;
        } catch (IOException noSuchCommand) {
            return false;
        }
    }

    /** Returns the columns to use: all but the last one, after which terminals differ. */
    public synchronized int width() {
        if (System.nanoTime() - measuredAt < RESIZE_NANOS) {
            return columns - 1;
        }
        measuredAt = System.nanoTime();
        ProcessBuilder stty = new ProcessBuilder("stty", "size").redirectInput(new File("/dev/tty"));
        try (Scanner size = new Scanner(stty.start().getInputStream(), UTF_8)) {
            int height = size.nextInt(), width = size.nextInt();
            if (height > 0) {
                rows = height;
            }
            if (width > 0) {
                columns = width;
            }
        } catch (IOException | NoSuchElementException unknown) {
            // stays as it was
        }
        return columns - 1;
    }

    public synchronized void draw(List<String> lines) {
        if (terminal == null) {
            return;
        }
        int width = width();
        int before = drawn.stream().mapToInt(this::rows).sum();
        int up = drawn.isEmpty() ? 0 : before - rows(drawn.get(drawn.size() - 1));
        drawn = lines.stream()
                .limit(Math.max(1, rows - 1))
                .map(line -> cut(Cli.printable(line), width))
                .toList();
        List<String> painted = drawn.stream().map(paint).toList();
        terminal.print((up == 0 ? "\r" : "\r\033[" + up + "A") + "\033[K" + String.join("\n\033[K", painted));
        // Erased line by line: tmux would keep a screen that is cleared at once in its history.
        if (!drawn.isEmpty()) {
            terminal.print("\033[J\r");
        } else {
            terminal.print(before > 1 ? "\n\033[J\033[A\r" : "\r");
        }
        terminal.flush();
    }

    /** Returns how many rows a drawn line takes: a terminal that was made narrower has wrapped it. */
    private int rows(String line) {
        return Math.max(1, (width(line) + columns - 1) / columns);
    }

    /** Erases what is drawn. */
    synchronized void clear() {
        if (!drawn.isEmpty()) {
            draw(List.of());
        }
    }

    /** Erases what is drawn, for good. */
    public synchronized void close() {
        clear();
        terminal = null;
    }

    /** Leaves what is drawn where it is, for good. */
    synchronized void keep() {
        draw(drawn); // over the ^C of the terminal
        if (!drawn.isEmpty()) {
            terminal.println();
        }
        drawn = List.of();
        terminal = null;
    }

    /** Returns a writer whose lines go above what is drawn; on a terminal, each in the given form. */
    public PrintWriter above(PrintWriter stream, UnaryOperator<String> form) {
        if (terminal == null) {
            return stream;
        }
        boolean onTerminal = isTerminal(stream);
        StringWriter text = new StringWriter() {
            @Override
            public void flush() {
                synchronized (StatusArea.this) {
                    int end = getBuffer().lastIndexOf("\n") + 1;
                    if (end == 0) {
                        return;
                    }
                    List<String> below = drawn;
                    clear();
                    String lines = getBuffer().substring(0, end);
                    if (onTerminal) {
                        lines.lines().map(form).forEach(stream::println);
                    } else {
                        stream.print(lines);
                    }
                    stream.flush();
                    getBuffer().delete(0, end);
                    // What is piped may reach the terminal later: the area stays erased until its next redraw.
                    if (onTerminal && !below.isEmpty()) {
                        draw(below);
                    }
                }
            }
        };
        return new PrintWriter(text, true) {
            @Override
            public boolean checkError() {
                return super.checkError() || stream.checkError();
            }
        };
    }

    /** Returns how many columns of a terminal a line takes. */
    public static int width(String line) {
        return line.codePoints().map(StatusArea::width).sum();
    }

    /** From the CJK blocks on, characters count as wide: one that is not ends a line early, but never wraps it. */
    private static int width(int c) {
        int zeroWidth = 1 << Character.NON_SPACING_MARK | 1 << Character.ENCLOSING_MARK | 1 << Character.FORMAT;
        if (c >= 0x300 && (zeroWidth >> Character.getType(c) & 1) == 1) {
            return 0;
        }
        return c < 0x2e80 ? 1 : 2;
    }

    public static String cut(String line, int columns) {
        StringBuilder cut = new StringBuilder();
        int left = width(line) <= columns ? columns : columns - 1;
        for (int c : line.codePoints().toArray()) {
            left -= width(c);
            if (left < 0) {
                return cut.append(UNICODE ? '\u2026' : '>').toString();
            }
            cut.appendCodePoint(Character.isISOControl(c) ? '?' : c);
        }
        return cut.toString();
    }
}
