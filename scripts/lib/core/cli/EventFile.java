package scripts.lib.core.cli;

import static java.nio.charset.StandardCharsets.*;
import static java.nio.file.StandardOpenOption.*;

import java.io.*;
import java.nio.file.*;

/** Appends lines to a file that several commands may share. Each line takes one write, so lines never mix. */
public final class EventFile {
    /** Opening the file again from time to time lets the user rotate it. */
    private static final long REOPEN_INTERVAL_NANOS = 1_000_000_000;

    private OutputStream stream;
    private long openedNanos;

    synchronized void appendLine(File file, String line) throws IOException {
        if (stream == null || System.nanoTime() - openedNanos > REOPEN_INTERVAL_NANOS) {
            // The previous stream is closed last, so that the reader of a named pipe doesn't see an end.
            try (OutputStream previous = stream) {
                stream = null;
                stream = Files.newOutputStream(file.toPath(), CREATE, APPEND);
                openedNanos = System.nanoTime();
            }
        }
        stream.write((line + "\n").getBytes(UTF_8));
    }

    /** A later line opens the file again. */
    synchronized void release() throws IOException {
        try (OutputStream previous = stream) {
            stream = null;
        }
    }
}
