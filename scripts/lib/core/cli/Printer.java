package scripts.lib.core.cli;

import java.io.*;
import java.util.*;
import java.util.concurrent.TimeUnit;
import java.util.function.*;

/**
 * Prints on its own thread. An unread pipe blocks its writer, and a script that measures would mistake that for an
 * outage. If too many lines are waiting, further lines are dropped, unless they are events.
 */
public final class Printer extends Writer {
    private static final int MAX_WAITING_LINES = 10_000;
    private static final long FLUSH_TIMEOUT_NANOS = 2_000_000_000;

    public final PrintWriter writer = new QueueingWriter();

    private final Queue<String> lines = new ArrayDeque<>();
    private final StringBuilder partialLine = new StringBuilder();
    private final PrintWriter stream;
    private final PrintWriter warnings;
    private long dropped;
    private volatile boolean isClosed;

    /** @param warnings receives the number of dropped lines, or is null if this printer prints the warnings */
    public Printer(PrintWriter stream, PrintWriter warnings) {
        this.stream = stream;
        this.warnings = warnings;
        Thread thread = new Thread(this::print, "printer");
        thread.setDaemon(true);
        thread.start();
    }

    /** Like a {@link StandardStream}, this writer reports whether its destination is a terminal. */
    private final class QueueingWriter extends PrintWriter implements BooleanSupplier {
        QueueingWriter() {
            super(Printer.this);
        }

        @Override
        public boolean checkError() {
            return isClosed; // This doesn't call flush(), which would wait.
        }

        @Override
        public boolean getAsBoolean() {
            return StandardStream.isTerminal(stream);
        }
    }

    private void print() {
        try {
            while (true) {
                stream.print(next());
                isClosed = stream.checkError();
                printed();
            }
        } catch (InterruptedException e) {
            // The thread is private, so it is never interrupted.
        }
    }

    private synchronized String next() throws InterruptedException {
        while (lines.isEmpty()) {
            wait();
        }
        return lines.element();
    }

    private synchronized void printed() {
        lines.remove();
        notifyAll();
    }

    @Override
    public synchronized void write(char[] text, int from, int length) {
        partialLine.append(text, from, length);
        if (partialLine.charAt(partialLine.length() - 1) != '\n') {
            return;
        }

        if (lines.size() < MAX_WAITING_LINES || partialLine.charAt(0) == '{') {
            lines.add(partialLine.toString());
        } else {
            dropped++;
        }
        partialLine.setLength(0);
        notifyAll();
    }

    @Override
    public synchronized void flush() {
        long deadlineNanos = System.nanoTime() + FLUSH_TIMEOUT_NANOS;
        try {
            while (!lines.isEmpty() && deadlineNanos - System.nanoTime() > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, deadlineNanos - System.nanoTime());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }

        long unread = dropped + lines.size();
        if (unread > 0 && warnings != null) {
            String count = unread == 1 ? "1 line was" : unread + " lines were";
            warnings.println(count + " dropped because the output wasn't read fast enough.");
        }
    }

    @Override
    public void close() {
        flush();
    }
}
