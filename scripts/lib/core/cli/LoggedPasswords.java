package scripts.lib.core.cli;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Masks the passwords that a program logs in a URL or after their name, wherever it has got them from. */
final class LoggedPasswords {
    /** The variable PWD is a directory. */
    private static final String NAME = "(?:(?i:password|passwd|passphrase|_pass|(?<=[a-z_.;-])pwd)|pwd|Pwd)(?<!OLDPWD)";

    private static final String COLOURS = "(?:\\e\\[[\\d;]{0,20}m){0,4}+";
    private static final String QUOTE = "\\\\?[\"']";

    /** A space after "=" alone ends an empty value. */
    private static final String SEPARATOR = "(?: *+=> *+| ++= *+|=| *+: *+)";

    private static final String LEAD =
            "(?:" + NAME + "(?:" + QUOTE + ")?" + COLOURS + SEPARATOR + COLOURS + "|--[\\w-]{0,30}password +(?!-))";

    /** Kafka's clients log their unset and hidden passwords in this way. */
    private static final String NOT_A_SWITCH = "(?!(?:null|None|true|false|\\[hidden]|\\[REDACTED])(?![^\\s,;)}]))";

    /** A value ends before the next field, which may be a record's ID. */
    private static final String UNTIL_NEXT_FIELD = "(?:(?![,;&]\"?[\\w.-]{1,40}\"?[=:])[^\\s\\e])++";

    /** The first group of each pattern is the text before the password. */
    private static final Pattern IN_URL =
            Pattern.compile("(://[^\\s/:\\[]{0,100}+:)(?!\\d++[/?,#])[^\\s'\"]{1,500}(?=@)");

    private static final Pattern IN_QUOTES =
            Pattern.compile("(" + LEAD + "b?(" + QUOTE + "))(?:(?!\\2)(?:\\\\.|[^\\r\\n]))++");
    private static final Pattern PLAIN =
            Pattern.compile("(" + LEAD + ")(?!>|b?" + QUOTE + ")" + NOT_A_SWITCH + UNTIL_NEXT_FIELD);

    private LoggedPasswords() {}

    static String mask(String line) {
        String masked = line.contains("://") && line.contains("@") ? mask(line, IN_URL) : line;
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
