package scripts.lib.core.cli;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.Arrays;

/** The output of a user's program, as a private original and a masked copy. This class is thread-safe. */
public final class CapturedLog {
    private static final int BLOCK_BYTES = 1 << 18;
    private static final int REREAD_BYTES = 1 << 10;

    private final Path path;
    private final Path original;
    private final LogMasker masker;

    private long position;
    private boolean isFinished;

    /** These bytes precede the position, unless the original has been truncated since they were read. */
    private byte[] lastBytes = {};

    CapturedLog(Path path, Path original, LogMasker masker) {
        this.path = path;
        this.original = original;
        this.masker = masker;
    }

    /** Returns the masked copy, which messages name. It lags behind until {@link CapturedLogs#close}. */
    public Path path() {
        return path;
    }

    /** Returns the file to which the program prints, and which the checks read. Its text must be masked in a quote. */
    public Path original() {
        return original;
    }

    /** Empties both files, for a command whose latest output replaces the previous one. */
    public synchronized void clear() throws IOException {
        new FileOutputStream(original.toFile()).close();
        new FileOutputStream(path.toFile()).close();
        rewind(OutputStream.nullOutputStream());
    }

    /** Copies the next block. Returns false if the original has no more bytes before the given position. */
    synchronized boolean copyBlock(long end) throws IOException {
        if (isFinished) {
            return false;
        }

        byte[] bytes = readFrom(position - lastBytes.length);
        int known = lastBytes.length;
        if (Arrays.equals(bytes, lastBytes)) {
            return false;
        }

        try (OutputStream out = new FileOutputStream(path.toFile(), true)) {
            // A shell's "> /dev/stderr" truncates the original, and the old position may then lie inside a secret.
            if (bytes.length < known || !Arrays.equals(bytes, 0, known, lastBytes, 0, known)) {
                rewind(out);
                return true;
            }
            masker.copy(Arrays.copyOfRange(bytes, known, bytes.length), out);
        }

        position += bytes.length - known;
        lastBytes = Arrays.copyOfRange(bytes, Math.max(0, bytes.length - REREAD_BYTES), bytes.length);
        return position < end;
    }

    /** Copies the last line, unless a stray process is still printing it, and may be in the middle of a secret. */
    synchronized void finish() throws IOException {
        isFinished = true;
        if (original.toFile().length() > position) {
            return;
        }

        try (OutputStream out = new FileOutputStream(path.toFile(), true)) {
            masker.finish(out);
        }
    }

    private void rewind(OutputStream out) throws IOException {
        masker.finish(out);
        position = 0;
        lastBytes = new byte[0];
    }

    /** Unlike a channel, this kind of file can be read by a thread that Ctrl-C has interrupted. */
    private byte[] readFrom(long start) throws IOException {
        try (RandomAccessFile in = new RandomAccessFile(original.toFile(), "r")) {
            byte[] bytes = new byte[Math.clamp(in.length() - start, 0, BLOCK_BYTES)];
            in.seek(start);
            return Arrays.copyOf(bytes, Math.max(0, in.read(bytes)));
        }
    }
}
