package scripts.lib.core.cli;

import java.util.*;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;

/** A table in plain text: each column as wide as its longest cell, two spaces between columns. */
public final class TextTable {
    private TextTable() {}

    /** Returns the lines of a table whose first columns are aligned to the left and whose others to the right. */
    public static String of(List<List<String>> rows, int leftColumns) {
        return of(rows, column -> column < leftColumns);
    }

    /**
     * Returns the lines of a table that fit into a width. Where they do not, its rows become columns, as many side by
     * side as there is room for.
     */
    public static String of(List<List<String>> rows, int leftColumns, int width) {
        String table = of(rows, leftColumns);
        if (fits(table, width)) return table;
        List<String> parts = new ArrayList<>();
        for (int from = 1, to; from < rows.size(); from = to) {
            to = from + 1;
            while (to < rows.size() && fits(turned(rows, from, to + 1), width)) to++;
            parts.add(turned(rows, from, to));
        }
        return String.join("\n", parts);
    }

    private static boolean fits(String table, int width) {
        return table.lines().allMatch(line -> line.length() <= width);
    }

    /** Returns the titles below each other, and beside them the rows from one number to before another. */
    private static String turned(List<List<String>> rows, int from, int to) {
        List<List<String>> turned = new ArrayList<>();
        for (int column = 0; column < rows.get(0).size(); column++) {
            List<String> cells = new ArrayList<>(List.of(rows.get(0).get(column)));
            for (List<String> row : rows.subList(from, to)) cells.add(row.get(column));
            turned.add(cells);
        }
        return of(turned, column -> true);
    }

    /** Returns the lines of a table under its titles, with numbers aligned to the right. */
    public static String of(List<List<String>> rows) {
        return of(
                rows,
                column -> rows.stream().skip(1).anyMatch(row -> !row.get(column).matches("[\\d-]+")));
    }

    /** @param isLeft selects the columns that are aligned to the left */
    public static String of(List<List<String>> rows, IntPredicate isLeft) {
        // A column's format depends on every row, so it is worked out only once.
        Map<Integer, String> formats = new HashMap<>();
        IntFunction<String> formatOf = column -> "%" + (isLeft.test(column) ? "-" : "") + width(rows, column) + "s  ";

        StringBuilder text = new StringBuilder();
        for (List<String> row : rows) {
            StringBuilder line = new StringBuilder();
            for (int column = 0; column < row.size(); column++) {
                String format = formats.computeIfAbsent(column, formatOf::apply);
                line.append(String.format(Locale.ROOT, format, row.get(column)));
            }
            text.append(line.toString().stripTrailing()).append('\n');
        }
        return text.toString();
    }

    private static int width(List<List<String>> rows, int column) {
        return rows.stream().mapToInt(row -> row.get(column).length()).max().orElse(0);
    }
}
