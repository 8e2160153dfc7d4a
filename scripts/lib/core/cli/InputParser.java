//DEPS info.picocli:picocli:4.7.7

package scripts.lib.core.cli;

import static java.nio.charset.StandardCharsets.*;

import java.io.*;
import java.nio.file.*;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import picocli.CommandLine.TypeConversionException;

/** Reads durations as people type them, and client properties as editors save them. */
public final class InputParser {
    /** Parses 500ms, 30s, 2 min, 1h30m, or a number of seconds. */
    public static Duration duration(String text) {
        var units = Map.of("ms", 1, "s", 1_000, "sec", 1_000, "m", 60_000, "min", 60_000, "h", 3_600_000);
        String typed = text.strip().toLowerCase(Locale.ROOT);
        if (typed.matches("[\\d.]+")) {
            typed += "s";
        }
        String part = "(\\d+(?:\\.\\d+)?) *(ms|sec|s|min|m|h) *";
        if (!typed.matches("(" + part + ")+")) {
            throw new TypeConversionException("'" + text + "' is not a duration such as 500ms or 2m");
        }
        double ms = 0;
        var parts = Pattern.compile(part).matcher(typed);
        while (parts.find()) {
            ms += Double.parseDouble(parts.group(1)) * units.get(parts.group(2));
        }
        return Duration.ofMillis(Math.round(ms));
    }

    /** What pipes had, as a shell's <(...), which can be read once. */
    private static final Map<Path, byte[]> PIPES = new ConcurrentHashMap<>();

    /** Reads client properties in UTF-8, in UTF-16 with its mark, which is no UTF-8, or in Latin-1. */
    public static Properties config(Path file) throws IOException {
        Properties properties = new Properties();
        if (file == null) {
            return properties;
        }
        byte[] bytes = PIPES.containsKey(file) ? PIPES.get(file) : Files.readAllBytes(file);
        if (!Files.isRegularFile(file)) {
            PIPES.put(file, bytes);
        }
        String text = new String(bytes, UTF_8);
        if (text.startsWith("\ufffd\ufffd")) {
            text = new String(bytes, UTF_16);
        }
        boolean isLatin = text.contains("\ufffd");
        if (isLatin) {
            text = new String(bytes, ISO_8859_1);
        }
        properties.load(new StringReader(text.replaceFirst("^\ufeff", "")));
        // No word in Latin-1 has these; read as others than they are, only the login would fail.
        String strange = "(?s).*([\u0080-\u009f]|[\u00a0-\u00ff]{4}).*";
        if (text.contains("\0") || isLatin && ("" + properties).matches(strange)) {
            throw new IOException("it is in an encoding that is not known: save it as UTF-8");
        }
        return properties;
    }
}
