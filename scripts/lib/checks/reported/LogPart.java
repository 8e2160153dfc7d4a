package scripts.lib.checks.reported;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.Arrays;
import org.apache.kafka.common.utils.Utils;

/**
 * The lines that a program writes to its log between two rotations. A part remembers its first bytes and the last bytes
 * that were read, so it can be recognized after it was copied or compressed.
 */
final class LogPart {
    static final int FINGERPRINT_BYTES = 1024;

    private static final int CHUNK_BYTES = 64 * 1024;

    private final ProgramOutput output;
    private final LineSplitter lines;
    private byte[] head = new byte[0];
    private byte[] tail = new byte[0];
    private long position;
    private long startPosition;

    LogPart(ProgramOutput output) {
        this.output = output;
        this.lines = output.newSplitter();
    }

    /** Skips the content that the file had before the program started. */
    void skipExistingContent(FileChannel file) throws IOException {
        position = file.size();
        startPosition = position;

        int length = (int) Math.min(position, FINGERPRINT_BYTES);
        head = read(file, 0, length);
        tail = read(file, position - length, length);
        lines.takeEncodingFrom(head);
    }

    /** Reads up to the file's current end. Returns false if the file was truncated and no longer contains this part. */
    boolean readAppended(FileChannel file) throws IOException {
        long size = file.size();
        do {
            byte[] chunk = read(file, position, Math.clamp(size - position, 0, CHUNK_BYTES));

            // Comparing after the read ensures that the chunk doesn't come from content that has replaced this part.
            boolean isIntact = Arrays.equals(head, read(file, 0, head.length))
                    && Arrays.equals(tail, read(file, position - tail.length, tail.length));
            if (!isIntact || chunk.length == 0) {
                return isIntact;
            }
            accept(chunk, chunk.length);
        } while (position < size);
        return true;
    }

    private static byte[] read(FileChannel file, long from, int length) throws IOException {
        ByteBuffer buffer = ByteBuffer.allocate(length);
        Utils.readFully(file, buffer, from);
        return Arrays.copyOf(buffer.array(), buffer.position());
    }

    /** Returns true if a file with these first bytes may be a copy of this part. */
    boolean hasHead(byte[] otherHead) {
        int length = Math.min(head.length, otherHead.length);
        return length > 0 && Arrays.equals(head, 0, length, otherHead, 0, length);
    }

    /**
     * Advances the stream to the first byte that wasn't read yet. Returns false if the stream has other content. A copy
     * may be shorter than this part, because the program can continue to write while its log is copied.
     */
    boolean skipKnownContent(InputStream copy) throws IOException {
        byte[] buffer = new byte[CHUNK_BYTES];
        long remaining = position - tail.length;
        while (remaining > 0) {
            int count = copy.read(buffer, 0, (int) Math.min(remaining, buffer.length));
            if (count < 0) {
                return true;
            }
            remaining -= count;
        }

        byte[] copiedTail = copy.readNBytes(tail.length);
        return Arrays.equals(tail, 0, copiedTail.length, copiedTail, 0, copiedTail.length);
    }

    /** Reads the rest of a copy. The stream must be at the first byte that wasn't read yet. */
    void readRest(InputStream copy) throws IOException {
        byte[] buffer = new byte[CHUNK_BYTES];
        int count;
        while ((count = copy.read(buffer)) >= 0) {
            accept(buffer, count);
        }
    }

    private void accept(byte[] bytes, int length) {
        head = concat(head, Arrays.copyOf(bytes, Math.min(length, FINGERPRINT_BYTES - head.length)));

        byte[] recent = concat(tail, Arrays.copyOfRange(bytes, Math.max(0, length - FINGERPRINT_BYTES), length));
        tail = Arrays.copyOfRange(recent, Math.max(0, recent.length - FINGERPRINT_BYTES), recent.length);

        position += length;
        output.accept(lines, bytes, length);
    }

    private static byte[] concat(byte[] first, byte[] second) {
        return ByteBuffer.allocate(first.length + second.length)
                .put(first)
                .put(second)
                .array();
    }

    /** Returns true if the program has written to this part since it started. */
    boolean hasNewContent() {
        return position > startPosition;
    }

    boolean isEmpty() {
        return position == 0;
    }

    boolean endsInsideLine() {
        return lines.hasIncompleteLine();
    }

    void finish() {
        lines.finish();
    }
}
