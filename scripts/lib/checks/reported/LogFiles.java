package scripts.lib.checks.reported;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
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
     * @param writtenAtMs when the oldest file was last written; a file that was overwritten keeps its creation time
     * @param firstIndexes the index of the first ID in each file
     */
    public record Origin(long writtenAtMs, List<Integer> firstIndexes) {}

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

        long writtenAtMs = System.currentTimeMillis();
        for (File log : logs) {
            if (isRegularFile(log)) {
                requireRotatedFiles(log, readFiles, reported);
                writtenAtMs = Math.min(writtenAtMs, log.lastModified());
            }
        }
        return new Origin(writtenAtMs, firstIndexes);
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
