package scripts.lib.experiments.explore;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import scripts.lib.checks.verdict.JUnitReport;
import scripts.lib.checks.verdict.Result;
import scripts.lib.checks.verdict.VerdictRule;
import scripts.lib.cluster.embedded.BrokerJars;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Invocation;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.events.EventFields;

/** Prints the progress and the summary of an exploration, and collects its events and JUnit results. */
final class ExploreReport {
    /** A failure, and the files that describe it. */
    private record Failure(int scheduleNumber, TrialResult result, Path directory) {}

    private record ScheduleEvent(
            int number, List<String> faults, String verdict, long acknowledged, long lost, long ms) {}

    private static final String JUNIT_CLASS = "explore";

    private final Cli.Common common;
    private final Messages messages;
    private final Trials.Texts texts;
    private final JUnitReport junit;
    private final long seed;
    private final String kafkaVersion;
    private final long startNanos = System.nanoTime();
    private final Map<String, Integer> faultCounts = new TreeMap<>();
    private int passed;
    private int incomplete;

    /** These are null unless a schedule has failed. */
    private Failure failure;

    private Schedule smallest;
    private Path scenarioFile;
    private String replayCommand;

    private int replays;
    private int reproduced;

    /** @param kafkaVersion the value of --kafka, or null */
    ExploreReport(
            Cli.Common common,
            Messages messages,
            Trials.Texts texts,
            JUnitReport junit,
            long seed,
            String kafkaVersion) {
        this.common = common;
        this.messages = messages;
        this.texts = texts;
        this.junit = junit;
        this.seed = seed;
        this.kafkaVersion = kafkaVersion;
    }

    void print(String key, Object... args) {
        common.print(Invocation.adapt(Cli.printable(messages.text(key, args))));
    }

    int schedules() {
        return passed + incomplete + (failure == null ? 0 : 1);
    }

    int incomplete() {
        return incomplete;
    }

    void addSchedule(Schedule schedule, TrialResult result, Path directory, Duration timeLeft) {
        int number = schedules() + 1;
        schedule.kinds().forEach(kind -> faultCounts.merge(kind, 1, Integer::sum));

        String faults = String.join(", ", schedule.kinds());
        print("explore.schedule", number, faults, describe(result), Math.max(0, timeLeft.toSeconds()));
        long tookMs = result.took().toMillis();
        var event = new ScheduleEvent(
                number, schedule.kinds(), result.verdict(), result.acknowledged(), result.lost(), tookMs);
        common.emit("schedule", event);

        JUnitReport.TestCase testCase = new JUnitReport.TestCase(JUNIT_CLASS, "schedule " + number);
        List<String> paragraphs = new ArrayList<>(List.of(result.text()));
        paragraphs.addAll(result.evidence());
        paragraphs.replaceAll(Invocation::adapt);
        paragraphs.add("Report: " + directory.toAbsolutePath().resolve("report.html"));
        String explanation = String.join("\n\n", paragraphs);
        junit.setDuration(testCase, result.took());
        if (result.hasPassed()) {
            passed++;
            junit.addResult(testCase, null);
        } else if (result.hasFailed()) {
            failure = new Failure(number, result, directory);
            junit.addResult(testCase, explanation);
        } else {
            incomplete++;
            junit.addError(testCase, explanation);
            common.print("  " + Invocation.adapt(Cli.printable(result.text())));
        }
    }

    void addCandidate(Schedule candidate, TrialResult result) {
        print("explore.candidate", String.join(", ", candidate.kinds()), describe(result));
    }

    void onSaved(Schedule schedule, Path file, String command) {
        smallest = schedule;
        scenarioFile = file;
        replayCommand = command;
    }

    void addReplay(TrialResult result, boolean isSameFailure) {
        replays++;
        reproduced += isSameFailure ? 1 : 0;
        print("explore.replay", replays, describe(result));
    }

    private String describe(TrialResult result) {
        return messages.text(
                texts.result(),
                result.verdict().toUpperCase(Locale.ROOT),
                result.acknowledged(),
                result.lost(),
                result.took().toSeconds());
    }

    /**
     * Prints the summary, writes the JUnit report, and returns the exit code.
     *
     * @param isInterrupted true if Ctrl-C or an error ended the exploration early
     */
    int finish(Path directory, boolean isInterrupted) throws IOException {
        Result verdict = new VerdictRule()
                .failIf(failure != null)
                .doubtIf(incomplete > 0 || isInterrupted)
                .result();
        common.print("");
        printCoverage();
        if (failure != null) {
            printFailure();
        } else if (verdict == Result.PASS) {
            print(texts.pass());
        } else if (incomplete > 0) {
            print("explore.incomplete", incomplete, directory);
        } else {
            print("explore.stopped");
        }

        common.emit(
                "exploration",
                new EventFields()
                        .with("verdict", verdict.word())
                        .with("seed", seed)
                        .with("schedules", schedules())
                        .with("incomplete", incomplete)
                        .with("faults", faultCounts)
                        .with("scenario", scenarioFile == null ? null : scenarioFile.toString())
                        .with("replays", replays)
                        .with("reproduced", reproduced)
                        .with("ms", elapsed().toMillis())
                        .asMap());

        JUnitReport.TestCase completion = new JUnitReport.TestCase(JUNIT_CLASS, "the exploration completed");
        if (isInterrupted) {
            junit.addError(completion, "The exploration was stopped early.");
        } else {
            junit.addResult(completion, null);
        }
        junit.write(common.spec.name());

        if (isInterrupted) {
            return Cli.INTERRUPTED;
        }
        if (failure != null) {
            return failure.result.exitCode();
        }
        return verdict.exitCode;
    }

    private Duration elapsed() {
        return Duration.ofNanos(System.nanoTime() - startNanos);
    }

    private void printCoverage() {
        print(texts.summary(), schedules(), elapsed().toSeconds(), passed, failure == null ? 0 : 1, incomplete);
        if (!faultCounts.isEmpty()) {
            String faults = faultCounts.entrySet().stream()
                    .map(count -> count.getKey() + " (" + count.getValue() + ")")
                    .collect(Collectors.joining(", "));
            print("explore.coverage", faults);
        }
        print("explore.seed", seed);
    }

    private void printFailure() {
        print("explore.report", failure.scheduleNumber, failure.directory.resolve("report.html"));
        if (replays > 0) {
            print("explore.reproduced", reproduced, replays);
        }
        if (smallest != null) {
            String command = Invocation.adaptCommand(replayCommand);
            common.print(Cli.printable(
                    messages.text("explore.saved", smallest.faults().size(), command)));
        }
        if (kafkaVersion != null && !kafkaVersion.equals(BrokerJars.OWN)) {
            print("explore.old-version", kafkaVersion);
        }
        if (failure.result.hasFailedTransactions()) {
            print("explore.transactions");
        }
        common.print(Invocation.adapt(Cli.printable(failure.result.text())));
    }
}
