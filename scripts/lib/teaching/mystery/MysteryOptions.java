package scripts.lib.teaching.mystery;

import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.HelpLayout;
import scripts.lib.core.cli.Invocation;
import scripts.lib.steps.killnode.RuntimeKind;

/** The {@code lab} options that run a mystery instead of a scenario. */
public final class MysteryOptions {
    /** The load test isn't part of the mystery, so it is kept short by default. */
    private static final long DEFAULT_LOAD_TEST_RECORDS = 10_000;

    private static final long RANDOM_SEED_BOUND = 1_000_000;

    @HelpLayout.Group("Teaching options")
    @Option(
            names = "--mystery",
            description = "Inject a hidden fault for you to diagnose. See docs/guides/teaching.md.")
    public boolean isEnabled;

    @Option(
            names = "--seed",
            paramLabel = "N",
            description =
                    "The seed that selects the hidden fault for --mystery, or the schedules for --explore (default:"
                            + " a random seed). Reuse a seed to get the same faults again.")
    Long seed;

    @Option(
            names = "--level",
            paramLabel = "1|2|3",
            description = "Choose the kind of fault that --mystery injects (default: any). Level 1 kills nodes, level 2"
                    + " pauses or isolates a node, and level 3 disrupts a single network link.")
    Integer level;

    @Option(
            names = "--student",
            paramLabel = "NAME",
            description = "Include this student's name in the run's report and files. With --mystery, the name and the"
                    + " seed together determine the fault.")
    String student;

    public Optional<Integer> level() {
        return Optional.ofNullable(level);
    }

    public Optional<Long> seed() {
        return Optional.ofNullable(seed);
    }

    /** Rejects invalid combinations of options. */
    public void validate(ParseResult commandLine) {
        boolean hasUnusedSeed = seed != null && !commandLine.hasMatchedOption("--explore");
        if (!isEnabled && (hasUnusedSeed || level != null)) {
            throw new Cli.Exit(
                    Cli.USAGE,
                    "--seed and --level apply only to a mystery. Add --mystery. You can also use --seed with"
                            + " --explore.");
        }
        if (isEnabled && commandLine.hasMatchedOption("--scenario")) {
            throw new Cli.Exit(Cli.USAGE, "--mystery chooses its own fault. Remove either --mystery or --scenario.");
        }
        if (isEnabled && commandLine.hasMatchedOption("--dashboard")) {
            throw new Cli.Exit(
                    Cli.USAGE, "The dashboard would reveal the hidden fault. Remove either --dashboard or --mystery.");
        }
    }

    /** Returns the number of records for the load test. An explicit {@code --records} always takes precedence. */
    public long loadTestRecords(ParseResult commandLine, long configuredRecords) {
        return isEnabled && !commandLine.hasMatchedOption("--records") ? DEFAULT_LOAD_TEST_RECORDS : configuredRecords;
    }

    /** Chooses the mystery, with a random seed if none was given. Returns null without {@code --mystery}. */
    public MysteryFault.Drawn draw(RuntimeKind runtime) {
        if (!isEnabled) {
            return null;
        }

        if (seed == null) {
            seed = ThreadLocalRandom.current().nextLong(1, RANDOM_SEED_BOUND);
        }
        return MysteryFault.draw(seed, student(), runtime, level);
    }

    /** Returns the student's name, or an empty string if none was given. */
    public String student() {
        return student == null ? "" : student;
    }

    /** Returns the shell arguments that reproduce this mystery, with a leading space. */
    public String reproductionArguments() {
        String levelOption = level == null ? "" : " --level " + level;
        String studentOption = student == null ? "" : " --student " + Invocation.quoteForNotebook(student);
        return " --mystery --seed " + seed + levelOption + studentOption;
    }
}
