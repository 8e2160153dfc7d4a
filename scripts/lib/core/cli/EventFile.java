package scripts.lib.core.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.util.HexFormat;
import java.util.SplittableRandom;

/**
 * Appends events to a file that several commands may share. Each line takes one write, so lines never mix. The lines of
 * one command are numbered, so that a reader can tell if some are missing.
 */
public final class EventFile {
    /** Opening the file again from time to time lets the user rotate it. */
    private static final long REOPEN_INTERVAL_NANOS = 1_000_000_000;

    private final String process = HexFormat.of().toHexDigits(new SplittableRandom().nextLong(), 12);
    private OutputStream stream;
    private long openedNanos;
    private long lines;

    synchronized void append(File file, String event) throws IOException {
        String line = event.substring(0, event.length() - 1) + ",\"process\":\"" + process + "\",\"line\":" + ++lines;
        boolean needsBreak = false;
        if (stream == null || System.nanoTime() - openedNanos > REOPEN_INTERVAL_NANOS) {
            // The previous stream is closed last, so that the reader of a named pipe doesn't see an end.
            try (OutputStream previous = stream) {
                stream = null;
                stream = Files.newOutputStream(file.toPath(), CREATE, APPEND);
                openedNanos = System.nanoTime();
            }
            needsBreak = endsInsideLine(file);
        }

        stream.write(((needsBreak ? "\n" : "") + line + "}\n").getBytes(UTF_8));
    }

    /** A command that is killed, or finds the disk full, can leave half a line. */
    private static boolean endsInsideLine(File file) throws IOException {
        if (!file.isFile() || !file.canRead() || file.length() == 0) {
            return false;
        }

        try (RandomAccessFile content = new RandomAccessFile(file, "r")) {
            content.seek(Math.max(0, content.length() - 1));
            return content.read() != '\n';
        }
    }

    /** A later line opens the file again. */
    synchronized void release() throws IOException {
        try (OutputStream previous = stream) {
            stream = null;
        }
    }
}
