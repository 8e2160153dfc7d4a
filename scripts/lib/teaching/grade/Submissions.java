package scripts.lib.teaching.grade;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.os.OwnFiles;

/**
 * Finds the runs in students' submissions. Course systems nest directories and zip files in any combination, so the
 * search is recursive. A run in a zip file is extracted to a temporary directory only while it is being read.
 *
 * <p>The private {@code scan} methods return true if they reported a run or a rejection to the visitor.
 */
final class Submissions {
    /**
     * Receives the results of a scan. Each {@code path} is the command-line argument followed by the names of the
     * directories and zip files below it.
     */
    interface Visitor {
        /** Called for each run. The directory may be deleted when this method returns. */
        void onRun(List<String> path, Path directory);

        /** Called for a submission that can't be read or doesn't contain a run. */
        void onRejected(List<String> path, Remark reason);
    }

    private interface Scan {
        boolean run() throws IOException;
    }

    private interface TempDirectoryScan {
        boolean run(Path tempDirectory) throws IOException;
    }

    private static final int MAX_ZIP_DEPTH = 6;
    private static final List<String> UNSUPPORTED_ARCHIVES = List.of(".rar", ".7z", ".tar", ".tgz", ".gz");

    private final Visitor visitor;
    private final long maxExtractedBytes;

    /** The number of nested zip files that are currently open. */
    private int zipDepth;

    Submissions(Visitor visitor, long maxExtractedBytes) {
        this.visitor = visitor;
        this.maxExtractedBytes = maxExtractedBytes;
    }

    /** Scans a directory or a zip file that was given on the command line. */
    void scan(Path argument) {
        if (!Files.exists(argument)) {
            throw new Cli.Exit(Cli.USAGE, "There is no " + Cli.printable(argument) + ".");
        }

        // "." would be useless as the name of a run, so use the directory's real name.
        boolean isWorkingDirectory = argument.normalize().toString().isEmpty();
        Path root = isWorkingDirectory ? argument.toAbsolutePath().normalize() : argument;
        List<String> path = List.of(root.toString());
        if (!scanFile(argument, path)) {
            rejectAsEmpty(path);
        }
    }

    private boolean scanFile(Path file, List<String> path) {
        return scanOrReject(path, () -> {
            if (Files.isDirectory(file)) {
                return scanDirectory(file, path);
            }
            if (hasExtension(file, ".zip")) {
                return scanZip(file, path);
            }

            boolean isUnsupported = UNSUPPORTED_ARCHIVES.stream().anyMatch(extension -> hasExtension(file, extension));
            if (isUnsupported) {
                visitor.onRejected(path, Remark.missing("not-zip"));
            }
            return isUnsupported;
        });
    }

    /** Turns any failure into a rejection, so that one bad submission doesn't stop the scan. */
    private boolean scanOrReject(List<String> path, Scan scan) {
        String reason;
        try {
            return scan.run();
        } catch (IOException e) {
            reason = OwnFiles.reason(e);
        } catch (RuntimeException e) {
            reason = Cli.reason(e);
        }

        visitor.onRejected(path, Remark.missing("unreadable", Cli.printable(reason)));
        return true;
    }

    private boolean scanDirectory(Path directory, List<String> path) throws IOException {
        if (!containsAny(directory, RunFiles.RUN_MARKERS)) {
            if (scanChildren(directory, path)) {
                return true;
            }
            if (!containsAny(directory, RunFiles.EDITABLE)) {
                return false;
            }
        }

        visitor.onRun(path, directory);
        return true;
    }

    private boolean scanChildren(Path directory, List<String> path) throws IOException {
        List<Path> children;
        try (Stream<Path> files = Files.list(directory)) {
            children =
                    files.filter(file -> !Files.isSymbolicLink(file)).sorted().toList();
        }

        int submissionCount = 0;
        Set<String> directoriesWithoutRun = new TreeSet<>();
        for (Path child : children) {
            String name = child.getFileName().toString();
            if (scanFile(child, append(path, name))) {
                submissionCount++;
            } else if (Files.isDirectory(child)) {
                directoriesWithoutRun.add(name);
            }
        }

        rejectStudentsWithoutRun(path, submissionCount, directoriesWithoutRun);
        return submissionCount > 0;
    }

