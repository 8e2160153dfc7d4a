package scripts.lib.experiments.matrix;

import java.io.File;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.HelpLayout;
import scripts.lib.experiments.workload.ProgramCommand;
import scripts.lib.options.checks.StoredOptions;

/** The {@code failover-matrix} options that replace the built-in producer or consumers with the user's programs. */
public final class ProgramOptions {
    private static final String PRODUCER_OPTION = "--producer-command";
    private static final String CONSUMER_OPTION = "--consumer-command";
    private static final String PROGRAMS_OPTION = "--programs";

    @HelpLayout.Group("Your own clients")
    @Option(
            names = PRODUCER_OPTION,
            paramLabel = "COMMAND",
            description = "The command that starts your own producer, which replaces the built-in producer. The command"
                    + " can contain the placeholders {topic} and {bootstrap}. Your producer can also read the bootstrap"
                    + " address from $$KAFKA_BOOTSTRAP.")
    String producerCommand;

    @Mixin
    StoredOptions storedOptions = new StoredOptions();

    @Option(
            names = CONSUMER_OPTION,
            paramLabel = "COMMAND",
            description = "The command that starts your own consumers, which replace the built-in consumer group. The"
                    + " command can contain the placeholders {topic}, {group} and {bootstrap}.")
    String consumerCommand;

    @Option(
            names = PROGRAMS_OPTION,
            paramLabel = "FILE",
            description = "Run several producer programs side by side, so that they all experience the same fault. In"
                    + " this file, list one program per line, in the form 'NAME: COMMAND'. Each command must contain"
                    + " the placeholder {topic}. This option requires --stored.")
    File programListFile;

    @Option(
            names = "--again",
            paramLabel = "NAME",
            description = "Test a program again even if the --out directory already contains its results. This option"
                    + " selects every program in the --programs file whose name contains this text.")
    List<String> namesToRerun = new ArrayList<>();

    /** Returns the user's producer or consumer command, or empty if neither was given. */
    Optional<ProgramCommand> command() {
        if (producerCommand != null) {
            return Optional.of(new ProgramCommand(PRODUCER_OPTION, producerCommand));
        }
        return Optional.ofNullable(consumerCommand).map(line -> new ProgramCommand(CONSUMER_OPTION, line));
    }

    /** Validates the options of a matrix that uses {@code --programs}. */
    void validateForProgramList() {
        if (command().isPresent()) {
            throw new Cli.Exit(
                    Cli.USAGE,
                    "With --programs, the commands come from the file that you specify. Remove "
                            + command().get().option() + ".");
        }

        storedOptions.requireUsable(storedOptions.stored != null);
        Cli.require(
                storedOptions.stored != null,
                "--programs requires --stored. Pass a regular expression matching the line that a program"
                        + " prints for each stored record.");
    }

    /**
     * Validates the options of a matrix that doesn't use {@code --programs}.
     *
     * @param hasConsumerModes true if {@code --consumers} was given
     */
    void validate(boolean hasConsumerModes) {
        Cli.require(
                producerCommand == null || consumerCommand == null,
                "The failover-matrix command tests one client at a time. Use either --producer-command or"
                        + " --consumer-command.");
        Cli.require(namesToRerun.isEmpty(), "--again applies only to a list of programs. Add --programs.");

        storedOptions.requireUsable(storedOptions.stored != null);
        if (storedOptions.stored != null && producerCommand == null) {
            throw new Cli.Exit(Cli.USAGE, "--stored applies only to your own producer. Add --producer-command.");
        }

        if (hasConsumerModes && command().isPresent()) {
            throw new Cli.Exit(
                    Cli.USAGE,
                    "--consumers applies only to the built-in consumer group. Remove either --consumers or "
                            + command().get().option() + ".");
        }
    }
}
