package scripts.lib.experiments.matrix;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.nio.file.*;
import java.util.*;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.os.OwnFiles;

/** The files of runs with a list of programs: a line each in programs.jsonl, their table, and what they printed. */
public final class ProgramFolder implements MatrixResults {
    private final Path path;
    private final List<ListedProgram> programs;
    private final Path lines;
    private final Map<List<Object>, ProgramResult> runs = new LinkedHashMap<>();

    /** Creates the folder, or reads what is there. @param programs whose runs count */
    ProgramFolder(Path path, List<ListedProgram> programs) throws IOException {
        this.path = path;
        this.programs = programs;
        lines = path.resolve("programs.jsonl");
        MatrixFolder.claim(path);
        if (!Files.exists(lines)) {
            return;
        }
        String text = Files.readString(lines);
        if (!text.isEmpty() && !text.endsWith("\n")) {
            Files.writeString(lines, "\n", StandardOpenOption.APPEND); // a kill cut the last line off
        }
        for (String line : text.lines().filter(l -> !l.isBlank()).toList()) {
            try {
                put(ProgramResult.parse(JSON.std.mapFrom(line)));
            } catch (IOException | RuntimeException cutOff) {
                // it is done again
            }
        }
    }

    private void put(ProgramResult run) {
        runs.put(key(run.plan()), run);
    }

    /** A program that is started in another way is another one. */
    private static List<Object> key(ProgramResult.Plan plan) {
        return List.of(plan.program(), plan.fault(), plan.number());
    }

    /** Refuses to put runs side by side that had the same fault for another time. */
    void requireDuration(Set<MatrixCell.Fault> faults, long holdMs) {
        for (ProgramResult run : runs.values()) {
            ProgramResult.Plan plan = run.plan();
            MatrixChoice.require(
                    !faults.contains(plan.fault()) || plan.holdMs() == holdMs,
                    "The runs in " + path + " had " + plan.fault() + " with --fault-duration " + plan.holdMs()
                            + "ms: give the same, or another --out.");
        }
    }

    /** Returns whether a run is done, and was checked to the end. */
    boolean has(ProgramResult.Plan plan) {
        ProgramResult run = runs.get(key(plan));
        return run != null && run.isComplete();
    }

    /** Returns the runs of the programs, in the order of the list. */
    @Override
    public List<ProgramResult> runs() {
        return programs.stream()
                .flatMap(program -> runs.values().stream()
                        .filter(run -> run.plan().program().equals(program)))
                .toList();
    }

    /** Returns the file for what a program prints in a run, which is empty. */
    Path log(ProgramResult.Plan plan) throws IOException {
        String name = plan.program().name().replaceAll("[^\\w.]+", "-").replaceAll("^-|-$", "");
        String start = name.substring(0, Math.min(80, name.length()));
        int hash = plan.program().hashCode() & 0xffff; // of two names that differ in other characters
        Path log = path.resolve(
                String.format(Locale.ROOT, "program-%s-%d-%s-%04x.log", plan.fault(), plan.number(), start, hash));
        Files.writeString(log, "");
        return log;
    }

    /** Returns the file for what a witness saw of the program that has this log, which is not there yet. */
    static Path ledgerBeside(Path log) throws IOException {
        Path ledger = log.resolveSibling(log.getFileName().toString().replaceFirst("\\.log$", "-ledger.jsonl"));
        Files.deleteIfExists(ledger);
        return ledger;
    }

    void add(List<ProgramResult> done) throws IOException {
        for (ProgramResult run : done) {
            put(run);
            String line = Cli.printable(JSON.std.asString(run.fields().asMap())) + "\n";
            Files.writeString(lines, line, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        }
    }

    @Override
    public String writeTable(int width) throws IOException {
        ProgramTable table = new ProgramTable(runs());
        if (!runs().isEmpty()) {
            OwnFiles.replace(path.resolve("programs.md"), table.markdown());
        }
        return table.text(width);
    }

    @Override
    public int unfinished() {
        return (int) runs().stream().filter(run -> !run.isComplete()).count();
    }

    @Override
    public String toString() {
        return path.toString();
    }
}
