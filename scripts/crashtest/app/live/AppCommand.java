package scripts.crashtest.app.live;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Invocation;
import scripts.lib.core.cli.OperatingSystem;
import scripts.lib.core.cli.ProgramEnvironment;
import scripts.lib.core.os.Platform;

/** The command that starts the application or a companion, as the user typed it. */
public record AppCommand(List<String> words) {
    private static final Pattern ASSIGNMENT = Pattern.compile("(?s)[A-Za-z_]\\w*=.*");
    private static final Pattern SHELL = Pattern.compile("(.*/)?(a|ba|da|k|z)?sh");
    private static final Pattern DOCKER_LINE =
            Pattern.compile("\\s*(\\w+=\\S*\\s+)*(\\S*/)?docker\\s+(container\\s+)?run\\s");
    private static final Pattern SCRIPT_OPTION = Pattern.compile("-[a-z]*c");

    /** Throws {@link Cli.Exit} if the program doesn't exist, so that a typo is reported before the cluster starts. */
    void requireProgram() throws IOException, InterruptedException {
        List<String> command = withoutAssignments();
        if (command.isEmpty() || command.get(0).isBlank()) {
            throw new Cli.Exit(Cli.USAGE, "Specify the application's command after '--', as in '-- python3 relay.py'.");
        }

        String program = program();
        if (program.matches("[\\w./+-]+") && Platform.isUnknownProgram(program)) {
            throw new Cli.Exit(Cli.USAGE, "The program '" + program + "' wasn't found. Check its name and your PATH.");
        }
    }

    String program() {
        String first = withoutAssignments().getFirst();
        return isShellLine() ? first.strip().split("\\s")[0] : first;
    }

    public boolean mentions(String placeholder) {
        return words.stream().anyMatch(word -> word.contains(placeholder));
    }

    List<String> withoutAssignments() {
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
        ProcessBuilder process = ProgramEnvironment.withoutClientFile(expand(placeholders));
        process.environment().putAll(variables);
        process.environment().putAll(assignments(placeholders));
        return process;
    }

    Map<String, String> assignments(Map<String, String> placeholders) {
        Map<String, String> values = new HashMap<>();
        for (String assignment :
                words.subList(0, words.size() - withoutAssignments().size())) {
            String[] parts = assignment.split("=", 2);
            values.put(parts[0], Placeholders.inArgument(parts[1], placeholders));
        }
        return values;
    }

    /** Lets the shell split a quoted "docker run" command, because its options must be read. */
    AppCommand withDockerWords() throws IOException, InterruptedException {
        if (!isShellLine() || !DOCKER_LINE.matcher(words.get(0)).lookingAt() || !Platform.hasPosixShell()) {
            return this;
        }

        String line = words.get(0);
        if (line.replaceAll("'[^']*'|\"(?:[^\"\\\\]|\\\\.)*\"|\\\\\n", "")
                .strip()
                .matches("(?s).*[;&|<>\n].*")) {
            throw new Cli.Exit(Cli.USAGE, "'docker run' must be the whole command, without a pipe or a redirection.");
        }

        ProcessBuilder splitter =
                ProgramEnvironment.withoutClientFile(OperatingSystem.inShell("printf '%s\\0' " + line.strip()));
        splitter.environment().put("KAFKA_BOOTSTRAP", "{bootstrap}");
        splitter.environment().put("KAFKA_BOOTSTRAP_SERVERS", "{bootstrap}");
        splitter.environment().put("SCHEMA_REGISTRY_URL", "{registry}");
        Process shell = splitter.redirectError(ProcessBuilder.Redirect.INHERIT).start();
        String output = new String(shell.getInputStream().readAllBytes(), UTF_8);
        Cli.require(shell.waitFor() == 0, "The shell can't read the 'docker run' command. Check its quotes.");
        return new AppCommand(List.of(output.split("\0")));
    }

    private List<String> expand(Map<String, String> placeholders) {
        if (isShellLine()) {
            return OperatingSystem.inShell(Placeholders.inShellLine(words.get(0), placeholders));
        }

        List<String> command = new ArrayList<>();
        for (String word : withoutAssignments()) {
            boolean isScript = !command.isEmpty()
                    && SCRIPT_OPTION.matcher(command.getLast()).matches()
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
