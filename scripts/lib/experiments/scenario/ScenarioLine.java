package scripts.lib.experiments.scenario;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.TypeConversionException;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.InputParser;

/** Splits one line of a scenario into a keyword and argument tokens, which the reader consumes from left to right. */
final class ScenarioLine {
    private static final String DURATION_UNIT_REGEX = "(?i)ms|s|sec|m|min|h";
    private static final String LONG_UNIT_REGEX = "(?i)(millisecond|milli|msec|second|sec|minute|min|hour|hr)s?";

    final int number;
    final String keyword;

    private final String file;
    private final Deque<String> tokens;

    ScenarioLine(String file, int number, String text) {
        this.file = file;
        this.number = number;
        tokens = new ArrayDeque<>(List.of(text.split("\\s+")));
        keyword = tokens.remove();
    }

    /** Creates a usage error that names the file and the line. */
    static Cli.Exit error(String file, int lineNumber, String problem) {
        return new Cli.Exit(Cli.USAGE, file + ", line " + lineNumber + ": " + problem);
    }

    Cli.Exit error(String problem) {
        return error(file, number, problem);
    }

    /** Creates an action with this line's keyword and no arguments. */
    ScenarioAction newAction() {
        return ScenarioAction.of(number, keyword);
    }

    boolean isAtEnd() {
        return tokens.isEmpty();
    }

    boolean hasRemaining(String token) {
        return tokens.contains(token);
    }

    /** Returns the next token without consuming it, or an empty string at the end of the line. */
    String peek() {
        return isAtEnd() ? "" : tokens.peek();
    }

    /** Consumes the next token. The caller must already have checked that there is one. */
    String take() {
        return tokens.remove();
    }

    /** Consumes a required argument of the keyword. If it is missing, the error message includes {@code expected}. */
    String take(String expected) {
        return takeAfter(keyword, expected);
    }

    /** Consumes the required argument of the token {@code previous}, such as the duration after "for". */
    String takeAfter(String previous, String expected) {
        if (tokens.isEmpty()) {
            throw error("'" + previous + "' must be followed by " + expected + ".");
        }
        return tokens.remove();
    }

    /** Consumes the rest of the line, which must not be empty. */
    String takeText() {
        String text = take("some text") + " " + String.join(" ", tokens);
        tokens.clear();
        return text.strip();
    }

    /** Consumes the duration after the token {@code previous}. The unit may be a separate token, as in "30 s". */
    Duration takeDurationAfter(String previous) {
        String text = takeAfter(previous, "a duration");
        if (peek().matches(DURATION_UNIT_REGEX)) {
            text += take();
        } else if (text.matches("[\\d.]+") && peek().matches(LONG_UNIT_REGEX)) {
            // Advice to remove the word would turn five minutes into five seconds.
            String unit = peek().toLowerCase(Locale.ROOT);
            String symbol = unit.startsWith("milli") || unit.startsWith("msec") ? "ms" : unit.substring(0, 1);
            throw error("'" + peek() + "' isn't a unit. Write '" + text + symbol + "'.");
        }

        try {
            return InputParser.parseDuration(text);
        } catch (TypeConversionException e) {
            throw error(e.getMessage() + ".");
        }
    }

    void requireEnd() {
        if (!tokens.isEmpty()) {
            throw error("'" + tokens.peek() + "' isn't expected here. Remove it.");
        }
    }
}
