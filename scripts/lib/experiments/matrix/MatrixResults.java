package scripts.lib.experiments.matrix;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.nio.charset.MalformedInputException;
import java.nio.file.*;
import java.time.*;
import java.time.format.DateTimeFormatter;
import java.util.*;
import java.util.Objects;
import java.util.Properties;
import java.util.regex.Pattern;
import java.util.stream.*;
import scripts.lib.checks.verdict.Result;
import scripts.lib.checks.verdict.VerdictRule;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.ProgramSecrets;
import scripts.lib.core.cli.Secrets;
import scripts.lib.core.cli.TextFile;
import scripts.lib.core.events.EventFields;
import scripts.lib.core.os.OwnFiles;
import scripts.lib.core.util.TextDecoder;
import scripts.lib.options.checks.StoredOptions;

/**
 * Stores the runs of a matrix in its output directory, so that the same command can resume. Each run is a line of
 * NAME.jsonl, and the table is in NAME.md.
 */
public abstract class MatrixResults<R extends MatrixResults.Run> {
    public interface Run {
        /** A run replaces an earlier one that has an equal key. */
        Object key();

        /** Returns false if the run must be repeated when the matrix resumes. */
        boolean isFinished();

        /** Returns the run's contribution to the exit code. */
        Result testResult();

        /** Returns the fields of both its event and its line. */
        EventFields fields();
    }

    static final String TOPIC = "matrix-";
    private static final String MARK = "a matrix";
    static final String LEDGER = ".ledger.jsonl";
    static final String LEDGERS = TOPIC + "[0-9a-z]+" + Pattern.quote(LEDGER);
    private static final String CONDITIONS = "matrix-conditions.properties";
    private static final String OURS = "(matrix|consumers|programs)\\.(jsonl|md)|anomalies-verdicts\\.jsonl"
            + "|program(-[\\w.-]+)?\\.log|" + Pattern.quote(CONDITIONS) + "|" + LEDGERS;

    final Path path;

    /** These are the command's secrets once the directory has been opened. */
    Secrets secrets = new Secrets();

    public final Path lines;
    private final Path tableFile;
    private final Map<Object, R> runsByKey = new LinkedHashMap<>();

    MatrixResults(Path path, String name) {
        this.path = path;
        lines = path.resolve(name + ".jsonl");
        tableFile = path.resolve(name + ".md");
    }

    /** Throws a runtime exception if a field is missing or invalid. */
    abstract R parse(Map<String, Object> line);

    abstract ResultTable table();

    /** Refuses options whose results couldn't be compared with a stored run. */
    abstract void requireComparable(R stored, MatrixChoice options);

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

    /** Prepares the directory, and loads its earlier runs. */
    public void open(MatrixChoice options, Cli.Common common) throws IOException {
        secrets = common.secrets;
        claim();
        int damaged = readRuns();
        if (damaged > 0) {
            common.say("Skipped %s in %s.", MatrixText.count(damaged, "damaged line"), lines);
        }
        runsByKey.values().forEach(run -> requireComparable(run, options));

        StoredOptions reports = options.own.storedOptions;
        if (options.hasPrograms() || options.own.producerCommand != null) {
            requireSame("--stored", Objects.toString(reports.stored, ""));
            requireSame("--id-in-value", Objects.toString(reports.idInValue, ""));
            requireSame("--id-in-header", Objects.toString(reports.idInHeader, ""));
        }
    }

    /**
     * Stores a condition that the runs' lines don't contain, and refuses to add runs to those with another value.
     * Earlier releases didn't store the conditions, so their directories accept any value.
     */
    public void requireSame(String condition, String value) throws IOException {
        Path file = path.resolve(CONDITIONS);
        Properties stored =
                Files.exists(file) ? TextDecoder.parseProperties(Files.readAllBytes(file)) : new Properties();
        String key = lines.getFileName() + "." + condition.replaceFirst("^--", "");
        String masked = secrets.hideInOwnText(value);
        String before = stored.getProperty(key, masked);
        Cli.require(
                ProgramSecrets.mayBeSame(before, masked)
                        || runsByKey.values().stream().noneMatch(Run::isFinished),
                "The runs in " + path + " used " + (before.isEmpty() ? "no " + condition : condition + " " + before)
                        + ". Use the same again, or choose another directory with --out.");

        stored.setProperty(key, masked);
        OwnFiles.replace(file, OwnFiles.text(stored));
    }

