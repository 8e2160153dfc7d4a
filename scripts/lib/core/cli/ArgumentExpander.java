package scripts.lib.core.cli;

import static scripts.lib.core.util.ExitCodes.*;

import java.io.*;
import java.nio.file.*;
import java.util.*;
import scripts.lib.core.connection.Failures;
import scripts.lib.core.util.TextDecoder;

/** Replaces each @FILE with the arguments in it. Picocli would treat a byte order mark as text. */
public class ArgumentExpander {
    /** This expander reads no file among the arguments of the program that follows "--". */
    static ArgumentExpander upToProgram() {
        return new ArgumentExpander() {
            @Override
            void add(String argument, List<String> words, Set<String> filesRead) {
                if (words.contains("--") && words.indexOf("--") < words.size() - 1) {
                    words.add(argument);
                } else {
                    super.add(argument, words, filesRead);
                }
            }
        };
    }

    List<String> expand(List<String> arguments) {
        List<String> words = new ArrayList<>();
        for (String argument : arguments) {
            // Before version 0.139, JBang turns @@FILE into @FILE. Later versions pass it on.
            boolean isEscapedFile = argument.startsWith("@@") && new File(argument.substring(2)).canRead();
            add(isEscapedFile ? argument.substring(1) : argument, words, new HashSet<>());
        }
        return words;
    }

    void add(String argument, List<String> words, Set<String> filesRead) {
        if (!argument.matches("@[^@].*") || !new File(argument.substring(1)).canRead()) {
            words.add(argument.replaceFirst("^@@", "@"));
        } else if (filesRead.add(argument)) {
            read(argument).forEach(stored -> add(stored, words, filesRead));
        }
    }

    protected List<String> read(String argument) {
        try {
            return InputParser.splitArguments(
                    TextDecoder.decode(TextDecoder.readSmallFile(Path.of(argument.substring(1)))));
        } catch (IOException e) {
            throw new Exit(USAGE, "Cannot read " + argument + ": " + Failures.reason(e) + ".");
        }
    }
}
