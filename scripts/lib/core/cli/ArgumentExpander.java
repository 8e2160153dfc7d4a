package scripts.lib.core.cli;

import static scripts.lib.core.util.ExitCodes.*;

import java.io.*;
import java.nio.file.*;
import java.util.*;
import java.util.function.UnaryOperator;
import scripts.lib.core.connection.Failures;
import scripts.lib.core.util.TextDecoder;

/** Replaces each @FILE with the arguments in it. Picocli's own syntax differs from a shell's. */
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
        return readFile(Path.of(argument.substring(1)), UnaryOperator.identity());
    }

    /** @param converter changes the text before it is split */
    public static List<String> readFile(Path file, UnaryOperator<String> converter) {
        try {
            String text = converter.apply(TextDecoder.decode(TextDecoder.readSmallFile(file)));
            return ShellWords.splitFile(text, File.separatorChar == '\\');
        } catch (IOException e) {
            throw new Exit(USAGE, "Cannot read " + file + ": " + Failures.reason(e) + ".");
        } catch (IllegalArgumentException e) {
            throw new Exit(USAGE, file + ", " + e.getMessage() + ".");
        }
    }
}