    /** Creates the folder, or makes sure that it is a matrix's: other files of these names stay as they are. */
    public void claim() throws IOException {
        try {
            Files.createDirectories(path);
        } catch (IOException e) {
            String why = OwnFiles.reason(e);
            throw new Cli.Exit(
                    Cli.FAILED,
                    "Cannot create the directory " + path + ": " + why + ". Choose another directory with --out.");
        }
        List<Path> files = list(OURS);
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

    /** Loads the stored runs, and returns the number of damaged lines. Their runs count as missing. */
    public int readRuns() throws IOException {
        runsByKey.clear();
        String text = Files.exists(lines) ? readText() : "";
        if (!text.isEmpty() && !text.endsWith("\n")) {
            // A killed process left a partial line. The next run must start on a new line.
            Files.writeString(lines, "\n", StandardOpenOption.APPEND);
        }

        int damaged = 0;
        for (String line : text.lines().filter(line -> !line.isBlank()).toList()) {
            try {
                replace(parse(JSON.std.mapFrom(line)));
            } catch (IOException | RuntimeException truncated) {
                damaged++;
            }
        }
        return damaged;
    }

    /** New runs are appended in UTF-8, so the file must not have been saved in another encoding. */
    private String readText() throws IOException {
        try {
            String text = Files.readString(lines);
            if (text.contains("{\0\"")) {
                throw TextFile.notUtf8(lines);
            }
            return TextFile.withoutMarks(text);
        } catch (MalformedInputException e) {
            throw TextFile.notUtf8(lines);
        }
    }

    /** Returns the runs that the table shows. */
    public List<R> runs() {
        return List.copyOf(runsByKey.values());
    }

    public long unfinished() {
        return runs().stream().filter(run -> !run.isFinished()).count();
    }

    /** The runs of earlier calls count too, because the table shows them. */
    public int exitCode() {
        VerdictRule rule = new VerdictRule();
        runs().forEach(run -> rule.add(run.testResult()));
        return rule.exitCode();
    }

    public long count(Result result) {
        return runs().stream().filter(run -> run.testResult() == result).count();
    }

    boolean hasFinished(Object key) {
        return runsByKey.containsKey(key) && runsByKey.get(key).isFinished();
    }

    private void replace(R run) {
        runsByKey.remove(run.key());
        runsByKey.put(run.key(), run);
    }

    void add(R run) {
        replace(run);
        try {
            append(lines, run.fields().asMap());
        } catch (IOException e) {
            throw cannotWrite(e);
        }
    }

    void append(Path file, Map<String, Object> fields) throws IOException {
        String line = secrets.hideInJson(Cli.printable(JSON.std.asString(fields))) + "\n";
        Files.writeString(file, line, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    /** Saves the table unless it is empty, and returns it as plain text of at most {@code width} columns. */
    public String writeTable(int width) {
        ResultTable table = table();
        if (!runs().isEmpty()) {
            try {
                OwnFiles.replace(tableFile, secrets.hideInOwnText(table.markdown()));
            } catch (IOException e) {
                throw cannotWrite(e);
            }
        }
        return table.text(width);
    }

    private Cli.Exit cannotWrite(IOException e) {
        String why = OwnFiles.reason(e);
        return new Cli.Exit(
                Cli.FAILED,
                "Cannot write to the directory " + path + ": " + why
                        + ". Fix the problem, and then run the same command with --out " + path
                        + " to finish the remaining runs.");
    }

    List<Path> list(String names) throws IOException {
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
