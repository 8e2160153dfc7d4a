package scripts.crashtest.logs;

import java.util.regex.Pattern;

/**
 * One event in a log. A stack trace and the line before it are one event, whose message is the root cause.
 *
 * @param context the whole first line, and the messages of all exceptions
 */
public record LogError(String message, String context, boolean isWarning) {
    private static final int KIND_LENGTH = 100;
    private static final Pattern WORD_WITH_DIGIT = Pattern.compile("(?<![\\w-])(?=[\\w-]*\\d)[\\w-]+");

    /** An exception counts as an error even if it was logged as a warning. */
    public boolean hasWarningLevel() {
        return isWarning || context.lines().limit(1).anyMatch(line -> line.matches("warn:.*|.*(WA?RN|\\[warn).*"));
    }

    /** Returns a text that is the same for errors that differ only in their times, numbers and IDs. */
    public String kind() {
        String start = message.substring(0, Math.min(message.length(), KIND_LENGTH));
        return WORD_WITH_DIGIT.matcher(start).replaceAll("#");
    }
}
