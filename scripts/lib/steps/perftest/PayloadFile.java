package scripts.lib.steps.perftest;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import scripts.lib.core.util.TextDecoder;

/** Reads the record values of --payload-file. */
public final class PayloadFile {
    /**
     * A lone CR ends a line only in a file without LF. In other files, it is a part of a record, as in Apache's tool.
     */
    public static final String LINE_BREAK = "\\r?\\n";

    private PayloadFile() {}

    /** Unicode text is converted to UTF-8. In any other encoding, the bytes stay as they are. */
    public static byte[][] readPayloads(Path file, String delimiter) throws IOException {
        // The text and its parts need several times as much memory as the file.
        int maxBytes = (int) Math.min(Runtime.getRuntime().maxMemory() / 4, Integer.MAX_VALUE - Long.BYTES);
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(Files.size(file) > maxBytes ? 0 : maxBytes);
            if (in.read() >= 0) {
                throw new IOException("the file is larger than " + (int) (maxBytes / LoadSummary.BYTES_PER_MB) + " MB");
            }

            Optional<String> unicode = TextDecoder.decodeUnicode(bytes);
            Charset charset = unicode.isPresent() ? UTF_8 : ISO_8859_1;
            String text = unicode.orElseGet(() -> new String(bytes, charset));
            String separator = delimiter.equals(LINE_BREAK) && !text.contains("\n") ? "\r" : delimiter;
            Stream<String> parts =
                    text.isEmpty() ? Stream.of() : Pattern.compile(separator).splitAsStream(text);
            return parts.map(part -> part.getBytes(charset)).toArray(byte[][]::new);
        }
    }
}
