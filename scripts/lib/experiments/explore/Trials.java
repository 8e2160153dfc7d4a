package scripts.lib.experiments.explore;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import scripts.lib.cluster.embedded.ClusterSettings;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.cli.ProgramSecrets;
import scripts.lib.core.cli.RepeatCommand;
import scripts.lib.core.events.Event;
import scripts.lib.core.os.OwnFiles;

/** Runs a command with one schedule at a time. The subclasses adapt an exploration to lab and to crash-test. */
public abstract class Trials {
    /** Runs the command in this JVM without any output, and returns its exit code. */
    public interface Runner {
        int run(List<String> args, Path clusterDirectory) throws Exception;
    }

    /** The keys of the messages that depend on the command. */
    public record Texts(String opening, String result, String summary, String pass) {}

    protected final Cli.Common common;
    protected final ClusterSettings cluster;

    final Texts texts;

    private final Runner runner;

    protected Trials(Runner runner, Cli.Common common, ClusterSettings cluster, Texts texts) {
        this.runner = runner;
        this.common = common;
        this.cluster = cluster;
        this.texts = texts;
    }

    protected abstract ScheduleGenerator newGenerator(long seed);

    /** Returns the arguments that run a scenario file with the user's programs and settings. */
    protected abstract List<String> arguments(Path scenarioFile);

    /** Returns where to write a run's scenario. A file outside the run's directory is deleted after the run. */
    protected abstract Path scenarioFileFor(Path runDirectory);

    protected abstract TrialResult read(Event verdict, int exitCode, Duration took);

    protected abstract boolean isSameFailure(TrialResult original, TrialResult other);

    /** Returns true if every run uses the same topics and groups, and needs them to be empty. */
    protected abstract boolean needsEmptyCluster();

    /** Throws {@link Cli.Exit} if the results can't be saved in the directory that the user has chosen. */
    protected void prepareDirectory(Path directory, Messages messages) throws IOException, InterruptedException {
        if (Files.exists(directory) && !OwnFiles.isEmpty(directory.toRealPath())) {
            throw new Cli.Exit(Cli.REFUSED, messages.text("explore.out-used", directory));
        }
    }

    /** Returns the "set" lines of every scenario. */
    protected List<String> settings() {
        return List.of("set timeouts " + cluster.timeouts);
    }

    final String replayCommand(Path scenarioFile) {
        return RepeatCommand.of(
                common.spec.name(), ProgramSecrets.hideInArguments(common.secrets, arguments(scenarioFile)));
    }

    final String scenario(Schedule schedule) {
        return Stream.concat(settings().stream(), schedule.toScenario().stream())
                .collect(Collectors.joining("\n", "", "\n"));
    }

    /** Returns the part of a schedule that a run injected. */
    final Schedule withoutSkippedFaults(Schedule schedule, TrialResult result) {
        return schedule.withoutLines(result.skippedLines().stream()
                .map(line -> Math.toIntExact(line) - 1 - settings().size())
                .toList());
    }

    /** Runs a schedule, and leaves the run's files in a new directory. Throws InterruptedException after Ctrl-C. */
    final TrialResult run(Schedule schedule, Path directory, Path clusterDirectory) throws Exception {
        long startNanos = System.nanoTime();
        Path scenarioFile = Files.writeString(scenarioFileFor(Files.createDirectories(directory)), scenario(schedule));
        List<String> args = new ArrayList<>(List.of("--out", directory.toString()));
        args.addAll(arguments(scenarioFile));

        Path verdictFile = directory.resolve("verdict.json");
        int exitCode;
        try {
            exitCode = runner.run(args, clusterDirectory);
        } catch (Exception e) {
            // A run that fails with an exception still has a verdict, unless it couldn't even begin.
            if (!Files.exists(verdictFile)) {
                throw e;
            }
            exitCode = common.exit(e).code;
        } finally {
            if (!scenarioFile.startsWith(directory)) {
                Files.delete(scenarioFile);
            }
        }

        if (exitCode == Cli.INTERRUPTED) {
            throw new InterruptedException();
        }
        Event verdict = new Event(JSON.std.mapFrom(verdictFile.toFile()));
        return read(verdict, exitCode, Duration.ofNanos(System.nanoTime() - startNanos));
    }
}
