package scripts.crashtest.calls;

import java.util.regex.Pattern;

/**
 * Recognizes the statements with which drivers and pools set up, check or reset a connection. Each pattern describes
 * all tokens of a statement, so that nothing can hide behind a harmless start.
 */
final class SqlHousekeeping {
    private static final String CONSTANT = "(?:- )?(?:\\?|0)|@[@\\w.]++";
    private static final String VALUE = "(?:" + CONSTANT + "|\\w++)";
    private static final String COLUMN = "(?:" + CONSTANT + ")(?:(?: AS)? (?!FROM\\b|LIMIT\\b)(?:\\w++|\\?))?";

    private static final String SETTING = "(?:(?:SESSION |LOCAL )?(?!PASSWORD\\b|@@GLOBAL|@@PERSIST)[@\\w.]++"
            + " (?:=|: =|TO) " + VALUE + "|(?:NAMES|CHARACTER SET|CHARSET) " + VALUE + "(?: COLLATE " + VALUE + ")?)";

    /** Drivers use these to extend a setting such as sql_mode, and to list the variables that they read. */
    private static final Pattern PURE_EXPRESSION =
            compile("(?<![\\w.$])(?:CONCAT|REPLACE|IFNULL|IN) \\( " + VALUE + "(?: , " + VALUE + ")*+ \\)");

    private static final Pattern STATEMENT = compile(String.join(
            "|",
            "",
            "SELECT " + COLUMN + "(?: , " + COLUMN + ")*+(?: FROM DUAL)?(?: LIMIT \\?)?",
            "SET " + SETTING + "(?: , (?:" + SETTING + "|" + VALUE + "))*+",
            "SET (?:SESSION |LOCAL )?(?:TIME ZONE|ROLE|SCHEMA|AUTHORIZATION) " + VALUE,
            "SET (?:SESSION |LOCAL )?(?:CHARACTERISTICS AS )?TRANSACTION [a-z ,]++",
            "SET TIME ZONE INTERVAL \\? HOUR TO MINUTE",
            "SHOW [\\w ?=,.@]++",
            "(?:USE|DISCARD|DEALLOCATE(?: PREPARE)?) " + VALUE));

    /** Pools send these parts of DISCARD ALL to keep their prepared statements. MySQL's RESET deletes logs instead. */
    private static final Pattern POSTGRES_RESET =
            compile("RESET [\\w. ]++|CLOSE ALL|UNLISTEN \\*|SELECT (?:pg_catalog\\.)?pg_advisory_unlock_all \\( \\)");

    /** MariaDB's drivers put this before a statement that has a timeout or a row limit. */
    private static final Pattern OWN_SETTINGS = compile("^SET STATEMENT " + SETTING + "(?: , " + SETTING + ")*+ FOR ");

    private static final Pattern AUTOCOMMIT_ON = compile("^SET .*\\bautocommit (?:: )?= (?!(?:0|OFF|FALSE)\\b)");

    private SqlHousekeeping() {}

    private static Pattern compile(String pattern) {
        return Pattern.compile(pattern, Pattern.CASE_INSENSITIVE);
    }

    static String withoutOwnSettings(String statement) {
        return OWN_SETTINGS.matcher(statement).replaceFirst("");
    }

    static boolean includes(SqlDialect dialect, String statement) {
        String simpler = PURE_EXPRESSION.matcher(statement).replaceAll(SqlDialect.VALUE);
        if (!simpler.equals(statement)) {
            return includes(dialect, simpler);
        }
        return STATEMENT.matcher(statement).matches()
                || (dialect == SqlDialect.POSTGRES
                        && POSTGRES_RESET.matcher(statement).matches());
    }

    /** This setting commits the open transaction. */
    static boolean enablesAutocommit(String statement) {
        return AUTOCOMMIT_ON.matcher(statement).find();
    }
}
