package scripts.lib.experiments.matrix;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.InputParser;
import scripts.lib.core.os.OwnFiles;

/**
 * The output directory of {@code failover-matrix --programs}. It contains one line per run in {@code programs.jsonl},
 * the result tables in {@code programs.md}, and a log file for each run.
 */
public final class ProgramDirectory implements MatrixResults {
    private static final int MAX_PROGRAM_NAME_LENGTH = 80;

    /** Identifies a run. The key includes the command, so a program runs again if its command changes. */
    private record RunKey(ListedProgram program, MatrixCell.Fault fault, int runNumber) {
        static RunKey of(ProgramResult.Plan plan) {
            return new RunKey(plan.program(), plan.fault(), plan.runNumber());
        }
    }

    private final Path directory;
    private final List<ListedProgram> programs;
    private final Path resultFile;
    private final Map<RunKey, ProgramResult> results = new LinkedHashMap<>();

    /**
     * Creates the directory, or loads the results that it already contains.
     *
     * @param programs the programs whose results are reported
     */
    ProgramDirectory(Path directory, List<ListedProgram> programs) throws IOException {
        this.directory = directory;
        this.programs = programs;
        resultFile = directory.resolve("programs.jsonl");

        MatrixFolder.claim(directory);
        if (Files.exists(resultFile)) {
            loadResults();
        }
    }

    private void loadResults() throws IOException {
        String text = Files.readString(resultFile).replaceFirst("^" + InputParser.BYTE_ORDER_MARK, "");
        if (!text.isEmpty() && !text.endsWith("\n")) {
            // A killed process left a partial line. The next result must start on a new line.
            Files.writeString(resultFile, "\n", StandardOpenOption.APPEND);
        }

        for (String line : text.lines().filter(line -> !line.isBlank()).toList()) {
            try {
                put(ProgramResult.parse(JSON.std.mapFrom(line)));
            } catch (IOException | RuntimeException truncated) {
                // The run counts as missing, so the matrix repeats it.
            }
        }
    }

    private void put(ProgramResult result) {
        results.put(RunKey.of(result.plan()), result);
    }

    /** Rejects a fault duration that differs from earlier runs, because the results wouldn't be comparable. */
    void requireSameDuration(Set<MatrixCell.Fault> faults, long faultDurationMs) {
        for (ProgramResult result : results.values()) {
            ProgramResult.Plan plan = result.plan();
            MatrixChoice.require(
                    !faults.contains(plan.fault()) || plan.faultDurationMs() == faultDurationMs,
                    "The " + plan.fault() + " runs in " + directory + " used --fault-duration " + plan.faultDurationMs()
                            + "ms. Pass the same duration, or choose another directory with --out.");
        }
    }

    boolean hasCompleteResult(ProgramResult.Plan plan) {
        ProgramResult result = results.get(RunKey.of(plan));
        return result != null && result.isComplete();
    }

    /** Returns the results of the listed programs, in the order of the program list. */
    @Override
    public List<ProgramResult> runs() {
        return programs.stream()
                .flatMap(program -> results.values().stream()
                        .filter(result -> result.plan().program().equals(program)))
                .toList();
    }

    /** Creates or truncates the file that receives the program's output during a run. */
    Path createLog(ProgramResult.Plan plan) throws IOException {
        String safeName = plan.program().name().replaceAll("[^\\w.]+", "-").replaceAll("^-|-$", "");
        String shortName = safeName.substring(0, Math.min(MAX_PROGRAM_NAME_LENGTH, safeName.length()));

        // The hash distinguishes programs whose names differ only in the characters that were removed.
        int hash = plan.program().hashCode() & 0xffff;
        String fileName = String.format(
                Locale.ROOT, "program-%s-%d-%s-%04x.log", plan.fault(), plan.runNumber(), shortName, hash);

        Path log = directory.resolve(fileName);
        Files.writeString(log, "");
        return log;
    }

    /** Returns the path of the witness ledger for a log file, and deletes any earlier ledger at that path. */
    static Path prepareLedger(Path log) throws IOException {
        Path ledger = log.resolveSibling(log.getFileName().toString().replaceFirst("\\.log$", "-ledger.jsonl"));
        Files.deleteIfExists(ledger);
        return ledger;
    }

    void add(List<ProgramResult> newResults) throws IOException {
        for (ProgramResult result : newResults) {
            put(result);
            String line = Cli.printable(JSON.std.asString(result.fields().asMap())) + "\n";
            Files.writeString(resultFile, line, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        }
    }

    @Override
    public String writeTable(int width) throws IOException {
        ProgramTable table = new ProgramTable(runs());
        if (!runs().isEmpty()) {
            OwnFiles.replace(directory.resolve("programs.md"), table.markdown());
        }
        return table.text(width);
    }

    @Override
    public int unfinished() {
        return (int) runs().stream().filter(result -> !result.isComplete()).count();
    }

    @Override
    public String toString() {
        return directory.toString();
    }
}
