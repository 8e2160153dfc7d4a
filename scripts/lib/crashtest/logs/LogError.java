package scripts.lib.crashtest.logs;

import java.util.regex.Pattern;

/**
 * One event in a log. A stack trace and the line before it are one event, whose message is the root cause.
 *
 * @param message isn't masked
 * @param context the whole first line, and the messages of all exceptions
 */
public record LogError(String message, String context, boolean isWarning) {
    private static final int KIND_LENGTH = 200;
    private static final Pattern WORD_WITH_DIGIT = Pattern.compile("(?<![\\w-])(?=[\\w-]*\\d)[\\w-]+");

    /** Returns a text that is the same for errors that differ only in their times, numbers and IDs. */
    public String kind() {
        String start = message.substring(0, Math.min(message.length(), KIND_LENGTH));
        return WORD_WITH_DIGIT.matcher(start).replaceAll("#");
    }
}
