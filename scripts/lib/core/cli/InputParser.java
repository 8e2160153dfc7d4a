//DEPS info.picocli:picocli:4.7.7

package scripts.lib.core.cli;

import static java.nio.charset.StandardCharsets.*;
import static scripts.lib.core.util.ExitCodes.*;

import java.io.*;
import java.nio.file.*;
import java.time.Duration;
import java.util.*;
import java.util.function.*;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.TypeConversionException;
import scripts.lib.core.util.TextDecoder;

/** Parses durations and arguments. */
public final class InputParser {
    private static final String DURATION_PART = "(\\d+(?:\\.\\d+)?) *(ms|sec|s|min|m|h) *";
    private static final Map<String, Integer> MILLIS_PER_UNIT =
            Map.of("ms", 1, "s", 1_000, "sec", 1_000, "m", 60_000, "min", 60_000, "h", 3_600_000);

    private static final String PROTECTED_PREFIX = "kraft-lab-argument:";

    /** Parses a duration such as 500ms, 30s, 2 min or 1h30m. A number without a unit means seconds. */
    public static Duration parseDuration(String text) {
        String normalized = text.strip().toLowerCase(Locale.ROOT).replaceFirst("^[\\d.]+$", "$0s");
        if (!normalized.matches("(" + DURATION_PART + ")+")) {
            throw new TypeConversionException("'" + text + "' is not a duration such as 500ms or 2m");
        }

        double totalMs = 0;
        var parts = Pattern.compile(DURATION_PART).matcher(normalized);
        while (parts.find()) {
            totalMs += Double.parseDouble(parts.group(1)) * MILLIS_PER_UNIT.get(parts.group(2));
        }
        return Duration.ofMillis(Math.round(totalMs));
    }

    /** Removes the prefix with which the launcher has kept an installed JBang from changing an argument. */
    public static List<String> unprotect(String... arguments) {
        return Stream.of(arguments)
                .map(word -> word.startsWith(PROTECTED_PREFIX) ? word.substring(PROTECTED_PREFIX.length()) : word)
                .toList();
    }

    /** Removes the value from an argument such as --name=value or -nvalue. */
    public static String optionName(String argument) {
        return argument.replaceFirst("(?s)^(-\\p{L}|\\p{Pd}+[\\p{L}\\w.-]*).*", "$1");
    }

    /** Replaces "-" with the words on stdin. */
    public static List<String> expandStdin(Collection<String> arguments) {
        return arguments.stream()
                .flatMap(word -> word.equals("-") ? new Scanner(readStdin()).tokens() : Stream.of(word))
                .toList();
    }

    private static String readStdin() {
        try {
            return TextDecoder.decode(TextDecoder.readSmall(System.in));
        } catch (IOException e) {
            throw new Exit(USAGE, "Cannot read stdin: " + e.getMessage() + ".");
        }
    }
}
