package scripts.lib.experiments.matrix;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.ProgramSecrets;
import scripts.lib.core.cli.TextFile;
import scripts.lib.core.util.TextDecoder;
import scripts.lib.experiments.workload.ProgramCommand;

/** An entry in the file that {@code --programs} specifies. */
record ListedProgram(String name, String command) {
    private static final String SEPARATOR = ": ";

    /** Stored results lack the secrets of a command, and must still match the program when a matrix resumes. */
    @Override
    public boolean equals(Object other) {
        return other instanceof ListedProgram program
                && name.equals(program.name)
                && ProgramSecrets.mayBeSame(
                        ProgramSecrets.maskCommand(command), ProgramSecrets.maskCommand(program.command));
    }

    @Override
    public int hashCode() {
        return name.hashCode();
    }

    /** The names of stored files contain this number. */
    int fileHash() {
        return 31 * name.hashCode() + ProgramSecrets.maskCommand(command).hashCode();
    }

    /** Reads one {@code NAME: COMMAND} entry per line. Skips blank lines and lines that start with {@code #}. */
    static List<ListedProgram> read(File file) throws Exception {
        Map<String, ListedProgram> programs = new LinkedHashMap<>();
        int lineNumber = 0;
        for (String line : readLines(file)) {
            lineNumber++;
            if (line.isBlank() || line.startsWith("#")) {
                continue;
            }

            String location = "line " + lineNumber + " of " + Cli.printable(file);
            ListedProgram program = parse(line.strip(), location);
            if (programs.putIfAbsent(program.name, program) != null) {
                throw invalidLine(
                        location, "repeats the name '" + program.name + "'. Use a unique name for each program");
            }
        }

        if (programs.isEmpty()) {
            throw new Cli.Exit(
                    Cli.USAGE,
                    Cli.printable(file) + " doesn't list any programs. Add a line in the format 'NAME: COMMAND' for"
                            + " each program.");
        }
        return List.copyOf(programs.values());
    }

    private static List<String> readLines(File file) {
        try (InputStream in = TextFile.open(file)) {
            return new String(TextDecoder.readSmall(in), StandardCharsets.UTF_8)
                    .lines()
                    .toList();
        } catch (IOException e) {
            throw new Cli.Exit(
                    Cli.USAGE, "Cannot read " + Cli.printable(file) + ": " + TextFile.describeError(e) + ".");
        }
    }

    private static ListedProgram parse(String line, String location) throws Exception {
        int nameEnd = line.indexOf(SEPARATOR);
        if (nameEnd < 1) {
            throw invalidLine(location, "is invalid. Use the format 'NAME: COMMAND'");
        }

        String command = line.substring(nameEnd + SEPARATOR.length()).strip();
        if (!command.contains("{topic}")) {
            throw invalidLine(
                    location,
                    "has a command without the {topic} placeholder. Add the placeholder so that the program writes to"
                            + " its own topic");
        }
        new ProgramCommand(location, command).requireProgram();

        return new ListedProgram(line.substring(0, nameEnd).strip(), command);
    }

    private static Cli.Exit invalidLine(String location, String problem) {
        String capitalized = Character.toUpperCase(location.charAt(0)) + location.substring(1);
        return new Cli.Exit(Cli.USAGE, capitalized + " " + problem + ".");
    }
}
