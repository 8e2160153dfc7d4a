package scripts.lib.experiments.workload;

import java.util.Map;
import java.util.concurrent.TimeUnit;
import scripts.lib.core.cli.Cli;

/**
 * The command that starts a program of the user's own. A shell runs it, as it does --kill-command.
 *
 * @param option the one that gave it
 */
public record ProgramCommand(String option, String line) {
    /** Returns the command that an option gave, null without one, and makes sure that there is such a program. */
    public static ProgramCommand of(String option, String line) throws Exception {
        if (line == null) {
            return null;
        }
        ProgramCommand command = new ProgramCommand(option, line);
        command.requireProgram();
        return command;
    }

    /** Throws an Exit if there is no such program, which would be seen only when the cluster runs. */
    public void requireProgram() throws Exception {
        String program = line.strip().split("\\s")[0];
        if (program.isEmpty()) {
            throw new Cli.Exit(Cli.USAGE, option + " is empty: name the program to run.");
        }
        boolean isPlain = program.matches("[\\w./+-]+"); // else the shell has more to say about it
        Process lookup = new ProcessBuilder("sh", "-c", "command -v -- \"$1\"", "sh", program)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        boolean isFound = !lookup.waitFor(5, TimeUnit.SECONDS) || lookup.exitValue() == 0;
        if (isPlain && !isFound) {
            throw new Cli.Exit(Cli.USAGE, "There is no program '" + program + "': correct " + option + ".");
        }
    }

    /** Returns the command with the values of what stands in braces. */
    String filled(Map<String, String> values) {
        String filled = line;
        for (var value : values.entrySet()) {
            filled = filled.replace("{" + value.getKey() + "}", value.getValue());
        }
        return filled;
    }
}
