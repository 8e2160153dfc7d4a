package scripts.lib.experiments.matrix;

import java.io.File;
import java.util.*;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import scripts.lib.checks.reported.StoredOptions;
import scripts.lib.core.cli.Cli;
import scripts.lib.experiments.workload.ProgramCommand;

/** The options that put a program of the user's own in the place of the lab's producer or consumers. */
public final class ProgramOptions {
    private static final String PRODUCER = "--producer-command";
    private static final String CONSUMERS = "--consumer-command";
    private static final String PROGRAMS = "--programs";

    @Option(
            names = PRODUCER,
            paramLabel = "COMMAND",
            description = "Your own producer in place of the lab's, as in lab: {topic} and {bootstrap} are replaced.")
    String producer;

    @Mixin
    StoredOptions word = new StoredOptions();

    @Option(
            names = CONSUMERS,
            paramLabel = "COMMAND",
            description = "Your own consumers instead of a group of the lab's: {group} is replaced as well.")
    String consumers;

    @Option(
            names = PROGRAMS,
            paramLabel = "FILE",
            description = "Programs that meet the same fault side by side, a line 'NAME: COMMAND' each, with {topic} in"
                    + " the command; needs --stored. Their --fault is one of a leader (default: isolate-leader,"
                    + "kill-leader).")
    File programs;

    @Option(
            names = "--again",
            paramLabel = "NAME",
            description = "With --programs and --out: do the runs of programs with this in their name again.")
    List<String> again = new ArrayList<>();

    /** Returns the command; nothing where all clients are the lab's. */
    Optional<ProgramCommand> command() {
        return producer != null
                ? Optional.of(new ProgramCommand(PRODUCER, producer))
                : Optional.ofNullable(consumers).map(line -> new ProgramCommand(CONSUMERS, line));
    }

    /** Refuses what does not go with a list of programs, or needs one. */
    void requirePossibleForPrograms() {
        if (command().isPresent()) {
            throw new Cli.Exit(
                    Cli.USAGE,
                    "--programs has a command in each line: drop "
                            + command().get().option() + ".");
        }
        word.requireUsable(word.stored != null);
        if (word.stored == null) {
            throw new Cli.Exit(
                    Cli.USAGE, "--programs needs --stored REGEX: how the programs say that a record is stored.");
        }
    }

    /** Refuses what excludes each other. @param areModesChosen whether --consumers is given */
    void requirePossible(boolean areModesChosen) {
        if (producer != null && consumers != null) {
            throw new Cli.Exit(
                    Cli.USAGE,
                    "Give --producer-command or --consumer-command, not both: a matrix tests one client at a time.");
        }
        if (!again.isEmpty()) {
            throw new Cli.Exit(Cli.USAGE, "--again is for the programs of a list: add --programs.");
        }
        word.requireUsable(word.stored != null);
        if (word.stored != null && producer == null) {
            throw new Cli.Exit(Cli.USAGE, "--stored finds what your own producer says: add --producer-command.");
        }
        if (areModesChosen && command().isPresent()) {
            throw new Cli.Exit(Cli.USAGE, "--consumers is for the lab's own group: drop it, or the command of yours.");
        }
    }
}
