package scripts.crashtest.report;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import scripts.crashtest.checks.Differences;
import scripts.crashtest.checks.Explanation;
import scripts.crashtest.checks.Warning;
import scripts.crashtest.history.Compare;
import scripts.lib.checks.verdict.Result;
import scripts.lib.core.util.Guarantee;

/**
 * The result of a crash test, from which the terminal, the HTML report, JUnit and the JSON all come. No text is
 * escaped.
 *
 * @param sentence the last line
 * @param differences is empty if the output wasn't compared
 * @param outputs the number of records in each output
 * @param details further fields for the JSON
 * @param repeatCommand repeats the first fault that failed
 */
public record CrashResult(
        Result verdict,
        String sentence,
        Rules rules,
        long inputs,
        Map<Differences.Kind, Tally> differences,
        List<Row> rows,
        Map<String, Long> outputs,
        List<Section> sections,
        Remarks remarks,
        Map<String, Object> details,
        Optional<String> repeatCommand) {
    /** @param hidesDuplicates true if the counts lack the duplicates in the sink, because it is a keyed table */
    public record Rules(Compare compare, Guarantee guarantee, boolean hidesDuplicates) {}

    public record Tally(long total, List<String> examples) {}

    /**
     * @param untested what a PASS doesn't cover
     * @param log the application's errors or the end of its output, under headings
     */
    public record Remarks(
            List<Explanation> findings,
            List<Warning> warnings,
            List<String> notes,
            List<String> untested,
            Optional<List<String>> log) {}

    /** @param to is empty if the input never drained */
    public record Times(Instant from, List<Instant> injections, Optional<Instant> to, Optional<Long> recoveryMs) {}

    /**
     * A period, or a fault that was skipped.
     *
     * @param verdict is empty for a skipped fault, which has its line in the scenario instead of times
     * @param reason why the fault was skipped, or never fired
     */
    public record Row(
            String title,
            Optional<Result> verdict,
            Optional<String> reason,
            Optional<Long> line,
            Optional<Times> times,
            Map<Differences.Kind, Long> counts,
            String note) {
        String result() {
            return verdict.map(Result::word).orElse("skipped");
        }
    }

    /** Returns true if both results have the same verdict, the same numbers of anomalies and the same failed rows. */
    boolean agreesWith(CrashResult other) {
        return verdict == other.verdict
                && Stream.of(Differences.Kind.values()).allMatch(kind -> total(kind) == other.total(kind))
                && failedRows().equals(other.failedRows());
    }

    private long total(Differences.Kind kind) {
        return differences.containsKey(kind) ? differences.get(kind).total : 0;
    }

    private List<Integer> failedRows() {
        return IntStream.range(0, rows.size())
                .filter(row -> rows.get(row).verdict.equals(Optional.of(Result.FAIL)))
                .boxed()
                .toList();
    }

    public CrashResult withRepeatCommand(Optional<String> command) {
        return new CrashResult(
                verdict, sentence, rules, inputs, differences, rows, outputs, sections, remarks, details, command);
    }
}
