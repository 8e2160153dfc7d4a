package scripts.crashtest.report;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import scripts.crashtest.checks.Differences;
import scripts.crashtest.checks.Explanation;
import scripts.crashtest.checks.Judgement;
import scripts.crashtest.history.Period;
import scripts.lib.checks.verdict.JUnitReport;
import scripts.lib.checks.verdict.Quantity;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Invocation;
import scripts.lib.core.cli.TextTable;

/** Presents the rows of a result as JUnit test cases. A failure must be understandable without the build's log. */
record CrashTestCases(Judgement judgement, CrashResult result, Path report) {
    static final String TEST_CLASS = "crash-test";

    private static final int MAX_IDS = 20;

    void addTo(JUnitReport junit, String lastLine) {
        Map<String, Integer> occurrences = new HashMap<>();
        Iterator<Period> periods = judgement.history.periods().iterator();
        for (CrashResult.Row row : result.rows()) {
            int occurrence = occurrences.merge(row.title(), 1, Integer::sum);
            var test = new JUnitReport.TestCase(
                    TEST_CLASS, row.title() + (occurrence == 1 ? "" : " (" + occurrence + ")"));
            if (row.verdict().isEmpty()) {
                junit.addSkipped(test, "Skipped, because " + row.reason().orElseThrow() + ".");
                continue;
            }

            Period period = periods.next();
            switch (row.verdict().get()) {
                case FAIL -> junit.addResult(test, describeFailure(row, period, lastLine));
                case PASS -> junit.addResult(test, null);
                case INCOMPLETE -> junit.addError(test, describeDoubt(lastLine));
            }
            period.end().ifPresent(end -> junit.setDuration(test, Duration.between(period.start.at(), end.at())));
        }
        result.sections().forEach(section -> section.addTo(junit));
        junit.setOutput(withLinks(Stream.of(Stream.of(lastLine), warnings(), tables(), untested())));
    }

    /** Returns the reason for an incomplete result, with the signs of what went wrong. */
    String describeDoubt(String reason) {
        return withLinks(
                Stream.of(Stream.of(reason), findings(finding -> finding.rows().isEmpty()), log(), notes()));
    }

    private String describeFailure(CrashResult.Row row, Period period, String lastLine) {
        return withLinks(Stream.of(
                Stream.of(describeCounts(row) + lastLine),
                findings(finding -> finding.rows().isEmpty() || finding.rows().contains(row.title())),
                examples(period),
                log(),
                notes()));
    }

    private String describeCounts(CrashResult.Row row) {
        if (row.counts().isEmpty()) {
            return "";
        }

        long duplicates = row.counts().get(Differences.Kind.DUPLICATED);
        boolean isUnchecked = ResultTexts.isUnchecked(result.rules(), Differences.Kind.DUPLICATED, duplicates);
        return Quantity.of(row.counts().get(Differences.Kind.LOST)) + " lost, "
                + (isUnchecked ? "duplicates unchecked, " : Quantity.of(duplicates) + " duplicated, ")
                + Quantity.of(row.counts().get(Differences.Kind.WRONG)) + " wrong. ";
    }

    private Stream<String> findings(Predicate<Explanation> applies) {
        return result.remarks().findings().stream().filter(applies).map(CrashTestCases::toText);
    }

    private Stream<String> warnings() {
        return result.remarks().warnings().stream().map(FindingTexts::labelled).map(CrashTestCases::toText);
    }

    private static String toText(Explanation finding) {
        return FindingTexts.toText(finding, text -> Invocation.adapt(Cli.printable(text)));
    }

    /** A comparison with a reference run has examples only for the run as a whole. */
    private Stream<String> examples(Period period) {
        int[] lost = judgement
                .differences()
                .map(differences -> differences.inputs(period.number, Differences.Kind.LOST))
                .orElseGet(() -> new int[0]);
        if (lost.length == 0) {
            return ResultTexts.examples(result, MAX_IDS).entrySet().stream()
                    .map(group -> group.getKey() + " of the whole run:\n  " + String.join("\n  ", group.getValue()));
        }

        String ids = IntStream.of(lost)
                .limit(MAX_IDS)
                .mapToObj(judgement.history.inputs::id)
                .collect(Collectors.joining(", "));
        return Stream.of("Lost IDs: " + ids + (lost.length > MAX_IDS ? ", ... (missing.txt has all)" : ""));
    }

    private Stream<String> log() {
        return result.remarks().log().stream().map(lines -> String.join("\n", lines));
    }

    private Stream<String> notes() {
        return result.remarks().notes().stream().map(Invocation::adapt);
    }

    private Stream<String> tables() {
        return result.sections().stream()
                .map(section -> (TextTable.of(
                                        section.table(), section.table().get(0).size()) + "\n"
                                + String.join("\n", section.legend()))
                        .stripTrailing());
    }

    private Stream<String> untested() {
        List<String> gaps = result.remarks().untested();
        return gaps.isEmpty() ? Stream.empty() : Stream.of("Not tested:\n  " + String.join("\n  ", gaps));
    }

    private String withLinks(Stream<Stream<String>> groups) {
        return Stream.concat(groups.flatMap(group -> group), Stream.of(ResultTexts.links(result, report)))
                .filter(text -> !text.isEmpty())
                .distinct()
                .collect(Collectors.joining("\n\n"));
    }
}
