package scripts.crashtest.app.live;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import scripts.lib.core.cli.Invocation;
import scripts.lib.core.os.Platform;

/** Replaces placeholders such as {state} in a command. Other text in braces stays as it is. */
final class Placeholders {
    /** A shell variable such as ${input} isn't a placeholder. */
    private static final Pattern PLACEHOLDER = Pattern.compile("(?<!\\$)\\{([\\w.-]+)}");

    private static final char NO_QUOTE = ' ';

    private Placeholders() {}

    static String inArgument(String argument, Map<String, String> values) {
        return PLACEHOLDER
                .matcher(argument)
                .replaceAll(match -> Matcher.quoteReplacement(values.getOrDefault(match.group(1), match.group())));
    }

    /** Quotes each value as its position requires, so that the shell takes it literally. */
    static String inShellLine(String line, Map<String, String> values) {
        return PLACEHOLDER.matcher(line).replaceAll(match -> {
            String value = values.get(match.group(1));
            if (value == null) {
                return match.group();
            }

            return Matcher.quoteReplacement(
                    switch (openQuote(line.substring(0, match.start()))) {
                        case '\'' -> value.replace("'", "'\\''");
                        case '"' -> Platform.hasPosixShell() ? value.replaceAll("[\\\\$`\"]", "\\\\$0") : value;
                        default -> Invocation.quote(value);
                    });
        });
    }

    /** A command substitution starts without quotes, even inside double quotes. */
    private static char openQuote(String text) {
        Deque<Character> outerQuotes = new ArrayDeque<>();
        char open = NO_QUOTE;
        boolean isEscaped = false;
        for (int i = 0; i < text.length(); i++) {
            char next = text.charAt(i);
            boolean isQuote = next == '"' || (next == '\'' && Platform.hasPosixShell());
            if (!isEscaped && isQuote && (open == NO_QUOTE || open == next)) {
                open = open == NO_QUOTE ? next : NO_QUOTE;
            } else if (!isEscaped && open != '\'' && Platform.hasPosixShell()) {
                if (text.startsWith("$(", i)) {
                    outerQuotes.push(open);
                    open = NO_QUOTE;
                    i++;
                } else if (open == NO_QUOTE && next == '(') {
                    outerQuotes.push(NO_QUOTE);
                } else if (open == NO_QUOTE && next == ')' && !outerQuotes.isEmpty()) {
                    open = outerQuotes.pop();
                }
            }
            isEscaped = !isEscaped && next == '\\' && open != '\'' && Platform.hasPosixShell();
        }
        return open;
    }
}
