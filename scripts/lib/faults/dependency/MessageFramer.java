package scripts.lib.faults.dependency;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;

/** Splits a stream into length-prefixed messages, and keeps only the beginning of each. */
final class MessageFramer {
    private static final int MAX_KEPT_BYTES = 4_096;

    private final int headerBytes;
    private final ToLongFunction<String> totalLength;
    private String pending = "";
    private long bytesToSkip;

    /** @param totalLength returns the length of a whole message, given its header */
    MessageFramer(int headerBytes, ToLongFunction<String> totalLength) {
        this.headerBytes = headerBytes;
        this.totalLength = totalLength;
    }

    /** Returns the messages whose kept part these bytes complete. */
    List<String> read(String bytes) {
        int skipped = (int) Math.min(bytesToSkip, bytes.length());
        bytesToSkip -= skipped;
        String stream = pending + bytes.substring(skipped);

        List<String> messages = new ArrayList<>();
        int position = 0;
        while (stream.length() - position >= headerBytes) {
            long length =
                    Math.max(headerBytes, totalLength.applyAsLong(stream.substring(position, position + headerBytes)));
            int kept = (int) Math.min(length, MAX_KEPT_BYTES);
            int available = stream.length() - position;
            if (available < kept) {
                break;
            }

            messages.add(stream.substring(position, position + kept));
            bytesToSkip = Math.max(0, length - available);
            position += (int) Math.min(length, available);
        }
        pending = stream.substring(position);
        return messages;
    }

    static ByteBuffer toBuffer(String bytes) {
        return ByteBuffer.wrap(bytes.getBytes(ISO_8859_1));
    }
}
