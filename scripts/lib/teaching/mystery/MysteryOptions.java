package scripts.lib.teaching.mystery;

import java.util.concurrent.ThreadLocalRandom;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;
import scripts.KillNode;
import scripts.lib.core.cli.Cli;

/** The options that put a mystery in the place of a scenario. */
public final class MysteryOptions {
    /** Records of the load test, which a mystery is not about. */
    private static final long RECORDS = 10_000;

    @Option(
            names = "--mystery",
            description = "Break something without saying what, and ask about it (docs/mystery.md).")
    public boolean isOn;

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

    /** Refuses what does not fit together. @param typed the command line */
    public void requirePossible(ParseResult typed) {
        if (!isOn && (seed != null || level != null)) {
            throw new Cli.Exit(Cli.USAGE, "--seed and --level choose a mystery: add --mystery.");
        }
        if (isOn && typed.hasMatchedOption("--scenario")) {
            throw new Cli.Exit(Cli.USAGE, "--mystery chooses what happens itself: drop it, or --scenario.");
        }
        if (isOn && typed.hasMatchedOption("--dashboard")) {
            throw new Cli.Exit(Cli.USAGE, "--dashboard would show what is broken: drop it, or --mystery.");
        }
    }

    /** Returns how many records to load. */
    public long records(ParseResult typed, long chosen) {
        return isOn && !typed.hasMatchedOption("--records") ? RECORDS : chosen;
    }

    /** Draws the mystery, without a seed a new one. Returns null if none is wanted. */
    public MysteryFault.Drawn draw(KillNode.RuntimeKind runtime) {
        if (!isOn) {
            return null;
        }
        if (seed == null) {
            seed = ThreadLocalRandom.current().nextLong(1, 1_000_000);
        }
        return MysteryFault.draw(seed, student(), runtime, level);
    }

    /** Returns whose run it is; empty if nobody is named. */
    public String student() {
        return student == null ? "" : student;
    }

    /** Returns the options that draw the same mystery. */
    public String command() {
        String name = student == null ? "" : " --student '" + student.replace("'", "'\\''") + "'";
        return " --mystery --seed " + seed + (level == null ? "" : " --level " + level) + name;
    }
}
