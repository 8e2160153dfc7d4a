package scripts.lib.crashtest.report;

import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Invocation;
import scripts.lib.core.cli.TerminalWidth;
import scripts.lib.core.cli.TextTable;
import scripts.lib.experiments.engine.LabFolder;
import scripts.lib.experiments.engine.LabJournal;
import scripts.lib.experiments.engine.RunReport;
import scripts.lib.experiments.engine.RunVerdict;

/** Prints the result of a crash test: the findings, the tables, and the verdict as the last line. */
public final class CrashReport extends RunReport {
    private static final int SHOWN_EXAMPLES = 3;

    private final CrashVerdict verdict;
    private final int width;

    public CrashReport(
            Cli.Common common, LabJournal journal, LabFolder folder, CrashVerdict verdict, CrashTestModel page) {
        super(common, journal, folder, verdict);
        page.replaceResult(verdict.result());
        account.offer(page);
        this.verdict = verdict;
        width = TerminalWidth.of(common.out);
    }

    @Override
    protected void present(RunVerdict.End end, String time) {
        CrashResult result = verdict.result();
        journal.emit("crash-test-verdict", ResultJson.write(result).toArray());
        journal.reserveStdout();
        if (common.json) {
            return;
        }

        List<String> paragraphs = new ArrayList<>();
        result.remarks().findings().forEach(finding -> paragraphs.add(FindingTexts.toText(finding, this::wrap)));
        result.remarks().log().map(ResultTexts::printable).ifPresent(paragraphs::add);

        if (!result.rows().isEmpty()) {
            List<List<String>> rows = ResultTexts.table(result);
            int noteColumn = rows.get(0).indexOf(ResultTexts.NOTE_HEADING);
            paragraphs.add(table(rows, column -> column == 0 || column == noteColumn));
            ResultTexts.describeOutputs(result).map(this::wrap).ifPresent(paragraphs::add);
        }
        for (Section section : result.sections()) {
            paragraphs.add(table(section.table(), column -> true));
            paragraphs.add(section.legend().stream().map(this::wrap).collect(Collectors.joining("\n")));
        }
        ResultTexts.examples(result, SHOWN_EXAMPLES)
                .forEach((heading, examples) -> paragraphs.add(lines(heading + ":", examples)));
        paragraphs.add(result.remarks().notes().stream().map(this::wrap).collect(Collectors.joining("\n")));

        if (!result.remarks().untested().isEmpty()) {
            paragraphs.add("Not tested:"
                    + result.remarks().untested().stream().map(this::indent).collect(Collectors.joining()));
        }

        paragraphs.add(ResultTexts.links(result, folder.file("report.html")) + "\n" + wrap(end.text()));
        paragraphs.removeIf(String::isEmpty);
        printTerminalSummary("\n" + String.join("\n\n", paragraphs));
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
