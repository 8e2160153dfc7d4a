package scripts.lib.experiments.matrix;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.*;
import java.time.*;
import java.time.format.DateTimeFormatter;
import java.util.*;
import java.util.regex.Pattern;
import java.util.stream.*;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.TextFile;
import scripts.lib.core.os.OwnFiles;
import scripts.lib.core.util.Secrets;
import scripts.lib.experiments.workload.ProgramCommand;

/**
 * A matrix's folder: its runs, a line each in matrix.jsonl (of consumers, consumers.jsonl), its table, and the
 * ledgers of the runs under way.
 */
public final class MatrixFolder implements MatrixResults {
    static final String TOPIC = "matrix-";
    private static final String MARK = "a matrix";
    private static final String LEDGER = ".ledger.jsonl";
    private static final String LEDGERS = TOPIC + "[0-9a-z]+" + Pattern.quote(LEDGER);
    private static final String OURS = "(matrix|consumers|programs)\\.(jsonl|md)|anomalies-verdicts\\.jsonl"
            + "|program(-[\\w.-]+)?\\.log|" + LEDGERS;

    final MatrixKind kind;
    private final Path path;
    public final Path lines;
    private final List<MatrixRun> runs = new ArrayList<>();

    public MatrixFolder(Path path, MatrixKind kind) {
        this.path = path;
        this.kind = kind;
        lines = path.resolve(kind.file + ".jsonl");
    }

    /** Creates a folder of its own for a matrix that names none. */
    public static Path create() {
        String time = DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss").format(LocalDateTime.now());
        try {
            return OwnFiles.create(Path.of("runs"), "matrix-" + time);
        } catch (IOException e) {
            throw new Cli.Exit(
                    Cli.FAILED,
                    "Cannot create a directory in runs/: " + OwnFiles.reason(e)
                            + ". Choose another directory with --out.");
        }
    }

    /** Creates the folder, or makes sure that it is a matrix's: other files of these names stay as they are. */
    public void claim() throws IOException {
        claim(path);
    }

    static void claim(Path path) throws IOException {
        try {
            Files.createDirectories(path);
        } catch (IOException e) {
            String why = OwnFiles.reason(e);
            throw new Cli.Exit(
                    Cli.FAILED,
                    "Cannot create the directory " + path + ": " + why + ". Choose another directory with --out.");
        }
        List<Path> files = list(path, OURS);
        // An earlier version did not mark its folder.
        boolean isEarlier = OwnFiles.begins(path.resolve("matrix.jsonl"), "{\"acks\":") && OwnFiles.areRegular(files);
        if (!isEarlier && !OwnFiles.areOurs(path, MARK, files)) {
            List<String> names = files.stream()
                    .map(file -> Cli.printable(file.getFileName()))
                    .toList();
            throw new Cli.Exit(
                    Cli.REFUSED,
                    "The directory " + path + " contains files that failover-matrix didn't create and won't overwrite ("
                            + String.join(", ", names) + "). Choose another directory with --out.");
        }
        if (files.isEmpty()) {
            OwnFiles.mark(path, MARK, "failover-matrix", "that command can resume from the runs that are saved here");
        }
    }

    // ---- The runs ----

    /** Reads the runs, one line each. Returns how many lines are damaged. */
    public int readRuns() throws IOException {
        runs.clear();
        if (!Files.exists(lines)) return 0;
        String text = TextFile.requireUtf8(lines, new String(Files.readAllBytes(lines), StandardCharsets.UTF_8))
                .replace("\ufeff", "");
        if (!text.isEmpty() && !text.endsWith("\n")) {
            Files.writeString(lines, "\n", StandardOpenOption.APPEND); // a kill cut the last line off
        }
        int damaged = 0;
        for (String line : text.lines().filter(l -> !l.isBlank()).toList()) {
            try {
                replace(MatrixRun.of(kind, JSON.std.mapFrom(line)));
            } catch (IOException | RuntimeException cutOff) {
                damaged++;
            }
        }
        return damaged;
    }

    /** Refuses to continue with another rate or another duration of the fault. */
    public void requireConditions(double rate, long holdMs) {
        for (MatrixRun run : runs) {
            MatrixRun.Plan plan = run.plan();
            String conditions =
                    String.format(Locale.ROOT, "--rate %.0f --fault-duration %dms", plan.rate(), plan.holdMs());
            MatrixChoice.require(
                    plan.rate() == rate && plan.holdMs() == holdMs,
                    "The runs in " + path + " used " + conditions
                            + ". Pass the same values, or choose another directory with --out.");
        }
    }

