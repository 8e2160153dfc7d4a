//DEPS commons-io:commons-io:2.22.0

package scripts.lib.core.cli;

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
import java.nio.charset.Charset;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.apache.commons.io.ByteOrderMark;
import org.apache.commons.io.input.BOMInputStream;
import org.apache.commons.io.input.CharacterFilterReader;
import org.apache.commons.io.input.ReaderInputStream;

/**
 * Turns the library's input into UTF-8 text, by its byte order mark. This class also decompresses gzip, and lets
 * callers open a pipe more than once.
 */
public final class TextFile {
    private static final ByteOrderMark[] MARKS = {ByteOrderMark.UTF_8, ByteOrderMark.UTF_16LE, ByteOrderMark.UTF_16BE};
    private static final byte[] GZIP_MAGIC = {0x1f, (byte) 0x8b};

    private static final char REPLACEMENT_CHARACTER = '\ufffd';
    private static final int GZIP_BUFFER_BYTES = 1 << 16;

    private static final Map<File, ReplayablePipe> PIPES = new HashMap<>();

    private TextFile() {}

    /**
     * Opens a file or a pipe, and returns its content as UTF-8. A line of more than 16 MB causes a {@link Cli.Exit}.
     */
    public static InputStream open(File file) throws IOException {
        return new LineLimitStream(Cli.printable(file), openWithoutLimit(file));
    }

    /** Like {@link #open}, for a caller that never keeps a whole line. */
    public static InputStream openWithoutLimit(File file) throws IOException {
        if (file instanceof FilePart part) {
            return part.cutFrom(openWithoutLimit(part.whole()));
        }
        return toUtf8(file.isFile() ? new FileInputStream(file) : pipeFor(file).open());
    }

    /** Returns the content of a stream as UTF-8. */
    public static InputStream decode(InputStream in) throws IOException {
        return new LineLimitStream("The input", toUtf8(in));
    }

    public static BufferedReader newReader(File file) throws IOException {
        return newReader(open(file));
    }

    /** Skips a byte order mark at the start of any line, because concatenated files have one in the middle. */
    public static BufferedReader newReader(InputStream utf8) {
        IntPredicate isMark = new IntPredicate() {
            private int previous = '\n';

            @Override
            public boolean test(int character) {
                boolean startsLine = previous == '\n' || previous == '\r';
                previous = character;
                return startsLine && character == ByteOrderMark.UTF_BOM;
            }
        };
        return new BufferedReader(new CharacterFilterReader(new InputStreamReader(utf8, UTF_8), isMark));
    }

    /** Returns the encoding of a file that starts with these bytes, for a caller that can't read it as a stream. */
    public static Charset charsetOf(byte[] head) {
        return Stream.of(MARKS)
                .filter(mark -> mark.matches(IntStream.range(0, head.length)
                        .map(i -> Byte.toUnsignedInt(head[i]))
                        .toArray()))
                .map(mark -> Charset.forName(mark.getCharsetName()))
                .findFirst()
                .orElse(UTF_8);
    }

    /** Removes the byte order marks from text that wasn't read through this class. */
    public static String withoutMarks(String text) {
        return text.replace(String.valueOf(ByteOrderMark.UTF_BOM), "");
    }

    /**
     * Returns the text if it was decoded from valid UTF-8. Invalid bytes all decode to the same character, so different
     * names could be mistaken for each other.
     *
     * @throws Cli.Exit if the file uses another encoding
     */
    public static String requireUtf8(Object file, String text) {
        if (text.indexOf(REPLACEMENT_CHARACTER) >= 0 || text.indexOf('\0') >= 0) {
            throw notUtf8(file);
        }
        return text;
    }

    public static Cli.Exit notUtf8(Object file) {
        return new Cli.Exit(Cli.USAGE, Cli.printable(file) + " isn't valid UTF-8. Save the file as UTF-8.");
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
        PushbackInputStream bytes = new PushbackInputStream(source, GZIP_MAGIC.length);
        byte[] head = bytes.readNBytes(GZIP_MAGIC.length);
        bytes.unread(head);
        if (Arrays.equals(head, GZIP_MAGIC)) {
            return toUtf8(gunzip(bytes));
        }

        BOMInputStream text = BOMInputStream.builder()
                .setInputStream(bytes)
                .setByteOrderMarks(MARKS)
                .get();
        if (!text.hasBOM() || text.hasBOM(ByteOrderMark.UTF_8)) {
            return text;
        }

        Charset utf16 = Charset.forName(text.getBOMCharsetName());
        InputStream utf8 = ReaderInputStream.builder()
                .setReader(new InputStreamReader(text, utf16))
                .setCharset(UTF_8)
                .get();

        // That stream would wait until the caller's buffer is full, and so hold back the lines of a live pipe.
        return new FilterInputStream(utf8) {
            @Override
            public int read(byte[] buffer, int offset, int length) throws IOException {
                return in.read(buffer, offset, Math.min(length, Math.max(1, in.available())));
            }
        };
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
            source = new PipeLimitStream(new FileInputStream(pipe));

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
}
