package scripts.lib.experiments.scenario;

import java.time.Duration;
import java.util.*;
import picocli.CommandLine.TypeConversionException;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.InputParser;

/** One line of a scenario, word by word. */
final class ScenarioLine {
    final int number;
    final String word;
    private final String file;
    private final Deque<String> rest;

    ScenarioLine(String file, int number, String text) {
        this.file = file;
        this.number = number;
        rest = new ArrayDeque<>(List.of(text.split("\\s+")));
        word = rest.remove();
    }

    static Cli.Exit wrong(String file, int line, String why) {
        return new Cli.Exit(2, file + ", line " + line + ": " + why);
    }

    Cli.Exit wrong(String why) {
        return wrong(file, number, why);
    }

    ScenarioAction action() {
        return ScenarioAction.of(number, word);
    }

    boolean isEmpty() {
        return rest.isEmpty();
    }

    /** Returns whether a word is still to come. */
    boolean has(String wanted) {
        return rest.contains(wanted);
    }

    /** Returns the next word without taking it; empty at the end. */
    String next() {
        return isEmpty() ? "" : rest.peek();
    }

    String next(String needed) {
        return nextAfter(word, needed);
    }

    String nextAfter(String before, String needed) {
        if (rest.isEmpty()) {
            throw wrong(before + " needs " + needed + ".");
        }
        return rest.remove();
    }

    String rest() {
        String text = next("a text") + " " + String.join(" ", rest);
        rest.clear();
        return text.strip();
    }

    /** Parses a duration, whose unit may be the next word, as in 30 s. */
    Duration duration(String word) {
        String text = next().matches("(?i)ms|s|sec|m|min|h") ? word + rest.remove() : word;
        try {
            return InputParser.duration(text);
        } catch (TypeConversionException e) {
            throw wrong(e.getMessage() + ".");
        }
    }

    void requireEnd() {
        if (!rest.isEmpty()) {
            throw wrong("'" + rest.peek() + "' is not expected here.");
        }
    }
}
