package scripts.lib.checks.reported;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a program calls a record: its key, or the whole value of a record without a key.
 *
 * @param inValue finds it in the value instead; null: it is not there
 */
public record RecordId(Pattern inValue) {
    /** Returns the id of a record; null: it has none. */
    String of(byte[] key, String value) {
        if (inValue != null) {
            return value == null ? null : group(inValue.matcher(value));
        }
        return key != null ? ofKey(key) : value;
    }

    /** Returns a key as a log has it, in which serializers of whole numbers write digits. */
    private static String ofKey(byte[] key) {
        boolean isBinary = false;
        for (byte one : key) {
            isBinary |= one >= 0 && one < ' ';
        }
        if (isBinary && key.length == Integer.BYTES) {
            return "" + ByteBuffer.wrap(key).getInt();
        }
        if (isBinary && key.length == Long.BYTES) {
            return "" + ByteBuffer.wrap(key).getLong();
        }
        return text(key, 0, key.length);
    }

    /** Returns text that need not be UTF-8. Logs and topics are read alike, so that equal bytes are equal text. */
    static String text(byte[] bytes, int from, int length) {
        String text = new String(bytes, from, length, UTF_8);
        return text.indexOf('\ufffd') < 0 ? text : new String(bytes, from, length, ISO_8859_1);
    }

    /** Returns the first group that has found something; null: none. */
    static String group(Matcher matcher) {
        return matcher.find() ? foundBy(matcher) : null;
    }

    static String foundBy(Matcher matcher) {
        for (int i = 1; i <= matcher.groupCount(); i++) {
            if (matcher.group(i) != null) {
                return matcher.group(i);
            }
        }
        return null;
    }
}
