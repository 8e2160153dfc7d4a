package scripts.lib.core.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.File;
import java.io.FileInputStream;
import java.io.FileNotFoundException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PushbackInputStream;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.zip.GZIPInputStream;

/**
 * Reads text input as UTF-8. This class decompresses gzip, converts UTF-16, and removes a byte order mark. It also lets
 * callers open a pipe more than once.
 */
public final class TextFile {
    // A stream's first bytes are decoded as Latin-1, so each character in these signatures represents one byte.
    private static final int SIGNATURE_BYTES = 3;
    private static final String UTF_8_BOM = "\u00ef\u00bb\u00bf";
    private static final String UTF_16LE_BOM = "\u00ff\u00fe";
    private static final String UTF_16BE_BOM = "\u00fe\u00ff";
    private static final String GZIP_MAGIC = "\u001f\u008b";

    private static final char REPLACEMENT_CHARACTER = '\ufffd';
    private static final int GZIP_BUFFER_BYTES = 1 << 16;

    private static final Map<File, ReplayablePipe> PIPES = new HashMap<>();

    private TextFile() {}

    /** Opens a file or a pipe, and returns its content as UTF-8. */
    public static InputStream open(File file) throws IOException {
        return limitLines(file, openWithoutLimit(file));
    }

    /** Returns the same bytes, but throws {@link Cli.Exit} instead of returning a line of more than 16 MB. */
    public static InputStream limitLines(Object file, InputStream content) {
        return new LineLimitStream(Cli.printable(file), content);
    }

    /** Like {@link #open}, for a caller that never keeps a whole line. */
    public static InputStream openWithoutLimit(File file) throws IOException {
        return toUtf8(file.isFile() ? new FileInputStream(file) : pipeFor(file).open());
    }

    /** Returns the content of a stream as UTF-8. */
    public static InputStream decode(InputStream in) throws IOException {
        return new LineLimitStream("The input", toUtf8(in));
    }

    public static BufferedReader newReader(File file) throws IOException {
        return newReader(open(file));
    }

    public static BufferedReader newReader(InputStream utf8) {
        return new BufferedReader(new InputStreamReader(utf8, UTF_8));
    }

    /**
     * Returns the text if it was decoded from valid UTF-8. Invalid bytes all decode to the same character, so different
     * names could be mistaken for each other.
     *
     * @throws Cli.Exit if the file uses another encoding
     */
    public static String requireUtf8(Object file, String text) {
        if (text.indexOf(REPLACEMENT_CHARACTER) >= 0 || text.indexOf('\0') >= 0) {
            throw new Cli.Exit(Cli.USAGE, Cli.printable(file) + " isn't valid UTF-8. Save the file as UTF-8.");
        }
        return text;
    }

    /** Explains why a file can't be read, without repeating the file's name. */
    public static String describeError(IOException e) {
        if (e instanceof AccessDeniedException) {
            return "access denied";
        }

        // The message of a FileNotFoundException has the form "NAME (REASON)".
        String message = Cli.reason(e);
        return e instanceof FileNotFoundException ? message.replaceFirst("(?s).*\\((.*)\\)$", "$1") : message;
    }

    private static synchronized ReplayablePipe pipeFor(File file) throws IOException {
        if (!PIPES.containsKey(file)) {
            PIPES.put(file, new ReplayablePipe(file));
        }
        return PIPES.get(file);
    }

    private static InputStream toUtf8(InputStream source) throws IOException {
        PushbackInputStream in = new PushbackInputStream(source, SIGNATURE_BYTES);
        byte[] firstBytes = new byte[SIGNATURE_BYTES];
        int count = in.readNBytes(firstBytes, 0, SIGNATURE_BYTES);
        String signature = new String(firstBytes, 0, count, ISO_8859_1);
        if (signature.equals(UTF_8_BOM)) {
            return in;
        }

        in.unread(firstBytes, 0, count);
        if (signature.startsWith(GZIP_MAGIC)) {
            return toUtf8(gunzip(in));
        }

        Charset utf16 = detectUtf16(signature);
        return utf16 == null ? in : new Utf8EncodingStream(new InputStreamReader(in, utf16));
    }

