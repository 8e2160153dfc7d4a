package scripts.lib.analysis.report;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Terminal;

/** Finds the runs that arguments name: each folder is one; files, and stdin, are one together. */
public final class RunInputs {
    private static final String STDIN = "-";

    /** Whether files are read once, and have to be there, or may still come. */
    public enum Reading {
        ONCE,
        FOLLOWED
    }

    private final Reading reading;
    private final List<ReportRun> runs = new ArrayList<>();
    private ReportRun loose;

    private RunInputs(Reading reading) {
        this.reading = reading;
    }

    /** Returns the runs, nothing read yet. */
    public static List<ReportRun> open(List<String> inputs, Reading reading) throws IOException {
        if (inputs.isEmpty() && Terminal.isTyped()) {
            throw new Cli.Exit(
                    2, "No run was specified. Pass a run directory or event files, or pipe events to stdin.");
        }
        RunInputs opened = new RunInputs(reading);
        for (String input : inputs.isEmpty() ? List.of(STDIN) : inputs) opened.add(input);
        RunNames.makeDistinct(opened.runs);
        return opened.runs;
    }

    private void add(String input) throws IOException {
        Path path = Path.of(input);
        if (Files.isDirectory(path)) {
            addFolder(path);
        } else if (input.equals(STDIN)) {
            looseRun("stdin").stdin = System.in;
        } else {
            addFile(path);
        }
    }

    private void addFolder(Path folder) throws IOException {
        ReportRun run = ReportRun.ofFolder(folder);
        run.list();
        boolean hasEvents = run.files.stream().anyMatch(file -> file.toString().matches(".*\\.jsonl(\\.gz)?"));
        if (reading == Reading.ONCE && !hasEvents) {
            String notes =
                    run.notes.stream().map(ReportTranslator.Text::toString).collect(Collectors.joining(" "));
            String leftOut = notes.isEmpty() ? "" : " " + notes;
            throw new Cli.Exit(
                    2, folder + " isn't a run directory, because it contains no .jsonl event files." + leftOut);
        }
        runs.add(run);
    }

    private void addFile(Path file) {
        if (reading == Reading.ONCE && !Files.isReadable(file)) {
            String why = Files.exists(file) ? "permission denied." : "no such file or directory.";
            throw new Cli.Exit(2, "Can't read " + file + ": " + why);
        }
        looseRun(file.getFileName().toString()).files.add(file);
    }

    private ReportRun looseRun(String name) {
        if (loose == null) {
            loose = new ReportRun(name);
            runs.add(loose);
        }
        return loose;
    }
}
