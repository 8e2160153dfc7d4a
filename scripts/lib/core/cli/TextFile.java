package scripts.lib.core.cli;

import static java.nio.charset.StandardCharsets.*;

import java.io.*;
import java.nio.*;
import java.nio.charset.*;
import java.nio.file.*;
import java.util.*;
import java.util.zip.GZIPInputStream;

/**
 * Opens text as people and programs save it, and gives it as plain UTF-8: without a byte-order mark, from UTF-16, and
 * unpacked if it is gzip. What comes through a pipe can be opened again.
 */
public final class TextFile {
    /** No line that kraft-lab writes comes near it: a longer one is no line, but a file of another kind. */
    public static final int LONGEST_LINE = 16 << 20;

    private static final Map<File, Pipe> PIPES = new HashMap<>();

    private TextFile() {}

    public static InputStream open(File file) throws IOException {
        InputStream in = file.isFile() ? new FileInputStream(file) : pipe(file).open();
        return new LimitedLines(Cli.printable(file), decoded(in));
    }

    private static synchronized Pipe pipe(File file) throws IOException {
        Pipe pipe = PIPES.containsKey(file) ? PIPES.get(file) : new Pipe(file);
        PIPES.put(file, pipe);
        return pipe;
    }

    /** Refuses a text that was read as UTF-8 and has other bytes: names would be taken for others. */
    public static String requireUtf8(Object file, String text) {
        if (text.indexOf('\ufffd') >= 0 || text.indexOf('\0') >= 0) {
            throw new Cli.Exit(2, Cli.printable(file) + " is not in UTF-8: save it in that encoding.");
        }
        return text;
    }

    /** Returns why a file cannot be read; the exception for one that is not there has its name as well. */
    public static String reason(IOException e) {
        if (e instanceof AccessDeniedException) {
            return "access denied";
        }
        String why = Cli.reason(e);
        return e instanceof FileNotFoundException ? why.replaceFirst("(?s).*\\((.*)\\)$", "$1") : why;
    }

    public static BufferedReader lines(File file) throws IOException {
        return lines(open(file));
    }

    public static BufferedReader lines(InputStream text) {
        return new BufferedReader(new InputStreamReader(text, UTF_8));
    }

    /** Returns the plain text of a stream. */
    public static InputStream plain(InputStream in) throws IOException {
        return new LimitedLines("The input", decoded(in));
    }

    private static InputStream decoded(InputStream in) throws IOException {
        PushbackInputStream text = new PushbackInputStream(in, 3);
        byte[] begin = new byte[3];
        int count = text.readNBytes(begin, 0, 3);
        String mark = new String(begin, 0, count, ISO_8859_1);
        if (mark.equals("\u00ef\u00bb\u00bf")) {
            return text;
        }
        text.unread(begin, 0, count);
        if (mark.startsWith("\u001f\u008b")) {
            return decoded(unpacked(text));
        }
        Charset utf16 = utf16(mark);
        return utf16 == null ? text : new Recoded(new InputStreamReader(text, utf16));
    }

    /** Returns the form of UTF-16 in which a text begins so, also one that lacks the mark; null: none. */
    private static Charset utf16(String begin) {
        if (begin.matches("(?s)(\u00ff\u00fe|\u00fe\u00ff).*")) {
            return UTF_16;
        }
        if (begin.matches("(?s)[^\0]\0.*")) {
            return UTF_16LE;
        }
        return begin.matches("(?s)\0[^\0].*") ? UTF_16BE : null;
    }

    /** Packed files may have been joined: what follows the first is read only if the stream says that there is more. */
    private static InputStream unpacked(InputStream packed) throws IOException {
        InputStream joined = new FilterInputStream(packed) {
            @Override
            public int available() {
                return 1;
            }
        };
        return new GZIPInputStream(joined, 1 << 16);
    }

    /** What can be read only once: whoever opens it gets what came before from a copy, and the rest from the pipe. */
    private static final class Pipe {
        private final InputStream in;
        private final RandomAccessFile copy;

        Pipe(File pipe) throws IOException {
            in = new FileInputStream(pipe); // a folder is refused here
            Path file = Files.createTempFile("kraft-lab-pipe", null); // which only this user can read
            file.toFile().deleteOnExit();
            copy = new RandomAccessFile(file.toFile(), "rw");
        }

        InputStream open() {
            return new InputStream() {
                private long position;

                @Override
                public int read() throws IOException {
                    byte[] one = new byte[1];
                    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
                }

                @Override
                public int read(byte[] to, int from, int length) throws IOException {
                    int count = readAt(position, to, from, length);
                    position += Math.max(0, count);
                    return count;
                }
            };
        }

        private synchronized int readAt(long position, byte[] to, int from, int length) throws IOException {
            copy.seek(position);
            int known = copy.read(to, from, length);
            if (known >= 0) {
                return known;
            }
            int count = in.read(to, from, length);
            if (count > 0) {
                copy.write(to, from, count);
            }
            return count;
        }
    }

    /** Text of another encoding as UTF-8. */
    private static final class Recoded extends InputStream {
        private final Reader text;
        private final CharsetEncoder encoder = UTF_8.newEncoder();
        private final CharBuffer chars = CharBuffer.allocate(1 << 13).flip();
        private ByteBuffer bytes = ByteBuffer.allocate(0);

        Recoded(Reader text) {
            this.text = text;
        }

        @Override
        public int read() throws IOException {
            return hasMore() ? bytes.get() & 0xff : -1;
        }

        @Override
        public int read(byte[] to, int from, int length) throws IOException {
            if (!hasMore()) {
                return -1;
            }
            int count = Math.min(length, bytes.remaining());
            bytes.get(to, from, count);
            return count;
        }

        private boolean hasMore() throws IOException {
            while (!bytes.hasRemaining()) {
                chars.compact();
                int count = text.read(chars);
                chars.flip();
                if (count < 0 && !chars.hasRemaining()) {
                    return false;
                }
                bytes = ByteBuffer.allocate(3 * chars.remaining());
                encoder.encode(chars, bytes, count < 0);
                bytes.flip();
                if (count < 0) {
                    chars.position(chars.limit()); // half a character at the very end
                }
            }
            return true;
        }

        @Override
        public void close() throws IOException {
            text.close();
        }
    }

    /** Refuses what has no lines before it fills the memory, or never ends. */
    private static final class LimitedLines extends FilterInputStream {
        private final String name;
        private long length;

        LimitedLines(String name, InputStream text) {
            super(text);
            this.name = name;
        }

        @Override
        public int read(byte[] to, int from, int length) throws IOException {
            int count = super.read(to, from, length);
            int lineEnd = from + count - 1;
            while (lineEnd >= from && to[lineEnd] != '\n') {
                lineEnd--;
            }
            this.length = lineEnd < from ? this.length + count : from + count - 1 - lineEnd;
            if (this.length > LONGEST_LINE) {
                throw new Cli.Exit(2, name + " has a line of more than 16 MB: it is a file of another kind.");
            }
            return count;
        }
    }
}