    /** Refuses to continue with another program. */
    public void requireProgram(Optional<ProgramCommand> program) {
        for (MatrixRun run : runs) {
            String before =
                    run.program() == null ? null : Secrets.mask(run.program().command());
            String of = before == null ? "the built-in clients" : "the command '" + Cli.printable(before) + "'";
            MatrixChoice.require(
                    Objects.equals(before, program.map(ProgramCommand::shown).orElse(null)),
                    "The runs in " + path + " used " + of
                            + ". Test the same clients, or choose another directory with --out.");
        }
    }

    /** Returns where the user's own program prints to, in all runs. */
    Path output() {
        return path.resolve("program.log");
    }

    /** Returns the runs, one of each number and combination. */
    @Override
    public List<MatrixRun> runs() {
        return List.copyOf(runs);
    }

    @Override
    public int unfinished() {
        return (int)
                runs.stream().filter(run -> run.proof() == Proof.UNFINISHED).count();
    }

    /** Returns, round by round, the runs that are missing. */
    public List<MatrixRun.Plan> missing(List<MatrixCell> cells, int repeat, double rate, long holdMs) {
        return IntStream.rangeClosed(1, repeat)
                .boxed()
                .flatMap(number -> cells.stream().map(cell -> new MatrixRun.Plan(cell, number, rate, holdMs)))
                .filter(plan -> !has(plan))
                .toList();
    }

    /** Returns whether a run is done and was checked to the end. One that proves nothing is done as well. */
    private boolean has(MatrixRun.Plan plan) {
        return runs.stream().anyMatch(run -> run.plan().isSameRun(plan) && run.proof() != Proof.UNFINISHED);
    }

    /** Replaces an earlier run of the same number and combination. */
    private void replace(MatrixRun run) {
        runs.removeIf(earlier -> earlier.plan().isSameRun(run.plan()));
        runs.add(run);
    }

    void add(MatrixRun run) throws IOException {
        replace(run);
        try {
            append(lines.getFileName().toString(), List.of(run.fields().asMap()));
        } catch (IOException e) {
            throw cannotWrite(e);
        }
    }

    private Cli.Exit cannotWrite(IOException e) {
        String why = OwnFiles.reason(e);
        return new Cli.Exit(
                Cli.FAILED,
                "Cannot write to the directory " + path + ": " + why
                        + ". Fix the problem, and then run the same command with --out " + path
                        + " to finish the remaining runs.");
    }

    private void append(String name, List<Map<String, Object>> lines) throws IOException {
        Path file = path.resolve(name);
        for (Map<String, Object> line : lines) {
            String text = Cli.printable(JSON.std.asString(line)) + "\n";
            Files.writeString(file, text, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        }
    }

    /** Writes the table only if there is a run. */
    @Override
    public String writeTable(int width) throws IOException {
        MatrixTable table = new MatrixTable(kind, runs);
        if (!runs.isEmpty()) {
            try {
                OwnFiles.replace(path.resolve(kind.file + ".md"), table.markdown());
            } catch (IOException e) {
                throw cannotWrite(e);
            }
        }
        return table.text(width);
    }

    // ---- The ledgers ----

    Path ledgerOf(String topic) {
        return path.resolve(topic + LEDGER);
    }

    /** Returns the ledgers of runs that were killed, by topic. */
    Map<String, Path> leftLedgers() throws IOException {
        Map<String, Path> ledgers = new LinkedHashMap<>();
        for (Path ledger : list(path, LEDGERS))
            ledgers.put(ledger.getFileName().toString().replace(LEDGER, ""), ledger);
        return ledgers;
    }

    /** Keeps the ledger of a run that has to be looked at, and what was found. Returns where the ledger is. */
    Path keepAnomalies(Path ledger, List<Map<String, Object>> verdicts) throws IOException {
        Path kept = path.resolve("anomalies-" + ledger.getFileName());
        Files.copy(ledger, kept, StandardCopyOption.REPLACE_EXISTING);
        append("anomalies-verdicts.jsonl", verdicts);
        return kept;
    }

    private static List<Path> list(Path path, String names) throws IOException {
        try (Stream<Path> files = Files.list(path)) {
            return files.filter(file -> file.getFileName().toString().matches(names))
                    .toList();
        }
    }

    @Override
    public String toString() {
        return path.toString();
    }
}
