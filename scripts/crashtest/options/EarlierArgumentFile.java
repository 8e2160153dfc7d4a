package scripts.crashtest.options;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import scripts.lib.core.cli.ShellWords;

/**
 * Opens the crash-test.args of runs from before 0.9.0. Those releases wrote escapes inside single quotes, and left a
 * dollar sign unquoted. Their files have no header, so the name, the syntax and the run's history identify them.
 */
final class EarlierArgumentFile {
    private static final Pattern STORED_NAME = Pattern.compile("crash-test\\.args(\\.before-\\d+)?");

    private static final Duration MAX_STORING_TIME = Duration.ofSeconds(30);

    /** Matches a comment, the continuation of a line, or a whole argument. */
    private static final Pattern TOKEN = Pattern.compile("(?m)#.*|\\\\\\h*+$"
            + "|(?<quote>['\"])(?<quoted>(?:\\\\[\\\\'\"nt]|(?!\\k<quote>)[^\\\\\r\n])*+)\\k<quote>(?=#*+(?!\\S))"
            + "|(?<plain>[^\\s'\"#\\\\]++)(?!\\S)");

    private static final Pattern WHOLE_FILE = Pattern.compile("(?:\\s|" + TOKEN + ")*+");

    private EarlierArgumentFile() {}

    /**
     * Returns the text in a shell's syntax.
     *
     * @throws IllegalArgumentException if the file may be a renamed copy, and its meaning depends on that
     */
    static String convert(Path file, String text) {
        if (!WHOLE_FILE.matcher(text).matches()) {
            return text;
        }

        boolean isStored = isStored(file);
        return TOKEN.matcher(text).replaceAll(token -> {
            if (!isStored && "'".equals(token.group("quote")) && token.group().contains("\\")) {
                long line = text.substring(0, token.end()).lines().count();
                throw new IllegalArgumentException("line " + line + ": Before 0.9.0, a backslash in single quotes"
                        + " began an escape. For that meaning, write $'...'. Otherwise, use double quotes");
            }

            // The space keeps a comment apart from a closing quote.
            return " " + Matcher.quoteReplacement(isStored ? requote(token) : token.group());
        });
    }

    /** A file that has changed since its run may have lines in today's syntax. */
    private static boolean isStored(Path file) {
        File history = file.resolveSibling("history.jsonl").toFile();
        return STORED_NAME.matcher(file.getFileName().toString()).matches()
                && isOfEarlierRelease(history)
                && file.toFile().lastModified() <= history.lastModified() + MAX_STORING_TIME.toMillis();
    }

    /** The header of a history has had the field "unattended" since 0.9.0. */
    private static boolean isOfEarlierRelease(File history) {
        try (Stream<String> lines = Files.lines(history.toPath())) {
            return lines.limit(1).anyMatch(header -> !header.contains("\"unattended\""));
        } catch (IOException | UncheckedIOException _) {
            return false;
        }
    }

    private static String requote(MatchResult token) {
        String argument = token.group("plain") != null ? token.group("plain") : token.group("quoted");
        return argument == null ? token.group() : ShellWords.quoteForFile(argument.translateEscapes());
    }
}
