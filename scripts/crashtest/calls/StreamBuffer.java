package scripts.crashtest.calls;

import java.util.Optional;
import java.util.function.ToLongFunction;

/** Holds the unread bytes of one direction of a connection as Latin-1 text. They arrive in pieces of any size. */
final class StreamBuffer {
    /** A reader must give up on a line or a header that is longer than this. */
    static final int MAX_WAITING_BYTES = 65_536;

    private String bytes = "";
    private int position;
    private long bytesToSkip;

    void add(String piece) {
        int skipped = (int) Math.min(bytesToSkip, piece.length());
        bytesToSkip -= skipped;
        bytes = bytes.substring(position) + piece.substring(skipped);
        position = 0;
    }

    int size() {
        return bytes.length() - position;
    }

    /** Returns true if no message has been left unfinished. */
    boolean isBetweenMessages() {
        return size() == 0 && bytesToSkip == 0;
    }

    String peek(long maxBytes) {
        return bytes.substring(position, position + (int) Math.min(maxBytes, size()));
    }

    String take(long maxBytes) {
        String taken = peek(maxBytes);
        position += taken.length();
        return taken;
    }

    String takeAll() {
        return take(size());
    }

    /** Returns the next line without its line break, once it is complete. */
    Optional<String> takeLine() {
        int end = bytes.indexOf('\n', position);
        return end < 0
                ? Optional.empty()
                : Optional.of(take(end + 1L - position).stripTrailing());
    }

    /** Returns the start of a message of this length once that start has arrived, and skips the rest. */
    Optional<String> takeStart(long length, int keptBytes) {
        if (size() < Math.min(length, keptBytes)) {
            return Optional.empty();
        }

        String start = peek(Math.min(length, keptBytes));
        bytesToSkip = Math.max(0, length - size());
        position += (int) Math.min(length, size());
        return Optional.of(start);
    }

    /** @param bodyLength returns the number of bytes that follow a header */
    Optional<String> takeMessage(int headerBytes, ToLongFunction<String> bodyLength, int keptBytes) {
        return size() < headerBytes
                ? Optional.empty()
                : takeStart(headerBytes + Math.max(0, bodyLength.applyAsLong(peek(headerBytes))), keptBytes);
    }

    /** Bytes beyond the end of the text count as zeros. */
    static long bigEndian(String bytes, int position, int length) {
        long number = 0;
        for (int i = position; i < position + length; i++) {
            number = (number << Byte.SIZE) | (i < bytes.length() ? bytes.charAt(i) : 0);
        }
        return number;
    }

    static long littleEndian(String bytes, int position, int length) {
        return Long.reverseBytes(bigEndian(bytes, position, length)) >>> (Long.SIZE - length * Byte.SIZE);
    }
}
