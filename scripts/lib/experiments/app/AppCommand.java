package scripts.lib.experiments.app;

import java.io.File;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Invocation;
import scripts.lib.core.cli.OperatingSystem;
import scripts.lib.core.os.Platform;

/** The command that starts the application, as the user typed it after "--". */
public record AppCommand(List<String> words) {
    private static final Pattern ASSIGNMENT = Pattern.compile("(?s)[A-Za-z_]\\w*=.*");
    private static final Pattern SHELL = Pattern.compile("(.*/)?(a|ba|da|k|z)?sh");
    private static final Pattern SCRIPT_OPTION = Pattern.compile("-[a-z]*c");

    /** Throws {@link Cli.Exit} if the program doesn't exist, so that a typo is reported before the cluster starts. */
    public void requireProgram() throws IOException, InterruptedException {
        List<String> command = withoutAssignments();
        if (command.isEmpty() || command.get(0).isBlank()) {
            throw new Cli.Exit(Cli.USAGE, "Specify the application's command after '--', as in '-- python3 relay.py'.");
        }

        String program = isShellLine() ? command.get(0).strip().split("\\s")[0] : command.get(0);
        if (program.matches("[\\w./+-]+") && Platform.isUnknownProgram(program)) {
            throw new Cli.Exit(Cli.USAGE, "The program '" + program + "' wasn't found. Check the command after '--'.");
        }
    }

    public boolean mentions(String placeholder) {
        return words.stream().anyMatch(word -> word.contains(placeholder));
    }

    private List<String> withoutAssignments() {
        return isShellLine()
                ? words
                : words.stream().dropWhile(ASSIGNMENT.asMatchPredicate()).toList();
    }

    /** The user may have quoted the whole command. */
    private boolean isShellLine() {
        return words.size() == 1 && words.get(0).contains(" ") && !new File(words.get(0)).isFile();
    }

    /** @param variables the command's own assignments take precedence over these */
    ProcessBuilder toProcess(Map<String, String> placeholders, Map<String, String> variables) {
        ProcessBuilder process = new ProcessBuilder(expand(placeholders));
        Map<String, String> environment = process.environment();
        environment.putAll(variables);

        // A Python program would otherwise lose its buffered output when it is killed.
        environment.putIfAbsent("PYTHONUNBUFFERED", "1");

        for (String assignment :
                words.subList(0, words.size() - withoutAssignments().size())) {
            String[] parts = assignment.split("=", 2);
            environment.put(parts[0], Placeholders.inArgument(parts[1], placeholders));
        }
        return process;
    }

    private List<String> expand(Map<String, String> placeholders) {
        if (isShellLine()) {
            return OperatingSystem.inShell(Placeholders.inShellLine(words.get(0), placeholders));
        }

        List<String> command = new ArrayList<>();
        for (String word : withoutAssignments()) {
            boolean isScript = !command.isEmpty()
                    && SCRIPT_OPTION.matcher(command.get(command.size() - 1)).matches()
                    && command.stream().anyMatch(SHELL.asMatchPredicate());
            command.add(
                    isScript
                            ? Placeholders.inShellLine(word, placeholders)
                            : Placeholders.inArgument(word, placeholders));
        }

        // On Windows, only the shell finds a launcher such as jbang.cmd.
        return Platform.hasPosixShell()
                ? command
                : OperatingSystem.inShell(
                        command.stream().map(Invocation::quote).collect(Collectors.joining(" ")));
    }
}
