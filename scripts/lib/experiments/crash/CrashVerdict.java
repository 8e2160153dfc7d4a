package scripts.lib.experiments.crash;

import static scripts.lib.checks.output.Differences.Kind.DUPLICATED;
import static scripts.lib.checks.output.Differences.Kind.LOST;
import static scripts.lib.checks.output.Differences.Kind.WRONG;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import scripts.lib.checks.output.Differences;
import scripts.lib.checks.verdict.JUnitReport;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.events.EventFields;
import scripts.lib.experiments.engine.LabFolder;
import scripts.lib.experiments.engine.RunVerdict;
import scripts.lib.experiments.engine.ScenarioFailure;

/** The result of a crash test. */
final class CrashVerdict extends RunVerdict {
    private static final String TEST_CLASS = "crash-test";

    List<Period> periods = List.of();

    /** Is empty until the output has been compared. */
    Optional<Differences> differences = Optional.empty();

    /** Why the comparison couldn't be made. */
    Optional<String> checkFailure = Optional.empty();

    int inputRecords;
    String destination = "";
    final List<String> causes = new ArrayList<>();
    final List<String> notes = new ArrayList<>();

    /** The end of the application's output, under a heading. It is shown only if the run is incomplete. */
    List<String> log = List.of();

    Optional<String> repeatCommand = Optional.empty();

    Optional<String> foreignCluster = Optional.empty();

    private final CrashTestOptions options;

    CrashVerdict(CrashTestOptions options) {
        this.options = options;
    }

    private List<Differences.Kind> failingKinds() {
        return options.guarantee.forbidsDuplicates() ? List.of(LOST, DUPLICATED, WRONG) : List.of(LOST, WRONG);
    }

    long count(Period period, Differences.Kind kind) {
        return differences.map(found -> found.count(period.number, kind)).orElse(0L);
    }

    private long total(Differences.Kind kind) {
        return differences.map(found -> found.total(kind)).orElse(0L);
    }

    boolean isFailing(Period period) {
        return failingKinds().stream().anyMatch(kind -> count(period, kind) > 0);
    }

    boolean isChecked(Period period) {
        return differences.isPresent() && period.end != null;
    }

    @Override
    public boolean hasFailed() {
        return failingKinds().stream().anyMatch(kind -> total(kind) > 0);
    }

    @Override
    public boolean hasAnswer() {
        return differences.isPresent();
    }

    @Override
    public int exitCode() {
        if (hasFailed()) {
            return Cli.ANOMALY;
        }
        if (hasBrokenOff || doubt().isPresent()) {
            return Cli.INCOMPLETE;
        }
        return unmetExpectations() > 0 ? Cli.MISSED : Cli.OK;
    }

    private long unmetExpectations() {
        return expectations.stream().filter(result -> !result.isMet()).count();
    }

    /** Returns the first reason why the run can't pass, even if it found nothing. */
    Optional<String> doubt() {
        Optional<String> missed = periods.stream()
                .filter(Period::hasMissed)
                .map(period ->
                        "The fault '" + period.title + "' never fired, because " + period.remark.orElseThrow() + ".")
                .findFirst();
        return scenarioFailure
                .map(ScenarioFailure::reason)
                .or(() -> checkFailure)
                .or(() -> missed)
                .or(() -> injectedFaults() == 0
                        ? Optional.of("No fault in the scenario applies to this application.")
                        : Optional.empty());
    }

    private long injectedFaults() {
        return periods.stream().mapToLong(period -> period.faultTimes.size()).sum();
    }

    /** The run's cluster is deleted unless the user keeps it. */
    @Override
    protected boolean needsClusterData(int exitCode) {
        return false;
    }

    @Override
    public String sentence(Messages words, LabFolder folder) {
        return switch (exitCode()) {
            case Cli.ANOMALY -> "FAIL: " + describeFailure();
            case Cli.MISSED ->
                format(
                        "FAIL: No record was lost, but %d of the scenario's expectations weren't met.",
                        unmetExpectations());
            case Cli.OK -> "PASS: " + describePass();
            default -> "INCOMPLETE: " + doubt().orElse("The run ended early.");
        };
    }

    private String describeFailure() {
        long expected = differences.orElseThrow().expected;
        if (options.compare == CrashTestOptions.Compare.FINAL_VALUES) {
            return format(
                    "%,d of %,d keys ended with another value than in a run without faults.",
                    total(WRONG), Math.max(expected, total(WRONG)));
        }
        if (total(LOST) > 0) {
            return options.compare == CrashTestOptions.Compare.IDS
                    ? format("%,d of %,d input records never reached %s.", total(LOST), expected, destination)
                    : format("The output lacks %,d of the %,d records of a run without faults.", total(LOST), expected);
        }
        return total(WRONG) > 0
                ? format(
                        "The output has %s that a run without faults doesn't produce.",
                        quantity(total(WRONG), "record"))
                : format(
                        "%s reached %s, but the guarantee is exactly-once.",
                        quantity(total(DUPLICATED), "duplicate"), destination);
    }

