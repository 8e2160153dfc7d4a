package scripts.lib.experiments.crash;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import scripts.lib.analysis.report.CrashTestResult;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Invocation;
import scripts.lib.core.cli.TerminalWidth;
import scripts.lib.core.cli.TextTable;
import scripts.lib.core.events.Event;
import scripts.lib.core.events.EventFields;
import scripts.lib.experiments.engine.LabFolder;
import scripts.lib.experiments.engine.LabJournal;
import scripts.lib.experiments.engine.RunReport;
import scripts.lib.experiments.engine.RunVerdict;

/** Prints the result of a crash test: the table of faults, the explanations, and the verdict as the last line. */
final class CrashReport extends RunReport {
    private static final int SHOWN_EXAMPLES = 3;

    private final CrashVerdict verdict;
    private final int width;

    CrashReport(Cli.Common common, LabJournal journal, LabFolder folder, CrashVerdict verdict) {
        super(common, journal, folder, verdict);
        this.verdict = verdict;
        width = TerminalWidth.of(common.out);
    }

    @Override
    protected void present(RunVerdict.End end, String time) {
        EventFields fields = verdict.fields();
        journal.emit("crash-test-verdict", fields.toArray());
        journal.reserveStdout();
        if (common.json) {
            return;
        }

        CrashTestResult result = new CrashTestResult(new Event(fields.asMap()));
        List<String> paragraphs = new ArrayList<>();
        if (result.table().size() > 1) {
            paragraphs.add(table(result)
                    + result.describeOutputs()
                            .map(counts -> "\n\n" + wrap(counts))
                            .orElse(""));
        }
        if (!result.crashPointTable().isEmpty()) {
            List<List<String>> rows = result.crashPointTable().stream()
                    .map(row -> row.stream().map(Cli::printable).toList())
                    .toList();
            paragraphs.add(TextTable.of(rows, 2).stripTrailing());
        }
        result.causes().forEach(cause -> paragraphs.add(wrap(cause)));
        result.examples(SHOWN_EXAMPLES).forEach((heading, examples) -> paragraphs.add(lines(heading + ":", examples)));
        if (!result.notes().isEmpty()) {
            paragraphs.add(result.notes().stream().map(this::wrap).collect(Collectors.joining("\n")));
        }
        if (!result.log().isEmpty()) {
            paragraphs.add(result.log().stream().map(Cli::printable).collect(Collectors.joining("\n")));
        }

        if (!result.untested().isEmpty()) {
            paragraphs.add(
                    "Not tested:" + result.untested().stream().map(this::indent).collect(Collectors.joining()));
        }

        paragraphs.add("Report: " + Cli.printable(folder.file("report.html")) + "\n"
                + result.repeatCommand()
                        .map(command -> "Repeat: " + Cli.printable(Invocation.adapt(command)) + "\n")
                        .orElse("")
                + wrap(end.text()));
        printTerminalSummary("\n" + String.join("\n\n", paragraphs));
    }

    private static String table(CrashTestResult result) {
        List<List<String>> rows = result.table().stream()
                .map(row -> row.stream().map(Cli::printable).toList())
                .toList();
        return TextTable.of(
                        rows, column -> column == 0 || rows.get(0).get(column).equals(CrashTestResult.NOTE_HEADING))
                .stripTrailing();
    }

    private String indent(String sentence) {
        int room = width == TerminalWidth.NO_LIMIT ? width : width - "    ".length();
        return "\n  " + TerminalWidth.wrap(Cli.printable(sentence), room).replace("\n", "\n    ");
    }

    private String wrap(String sentence) {
        return TerminalWidth.wrap(Cli.printable(sentence), width);
    }

    private static String lines(String heading, List<String> items) {
        return heading
                + items.stream().map(item -> "\n  " + Cli.printable(item)).collect(Collectors.joining());
    }
}
