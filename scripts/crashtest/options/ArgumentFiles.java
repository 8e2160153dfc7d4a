package scripts.crashtest.options;

import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.ListIterator;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Model.CommandSpec;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.InputParser;
import scripts.lib.core.cli.TextFile;
import scripts.lib.core.connection.Failures;
import scripts.lib.core.util.TextDecoder;

/**
 * Expands picocli's @FILE among the options of crash-test. Picocli alone would also expand the application's own
 * arguments, as in "java @options".
 */
public final class ArgumentFiles {
    /** Matches a comment, a quoted argument or a plain one, as picocli reads them. */
    private static final Pattern TOKEN = Pattern.compile(
            "#.*|(?<quote>['\"])(?<text>(?:\\\\.|(?!\\k<quote>)[^\\\\])*+)(?<end>\\k<quote>)?|[^\\s'\"#]+");

    private ArgumentFiles() {}

    /** Throws {@link Cli.Exit} if a file is unreadable, or if picocli would misread it. */
    public static List<String> expand(List<String> arguments, CommandSpec command) {
        List<OptionOverrides.Occurrence> options = new ArrayList<>();
        List<String> application = List.of();
        Optional<String> strayWord = Optional.empty();
        ListIterator<String> typed = arguments.listIterator();
        while (typed.hasNext() && arguments.get(typed.nextIndex()).matches("(?s)@.+|-(?!-$).*")) {
            String argument = typed.next();
            if (!argument.startsWith("@")) {
                options.add(OptionOverrides.Occurrence.read(argument, typed, command, false));
                continue;
            }

            // Before version 0.139, JBang turns @@FILE into @FILE. Later versions pass it on.
            String file = argument.replaceFirst("^@@(?=.)|^@", "");

            // Options after the file must not end up in an application's command at the end of the file.
            List<String> own = read(Path.of(file));
            ListIterator<String> stored = own.listIterator();
            while (stored.hasNext() && own.get(stored.nextIndex()).matches("(?s)-(?!-$).*")) {
                options.add(OptionOverrides.Occurrence.read(stored.next(), stored, command, true));
            }
            if (stored.hasNext()) {
                strayWord.ifPresent(ArgumentFiles::refuseStrayWord);
                application = own.subList(stored.nextIndex(), own.size());
                strayWord = Optional.of(application.get(0))
                        .filter(word -> !word.equals("--"))
                        .map(word -> "'" + word + "' in " + file);
            }
        }

        if (typed.hasNext()) {
            strayWord.ifPresent(ArgumentFiles::refuseStrayWord);
        }

        List<String> expanded = new ArrayList<>(new OptionOverrides(options).arguments());
        expanded.addAll(typed.hasNext() ? arguments.subList(typed.nextIndex(), arguments.size()) : application);
        return expanded;
    }

    /** A later command would replace this word, together with any options after it. */
    private static void refuseStrayWord(String wordAndFile) {
        throw new Cli.Exit(
                Cli.USAGE,
                wordAndFile + " is neither an option nor a value. Quote a value with spaces, and put '--' before a"
                        + " command.");
    }

    /** Quotes an argument for a file, if necessary. */
    static String quote(String argument) {
        if (argument.matches("[^\\s'\"#\\\\]+")) {
            return argument;
        }
        return "'"
                + argument.replace("\\", "\\\\")
                        .replace("'", "\\'")
                        .replace("\n", "\\n")
                        .replace("\t", "\\t") + "'";
    }

    private static List<String> read(Path file) {
        List<String> lines = new ArrayList<>();
        try (InputStream in = TextFile.openWithoutLimit(file.toFile())) {
            BufferedReader reader = TextFile.newReader(new ByteArrayInputStream(TextDecoder.readSmall(in)));
            for (String line = reader.readLine(); line != null; line = reader.readLine()) {
                lines.add(prepare(TextFile.requireUtf8(file, line), file + ", line " + (lines.size() + 1)));
            }
            return InputParser.splitArguments(String.join("\n", lines));
        } catch (IOException e) {
            throw new Cli.Exit(Cli.USAGE, "Cannot read " + file + ": " + Failures.reason(e) + ".");
        }
    }

    /** Refuses what picocli would silently change, and removes the backslash that continues a line in a shell. */
    private static String prepare(String text, String place) {
        String line = text.replaceFirst("(^|\\s)\\\\\\s*$", "");
        Matcher token = TOKEN.matcher(line);
        boolean wasQuoted = false;
        for (int previousEnd = -1; token.find(); previousEnd = token.end()) {
            boolean isQuoted = token.group("quote") != null;
            boolean isCommentAfterQuote = wasQuoted && token.group().matches("#+(\\s.*)?");
            wasQuoted = isQuoted;
            if (token.start() == previousEnd && !isCommentAfterQuote) {
                throw new Cli.Exit(
                        Cli.USAGE, place + ": An argument has a quote or #. Put the whole argument in single quotes.");
            }
            if (isQuoted && token.group("end") == null) {
                throw new Cli.Exit(Cli.USAGE, place + ": A quote isn't closed. An argument can't span several lines.");
            }
            if (isQuoted
                    && token.group("text").replaceAll("\\\\[\\\\'\"nt]", "").contains("\\")) {
                throw new Cli.Exit(Cli.USAGE, place + ": Inside quotes, write a backslash twice, as in '\\\\d+'.");
            }
        }
        return line;
    }
}
