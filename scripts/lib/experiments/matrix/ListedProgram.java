package scripts.lib.experiments.matrix;

import java.io.*;
import java.util.*;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.TextFile;
import scripts.lib.experiments.workload.ProgramCommand;

/** A program of the list that --programs names. */
record ListedProgram(String name, String command) {
    private static final String SEPARATOR = ": ";

    /** Reads a list: a line "name: command" for each program, comments after a #, and empty lines. */
    static List<ListedProgram> read(File file) throws Exception {
        Map<String, ListedProgram> programs = new LinkedHashMap<>();
        int number = 0;
        for (String line : lines(file)) {
            number++;
            if (line.isBlank() || line.startsWith("#")) {
                continue;
            }
            String place = "line " + number + " of " + Cli.printable(file);
            ListedProgram program = parse(line.strip(), place);
            if (programs.putIfAbsent(program.name, program) != null) {
                throw wrong(place, "has the name '" + program.name + "' again: give each program its own");
            }
        }
        if (programs.isEmpty()) {
            throw new Cli.Exit(Cli.USAGE, Cli.printable(file) + " names no program: write 'NAME: COMMAND' for each.");
        }
        return List.copyOf(programs.values());
    }

    private static List<String> lines(File file) {
        try (BufferedReader text = TextFile.lines(file)) {
            return text.lines().toList();
        } catch (IOException | UncheckedIOException e) {
            IOException why = e instanceof UncheckedIOException unchecked ? unchecked.getCause() : (IOException) e;
            throw new Cli.Exit(Cli.USAGE, "Cannot read " + Cli.printable(file) + ": " + TextFile.reason(why) + ".");
        }
    }

    private static ListedProgram parse(String line, String place) throws Exception {
        int end = line.indexOf(SEPARATOR);
        if (end < 1) {
            throw wrong(place, "is not 'NAME: COMMAND'");
        }
        String command = line.substring(end + SEPARATOR.length()).strip();
        if (!command.contains("{topic}")) {
            throw wrong(place, "has a command without {topic}, the program's own");
        }
        new ProgramCommand(place, command).requireProgram();
        return new ListedProgram(line.substring(0, end).strip(), command);
    }

    private static Cli.Exit wrong(String place, String what) {
        return new Cli.Exit(Cli.USAGE, Character.toUpperCase(place.charAt(0)) + place.substring(1) + " " + what + ".");
    }
}
