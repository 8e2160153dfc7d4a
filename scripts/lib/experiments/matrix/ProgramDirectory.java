package scripts.lib.experiments.matrix;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.os.EarlierResult;

/**
 * The output directory of {@code failover-matrix --programs}. It contains one line per run in {@code programs.jsonl},
 * the result tables in {@code programs.md}, and a log file for each run.
 */
final class ProgramDirectory extends MatrixResults<ProgramResult> {
    private static final int MAX_PROGRAM_NAME_LENGTH = 80;

    private final List<ListedProgram> programs;

    /** @param programs the programs whose results are reported */
    ProgramDirectory(Path path, List<ListedProgram> programs) {
        super(path, "programs");
        this.programs = programs;
    }

    @Override
    ProgramResult parse(Map<String, Object> line) {
        return ProgramResult.parse(line);
    }

    @Override
    ResultTable table() {
        return new ProgramTable(runs());
    }

    @Override
    void requireComparable(ProgramResult run, MatrixChoice options) {
        ProgramResult.Plan plan = run.plan();
        Cli.require(
                !options.faultsForPrograms().contains(plan.fault()) || plan.faultDurationMs() == options.holdMs(),
                "The " + plan.fault() + " runs in " + path + " used --fault-duration " + plan.faultDurationMs()
                        + "ms. Pass the same duration, or choose another directory with --out.");
    }

    /** Returns the results of the listed programs, in the order of the program list. */
    @Override
    public List<ProgramResult> runs() {
        return programs.stream()
                .flatMap(program -> super.runs().stream()
                        .filter(result -> result.plan().program().equals(program))
                        .sorted(Comparator.comparing(result -> result.plan().runNumber())))
                .toList();
    }

    /** Returns the file that receives the program's output during a run, and keeps that of an earlier attempt. */
    Path prepareLog(ProgramResult.Plan plan) throws IOException {
        String safeName = plan.program().name().replaceAll("[^\\w.]+", "-").replaceAll("^-|-$", "");
        String shortName = safeName.substring(0, Math.min(MAX_PROGRAM_NAME_LENGTH, safeName.length()));

        // The hash distinguishes programs whose names differ only in the characters that were removed.
        int hash = plan.program().fileHash() & 0xffff;
        String fileName = String.format(
                Locale.ROOT, "program-%s-%d-%s-%04x.log", plan.fault(), plan.runNumber(), shortName, hash);

        Path log = path.resolve(fileName);
        EarlierResult.keep(log);
        return log;
    }

    /** Returns the path of the witness ledger for a log file, and keeps that of an earlier attempt. */
    static Path prepareLedger(Path log) throws IOException {
        Path ledger = log.resolveSibling(log.getFileName().toString().replaceFirst("\\.log$", "-ledger.jsonl"));
        EarlierResult.keep(ledger);
        Files.deleteIfExists(ledger);
        return ledger;
    }
}