    private boolean scanZip(Path file, List<String> path) throws IOException {
        if (zipDepth == MAX_ZIP_DEPTH) {
            return false;
        }

        zipDepth++;
        try (SafeZipExtractor zip = new SafeZipExtractor(file, maxExtractedBytes)) {
            Set<String> reported = visitZipEntries(zip, path);

            Set<String> submitters =
                    reported.stream().map(SafeZipExtractor::firstSegment).collect(Collectors.toSet());
            Set<String> directoriesWithoutRun = new TreeSet<>(zip.topLevelDirectories());
            directoriesWithoutRun.removeAll(submitters);
            rejectStudentsWithoutRun(path, submitters.size(), directoriesWithoutRun);
            return !reported.isEmpty();
        } finally {
            zipDepth--;
        }
    }

    /** Returns the paths within the zip file of the runs and nested zip files that it contains. */
    private Set<String> visitZipEntries(SafeZipExtractor zip, List<String> path) {
        Set<String> reported = new TreeSet<>();
        for (String directory : zip.directoriesContaining(RunFiles.RUN_MARKERS)) {
            visitZippedRun(zip, directory, path);
            reported.add(directory);
        }
        for (String nestedZip : zip.nestedZips()) {
            visitNestedZip(zip, nestedZip, append(path, nestedZip.split("/")));
            reported.add(nestedZip);
        }

        // A notebook or report counts as a run only if no run lies below it, so visit subdirectories first.
        List<String> candidates = new ArrayList<>(zip.directoriesContaining(RunFiles.EDITABLE));
        Collections.reverse(candidates);
        for (String directory : candidates) {
            if (reported.stream().noneMatch(entry -> entry.startsWith(directory))) {
                visitZippedRun(zip, directory, path);
                reported.add(directory);
            }
        }
        return reported;
    }

    private void visitZippedRun(SafeZipExtractor zip, String directory, List<String> zipPath) {
        List<String> path = append(zipPath, directory.split("/"));
        scanInTempDirectory(path, tempDirectory -> {
            zip.extractDirectory(directory, tempDirectory);
            visitor.onRun(path, tempDirectory);
            return true;
        });
    }

    private void visitNestedZip(SafeZipExtractor zip, String nestedZip, List<String> path) {
        boolean isReported = scanInTempDirectory(path, tempDirectory -> {
            Path extracted = tempDirectory.resolve("archive.zip");
            zip.extractNestedZip(nestedZip, extracted);
            return scanFile(extracted, path);
        });
        if (!isReported) {
            rejectAsEmpty(path);
        }
    }

    /** Runs the scan with a temporary directory that only the current user can read, and then deletes it. */
    private boolean scanInTempDirectory(List<String> path, TempDirectoryScan scan) {
        return scanOrReject(path, () -> {
            Path tempDirectory = Files.createTempDirectory("kraft-lab-grade");
            try {
                return scan.run(tempDirectory);
            } finally {
                OwnFiles.delete(tempDirectory);
            }
        });
    }

    /**
     * A command-line argument with several submissions holds a class. Its remaining directories then belong to students
     * who submitted something other than a run.
     */
    private void rejectStudentsWithoutRun(List<String> path, int submissionCount, Set<String> directoriesWithoutRun) {
        boolean holdsClass = path.size() == 1 && submissionCount > 1;
        if (holdsClass) {
            directoriesWithoutRun.forEach(name -> rejectAsEmpty(append(path, name)));
        }
    }

    private void rejectAsEmpty(List<String> path) {
        visitor.onRejected(path, Remark.missing("no-run"));
    }

    private static boolean hasExtension(Path file, String extension) {
        return file.toString().toLowerCase(Locale.ROOT).endsWith(extension);
    }

    private static boolean containsAny(Path directory, List<String> fileNames) {
        return fileNames.stream().anyMatch(name -> RunFiles.isRegularFile(directory.resolve(name)));
    }

    private static List<String> append(List<String> path, String... segments) {
        List<String> extended = new ArrayList<>(path);
        Stream.of(segments).filter(segment -> !segment.isEmpty()).forEach(extended::add);
        return extended;
    }
}
