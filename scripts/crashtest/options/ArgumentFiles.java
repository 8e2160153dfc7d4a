package scripts.crashtest.options;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.ListIterator;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import scripts.lib.core.cli.ArgumentExpander;
import scripts.lib.core.cli.Cli;

/**
 * Expands each @FILE among the options of crash-test, but not among the application's own arguments, as in
 * "java @options".
 */
public final class ArgumentFiles {
    private ArgumentFiles() {}

    /** Throws {@link Cli.Exit} if a file is unreadable, or if its syntax is wrong. */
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

    private static List<String> read(Path file) {
        return ArgumentExpander.readFile(file, text -> EarlierArgumentFile.convert(file, text));
    }
}
