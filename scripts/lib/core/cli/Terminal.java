package scripts.lib.core.cli;

import java.io.*;
import java.util.*;

/**
 * A progress bar in the last line of a terminal; printed lines scroll by above it. Where stderr is no terminal (a
 * pipe, a file, TERM=dumb, a script that another one calls), nothing is drawn and no control character is written.
 */
public final class Terminal {
    private static final long INTERVAL_NANOS = 200_000_000;

    private PrintWriter stream;
    private boolean isDrawn;
    private long drawnAt = System.nanoTime() - INTERVAL_NANOS;

    private Terminal(PrintWriter stream) {
        this.stream = stream;
    }

    public static Terminal none() {
        return new Terminal(null);
    }

    public static Terminal on(PrintWriter stream) {
        return new Terminal(stream == StandardStream.ERR && StandardStream.isTerminal(stream) ? stream : null);
    }

    public boolean isOn() {
        return stream != null;
    }

    /** Returns whether stdin is a terminal, on which nobody types events. */
    public static boolean isTyped() {
        return StandardStream.isTty("0");
    }

    /** Draws the bar, at most five times a second. It is made for 60 columns; narrower terminals cut it. */
    public synchronized void bar(double share, String text) {
        if (stream == null || System.nanoTime() - drawnAt < INTERVAL_NANOS) return;
        drawnAt = System.nanoTime();
        isDrawn = true;
        double done = Math.min(1, share);
        int length = Math.max(5, Math.min(30, 50 - text.length()));
        String bar = "#".repeat((int) (done * length));
        String line = String.format(Locale.ROOT, "[%-" + length + "s] %.0f%%  %s", bar, done * 100, text);
        stream.print("\033[?7l\r\033[K" + Output.printable(line) + "\r\033[?7h"); // meanwhile, no line wraps
        stream.flush();
    }

    /** Returns the time left when this share took so many seconds. */
    public static String left(double share, double seconds) {
        if (!(share > 0)) return "? s left";
        double left = Math.max(0, seconds / share - seconds);
        return left < 100 ? Math.round(left) + " s left" : (int) Math.ceil(left / 60) + " min left";
    }

    /** Erases the bar. */
    public synchronized void clear() {
        if (isDrawn) stream.print("\r\033[K");
        if (isDrawn) stream.flush();
        isDrawn = false;
    }

    /** Erases the bar, for good. */
    public synchronized void close() {
        clear();
        stream = null;
    }

    /** Returns a writer whose lines go above the bar. */
    public PrintWriter above(PrintWriter lines) {
        if (stream == null) return lines;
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
