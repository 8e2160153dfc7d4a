package scripts.lib.checks.reported;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Decodes both the program's output and the records, so that equal bytes yield equal IDs. */
final class LenientText {
    /** A decoder substitutes this character for malformed input. */
    private static final char REPLACEMENT_CHARACTER = '\ufffd';

    private static final Charset WINDOWS_1252 = Charset.forName("windows-1252");

    /** Matches the JSON escapes of the escape character and of non-ASCII characters. Others could add delimiters. */
    private static final Pattern JSON_ESCAPE = Pattern.compile("\\\\u(001[bB]|(?!00[0-7])\\p{XDigit}{4})");

    private LenientText() {}

    /** Resolves the escapes that JSON loggers write, and replaces no-break spaces with ordinary spaces. */
    static String simplify(String text) {
        String unescaped = text;
        if (text.indexOf('\\') >= 0) {
            unescaped = JSON_ESCAPE.matcher(text).replaceAll(escape -> {
                char character = (char) HexFormat.fromHexDigits(escape.group(1));
                return Matcher.quoteReplacement(String.valueOf(character));
            });
        }
        return unescaped.replace('\u00a0', ' ').replace('\u202f', ' ');
    }

    static String decode(byte[] bytes) {
        return decode(bytes, 0, bytes.length);
    }

    /**
     * Decodes UTF-8, and reads each malformed byte as Windows-1252. A malformed byte doesn't affect the rest of the
     * text, so an ID is decoded in the same way whatever surrounds it.
     */
    static String decode(byte[] bytes, int offset, int length) {
        String text = new String(bytes, offset, length, UTF_8);
        if (text.indexOf(REPLACEMENT_CHARACTER) < 0) {
            return text;
        }

        CharsetDecoder decoder = UTF_8.newDecoder();
        ByteBuffer input = ByteBuffer.wrap(bytes, offset, length);
        CharBuffer output = CharBuffer.allocate(length);
        while (decoder.decode(input, output, true).isError()) {
            output.put(decodeSingleByte(input.get()));
        }
        return output.flip().toString();
    }

    /** Windows-1252 leaves five bytes undefined. They keep their numeric value, so that they remain distinct. */
    private static char decodeSingleByte(byte value) {
        char character = new String(new byte[] {value}, WINDOWS_1252).charAt(0);
        return character == REPLACEMENT_CHARACTER ? (char) Byte.toUnsignedInt(value) : character;
    }
}