    /** Returns the variant of UTF-16 that the first bytes indicate, or null if the text isn't UTF-16. */
    private static Charset detectUtf16(String signature) {
        if (signature.startsWith(UTF_16LE_BOM) || signature.startsWith(UTF_16BE_BOM)) {
            return UTF_16;
        }

        // Without a byte order mark, the zero byte of the first character reveals the byte order.
        if (signature.matches("(?s)[^\0]\0.*")) {
            return UTF_16LE;
        }
        return signature.matches("(?s)\0[^\0].*") ? UTF_16BE : null;
    }

    private static InputStream gunzip(InputStream compressed) throws IOException {
        // With concatenated gzip files, GZIPInputStream reads past the first file only if available() is positive.
        InputStream alwaysAvailable = new FilterInputStream(compressed) {
            @Override
            public int available() {
                return 1;
            }
        };
        return new GZIPInputStream(alwaysAvailable, GZIP_BUFFER_BYTES);
    }

    /** Copies a pipe to a temporary file as it is read. Each reader replays that copy, and then reads from the pipe. */
    private static final class ReplayablePipe {
        private final InputStream source;
        private final RandomAccessFile copy;

        ReplayablePipe(File pipe) throws IOException {
            // This also rejects directories and missing files.
            source = new FileInputStream(pipe);

            // Only the current user can read a file that createTempFile creates.
            Path copyPath = Files.createTempFile("kraft-lab-pipe", null);
            copyPath.toFile().deleteOnExit();
            copy = new RandomAccessFile(copyPath.toFile(), "rw");
        }

        InputStream open() {
            return new InputStream() {
                private long position;

                @Override
                public int read() throws IOException {
                    byte[] buffer = new byte[1];
                    return read(buffer, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(buffer[0]);
                }

                @Override
                public int read(byte[] buffer, int offset, int length) throws IOException {
                    int count = readAt(position, buffer, offset, length);
                    position += Math.max(0, count);
                    return count;
                }
            };
        }

        private synchronized int readAt(long position, byte[] buffer, int offset, int length) throws IOException {
            copy.seek(position);
            int replayedCount = copy.read(buffer, offset, length);
            if (replayedCount >= 0) {
                return replayedCount;
            }

            int count = source.read(buffer, offset, length);
            if (count > 0) {
                copy.write(buffer, offset, count);
            }
            return count;
        }
    }

    /** Encodes the characters from a reader as UTF-8. */
    private static final class Utf8EncodingStream extends InputStream {
        private static final int BUFFER_CHARS = 1 << 13;

        private final InputStreamReader reader;
        private final CharBuffer chars = CharBuffer.allocate(BUFFER_CHARS);
        private ByteBuffer bytes = ByteBuffer.allocate(0);

        Utf8EncodingStream(InputStreamReader reader) {
            this.reader = reader;
        }

        @Override
        public int read() throws IOException {
            return fillIfEmpty() ? Byte.toUnsignedInt(bytes.get()) : -1;
        }

        @Override
        public int read(byte[] buffer, int offset, int length) throws IOException {
            if (!fillIfEmpty()) {
                return -1;
            }

            int count = Math.min(length, bytes.remaining());
            bytes.get(buffer, offset, count);
            return count;
        }

        @Override
        public void close() throws IOException {
            reader.close();
        }

        /** Encodes more characters if no bytes are buffered. Returns false at the end of the input. */
        private boolean fillIfEmpty() throws IOException {
            while (!bytes.hasRemaining()) {
                if (reader.read(chars.clear()) < 0) {
                    return false;
                }
                // The reader's decoder never splits a surrogate pair, so each chunk can be encoded separately.
                bytes = UTF_8.encode(chars.flip());
            }
            return true;
        }
    }
}
