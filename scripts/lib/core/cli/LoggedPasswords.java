package scripts.lib.core.cli;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Masks the passwords that a program logs in a URL or after their name, wherever it has got them from. */
final class LoggedPasswords {
    private static final String NAME = "(?:(?i:password|passwd|passphrase|(?<=[a-z_.-])pwd)|pwd|Pwd|_PASS)(?<!OLDPWD)";

    /** Kafka's clients log their unset and hidden passwords in this way. */
    private static final String NOT_EMPTY = "(?!(?:null|None|\\[hidden]|\\[REDACTED])(?![^\\s,;)}]))";

    /** The first group of each pattern is the text before the password. */
    private static final Pattern IN_URL = Pattern.compile("(://[^\\s/:@]*+:)(?!\\d++/)[^\\s'\"]{1,500}(?=@)");

    private static final Pattern IN_QUOTES =
            Pattern.compile("(" + NAME + "\\\\?[\"']? *+[=:] *+b?(\\\\?[\"']))(?:(?!\\2)(?:\\\\.|[^\\r\\n]))++");
    private static final Pattern PLAIN =
            Pattern.compile("(" + NAME + "\\\\?[\"']? *+[=:] *+)(?!b?\\\\?[\"'])" + NOT_EMPTY + "\\S++");

    private LoggedPasswords() {}

    static String mask(String line) {
        String masked = line.contains("://") ? mask(line, IN_URL) : line;
        return mayNamePassword(masked) ? mask(mask(masked, IN_QUOTES), PLAIN) : masked;
    }

    /** This is much faster than the patterns, and most lines have no password. */
    private static boolean mayNamePassword(String line) {
        return line.contains("ass") || line.contains("ASS") || line.contains("wd") || line.contains("WD");
    }

    private static String mask(String line, Pattern place) {
        return place.matcher(line).replaceAll("$1" + Matcher.quoteReplacement(Secrets.MASK));
    }
}
