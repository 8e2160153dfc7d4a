package scripts.crashtest.calls;

import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Removes the comments and the values from SQL. The dialects disagree on where those begin and end. */
enum SqlDialect {
    POSTGRES(
            "--[^\\r\\n]*+|/\\*(?:(?!/\\*|\\*/).)*+\\*/",
            "\\$(?<tag>(?:[A-Za-z_]\\w*+)?)\\$.*?\\$\\k<tag>\\$|\\$\\d++|\"[^\"]*+\"",
            '"'),
    MYSQL("(?:#|--(?=[\\x00- ]|\\z))[^\\n]*+|/\\*(?!M?!).*?\\*/", "\"(?:[^\"\\\\]|\\\\[^\"])*+\"|`[^`]*+`", '`');

    /** The token for a value. Only the number 0 is kept, because it turns a setting off. */
    static final String VALUE = "?";

    /** The token that opens one of MySQL's executable comments, which a server may run or ignore. */
    static final String CONDITIONAL = "/*!";

    /**
     * @param tokens are separated by single spaces, except around the dots in a name
     * @param isComplete is false if the rest of the text couldn't be read
     */
    record Text(String tokens, boolean isComplete) {}

    /** Such a text is a call in any case, and reading all of its rows would slow the proxy down. */
    private static final Pattern LONG_WRITE = Pattern.compile("(?i)\\s*+(?:BEGIN;\\s*+)?(?:INSERT|REPLACE)\\b");

    private static final int MAX_TOKENS_OF_WRITE = 200;

    private final Pattern token;

    /**
     * No token matches a nested comment, or a string with a backslash before a quote, whose end depends on the server's
     * settings. Reading stops there, so that a value is never taken for SQL.
     */
    SqlDialect(String comment, String quoted, char nameQuote) {
        token = Pattern.compile(
                "(?<space>\\s++|" + comment + ")|(?<conditional>/\\*M?!\\d*+)"
                        + "|" + nameQuote + "(?<quotedName>\\w++)" + nameQuote
                        + "|(?<value>'(?:[^'\\\\]|\\\\[^']|'')*+'|(?!0(?![\\w.]))\\d[\\w.]*+|" + quoted + ")"
                        + "|@{0,2}[\\w\\x80-\\xff][\\w$\\x80-\\xff]*+|(?!/\\*)[^'\"`$]",
                Pattern.DOTALL);
    }

    Text read(String sql) {
        StringJoiner tokens = new StringJoiner(" ");
        Matcher next = token.matcher(sql);
        int position = 0;
        int limit = LONG_WRITE.matcher(sql).lookingAt() ? MAX_TOKENS_OF_WRITE : Integer.MAX_VALUE;
        for (int count = 0; count < limit && next.region(position, sql.length()).lookingAt(); count++) {
            position = next.end();
            if (next.group("value") != null) {
                tokens.add(VALUE);
            } else if (next.group("conditional") != null) {
                tokens.add(CONDITIONAL);
            } else if (next.group("quotedName") != null) {
                tokens.add(next.group("quotedName"));
            } else if (next.group("space") == null) {
                tokens.add(next.group());
            }
        }
        return new Text(tokens.toString().replace(" . ", "."), position == sql.length());
    }
}
