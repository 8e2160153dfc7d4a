package scripts.lib.checks.reported;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.PipeLimitStream;
import scripts.lib.core.cli.TextFile;

/** Reads the finished log files that the user named. */
public final class LogFiles {
    private static final String STDIN = "-";

    private LogFiles() {}

    /**
     * The evidence of when a finished log was written.
     *
     * @param createdAtMs when the first file was created, or the pipe was set up; an overwritten file keeps this time
     * @param modifiedAtMs when a file was last written; it is 0 if all input was piped
     * @param firstIndexes the index of the first ID in each file
     */
    public record Origin(long createdAtMs, long modifiedAtMs, List<Integer> firstIndexes) {}

    /** Reads each file once, and marks the input as incomplete if a rotated part of one of the logs wasn't named. */
    public static Origin readAll(List<File> logs, ReportedRecords reported) throws IOException {
        Set<Path> readFiles = new HashSet<>();
        List<Integer> firstIndexes = new ArrayList<>();
        for (File log : logs) {
            if (!isRegularFile(log) || readFiles.add(log.toPath().toRealPath())) {
                firstIndexes.add((int) reported.count());
                read(log, reported);
            }
        }

        long createdAtMs = Long.MAX_VALUE;
        long modifiedAtMs = 0;
        for (File log : logs) {
            if (isRegularFile(log)) {
                requireRotatedFiles(log, readFiles, reported);
                BasicFileAttributes times = Files.readAttributes(log.toPath(), BasicFileAttributes.class);
                createdAtMs = Math.min(createdAtMs, times.creationTime().toMillis());
                modifiedAtMs = Math.max(modifiedAtMs, times.lastModifiedTime().toMillis());
            } else {
                createdAtMs = Math.min(createdAtMs, pipelineStart().toEpochMilli());
            }
        }
        return new Origin(createdAtMs, modifiedAtMs, firstIndexes);
    }

    /** A shell starts all processes of a pipeline together. */
    private static Instant pipelineStart() {
        return ProcessHandle.current().info().startInstant().orElseGet(Instant::now);
    }

    private static boolean isRegularFile(File log) {
        return !log.getPath().equals(STDIN) && log.isFile();
    }

    private static void requireRotatedFiles(File log, Set<Path> readFiles, ReportedRecords reported)
            throws IOException {
        for (RotatedFiles.Entry rotated : new RotatedFiles(log.toPath()).listCertain()) {
            if (rotated.size() > 0 && !readFiles.contains(rotated.path().toRealPath())) {
                reported.markPartlyRead(log + " was rotated, but the check didn't read "
                        + rotated.path().getFileName() + " (pass the rotated files too, or pipe the file to"
                        + " stdin to check it alone)");
                return;
            }
        }
    }

    /** Reads a file, or stdin if the file's name is "-". */
    public static void read(File log, ReportedRecords reported) {
        boolean isStdin = log.getPath().equals(STDIN);
        try (InputStream in = isStdin ? TextFile.decode(new PipeLimitStream(System.in)) : TextFile.open(log)) {
            ProgramOutput.readRecorded(isStdin ? "the input" : log.getPath(), in, reported);
        } catch (IOException e) {
            throw new Cli.Exit(Cli.USAGE, "Cannot read " + Cli.printable(log) + ": " + TextFile.describeError(e) + ".");
        }
    }
}
