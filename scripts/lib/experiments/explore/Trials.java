package scripts.lib.experiments.explore;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Model.OptionSpec;
import scripts.lib.cluster.embedded.Timeouts;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Invocation;

/** Runs the lab with one schedule at a time, on the exploration's cluster. */
public final class Trials {
    /** The exploration passes these options on to every run, and shows them in the command that replays a failure. */
    private static final Set<String> FORWARDED_OPTIONS = Set.of(
            "--producer-command",
            "--consumer-command",
            "--stored",
            "--id-in-value",
            "--id-in-header",
            "--processed",
            "--processed-group",
            "--guarantee",
            "--acks",
            "--flush",
            "--kafka",
            "--rate",
            "--records",
            "--lang",
            "--student");

    /** The rate is higher than the lab's default, so that a short fault still affects many records. */
    private static final List<String> SCENARIO_SETTINGS = List.of("set records 1000", "set rate 100");

    /** Runs the lab in this JVM without any output, and returns its exit code. */
    public interface LabRunner {
        int run(List<String> args) throws Exception;
    }

    private final LabRunner lab;
    private final ExploreCluster cluster;
    private final Timeouts timeouts;
    private final Cli.Common common;
    private final List<String> forwardedArgs = new ArrayList<>();

    Trials(LabRunner lab, ExploreCluster cluster, Timeouts timeouts, Cli.Common common) {
        this.lab = lab;
        this.cluster = cluster;
        this.timeouts = timeouts;
        this.common = common;

        for (OptionSpec option : common.spec.commandLine().getParseResult().matchedOptionsSet()) {
            if (FORWARDED_OPTIONS.contains(option.longestName())) {
                forwardedArgs.add(option.longestName());
                if (option.arity().max() > 0) {
                    forwardedArgs.addAll(option.originalStringValues());
                }
            }
        }
    }

    /** Returns the command that runs a saved schedule with the same clients and settings. */
    String replayCommand(Path scenarioFile) {
        List<String> args = new ArrayList<>(List.of("--scenario", scenarioFile.toString()));
        args.addAll(forwardedArgs);
        return Invocation.command("lab", args);
    }

    List<String> scenario(Schedule schedule) {
        List<String> lines = new ArrayList<>(List.of("set timeouts " + timeouts));
        lines.addAll(SCENARIO_SETTINGS);
        lines.addAll(schedule.toScenario());
        return lines;
    }

    /** Runs a schedule, and leaves the run's files in a new directory. Throws InterruptedException after Ctrl-C. */
    TrialResult run(Schedule schedule, Path directory) throws Exception {
        long startNanos = System.nanoTime();
        cluster.electPreferredLeaders();

        Path scenarioFile = Files.write(Files.createDirectories(directory).resolve("scenario.txt"), scenario(schedule));
        List<String> args = new ArrayList<>(forwardedArgs);
        args.addAll(ExperimentCluster.options(
                "--scenario", scenarioFile, "--out", directory, "--data-dir", cluster.dataDir()));

        Path verdictFile = directory.resolve("verdict.json");
        int exitCode = runLab(args, verdictFile);
        if (exitCode == Cli.INTERRUPTED) {
            throw new InterruptedException();
        }
        return TrialResult.read(verdictFile, exitCode, Duration.ofNanos(System.nanoTime() - startNanos));
    }

    /** A run that fails with an exception still has a verdict, unless it couldn't even begin. */
    private int runLab(List<String> args, Path verdictFile) throws Exception {
        try {
            return lab.run(args);
        } catch (Exception e) {
            if (!Files.exists(verdictFile)) {
                throw e;
            }
            return common.exit(e).code;
        }
    }
}
