package scripts.lib.experiments.matrix;

import java.io.File;
import java.util.*;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import scripts.lib.checks.reported.StoredOptions;
import scripts.lib.core.cli.Cli;
import scripts.lib.experiments.workload.ProgramCommand;

/** The {@code failover-matrix} options that replace the built-in producer or consumers with the user's programs. */
public final class ProgramOptions {
    private static final String PRODUCER_OPTION = "--producer-command";
    private static final String CONSUMER_OPTION = "--consumer-command";
    private static final String PROGRAMS_OPTION = "--programs";

    @Option(
            names = PRODUCER_OPTION,
            paramLabel = "COMMAND",
            description = "Your own producer in place of the lab's, as in lab: {topic} and {bootstrap} are replaced.")
    String producer;

    @Mixin
    StoredOptions word = new StoredOptions();

    @Option(
            names = CONSUMER_OPTION,
            paramLabel = "COMMAND",
            description = "Your own consumers instead of a group of the lab's: {group} is replaced as well.")
    String consumers;

    @Option(
            names = PROGRAMS_OPTION,
            paramLabel = "FILE",
            description = "Programs that meet the same fault side by side, a line 'NAME: COMMAND' each, with {topic} in"
                    + " the command; needs --stored. Their --fault is one of a leader (default: isolate-leader,"
                    + "kill-leader).")
    File programs;

    @Option(
            names = "--again",
            paramLabel = "NAME",
            description = "With --programs and --out: do the runs of programs with this in their name again.")
    List<String> namesToRerun = new ArrayList<>();

    /** Returns the user's producer or consumer command, or empty if neither was given. */
    Optional<ProgramCommand> command() {
        if (producer != null) {
            return Optional.of(new ProgramCommand(PRODUCER_OPTION, producer));
        }
        return Optional.ofNullable(consumers).map(line -> new ProgramCommand(CONSUMER_OPTION, line));
    }

    /** Validates the options of a matrix that uses {@code --programs}. */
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

    /**
     * Validates the options of a matrix that doesn't use {@code --programs}.
     *
     * @param hasConsumerModes true if {@code --consumers} was given
     */
    void requirePossible(boolean hasConsumerModes) {
        if (producer != null && consumers != null) {
            throw new Cli.Exit(
                    Cli.USAGE,
                    "Give --producer-command or --consumer-command, not both: a matrix tests one client at a time.");
        }
        if (!namesToRerun.isEmpty()) {
            throw new Cli.Exit(Cli.USAGE, "--again is for the programs of a list: add --programs.");
        }

        word.requireUsable(word.stored != null);
        if (word.stored != null && producer == null) {
            throw new Cli.Exit(Cli.USAGE, "--stored finds what your own producer says: add --producer-command.");
        }

        if (hasConsumerModes && command().isPresent()) {
            throw new Cli.Exit(Cli.USAGE, "--consumers is for the lab's own group: drop it, or the command of yours.");
        }
    }
}
