package scripts.lib.experiments.matrix;

import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import scripts.lib.core.cli.Markdown;
import scripts.lib.core.cli.TerminalWidth;
import scripts.lib.core.cli.TextTable;

/** Lays out the results of a matrix for a terminal, a pipe or a Markdown file. */
interface ResultTable {
    record Headings(List<String> titles, int leftAligned) {}

    /** A table and the sentences below it. The title may be empty. */
    record Section(String title, Headings headings, List<List<String>> rows, List<String> sentences) {
        private String text(int width) {
            StringBuilder text = new StringBuilder(title.isEmpty() ? "" : title + "\n\n");
            text.append(TextTable.of(rowsBelow(headings.titles), headings.leftAligned, width) + "\n");
            sentences.forEach(sentence -> text.append(TerminalWidth.wrap(sentence, width) + "\n"));
            return text.toString();
        }

        private String markdown() {
            List<String> header = headings.titles.stream()
                    .map(heading -> heading.toLowerCase(Locale.ROOT))
                    .toList();
            StringBuilder text = new StringBuilder(title.isEmpty() ? "" : "## " + title + "\n\n");
            text.append(Markdown.table(rowsBelow(header), headings.leftAligned) + (sentences.isEmpty() ? "" : "\n"));
            sentences.forEach(sentence -> text.append("- " + Markdown.sentence(sentence) + "\n"));
            return text.toString();
        }

        private List<List<String>> rowsBelow(List<String> header) {
            return Stream.concat(Stream.of(header), rows.stream()).toList();
        }
    }

    Stream<Section> sections();

    default String text(int width) {
        return sections().map(section -> section.text(width)).collect(Collectors.joining("\n"));
    }

    default String markdown() {
        return sections().map(Section::markdown).collect(Collectors.joining("\n"));
    }
}
