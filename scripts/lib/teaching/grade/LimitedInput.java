package scripts.lib.teaching.grade;

import java.io.IOException;
import java.io.InputStream;

/** Fails when a stream yields too many bytes. The sizes that an archive declares can be false, so this counts them. */
final class LimitedInput extends InputStream {
    private static final long BYTES_PER_MB = 1 << 20;

    /** A number of bytes that one stream or several streams may yield together. */
    static final class Limit {
        private final long maxBytes;
        private long usedBytes;

        Limit(long maxBytes) {
            this.maxBytes = maxBytes;
        }

        void use(long bytes) throws IOException {
            usedBytes += bytes;
            if (usedBytes > maxBytes) {
                throw new IOException("it unpacks to more than " + maxBytes / BYTES_PER_MB + " MB");
            }
        }

        long usedBytes() {
            return usedBytes;
        }
    }

    private final InputStream in;
    private Limit limit;

    LimitedInput(InputStream in, Limit limit) {
        this.in = in;
        this.limit = limit;
    }

    /** Counts the following bytes against another limit. */
    void switchTo(Limit next) {
        limit = next;
    }

    @Override
    public int read() throws IOException {
        int value = in.read();
        limit.use(value < 0 ? 0 : 1);
        return value;
    }

    @Override
    public int read(byte[] buffer, int offset, int length) throws IOException {
        int count = in.read(buffer, offset, length);
        limit.use(Math.max(0, count));
        return count;
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
