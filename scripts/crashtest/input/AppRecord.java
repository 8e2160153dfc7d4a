package scripts.crashtest.input;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import scripts.lib.core.util.Checksum;

/** A record that an application reads or writes. The key and the value may be null. */
@SuppressWarnings("ArrayRecordComponent") // Records are never compared with equals().
public record AppRecord(byte[] key, byte[] value, Headers headers) {
    private static final int MAX_SHOWN_CHARACTERS = 80;

    /** Treats a line from --output-command as a record without a key. */
    public static AppRecord ofLine(String line) {
        return new AppRecord(null, line.getBytes(UTF_8), new RecordHeaders());
    }

    public AppRecord withKey(byte[] otherKey) {
        return new AppRecord(otherKey, value, headers);
    }

    public AppRecord withValue(byte[] otherValue) {
        return new AppRecord(key, otherValue, headers);
    }

    /** Returns a short text that differs whenever the bytes differ. It isn't escaped. */
    public static String summarize(byte[] bytes) {
        return summarize(bytes, text -> text);
    }

    /** @param mask hides secrets before the text is shortened */
    public static String summarize(byte[] bytes, UnaryOperator<String> mask) {
        if (bytes == null) {
            return "(null)";
        }

        String text = mask.apply(new String(bytes, UTF_8));
        if (text.length() <= MAX_SHOWN_CHARACTERS && Arrays.equals(bytes, text.getBytes(UTF_8))) {
            return text;
        }
        String beginning = text.substring(0, Math.min(text.length(), MAX_SHOWN_CHARACTERS));
        return beginning + "... (checksum " + Long.toHexString(Checksum.of(ByteBuffer.wrap(bytes))) + ")";
    }

    public int sizeBytes() {
        int size = length(key) + length(value);
        for (var header : headers) {
            size += header.key().length() + length(header.value());
        }
        return size;
    }

    private static int length(byte[] bytes) {
        return bytes == null ? 0 : bytes.length;
    }
}
