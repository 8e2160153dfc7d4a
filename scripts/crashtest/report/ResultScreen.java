package scripts.crashtest.report;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import scripts.crashtest.checks.Explanation;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Invocation;
import scripts.lib.core.cli.TerminalWidth;
import scripts.lib.core.cli.TextTable;

/**
 * Lays out a result for stdout. The end of the text stays in sight, so the tables come first, and the main finding
 * stands directly above the verdict.
 *
 * @param width is {@link TerminalWidth#NO_LIMIT} unless stdout is a terminal
 */
record ResultScreen(CrashResult result, int width) {
    private static final int SHOWN_EXAMPLES = 3;

    /** A terminal of 24 rows needs one of them for the prompt. */
    private static final int VISIBLE_ROWS = 23;

    private static final int MIN_STORY_LINES = 6;

    String text(Path report, String lastLine) {
        List<String> paragraphs = new ArrayList<>(tables());
        paragraphs.addAll(remarks());

        List<Explanation> findings = new ArrayList<>(result.remarks().findings());
        result.remarks().warnings().stream().map(FindingTexts::labelled).forEach(findings::add);
        for (int index = findings.size() - 1; index > 0; index--) {
            paragraphs.add(FindingTexts.toText(findings.get(index), this::wrap));
        }

        String verdict = ResultTexts.links(result, report) + "\n" + wrap(lastLine);
        paragraphs.add(findings.isEmpty() ? verdict : ending(findings.get(0), verdict));
        return FindingTexts.joinParagraphs(paragraphs.toArray(String[]::new));
    }

    private List<String> tables() {
        List<String> paragraphs = new ArrayList<>();
        if (!result.rows().isEmpty() && !isCoveredBySection()) {
            boolean isPiped = width == TerminalWidth.NO_LIMIT;
            List<List<String>> rows = isPiped ? ResultTexts.tableOfNumbers(result) : ResultTexts.table(result);
            int noteColumn = rows.get(0).indexOf(ResultTexts.NOTE_HEADING);
            paragraphs.add(table(rows, column -> column == 0 || column == noteColumn));
            if (isPiped && result.rules().hidesDuplicates()) {
                paragraphs.add("Duplicates in the sink weren't checked, so DUPLICATED doesn't include them.");
            }
            ResultTexts.describeOutputs(result).map(this::wrap).ifPresent(paragraphs::add);
        }
        for (Section section : result.sections()) {
            paragraphs.add(table(section.table(), section::isLeftAligned));
            paragraphs.add(section.legend().stream().map(this::wrap).collect(Collectors.joining("\n")));
        }
        return paragraphs;
    }

    /** The general table is needless if it has only zeros, and no fault that was skipped or didn't end. */
    private boolean isCoveredBySection() {
        return result.sections().stream().anyMatch(Section::coversAllFaults)
                && result.rows().stream()
                        .allMatch(row -> !row.counts().isEmpty() && row.reason().isEmpty())
                && result.differences().values().stream().allMatch(tally -> tally.total() == 0);
    }

    private List<String> remarks() {
        List<String> paragraphs = new ArrayList<>();
        ResultTexts.examples(result, SHOWN_EXAMPLES)
                .forEach((heading, examples) -> paragraphs.add(lines(heading + ":", examples)));
        paragraphs.add(result.remarks().notes().stream().map(this::wrap).collect(Collectors.joining("\n")));
        if (!result.remarks().untested().isEmpty()) {
            paragraphs.add("Not tested:"
                    + result.remarks().untested().stream().map(this::indent).collect(Collectors.joining()));
        }
        result.remarks().log().map(ResultTexts::printable).ifPresent(paragraphs::add);
        return paragraphs;
    }

    /** If the finding doesn't fit, its log lines move above it, and then its story loses lines from the middle. */
    private String ending(Explanation main, String verdict) {
        String whole = FindingTexts.joinParagraphs(FindingTexts.toText(main, this::wrap), verdict);
        if (width == TerminalWidth.NO_LIMIT || rowsOf(whole) <= VISIBLE_ROWS) {
            return whole;
        }

        int steps = main.story().map(story -> story.lines().size()).orElse(0);
        String end = FindingTexts.joinParagraphs(FindingTexts.storyText(main, steps, this::wrap), verdict);
        while (rowsOf(end) > VISIBLE_ROWS && steps > MIN_STORY_LINES) {
            steps--;
            end = FindingTexts.joinParagraphs(FindingTexts.storyText(main, steps, this::wrap), verdict);
        }
        return FindingTexts.joinParagraphs(FindingTexts.logText(main), end);
    }

    /** The terminal wraps a long line, such as the command to repeat. Its last column isn't part of the width. */
    private int rowsOf(String text) {
        return text.lines()
                .mapToInt(line -> Math.max(1, (line.length() + width) / (width + 1)))
                .sum();
    }

    private static String table(List<List<String>> rows, IntPredicate isLeftAligned) {
        List<List<String>> escaped = rows.stream()
                .map(row -> row.stream().map(Cli::printable).toList())
                .toList();
        return TextTable.of(escaped, isLeftAligned).stripTrailing();
    }

    private String indent(String sentence) {
        int room = width == TerminalWidth.NO_LIMIT ? width : width - "    ".length();
        return "\n  " + TerminalWidth.wrap(Cli.printable(sentence), room).replace("\n", "\n    ");
    }

    private String wrap(String sentence) {
        return TerminalWidth.wrap(Invocation.adapt(Cli.printable(sentence)), width);
    }

    private static String lines(String heading, List<String> items) {
        return heading
                + items.stream().map(item -> "\n  " + Cli.printable(item)).collect(Collectors.joining());
    }
}
