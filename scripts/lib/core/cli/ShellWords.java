package scripts.lib.core.cli;

import java.util.*;
import java.util.regex.*;

/** Splits text into arguments as a shell does, but expands nothing. */
public final class ShellWords {
    private static final String QUOTED = "'(?<single>[^']*+)'"
            + "|\\$'(?<escapes>(?:[^'\\\\]++|\\\\[\\\\'\"nrt])*+)'"
            + "|\"(?<double>(?:[^\"\\\\]++|\\\\.)*+)\"";
    private static final String PLAIN = "(?!\\$')(?<plain>[^\\s'\"])";

    private static final Pattern POSIX_PART = Pattern.compile(QUOTED + "|\\\\(?<escaped>.)|" + PLAIN, Pattern.DOTALL);

    /** On Windows, a backslash separates directories, and escapes only a double quote. */
    private static final Pattern WINDOWS_PART =
            Pattern.compile(QUOTED + "|\\\\(?<escaped>\")|" + PLAIN, Pattern.DOTALL);

    private static final String COMMENT_OR_CONTINUATION = "#[^\n]*+|\\\\\\h*+(?:\n|\\z)";

    private static final Pattern COMMAND_WORD = Pattern.compile("(?s)(?:(?![;|&<>])(?:" + POSIX_PART + "))++");
    private static final Pattern ENVIRONMENT_EXPANSION = Pattern.compile("\\$[A-Z_{(]|`");

    /** @param active the characters that no quote protects from the shell */
    private record Word(String value, String active) {}

    private ShellWords() {}

    /** Splits a command. A word that the shell expands is returned as an empty string, because its value is unknown. */
    static List<String> split(String line) {
        return COMMAND_WORD
                .matcher(line)
                .results()
                .map(word -> unquote(word.group(), false))
                .map(word -> ENVIRONMENT_EXPANSION.matcher(word.active).find() ? "" : word.value)
                .toList();
    }

    /** @throws IllegalArgumentException if a shell would reject the text, or would silently change a word */
    public static List<String> splitFile(String text, boolean isWindows) {
        String lines = text.replaceAll("\r\n?", "\n");
        Pattern part = isWindows ? WINDOWS_PART : POSIX_PART;
        Matcher token = Pattern.compile("(?s)" + COMMENT_OR_CONTINUATION + "|(?<word>(?:" + part + ")++)|(?<open>\\S)")
                .matcher(lines);

        List<String> arguments = new ArrayList<>();
        while (token.find()) {
            refuse(
                    token.group("open") != null,
                    lines,
                    token,
                    "A quote isn't closed, or $'...' has an escape other than \\n, \\r or \\t");
            if (token.group("word") != null) {
                Word word = unquote(token.group(), isWindows);
                boolean isExpanded = word.active.matches("(?s).*(\\$[\\w{($]|`).*");
                refuse(isExpanded, lines, token, "A file can't expand $ or `. Write the value, or use single quotes");

                boolean losesBackslash = !isWindows && word.active.matches("(?s).*\\\\[\\p{L}\\d].*");
                refuse(losesBackslash, lines, token, "A shell would drop the backslash. Put the argument in quotes");
                arguments.add(word.value);
            }
        }
        return arguments;
    }

    /** Quotes an argument for a file, if necessary. The result is one line, and means the same on every system. */
    public static String quoteForFile(String argument) {
        if (argument.matches("[^\\s'\"#\\\\$`]+")) {
            return argument;
        }

        String escaped = argument.replace("\\", "\\\\")
                .replace("'", "\\'")
                .replace("\n", "\\n")
                .replace("\r", "\\r")
                .replace("\t", "\\t");
        return (escaped.equals(argument) ? "'" : "$'") + escaped + "'";
    }

    /** The message quotes no word, because any of them could be a password. */
    private static void refuse(boolean isWrong, String text, Matcher token, String problem) {
        if (isWrong) {
            long line = text.substring(0, token.start() + 1).lines().count();
            throw new IllegalArgumentException("line " + line + ": " + problem);
        }
    }

    private static Word unquote(String word, boolean isWindows) {
        StringBuilder value = new StringBuilder();
        StringBuilder active = new StringBuilder();
        Matcher part = (isWindows ? WINDOWS_PART : POSIX_PART).matcher(word);
        while (part.find()) {
            if (part.group("double") != null) {
                String escape = isWindows ? "\\\\(\")" : "\\\\(?:\n|([$`\"\\\\]))";
                value.append(part.group("double").replaceAll(escape, "$1"));
                active.append(part.group("double").replaceAll("\\\\.", " ")).append(' ');
            } else if (part.group("plain") != null) {
                value.append(part.group());
                active.append(part.group());
            } else if (part.group("escaped") != null) {
                value.append(part.group("escaped").replace("\n", ""));
                active.append(part.group().replaceAll("\\\\[$`\\\\]", " "));
            } else {
                String single = part.group("single");
                value.append(single != null ? single : part.group("escapes").translateEscapes());
                active.append(' ');
            }
        }
        return new Word(value.toString(), active.toString());
    }
}