    private String describePass() {
        long expected = differences.orElseThrow().expected;
        String despite = " despite " + quantity(injectedFaults(), "fault");
        String duplicates =
                ", with " + (total(DUPLICATED) == 0 ? "no duplicates" : quantity(total(DUPLICATED), "duplicate"));
        return switch (options.compare) {
            case IDS -> format("All %,d input records reached %s%s%s.", expected, destination, despite, duplicates);
            case RECORDS ->
                format("The output has all %,d records of a run without faults%s%s.", expected, despite, duplicates);
            case FINAL_VALUES ->
                format("All %,d keys ended with the same value as in a run without faults%s.", expected, despite);
        };
    }

    private static String quantity(long count, String noun) {
        return format("%,d %s%s", count, noun, count == 1 ? "" : "s");
    }

    private static String format(String template, Object... arguments) {
        return String.format(Locale.ROOT, template, arguments);
    }

    @Override
    public void addTo(JUnitReport junit, String lastLine) {
        Map<String, Integer> occurrences = new HashMap<>();
        for (Period period : periods) {
            int occurrence = occurrences.merge(period.title, 1, Integer::sum);
            var test = new JUnitReport.TestCase(
                    TEST_CLASS, period.title + (occurrence == 1 ? "" : " (" + occurrence + ")"));
            if (period.isSkipped()) {
                junit.addSkipped(test, "Skipped, because " + period.remark.orElseThrow() + ".");
            } else if (isFailing(period)) {
                junit.addResult(
                        test,
                        format(
                                "%,d lost, %,d duplicated, %,d wrong. %s",
                                count(period, LOST), count(period, DUPLICATED), count(period, WRONG), lastLine));
            } else if (!isChecked(period) || period.hasMissed()) {
                junit.addError(test, lastLine);
            } else {
                junit.addResult(test, null);
            }
        }

        expectations.forEach(result -> junit.addResult(
                new JUnitReport.TestCase(TEST_CLASS, "expect " + result.condition()),
                result.isMet() ? null : lastLine));
        var completeness = new JUnitReport.TestCase(TEST_CLASS, JUnitReport.COMPLETENESS_TEST);
        if (hasBrokenOff || doubt().isPresent()) {
            junit.addError(completeness, doubt().filter(reason -> !hasBrokenOff).orElse(lastLine));
        } else {
            junit.addResult(completeness, null);
        }
    }

    /** Returns the fields of the crash-test-verdict event. */
    EventFields fields(String lastLine) {
        EventFields fields = new EventFields().with("verdict", name()).with("text", lastLine);
        addResults(fields, null);
        return fields;
    }

    @Override
    protected void addResults(EventFields json, Messages words) {
        json.with("compare", options.compare.toString())
                .with("guarantee", options.guarantee.toString())
                .with("input", inputRecords);
        differences.ifPresent(found -> json.with("lost", found.total(LOST))
                .with("duplicated", found.total(DUPLICATED))
                .with("wrong", found.total(WRONG))
                .with("firstLost", found.examples(LOST))
                .with("firstDuplicated", found.examples(DUPLICATED))
                .with("firstWrong", found.examples(WRONG)));
        json.with("faults", periods.stream().map(this::describe).toList())
                .with("causes", causes)
                .with("notes", notes);
        if (exitCode() == Cli.INCOMPLETE) {
            json.with("log", log);
        }
        foreignCluster.ifPresent(address -> json.with("foreignCluster", address));
        repeatCommand.ifPresent(command -> json.with("repeat", command));
    }

    private EventFields describe(Period period) {
        EventFields row = new EventFields().with("fault", period.title).with("result", resultOf(period));
        period.remark.ifPresent(remark -> row.with("reason", remark));
        if (period.isSkipped()) {
            return row.with("line", period.line);
        }

        row.with("from", period.start.toString())
                .with("at", period.faultTimes.stream().map(Instant::toString).toList());
        if (period.end != null) {
            row.with("to", period.end.toString());
        }
        if (isChecked(period)) {
            row.with("lost", count(period, LOST))
                    .with("duplicated", count(period, DUPLICATED))
                    .with("wrong", count(period, WRONG));
        }
        return period.end != null && period.hasFault() ? row.with("recoveryMs", period.recovery.toMillis()) : row;
    }

    private String resultOf(Period period) {
        if (period.isSkipped()) {
            return "skipped";
        }
        if (isFailing(period)) {
            return "fail";
        }
        return isChecked(period) && !period.hasMissed() ? "pass" : "incomplete";
    }
}
