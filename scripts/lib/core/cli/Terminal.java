package scripts.lib.core.cli;

import java.io.*;
import java.util.*;
import picocli.CommandLine;

/** Draws a progress bar in the last line of a terminal. Other destinations get no control characters. */
public final class Terminal {
    private static final long REDRAW_INTERVAL_NANOS = 200_000_000;
    private static final int MIN_BAR_COLUMNS = 5;
    private static final int MAX_BAR_COLUMNS = 30;
    private static final int BAR_AND_TEXT_COLUMNS = 50;
    private static final int MAX_SECONDS_SHOWN = 100;
    private static final String ERASE_LINE = "\r\033[K";
    private static final String WRAPPING_OFF = "\033[?7l";
    private static final String WRAPPING_ON = "\033[?7h";

    private PrintWriter stream;
    private boolean isDrawn;
    private long drawnNanos = System.nanoTime() - REDRAW_INTERVAL_NANOS;

    private Terminal(PrintWriter stream) {
        this.stream = stream;
    }

    public static Terminal none() {
        return new Terminal(null);
    }

    public static Terminal on(PrintWriter stream) {
        return new Terminal(MaskedStream.isStandardError(stream) && StandardStream.isTerminal(stream) ? stream : null);
    }

    public boolean isOn() {
        return stream != null;
    }

    /** Returns true if stdin is a terminal, which means that no events will arrive on it. */
    public static boolean isTyped() {
        return StandardStream.isTty("0");
    }

    /** Returns the width of the stream's terminal, if it has one. Picocli measures it, and falls back to 80. */
    public static OptionalInt columns(PrintWriter lines) {
        var help = new CommandLine.Model.UsageMessageSpec().autoWidth(true);
        return StandardStream.isTerminal(lines) ? OptionalInt.of(help.width()) : OptionalInt.empty();
    }

    /** The line fits in 60 columns. A narrower terminal truncates it. */
    public synchronized void bar(double share, String text) {
        if (stream == null || System.nanoTime() - drawnNanos < REDRAW_INTERVAL_NANOS) {
            return;
        }
        drawnNanos = System.nanoTime();
        isDrawn = true;

        double done = Math.min(1, share);
        int length = Math.max(MIN_BAR_COLUMNS, Math.min(MAX_BAR_COLUMNS, BAR_AND_TEXT_COLUMNS - text.length()));
        String bar = "#".repeat((int) (done * length));
        String line = String.format(Locale.ROOT, "[%-" + length + "s] %.0f%%  %s", bar, done * 100, text);
        stream.print(WRAPPING_OFF + ERASE_LINE + Output.printable(line) + "\r" + WRAPPING_ON);
        stream.flush();
    }

    /** Estimates the remaining time from the share that is done and the seconds that it took. */
    public static String left(double share, double seconds) {
        if (share <= 0 || Double.isNaN(share)) {
            return "? s left";
        }
        double left = Math.max(0, seconds / share - seconds);
        return left < MAX_SECONDS_SHOWN ? Math.round(left) + " s left" : (int) Math.ceil(left / 60) + " min left";
    }

    public synchronized void clear() {
        if (isDrawn) {
            stream.print(ERASE_LINE);
            stream.flush();
        }
        isDrawn = false;
    }

    /** Erases the bar, and draws no further one. */
    public synchronized void close() {
        clear();
        stream = null;
    }

    /** Returns a writer whose lines go above the bar. */
    public PrintWriter above(PrintWriter lines) {
        if (stream == null) {
            return lines;
        }
        return new PrintWriter(lines, true) {
            @Override
            public void println(String line) {
                synchronized (Terminal.this) {
                    clear();
                    super.println(line);
                }
            }
        };
    }
}
