package scripts.lib.faults.dependency;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Shortens a SQL statement to its verb and its table, so that no value can appear in a report. */
final class SqlLabels {
    private static final int MAX_READ_CHARACTERS = 4_000;

    /** A comment or a literal may be cut off at the end of the text. A plain word in double quotes is a name. */
    private static final Pattern COMMENTS_AND_QUOTES = Pattern.compile("(?s)(?<comment>/\\*.*?(\\*/|$)|--[^\\n]*)"
            + "|(?<name>\"\\w++\")|\"[^\"]*+(\"|$)|'(?:[^'\\\\]++|\\\\.)*+('|$)|\\$([A-Za-z_]\\w*)?\\$.*");

    private static final String LITERAL = "'";

    private static final Pattern VERB = Pattern.compile("[A-Za-z]+");
    private static final String TABLE = "\\s+([\\w.\"`]{1,60})";
    private static final Pattern INTO = Pattern.compile("(?i)\\bINTO" + TABLE);
    private static final Pattern FROM = Pattern.compile("(?i)\\bFROM" + TABLE);
    private static final Pattern OBJECT = Pattern.compile("(?i)\\b(?:UPDATE|CALL)" + TABLE);

    /** Drivers and pools send these to set up or to check a connection. */
    private static final Pattern HOUSEKEEPING =
            Pattern.compile("(?is)\\W*((SET|SHOW|RESET|DISCARD|DEALLOCATE|USE)\\b.*|SELECT\\s+(1\\W*|@@.*)|)");

    private SqlLabels() {}

    /** The text may have several statements. */
    static Optional<String> of(String text) {
        String start = text.substring(0, Math.min(text.length(), MAX_READ_CHARACTERS));
        Matcher part = COMMENTS_AND_QUOTES.matcher(start);
        StringBuilder sql = new StringBuilder();
        while (part.find()) {
            String unlessName = part.group("comment") == null ? LITERAL : " ";
            part.appendReplacement(sql, part.group("name") == null ? unlessName : "$0");
        }

        return ofPipeline(Stream.of(part.appendTail(sql).toString().split(";"))
                .map(SqlLabels::ofStatement)
                .toList());
    }

    /** The dialects disagree on where a literal ends, so nothing after its start is used. */
    private static Optional<String> ofStatement(String statement) {
        String sql = statement.split(LITERAL, 2)[0];
        Matcher word = VERB.matcher(sql);
        if (HOUSEKEEPING.matcher(sql).matches() || !word.find()) {
            return Optional.empty();
        }

        String verb = word.group().toUpperCase(Locale.ROOT);
        return Optional.of(
                switch (verb) {
                    case "INSERT", "REPLACE", "MERGE" -> withTable(verb, " INTO ", INTO, sql);
                    case "DELETE" -> withTable(verb, " FROM ", FROM, sql);
                    case "SELECT" -> withTable(verb, " ... FROM ", FROM, sql);
                    case "UPDATE", "CALL" -> withTable(verb, " ", OBJECT, sql);
                    case "START" -> "BEGIN";
                    default -> verb;
                });
    }

    private static String withTable(String verb, String link, Pattern place, String sql) {
        Matcher table = place.matcher(sql);
        return verb + (table.find() ? link + table.group(1).replaceAll("[\"`]", "") : "") + " ...";
    }

    /** A driver may send BEGIN together with the first statement, which says more. */
    static Optional<String> ofPipeline(List<Optional<String>> labels) {
        return labels.stream().flatMap(Optional::stream).min(Comparator.comparing("BEGIN"::equals));
    }
}
