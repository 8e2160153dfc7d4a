package scripts.lib.steps.watchisr;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import scripts.lib.core.util.Phrases;

/** The first rows of a table. A name that is too long gets its own line, because shortened names look alike. */
record Table(String subject, List<String> header, List<List<String>> rows, int totalRows) {
    private static final int GAP_COLUMNS = 2;

    List<String> fit(int width, int maxLines) {
        for (int count = Math.min(rows.size(), maxLines); count >= 0 && totalRows > 0; count--) {
            List<String> lines = count == 0 ? new ArrayList<>() : layOut(rows.subList(0, count), width);
            if (count < totalRows) {
                String noun = (count == 0 ? "" : "more ") + subject;
                lines.add("... and " + Phrases.countOf(totalRows - count, noun) + " (use --json to list them all)");
            }
            if (lines.size() <= maxLines) {
                return lines;
            }
        }
        return List.of();
    }

    private List<String> layOut(List<List<String>> shown, int width) {
        List<List<String>> all =
                Stream.concat(Stream.of(header), shown.stream()).toList();
        int[] widths = new int[header.size()];
        Arrays.setAll(
                widths,
                column -> all.stream()
                        .mapToInt(row -> row.get(column).length())
                        .max()
                        .orElse(0));
        int otherColumns =
                Arrays.stream(widths).skip(1).map(each -> each + GAP_COLUMNS).sum();
        widths[0] = Math.max(header.get(0).length(), Math.min(widths[0], width - otherColumns));

        List<String> lines = new ArrayList<>();
        for (List<String> row : all) {
            StringBuilder line = new StringBuilder();
            for (int column = 0; column < widths.length; column++) {
                String cell = row.get(column);
                if (cell.length() > widths[column]) {
                    lines.addAll(split(cell, width));
                    cell = "";
                }
                line.append(cell).append(" ".repeat(widths[column] - cell.length() + GAP_COLUMNS));
            }
            lines.add(line.toString().stripTrailing());
        }
        return lines;
    }

    /** Breaks a word that is wider than the terminal. */
    static List<String> split(String text, int width) {
        return Pattern.compile("(?s).{1," + Math.max(1, width) + "}")
                .matcher(text)
                .results()
                .map(part -> part.group())
                .toList();
    }
}
