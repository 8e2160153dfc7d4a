package scripts.lib.experiments.engine;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import scripts.lib.checks.verdict.JUnitReport;
import scripts.lib.checks.verdict.Result;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.events.EventFields;

/** The result of a run: its exit code, its last line and verdict.json. A subclass holds the results of the checks. */
public abstract class RunVerdict {
    /** Whether the run ended early. */
    public boolean hasBrokenOff;

    /** Why the run ended early. This is empty if Ctrl-C ended it. */
    public Optional<String> abortReason = Optional.empty();

    /** The step of the scenario that failed, if any. Such a run never passes, but its checks can still fail it. */
    public Optional<ScenarioFailure> scenarioFailure = Optional.empty();

    public List<ScenarioExpectations.Result> expectations = List.of();

    /** @param message the last line, which starts with the outcome in capitals, and a line for each explanation */
    public record End(String scenario, String message, Duration took) {
        public String lastLine() {
            return message.lines().findFirst().orElse("");
        }

        /** Returns the explanations, which are printed above the last line. */
        public List<String> details() {
            return message.lines()
                    .skip(1)
                    .map(String::strip)
                    .filter(line -> !line.isEmpty())
                    .toList();
        }

        /** Returns the last line and the explanations as one paragraph. */
        public String text() {
            return (lastLine() + " " + String.join(" ", details())).strip();
        }

        /** Returns the last line without the outcome's prefix, for views that show the outcome in another way. */
        public String sentence() {
            String[] parts = lastLine().split(" ", 2);
            if (parts.length == 1) {
                return lastLine();
            }

            String outcome = parts[0].endsWith(":") ? "" : parts[0].toLowerCase(Locale.ROOT) + " ";
            String sentence = outcome + parts[1];
            return sentence.substring(0, 1).toUpperCase(Locale.ROOT) + sentence.substring(1);
        }
    }

    public abstract Result result();

    public abstract int exitCode();

    /** Returns true if a check has proved an anomaly, even if other checks have no result. */
    public abstract boolean hasFailed();

    /** Returns true if at least one check has a result. */
    public abstract boolean hasAnswer();

    /** Returns the {@link End#message}. */
    public abstract String sentence(Messages words, LabFolder folder);

    /** Adds a test case for each check, including the checks that didn't run. */
    public abstract void addTo(JUnitReport junit, String lastLine);

    protected abstract void addResults(EventFields json, Messages words);

    /** Returns true if the cluster's data may help to explain this exit code. */
    protected boolean needsClusterData(int exitCode) {
        return exitCode != Cli.OK && exitCode != Cli.INTERRUPTED;
    }

    public final String json(End end, LabJournal journal) throws IOException {
        EventFields json = new EventFields()
                .with("verdict", result().word())
                .with("scenario", end.scenario)
                .with("text", end.text())
                .with("sentence", end.sentence())
                .with("tookMs", end.took.toMillis())
                .with("waitedForKafkaMs", journal.waited().toMillis());
        if (!end.details().isEmpty()) {
            json.with("details", end.details());
        }
        journal.identity.addTo(json);
        journal.cluster.ifPresent(
                tested -> json.with("runtime", tested.runtime()).with("bootstrap", tested.addresses()));
        Duration busy = journal.machine.overloadedTime();
        if (!busy.isZero()) {
            json.with("busyMachineMs", busy.toMillis());
        }

        addResults(json, journal.words);
        if (!expectations.isEmpty()) {
            json.with(
                    "expectations",
                    expectations.stream()
                            .map(ScenarioExpectations.Result::fields)
                            .toList());
        }
        json.with("steps", journal.steps.stream().map(RunVerdict::fields).toList());
        return JSON.std.with(JSON.Feature.PRETTY_PRINT_OUTPUT).asString(json.asMap()) + "\n";
    }

    private static EventFields fields(LabJournal.Step step) {
        return new EventFields()
                .with("title", step.title)
                .with("complete", step.complete)
                .with("tookMs", step.took.toMillis())
                .with("waitedForKafkaMs", step.waited.toMillis())
                .with("lines", step.lines);
    }
}
