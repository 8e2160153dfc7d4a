package scripts.crashtest.calls;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Shortens a SQL statement to its verb and its table, so that no value can appear in a report. */
final class SqlLabels {
    private static final int MAX_READ_CHARACTERS = 4_000;

    /** A reader must pass on more than the part that is read, so that a longer statement is noticed. */
    static final int KEPT_BYTES = 4_096;

    private static final Pattern VERB = Pattern.compile("(?:\\( |/\\*! )*+([A-Za-z]{1,20})(?: |$)");
    private static final String TABLE = " (?:(?:ONLY|LOW_PRIORITY|IGNORE) )*+([A-Za-z_][\\w.]{0,59})";
    private static final Pattern INTO = Pattern.compile("(?i)\\bINTO" + TABLE);
    private static final Pattern FROM = Pattern.compile("(?i)\\bFROM" + TABLE);
    private static final Pattern OBJECT = Pattern.compile("(?i)\\b(?:UPDATE|CALL)" + TABLE);
    private static final Pattern TO_SAVEPOINT = Pattern.compile("(?i)\\bTO\\b");

    /** Generated names, such as those of savepoints, contain numbers. */
    private static final Pattern VARYING_TOKEN =
            Pattern.compile("(?i)(?:(?<=[(,=] )- )?(?:\\?|\\b(?:NULL|TRUE|FALSE)\\b)|\\d++");

    private static final Pattern FURTHER_VALUES = Pattern.compile("(?: , \\?)++");
    private static final Pattern FURTHER_ROWS = Pattern.compile("(?: , \\( \\? \\))++");

    private SqlLabels() {}

    /** Returns a request for each statement that isn't housekeeping, and one for any text that couldn't be read. */
    static List<Request> of(SqlDialect dialect, String sql) {
        boolean isCut = sql.length() > MAX_READ_CHARACTERS;
        SqlDialect.Text text =
                dialect.read(isCut ? sql.substring(0, sql.lastIndexOf(' ', MAX_READ_CHARACTERS) + 1) : sql);
        List<Request> requests = new ArrayList<>();
        for (String part : text.tokens().split(";")) {
            String statement = SqlHousekeeping.withoutOwnSettings(part.strip());
            if (!SqlHousekeeping.includes(dialect, statement)) {
                requests.add(Request.of(label(statement), Set.of(shape(statement))));
            } else if (SqlHousekeeping.enablesAutocommit(statement)) {
                requests.add(Request.of(CallName.IMPLICIT_COMMIT, Set.of()));
            }
        }

        if (!text.isComplete() || isCut) {
            requests.add(Request.UNKNOWN);
        }
        return requests;
    }

    private static String label(String statement) {
        Matcher word = VERB.matcher(statement);
        if (!word.lookingAt()) {
            return Request.UNKNOWN.label();
        }

        String verb = word.group(1).toUpperCase(Locale.ROOT);
        return switch (verb) {
            case "INSERT", "REPLACE", "MERGE" -> withTable(verb, " INTO ", INTO, statement);
            case "DELETE" -> withTable(verb, " FROM ", FROM, statement);
            case "SELECT" -> withTable(verb, " ... FROM ", FROM, statement);
            case "UPDATE", "CALL" -> withTable(verb, " ", OBJECT, statement);
            case "ROLLBACK" -> TO_SAVEPOINT.matcher(statement).find() ? "ROLLBACK TO ..." : verb;
            case "START" -> "BEGIN";
            default -> verb;
        };
    }

    private static String withTable(String verb, String link, Pattern place, String statement) {
        Matcher table = place.matcher(statement);
        return verb + (table.find() ? link + table.group(1) : "") + " ...";
    }

    /** Returns a text that is the same for all values, and for any number of rows. */
    private static String shape(String statement) {
        String shape = VARYING_TOKEN.matcher(statement).replaceAll(SqlDialect.VALUE);
        return FURTHER_ROWS
                .matcher(FURTHER_VALUES.matcher(shape).replaceAll(""))
                .replaceAll("");
    }
}
