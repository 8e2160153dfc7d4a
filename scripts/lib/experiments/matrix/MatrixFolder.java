package scripts.lib.experiments.matrix;

import java.io.IOException;
import java.nio.file.*;
import java.time.*;
import java.util.*;
import java.util.stream.*;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.ProgramSecrets;

/**
 * A matrix's folder: its runs, a line each in matrix.jsonl (of consumers, consumers.jsonl), its table, and the
 * ledgers of the runs under way.
 */
public final class MatrixFolder extends MatrixResults<MatrixRun> {
    private final MatrixKind kind;

    public MatrixFolder(Path path, MatrixKind kind) {
        super(path, kind.file);
        this.kind = kind;
    }

    @Override
    MatrixRun parse(Map<String, Object> line) {
        return MatrixRun.of(kind, line);
    }

    @Override
    ResultTable table() {
        return new MatrixTable(kind, runs());
    }

    @Override
    void requireComparable(MatrixRun run, MatrixChoice options) {
        MatrixRun.Plan plan = run.plan();
        String conditions = String.format(Locale.ROOT, "--rate %.0f --fault-duration %dms", plan.rate(), plan.holdMs());
        Cli.require(
                plan.rate() == options.rateOfRuns() && plan.holdMs() == options.holdMs(),
                "The runs in " + path + " used " + conditions
                        + ". Pass the same values, or choose another directory with --out.");

        Optional<String> before = Optional.ofNullable(run.program()).map(program -> comparable(program.command()));
        String clients = before.map(command -> "the command '" + Cli.printable(command) + "'")
                .orElse("the built-in clients");
        Optional<String> now = options.program().map(program -> comparable(program.line()));
        Cli.require(
                ProgramSecrets.mayBeSame(before.orElse(""), now.orElse("")),
                "The runs in " + path + " used " + clients
                        + ". Test the same clients, or choose another directory with --out.");
    }

    /** A stored command lacks its secrets, unless an earlier release stored it. */
    private String comparable(String command) {
        return ProgramSecrets.maskCommand(secrets.hideInOwnText(command));
    }

    /** Returns where the user's own program prints to, in all runs. */
    Path output() {
        return path.resolve("program.log");
    }

    /** Returns, round by round, the runs that are missing. */
    public List<MatrixRun.Plan> missing(List<MatrixCell> cells, int repeat, double rate, long holdMs) {
        return IntStream.rangeClosed(1, repeat)
                .boxed()
                .flatMap(number -> cells.stream().map(cell -> new MatrixRun.Plan(cell, number, rate, holdMs)))
                .filter(plan -> !hasFinished(plan.key()))
                .toList();
    }

    // ---- The ledgers ----

    Path ledgerOf(String topic) {
        return path.resolve(topic + LEDGER);
    }

    /** Returns the ledgers of runs that were killed, by topic. */
    Map<String, Path> leftLedgers() throws IOException {
        Map<String, Path> ledgers = new LinkedHashMap<>();
        for (Path ledger : list(LEDGERS))
            ledgers.put(ledger.getFileName().toString().replace(LEDGER, ""), ledger);
        return ledgers;
    }

    /** Keeps the ledger of a run that has to be looked at, and what was found. Returns where the ledger is. */
    Path keepAnomalies(Path ledger, List<Map<String, Object>> verdicts) throws IOException {
        Path kept = path.resolve("anomalies-" + ledger.getFileName());
        Files.copy(ledger, kept, StandardCopyOption.REPLACE_EXISTING);
        for (Map<String, Object> verdict : verdicts) {
            append(path.resolve("anomalies-verdicts.jsonl"), verdict);
        }
        return kept;
    }
}
