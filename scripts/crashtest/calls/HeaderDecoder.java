package scripts.crashtest.calls;

import java.nio.BufferUnderflowException;
import java.nio.CharBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Decodes as much of the compressed headers of HTTP/2 (RFC 7541) as a label needs. The JDK doesn't export its own. */
final class HeaderDecoder {
    private record Header(String name, String value) {}

    private static final int FIRST_DYNAMIC_INDEX = 62;
    private static final Map<Integer, Header> STATIC_TABLE = Map.of(
            2, new Header(":method", "GET"),
            3, new Header(":method", "POST"),
            4, new Header(":path", "/"),
            5, new Header(":path", "/index.html"),
            28, new Header("content-length", ""),
            31, new Header("content-type", ""));

    /** Indexes count from the newest entry, so it does no harm to keep entries that the client has evicted. */
    private static final int MAX_DYNAMIC_ENTRIES = 2_048;

    /** The Huffman code is canonical, so the characters for each length of code define it. Longer codes are rare. */
    private static final List<String> CHARACTERS_BY_CODE_LENGTH = List.of(
            "",
            "",
            "",
            "",
            "012aceiost",
            " %-./3456789=A_bdfghlmnpru",
            ":BCDEFGHIJKLMNOPQRSTUVWYjkqvwxyz",
            "&*,;XZ",
            "",
            "!\"()?",
            "'+|",
            "#>",
            "\0$@[]~",
            "^}",
            "<`{");

    private static final int INDEXED = 0x80;
    private static final int ADDS_ENTRY = 0x40;
    private static final int RESIZES_TABLE = 0x20;
    private static final int HUFFMAN_CODED = 0x80;
    private static final int NUMBER_CONTINUES = 0x80;

    private final List<Header> dynamicTable = new ArrayList<>();
    private boolean hasLostTrack;

    /** Returns no headers for a malformed block, and for all later ones, because they may refer to it. */
    Map<String, String> decode(String block) {
        Map<String, String> headers = new LinkedHashMap<>();
        CharBuffer bytes = CharBuffer.wrap(block);
        try {
            while (bytes.hasRemaining()) {
                readField(bytes, headers);
            }
        } catch (BufferUnderflowException | IndexOutOfBoundsException malformed) {
            hasLostTrack = true;
        }
        return hasLostTrack ? Map.of() : headers;
    }

    private void readField(CharBuffer bytes, Map<String, String> headers) {
        int first = bytes.charAt(0);
        if (first >= INDEXED) {
            Header header = lookUp(readNumber(bytes, INDEXED - 1));
            headers.put(header.name(), header.value());
        } else if (first >= ADDS_ENTRY || first < RESIZES_TABLE) {
            int index = readNumber(bytes, first >= ADDS_ENTRY ? ADDS_ENTRY - 1 : 0xf);
            Header header =
                    new Header(index == 0 ? readText(bytes) : lookUp(index).name(), readText(bytes));
            headers.put(header.name(), header.value());
            if (first >= ADDS_ENTRY) {
                dynamicTable.add(0, header);
                dynamicTable
                        .subList(Math.min(dynamicTable.size(), MAX_DYNAMIC_ENTRIES), dynamicTable.size())
                        .clear();
            }
        } else {
            readNumber(bytes, RESIZES_TABLE - 1);
        }
    }

    private Header lookUp(int index) {
        return index < FIRST_DYNAMIC_INDEX
                ? STATIC_TABLE.getOrDefault(index, new Header("static-" + index, ""))
                : dynamicTable.get(index - FIRST_DYNAMIC_INDEX);
    }

    /** A number that fills the mask continues with seven bits in each further byte. */
    private static int readNumber(CharBuffer bytes, int mask) {
        int number = bytes.get() & mask;
        boolean continues = number == mask;
        for (int shift = 0; continues; shift += 7) {
            int next = bytes.get();
            number += (next & ~NUMBER_CONTINUES) << shift;
            continues = next >= NUMBER_CONTINUES;
        }
        return number;
    }

    private static String readText(CharBuffer bytes) {
        boolean isCoded = bytes.charAt(0) >= HUFFMAN_CODED;
        int length = readNumber(bytes, HUFFMAN_CODED - 1);
        String text = bytes.subSequence(0, length).toString();
        bytes.position(bytes.position() + length);
        return isCoded ? decodeHuffman(text) : text;
    }

    /** The text ends with a replacement character at the first code that is too long for the table. */
    private static String decodeHuffman(String bytes) {
        StringBuilder text = new StringBuilder();
        int length = 0;
        int rank = 0;
        for (int bit = 0; bit < bytes.length() * Byte.SIZE; bit++) {
            if (length == CHARACTERS_BY_CODE_LENGTH.size()) {
                return text + "\ufffd";
            }

            rank = 2 * rank + ((bytes.charAt(bit / Byte.SIZE) >> (Byte.SIZE - 1 - bit % Byte.SIZE)) & 1);
            String characters = CHARACTERS_BY_CODE_LENGTH.get(length++);
            if (rank < characters.length()) {
                text.append(characters.charAt(rank));
                length = 0;
                rank = 0;
            } else {
                rank -= characters.length();
            }
        }
        return text.toString();
    }
}
