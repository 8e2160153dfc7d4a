package scripts.lib.checks.reported;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Extracts the ID by which a program refers to a record. By default, the ID is the key, or the whole value if the
 * record has no key.
 *
 * @param valuePattern finds the ID in the value instead, or null to use the default
 */
public record RecordId(Pattern valuePattern) {
    /** The UTF-8 decoder substitutes this character for malformed input. */
    private static final char REPLACEMENT_CHARACTER = '\ufffd';

    /** Returns the record's ID, or null if the record doesn't contain one. */
    String extract(byte[] key, String value) {
        if (valuePattern != null) {
            return value == null ? null : findIn(value, valuePattern);
        }
        return key != null ? formatKey(key) : value;
    }

    /** Formats a key as a program would print it. The output of IntegerSerializer and LongSerializer becomes digits. */
    static String formatKey(byte[] key) {
        boolean hasControlCharacter = false;
        for (byte b : key) {
            hasControlCharacter |= b >= 0 && b < ' ';
        }

        if (hasControlCharacter && key.length == Integer.BYTES) {
            return String.valueOf(ByteBuffer.wrap(key).getInt());
        }
        if (hasControlCharacter && key.length == Long.BYTES) {
            return String.valueOf(ByteBuffer.wrap(key).getLong());
        }
        return decode(key, 0, key.length);
    }

    /**
     * Decodes UTF-8, falling back to ISO-8859-1 for malformed input. Both the program's output and the records are
     * decoded here, so that equal bytes yield equal IDs.
     */
    static String decode(byte[] bytes, int offset, int length) {
        String text = new String(bytes, offset, length, UTF_8);
        return text.indexOf(REPLACEMENT_CHARACTER) < 0 ? text : new String(bytes, offset, length, ISO_8859_1);
    }

    /** Returns the ID that the pattern's first match captures, or null if there is none. */
    static String findIn(String text, Pattern pattern) {
        Matcher matcher = pattern.matcher(text);
        return matcher.find() ? firstCapturedGroup(matcher) : null;
    }

    /** Returns the first group that took part in the current match, or null if no group did. */
    static String firstCapturedGroup(Matcher matcher) {
        for (int i = 1; i <= matcher.groupCount(); i++) {
            if (matcher.group(i) != null) {
                return matcher.group(i);
            }
        }
        return null;
    }
}
