package scripts.lib.core.util;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Properties;

/** Turns bytes into text for the six scripts, which would gain nothing from a library for so little. */
public final class TextDecoder {
    /** A decoder substitutes this character for invalid bytes. */
    private static final String REPLACEMENT_CHARACTER = "\ufffd";

    /** Real Latin-1 text contains neither C1 control characters nor four non-ASCII characters in a row. */
    private static final String IMPLAUSIBLE_LATIN_1 = "(?s).*([\u0080-\u009f]|[\u00a0-\u00ff]{4}).*";

    private static final String UNSUPPORTED = "the file's encoding isn't supported. Save the file as UTF-8";

    private static final String MALFORMED_ESCAPE = "(?s)(?!\\s*[#!]).*(?<!\\\\)(\\\\\\\\)*\\\\u(?!\\p{XDigit}{4}).*";

    private static final int MAX_FILE_BYTES = 4 << 20;

    private TextDecoder() {}

    /** Reads a file of settings or arguments. A far larger file is a mistake, which must not exhaust the heap. */
    public static byte[] readSmallFile(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return readSmall(in);
        }
    }

    public static byte[] readSmall(InputStream in) throws IOException {
        byte[] bytes = in.readNBytes(MAX_FILE_BYTES + 1);
        if (bytes.length > MAX_FILE_BYTES) {
            throw new IOException("the file is larger than 4 MB. Check that you specified the right file");
        }
        return bytes;
    }

    /** Parses client properties in UTF-8, Latin-1, or UTF-16 with a byte order mark. */
    public static Properties parseProperties(byte[] bytes) throws IOException {
        Optional<String> unicode = decodeUnicode(bytes);
        String text = unicode.orElse(new String(bytes, ISO_8859_1));
        Properties properties = new Properties();
        try {
            properties.load(new StringReader(text));
        } catch (IllegalArgumentException e) {
            long line = 1
                    + text.lines()
                            .takeWhile(each -> !each.matches(MALFORMED_ESCAPE))
                            .count();
            throw new IOException("in line " + line + ", a backslash before a 'u' begins a Unicode escape. In a path,"
                    + " double each backslash, or use slashes");
        }

        // Reject other encodings here. Otherwise, the only symptom would be an authentication failure.
        boolean isGarbled = unicode.isEmpty() && properties.toString().matches(IMPLAUSIBLE_LATIN_1);
        if (isGarbled || text.contains("\0")) {
            throw new IOException(UNSUPPORTED);
        }
        return properties;
    }

    public static String decode(byte[] bytes) throws IOException {
        return decodeUnicode(bytes)
                .filter(text -> !text.contains("\0"))
                .orElseThrow(() -> new IOException(UNSUPPORTED));
    }

    /** Decodes UTF-8, or UTF-16 with a byte order mark. Both bytes of that mark are invalid in UTF-8. */
    public static Optional<String> decodeUnicode(byte[] bytes) {
        String utf8 = new String(bytes, UTF_8).replaceAll("(?m)^\ufeff", "");
        String text = utf8.startsWith(REPLACEMENT_CHARACTER.repeat(2)) ? new String(bytes, UTF_16) : utf8;
        return text.contains(REPLACEMENT_CHARACTER) ? Optional.empty() : Optional.of(text);
    }
}
