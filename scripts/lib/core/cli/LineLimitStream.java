package scripts.lib.core.cli;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;

/**
 * Rejects an overlong line, which could otherwise exhaust the heap or be read for ever. A caller's buffer grows by
 * doubling and needs several times the line's size, so a long line is passed on only once its end has been found.
 */
final class LineLimitStream extends InputStream {
    /** Every line that kraft-lab writes is far shorter, so a longer line indicates the wrong kind of file. */
    private static final int MAX_LINE_BYTES = 16 << 20;

    private static final int LONG_LINE_BYTES = 1 << 20;
    private static final int CHUNK_BYTES = 1 << 16;

    private final String name;
    private final InputStream source;

    /** The rest of a long line, and whatever followed it in the same chunk. */
    private final Deque<ByteBuffer> readAhead = new ArrayDeque<>();

    private int currentLineBytes;

    LineLimitStream(String name, InputStream source) {
        this.name = name;
        this.source = source;
    }

    @Override
    public int read() throws IOException {
        byte[] buffer = new byte[1];
        return read(buffer, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(buffer[0]);
    }

    @Override
    public int read(byte[] buffer, int offset, int length) throws IOException {
        if (readAhead.isEmpty() && currentLineBytes >= LONG_LINE_BYTES) {
            findEndOfLongLine();
        }
        if (readAhead.isEmpty()) {
            return readSource(buffer, offset, Math.min(length, LONG_LINE_BYTES));
        }

        ByteBuffer chunk = readAhead.element();
        int count = Math.min(length, chunk.remaining());
        chunk.get(buffer, offset, count);
        if (!chunk.hasRemaining()) {
            readAhead.remove();
        }
        return count;
    }

    private void findEndOfLongLine() throws IOException {
        byte[] chunk = new byte[CHUNK_BYTES];
        while (currentLineBytes >= LONG_LINE_BYTES) {
            int count = readSource(chunk, 0, chunk.length);
            if (count < 0) {
                return;
            }
            readAhead.add(ByteBuffer.wrap(Arrays.copyOf(chunk, count)));
        }
    }

    private int readSource(byte[] buffer, int offset, int length) throws IOException {
        // Only an unfinished line is measured, so a read must end where its line becomes too long.
        int count = source.read(buffer, offset, Math.min(length, MAX_LINE_BYTES + 1 - currentLineBytes));
        if (count < 0) {
            return count;
        }

        int lastIndex = offset + count - 1;
        int newlineIndex = lastIndex;
        while (newlineIndex >= offset && buffer[newlineIndex] != '\n') {
            newlineIndex--;
        }
        currentLineBytes = newlineIndex >= offset ? lastIndex - newlineIndex : currentLineBytes + count;

        if (currentLineBytes > MAX_LINE_BYTES) {
            String problem = name + " contains a line that is longer than 16 MB.";
            throw new Cli.Exit(Cli.USAGE, problem + " Check that you specified the right file.");
        }
        return count;
    }

    @Override
    public int available() throws IOException {
        return readAhead.isEmpty() ? source.available() : readAhead.element().remaining();
    }

    @Override
    public void close() throws IOException {
        source.close();
    }
}
