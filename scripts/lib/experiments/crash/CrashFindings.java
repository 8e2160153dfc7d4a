package scripts.lib.experiments.crash;

import java.io.IOException;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import scripts.lib.checks.output.Differences;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Invocation;
import scripts.lib.core.os.OwnFiles;
import scripts.lib.core.util.Secrets;
import scripts.lib.experiments.app.AppSession;
import scripts.lib.experiments.app.ConnectionGuard;
import scripts.lib.experiments.app.InputFeeder;
import scripts.lib.experiments.engine.LabFolder;

/** Adds the causes, the notes and the command that repeats a failure to a verdict, and saves the evidence. */
record CrashFindings(
        CrashTestOptions options, Cli.Common common, LabFolder folder, AppSession session, CrashVerdict verdict) {
    static final String FAILURE_FILE = "failure.txt";
    static final String MISSING_FILE = "missing.txt";

    void record(CrashScenario scenario) {
        verdict.differences.ifPresent(differences -> explain(new Causes(session, differences), scenario));
        addNotes();
    }

    private void explain(Causes causes, CrashScenario scenario) {
        List<Period> failing =
                verdict.periods.stream().filter(verdict::isFailing).toList();
        Set<String> explained = new HashSet<>();
        for (Period period : failing) {
            Optional<String> duplicates =
                    options.guarantee.forbidsDuplicates() ? causes.explainDuplicates(period) : Optional.empty();

            // Several faults often reveal the same bug, whose explanations differ only in their numbers.
            Stream.concat(causes.explainLoss(period).stream(), duplicates.stream())
                    .filter(cause -> explained.add(cause.replaceAll("offsets? \\d+( to \\d+)?|\\d+", "")))
                    .forEach(cause -> verdict.causes.add(period.title + ": " + cause));
        }
        saveMissingRecords(failing);
        failing.stream()
                .filter(Period::hasFault)
                .findFirst()
                .ifPresent(period -> saveFailure(scenario.repeating(period.line)));
    }

    private void saveMissingRecords(List<Period> failing) {
        InputFeeder feeder = session.feeder;
        String lines = failing.stream()
                .flatMapToInt(period ->
                        IntStream.of(verdict.differences.orElseThrow().inputs(period.number, Differences.Kind.LOST)))
                .mapToObj(index -> Cli.printable(session.setup.input().id(index)) + "\t" + feeder.partition(index)
                        + "\t" + feeder.offset(index) + "\n")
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

    private void saveFailure(String steps) {
        if (tryWrite(FAILURE_FILE, steps)) {
            List<String> arguments = options.argumentsWith(folder.file(FAILURE_FILE), common);
            verdict.repeatCommand = Optional.of(Invocation.command("crash-test", Secrets.mask(arguments)));
        }
    }

    private void addNotes() {
        verdict.periods.stream()
                .filter(Period::isSkipped)
                .collect(Collectors.groupingBy(
                        period -> period.remark.orElseThrow(), LinkedHashMap::new, Collectors.counting()))
                .forEach((reason, count) -> verdict.notes.add(
                        (count == 1 ? "One fault was" : count + " faults were") + " skipped, because " + reason + "."));
        new LinkedHashMap<>(session.notes)
                .forEach((note, count) ->
                        verdict.notes.add(count == 1 ? note : note + " This happened " + count + " times."));
        verdict.foreignCluster = session.guard.foreignBroker();
        if (!session.guard.otherAddresses().isEmpty()) {
            verdict.notes.add(
                    "The application also connected to " + String.join(", ", session.guard.otherAddresses()) + ".");
        }
        if (!ConnectionGuard.isAvailable()) {
            verdict.notes.add("This system doesn't show which other servers the application connected to.");
        }
        if (verdict.hasFailed()) {
            verdict.doubt().ifPresent(verdict.notes::add);
        }
        if (options.compare == CrashTestOptions.Compare.RECORDS
                && session.setup.input().repeatedId().isPresent()) {
            verdict.notes.add("The input's keys repeat, so whole records were compared with a run without faults.");
        }
        if (session.setup.shortensTimeouts() && verdict.periods.stream().anyMatch(period -> period.affectsApp)) {
            verdict.notes.add(
                    "crash-test ended the sessions and transactions of dead or paused instances early, so recovery"
                            + " takes longer in production. Use --timeouts default to wait for Kafka's timeouts.");
        }
    }
}
