package scripts.lib.clients.witness;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** Splits what a side of a Kafka connection sends into its messages: a size of four bytes, and as many bytes. */
final class Frames {
    /** Kafka's socket.request.max.bytes: what is larger no broker accepts, or is no message of Kafka's. */
    private static final int LARGEST = 100 << 20;

    private static final int USUAL = 1 << 16;
    /** The memory that a connection keeps for its next message: as much as a consumer fetches at once, usually. */
    private static final int MOST_KEPT = 8 << 20;

    private final InputStream in;
    private byte[] buffer = new byte[USUAL];
    /** What is read, but not returned yet, is between these. */
    private int begin;

    private int end;

    Frames(InputStream in) {
        this.in = in;
    }

    /** Returns the next message with its size before it, or null at the end. It is valid until the next call. */
    ByteBuffer next() throws IOException {
        if (!read(4)) {
            return null;
        }
        int size = ByteBuffer.wrap(buffer, begin, 4).getInt();
        if (size < 0 || size > LARGEST) {
            throw new IOException("no message of Kafka's: its size would be " + size);
        }
        if (!read(size + 4)) {
            return null;
        }
        ByteBuffer frame = ByteBuffer.wrap(buffer, begin, size + 4).slice();
        begin += size + 4;
        return frame;
    }

    /** Reads until there are so many bytes, and what else has come. What is said to be large has to begin so. */
    private boolean read(int wanted) throws IOException {
        if (begin + wanted > buffer.length || begin == end) {
            moveToFront();
        }
        while (end - begin < wanted) {
            if (end == buffer.length) {
                buffer = Arrays.copyOf(buffer, end < MOST_KEPT ? Math.min(wanted, 2 * end) : wanted);
            }
            int count = in.read(buffer, end, buffer.length - end);
            if (count < 0) {
                return false;
            }
            end += count;
        }
        return true;
    }

    private void moveToFront() {
        byte[] next = buffer.length > MOST_KEPT ? new byte[Math.max(USUAL, end - begin)] : buffer;
        System.arraycopy(buffer, begin, next, 0, end - begin);
        buffer = next;
        end -= begin;
        begin = 0;
    }
}
