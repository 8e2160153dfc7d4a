package compatibility;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Extracts facts from the text that programs depend on: tables, verdicts, and a few lines with a fixed format. */
final class TextFacts {
    /** Group 1 of each pattern is the stable part of a line. */
    private static final List<Pattern> STABLE_LINES = List.of(
            Pattern.compile("(\\d+)"), // find-controller
            Pattern.compile("(\\d+ (steady state )?records sent, .*)"), // perf
            Pattern.compile("((start\\.)?time, .*)"), // The header of consumer-perf.
            Pattern.compile("(\\d{4}-\\d\\d-\\d\\d [\\d:]+, .*)"), // A row of consumer-perf.
            Pattern.compile("(Sent: \\d+)"),
            Pattern.compile("(Error sending \\d+).*"));

    private static final Pattern VERDICT = Pattern.compile("(PASS|FAIL|INCOMPLETE):");

    /** Two or more spaces separate the cells of a table. */
    private static final Pattern CELL = Pattern.compile("\\S+( \\S+)*");

    private static final Pattern COLUMN_TITLE = Pattern.compile("#|[A-Z][^a-z ]*( .*)?");

    private final Facts facts;
    private final Precision precision;
    private final Map<String, Integer> tableCounts = new HashMap<>();

    /** The titles of the current table, or an empty list between tables. */
    private List<MatchResult> columns = List.of();

    private String table = "";
    private int rowCount;

    TextFacts(Facts facts, Precision precision) {
        this.facts = facts;
        this.precision = precision;
    }

    void add(List<String> lines) {
        lines.forEach(this::addLine);

        Matcher verdict = VERDICT.matcher(lines.isEmpty() ? "" : lines.get(lines.size() - 1));
        if (verdict.lookingAt()) {
            facts.add("last line", verdict.group());
        }
    }

    private void addLine(String line) {
        List<MatchResult> cells = CELL.matcher(line).results().toList();
        if (cells.size() < 2) {
            columns = List.of();
        }

        if (isHeader(cells)) {
            startTable(cells);
        } else if (columns.isEmpty()) {
            addSentence(line);
        } else {
            addRow(cells);
        }
    }

    private static boolean isHeader(List<MatchResult> cells) {
        return cells.size() > 1 && cells.stream().map(MatchResult::group).allMatch(COLUMN_TITLE.asMatchPredicate());
    }

    /** A table is named after its first column. Programs select columns by position, so the position is a fact. */
    private void startTable(List<MatchResult> titles) {
        String name = "table " + titles.get(0).group();
        int count = tableCounts.merge(name, 1, Integer::sum);
        table = count == 1 ? name : name + " (" + count + ")";
        columns = titles;
        rowCount = 0;

        for (int i = 0; i < titles.size(); i++) {
            facts.add(table + " column " + (i + 1), titles.get(i).group());
        }
    }

    /** Cells may be empty, so a cell belongs to the column that it is aligned with, on the left or on the right. */
    private void addRow(List<MatchResult> cells) {
        String row = table + precision.position(rowCount++);
        for (MatchResult cell : cells) {
            for (MatchResult column : columns) {
                if (cell.start() == column.start() || cell.end() == column.end()) {
                    precision
                            .comparablePart(cell.group())
                            .ifPresent(part -> facts.add(row + "." + column.group(), part));
                }
            }
        }
    }

    private void addSentence(String line) {
        Matcher verdict = VERDICT.matcher(line);
        if (verdict.lookingAt()) {
            facts.add("verdict line", verdict.group());
        }

        for (Pattern pattern : STABLE_LINES) {
            Matcher stable = pattern.matcher(line);
            if (stable.matches()) {
                facts.add("line", precision == Precision.EXACT ? stable.group(1) : maskNumbers(stable.group(1)));
                return;
            }
        }
    }

    /** Keeps the number of decimal places, and labels such as {@code 99.9th}. */
    private static String maskNumbers(String line) {
        return Pattern.compile("(?<![\\d.])\\d++(\\.\\d++)?+(?!th)")
                .matcher(line)
                .replaceAll(number -> number.group().replaceFirst("\\d+", "N").replaceAll("\\d", "n"));
    }
}
