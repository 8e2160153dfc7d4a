package scripts.lib.teaching.mystery;

import java.util.concurrent.ThreadLocalRandom;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;
import scripts.KillNode;
import scripts.lib.core.cli.Cli;

/** The {@code lab} options that run a mystery instead of a scenario. */
public final class MysteryOptions {
    /** The load test isn't part of the mystery, so it is kept short by default. */
    private static final long DEFAULT_LOAD_TEST_RECORDS = 10_000;

    private static final long RANDOM_SEED_BOUND = 1_000_000;

    @Option(
            names = "--mystery",
            description = "Break something without saying what, and ask about it (docs/guides/teaching.md).")
    public boolean isEnabled;

    @Option(names = "--seed", paramLabel = "N", description = "Draw the same mystery again (default: a new one).")
    Long seed;

    @Option(
            names = "--level",
            paramLabel = "1|2|3",
            description = "Draw a mystery about 1: dead nodes, 2: nodes that live and do not answer all, 3: links"
                    + " (default: any).")
    Integer level;

    @Option(
            names = "--student",
            paramLabel = "NAME",
            description = "Whose run it is, for its page and its files; with --mystery, draw that of this student.")
    String student;

    /** Rejects invalid combinations of options. */
    public void validate(ParseResult commandLine) {
        if (!isEnabled && (seed != null || level != null)) {
            throw new Cli.Exit(Cli.USAGE, "--seed and --level choose a mystery: add --mystery.");
        }
        if (isEnabled && commandLine.hasMatchedOption("--scenario")) {
            throw new Cli.Exit(Cli.USAGE, "--mystery chooses what happens itself: drop it, or --scenario.");
        }
        if (isEnabled && commandLine.hasMatchedOption("--dashboard")) {
            throw new Cli.Exit(Cli.USAGE, "--dashboard would show what is broken: drop it, or --mystery.");
        }
    }

    /** Returns the number of records for the load test. An explicit {@code --records} always takes precedence. */
    public long loadTestRecords(ParseResult commandLine, long configuredRecords) {
        return isEnabled && !commandLine.hasMatchedOption("--records") ? DEFAULT_LOAD_TEST_RECORDS : configuredRecords;
    }

    /** Chooses the mystery, with a random seed if none was given. Returns null without {@code --mystery}. */
    public MysteryFault.Drawn draw(KillNode.RuntimeKind runtime) {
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
        String studentOption = student == null ? "" : " --student '" + student.replace("'", "'\\''") + "'";
        return " --mystery --seed " + seed + levelOption + studentOption;
    }
}
