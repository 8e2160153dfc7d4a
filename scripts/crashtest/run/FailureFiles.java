package scripts.crashtest.run;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import scripts.crashtest.checks.Differences;
import scripts.crashtest.checks.Finding;
import scripts.crashtest.checks.Judgement;
import scripts.crashtest.history.InputTable;
import scripts.crashtest.history.Period;
import scripts.crashtest.options.CrashTestOptions;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.ProgramSecrets;
import scripts.lib.core.cli.RepeatCommand;
import scripts.lib.core.cli.Secrets;
import scripts.lib.core.os.OwnFiles;
import scripts.lib.experiments.engine.LabFolder;

/** Saves the lost records of a failed run, and the scenario that repeats the failure. */
record FailureFiles(
        CrashTestOptions options, Cli.Common common, LabFolder folder, Secrets secrets, Judgement judgement) {
    static final String FAILURE_FILE = "failure.txt";
    static final String MISSING_FILE = "missing.txt";

    /** Returns the command that repeats the failure, if a fault caused one. */
    Optional<String> save(CrashScenario scenario) {
        List<Period> failing = judgement.history.periods().stream()
                .filter(judgement::isFailing)
                .toList();
        judgement.differences().ifPresent(differences -> saveMissingRecords(failing, differences));
        return failing.stream()
                .filter(Period::hasFault)
                .findFirst()
                .filter(period -> tryWrite(
                        FAILURE_FILE, scenario.repeating(period.faults().get(0).line(), preciseStep(period))))
                .map(period -> RepeatCommand.of(
                        "crash-test",
                        ProgramSecrets.hideInArguments(secrets, options.argumentsWith(folder.file(FAILURE_FILE)))));
    }

    private Optional<String> preciseStep(Period period) {
        return judgement.all(Finding.RepeatStep.class).stream()
                .filter(repeat -> repeat.period() == period.number)
                .map(Finding.RepeatStep::step)
                .findFirst();
    }

    private void saveMissingRecords(List<Period> failing, Differences differences) {
        InputTable inputs = judgement.history.inputs;
        String lines = failing.stream()
                .flatMapToInt(period -> IntStream.of(differences.inputs(period.number, Differences.Kind.LOST)))
                .mapToObj(index -> Cli.printable(inputs.id(index))
                        + (judgement.history.hasHttpInput()
                                ? ""
                                : "\t" + inputs.partition(index) + "\t" + inputs.offset(index))
                        + "\n")
                .collect(Collectors.joining());
        if (!lines.isEmpty()) {
            tryWrite(MISSING_FILE, lines);
        }
    }

    /** The verdict doesn't depend on these files, so a failure causes only a warning. */
    private boolean tryWrite(String name, String text) {
        try {
            folder.write(name, text);
            return true;
        } catch (IOException e) {
            common.say("Cannot write %s: %s.", folder.file(name), OwnFiles.reason(e));
            return false;
        }
    }
}
