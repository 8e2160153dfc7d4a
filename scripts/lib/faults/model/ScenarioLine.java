package scripts.lib.faults.model;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import picocli.CommandLine.TypeConversionException;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.InputParser;

/** Splits one line of a scenario into a keyword and argument tokens, which the reader consumes from left to right. */
public final class ScenarioLine {
    private static final String DURATION_UNIT_REGEX = "(?i)ms|s|sec|m|min|h";
    private static final String LONG_UNIT_REGEX = "(?i)(millisecond|milli|msec|second|sec|minute|min|hour|hr)s?";

    /** A wrong file may consist of one word of several megabytes. */
    private static final String OVERLONG_WORD_REGEX = "(\\S{100})\\S{100,}(\\S)";

    public final int number;
    public final String keyword;

    /** The names that the scenario has given to nodes so far. All lines of a scenario share this set. */
    public final Set<String> definedNames;

    private final String file;
    private final Deque<String> tokens;

    public ScenarioLine(String file, int number, String text, Set<String> definedNames) {
        this.definedNames = definedNames;
        this.file = file;
        this.number = number;
        tokens = new ArrayDeque<>(List.of(text.split("\\s+")));
        keyword = tokens.remove();
    }

    /** Creates a usage error that names the file and the line. */
    public static Cli.Exit error(String file, int lineNumber, String problem) {
        return new Cli.Exit(
                Cli.USAGE, file + ", line " + lineNumber + ": " + problem.replaceAll(OVERLONG_WORD_REGEX, "$1...$2"));
    }

    public Cli.Exit error(String problem) {
        return error(file, number, problem);
    }

    public boolean isAtEnd() {
        return tokens.isEmpty();
    }

    public boolean hasRemaining(String token) {
        return tokens.contains(token);
    }

    /** Returns the next token without consuming it, or an empty string at the end of the line. */
    public String peek() {
        return isAtEnd() ? "" : tokens.peek();
    }

    /** Consumes the next token. The caller must already have checked that there is one. */
    public String take() {
        return tokens.remove();
    }

    /** Consumes a required argument of the keyword. If it is missing, the error message includes {@code expected}. */
    public String take(String expected) {
        return takeAfter(keyword, expected);
    }

    /** Consumes the required argument of the token {@code previous}, such as the duration after "for". */
    public String takeAfter(String previous, String expected) {
        if (tokens.isEmpty()) {
            throw error("'" + previous + "' must be followed by " + expected + ".");
        }
        return tokens.remove();
    }

    /** Consumes the rest of the line, which must not be empty. */
    public String takeText() {
        String text = take("some text") + " " + String.join(" ", tokens);
        tokens.clear();
        return text.strip();
    }

    /** Consumes the duration after the token {@code previous}. The unit may be a separate token, as in "30 s". */
    public Duration takeDurationAfter(String previous) {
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

    /** Consumes a word that must come next. */
    public void takeWord(String word, String example) {
        if (!peek().equals(word)) {
            throw error("'" + keyword + "' needs '" + word + "' here, as in '" + example + "'.");
        }
        take();
    }

    public void requireEnd() {
        if (!tokens.isEmpty()) {
            throw error("'" + tokens.peek() + "' isn't expected here. Remove it.");
        }
    }
}
