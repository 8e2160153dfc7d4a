package scripts.lib.checks.reported;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;

/** Decodes both the program's output and the records, so that equal bytes yield equal IDs. */
final class LenientText {
    /** A decoder substitutes this character for malformed input. */
    private static final char REPLACEMENT_CHARACTER = '\ufffd';

    private static final Charset WINDOWS_1252 = Charset.forName("windows-1252");

    private LenientText() {}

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
