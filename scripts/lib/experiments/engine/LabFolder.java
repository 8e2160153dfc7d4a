package scripts.lib.experiments.engine;

import java.io.*;
import java.io.Closeable;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.*;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.*;
import java.time.Clock;
import java.time.format.DateTimeFormatter;
import java.util.*;
import java.util.ArrayList;
import java.util.List;
import scripts.lib.analysis.report.ReportPage;
import scripts.lib.analysis.report.ReportRun;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.cli.Secrets;
import scripts.lib.core.os.ChecksumFile;
import scripts.lib.core.os.OwnFiles;
import scripts.lib.core.os.RunLock;

/** The folder of a run: it takes one, and what others have written there stays as it is. */
public final class LabFolder implements Closeable {
    /**
     * The files that a command writes besides those of the engine.
     *
     * @param logs the files that grow during the run; a directory with the first one is never reused
     * @param results the files that are written at the end
     */
    public record Contents(List<String> logs, List<String> results) {}

    /** A command must list this file in its {@link Contents} if its verdict can need the cluster's data. */
    public static final String NODE_LOGS = "nodes.log";

    /** What the folder's mark says that it is. */
    private static final String RUN = "a run";

    private final Path path;
    private final String firstLog;
    private final List<String> results = new ArrayList<>(List.of("verdict.json"));
    private final List<String> files = new ArrayList<>(List.of("events.jsonl"));
    /** Whether the lab has created it for itself. */
    private boolean isNew;

    private RunLock lock;

    public LabFolder(Path path, Contents contents) {
        this.path = path;
        firstLog = contents.logs.get(0);
        results.addAll(contents.results);
        results.add("report.html");
        files.addAll(contents.logs);
        files.addAll(results);
        files.add(ChecksumFile.FILE_NAME);
    }

    /** Creates a folder of its own for a run that names none. */
    public static LabFolder create(Clock clock, Contents contents) {
        try {
            LabFolder folder = new LabFolder(OwnFiles.create(Path.of("runs"), name(clock)), contents);
            folder.isNew = true;
            return folder;
        } catch (IOException e) {
            throw cannotWrite(Path.of("runs"), e);
        }
    }

    /** Marks the directory of a run that doesn't use the engine. */
    public static void markAsRun(Path directory, String command) throws IOException {
        OwnFiles.mark(directory, RUN, command, "a run with the same --out and --replace replaces its files");
    }

    /** Returns true if a run has marked the directory as its own. */
    public static boolean isRun(Path directory) {
        return OwnFiles.isMarked(directory, RUN);
    }

    public static String name(Clock clock) {
        return DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss").format(LocalDateTime.now(clock));
    }

    public Cli.Exit refusal(IOException e) {
        return cannotWrite(path, e);
    }

    private static Cli.Exit cannotWrite(Path path, IOException e) {
        String why = OwnFiles.reason(e);
        return new Cli.Exit(
                1, "Cannot write to the directory " + path + ": " + why + ". Choose another directory with --out.");
    }

    public Path absolute() {
        return path.toAbsolutePath().normalize();
    }

    public Path file(String name) {
        return path.resolve(name);
    }

    @Override
    public String toString() {
        return path.toString();
    }

    /**
     * Refuses a folder with a run, or with files of these names that no lab has written, or that are links. What a lab
     * began there that came to no producer is not worth keeping.
     */
    public void requireUnused(Messages words) {
        if (Files.exists(file(firstLog))) throw new Cli.Exit(Cli.REFUSED, words.text("run.taken", path));
        List<String> there = filesThere();
        if (!OwnFiles.areOurs(path, RUN, there.stream().map(this::file).toList())) {
            throw new Cli.Exit(Cli.REFUSED, words.text("run.others", path, String.join(", ", there)));
        }
    }

    /**
     * Makes and marks it, deletes what such a lab has left, and returns where the events go. Until it is closed, no
     * other lab can do the same.
     */
    public Writer claim(Messages words) throws InterruptedException {
        try {
            Files.createDirectories(path);
            lock = RunLock.take(path, "The directory " + path, "a lab that writes to " + absolute());
            requireUnused(words); // another lab may have ended there just now
            OwnFiles.mark(
                    path, RUN, "lab", "if it has no ledger, the next lab run with the same --out replaces its files");
            for (String name : filesThere()) Files.delete(file(name));
            return new OutputStreamWriter(
                    new FileOutputStream(file("events.jsonl").toFile()), "UTF-8");
        } catch (IOException e) {
            throw cannotWrite(path, e);
        }
    }

    /** Writes one of the results, as a whole or not at all. */
    public void write(String name, String text) throws IOException {
        OwnFiles.replace(file(name), text);
    }

    /** Returns which of the results are not there. */
    public List<String> missing() {
        return results.stream().filter(name -> !Files.exists(file(name))).toList();
    }

    /** Lets others write there. One of its own in which nothing was written is deleted. */
    @Override
    public void close() throws IOException {
        if (lock != null) {
            lock.close();
        } else if (isNew) {
            Files.delete(path);
        }
    }

    private List<String> filesThere() {
        return files.stream().filter(name -> isFileOrLink(file(name))).toList();
    }

    private static boolean isFileOrLink(Path path) {
        return Files.exists(path, LinkOption.NOFOLLOW_LINKS) && !Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS);
    }

    /** Copies the nodes' logs without their secrets. */
    public void writeNodeLogs(ExperimentCluster cluster, Secrets secrets) throws Exception {
        try (Writer out = Files.newBufferedWriter(file(NODE_LOGS), StandardOpenOption.CREATE_NEW)) {
            cluster.readLogs(line -> out.write(secrets.hide(line) + "\n"));
        }
    }

    /** Notes the checksums of all files, after which nothing of the run changes any more. */
    public void writeSums() throws IOException {
        ChecksumFile.write(path, files);
    }

    /** Writes the page of the run that has ended here. */
    public void writePage(ReportRun run) throws IOException {
        try {
            ReportPage.write(file("report.html"), List.of(run));
        } catch (IOException e) {
            // An incomplete page would mislead, but a directory of that name belongs to the user.
            if (isFileOrLink(file("report.html"))) {
                Files.delete(file("report.html"));
            }
            throw e;
        }
    }
}
