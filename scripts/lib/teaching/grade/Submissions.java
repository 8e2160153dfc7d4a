package scripts.lib.teaching.grade;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.os.OwnFiles;
import scripts.lib.teaching.grade.LimitedInput.Limit;

/**
 * Scans students' submissions, and grades the runs in them. Course systems nest directories and archives in any
 * combination, so the scan is recursive. Files are extracted to a temporary directory only while they are being read,
 * and never under a name that the archive chose.
 */
final class Submissions {
    /** The largest runs have a few hundred megabytes of events. */
    static final long DEFAULT_MAX_BYTES = 1L << 30;

    private static final int MAX_ARCHIVE_DEPTH = 6;

    /** A nested archive, including all archives inside it, may unpack to this many times the limit of one run. */
    private static final int NESTED_LIMIT_FACTOR = 16;

    /** Opening an archive uses up this fraction of a run's limit, so that tiny archives can't multiply either. */
    private static final int ARCHIVES_PER_RUN_LIMIT = 256;

    private static final Pattern ARCHIVE = Pattern.compile("(?is).*\\.(zip|tar|tgz|tbz2?|gz|bz2|rar|7z|t?xz|zst)");

    /** These extensions are also used for single compressed files, such as logs. */
    private static final Pattern COMPRESSED_FILE = Pattern.compile("(?is)(?!.*\\.tar).*\\.(gz|bz2|xz|zst)");

    /** Operating systems and tools create these files and directories without the student's knowledge. */
    private static final Pattern METADATA = Pattern.compile(
            "\\._.*|__MACOSX|\\.DS_Store|Thumbs\\.db|desktop\\.ini|\\.git|\\.ipynb_checkpoints|\\.kraft-lab");

    /** Grades the run in a directory, which may be deleted afterwards. */
    interface RunReader {
        GradedRun read(Path directory) throws IOException;
    }

    private interface TempDirectoryScan {
        Finding run(Path tempDirectory) throws IOException;
    }

    private final RunReader runReader;
    private final long maxBytes;

    /** The number of archives that are currently open. */
    private int archiveDepth;

    /** Stops an archive that contains many archives, each of which is within the limit. */
    private Limit nestedLimit = new Limit(Long.MAX_VALUE);

    /** @param maxBytes the size limit for each extracted run, each nested archive and each tar archive */
    Submissions(RunReader runReader, long maxBytes) {
        this.runReader = runReader;
        this.maxBytes = maxBytes;
    }

    /** Scans the files and directories that were given on the command line. */
    List<Finding> scan(List<Path> arguments) {
        // A shell pattern such as * also matches the output of earlier calls.
        boolean hasOnlyOutput = arguments.stream().allMatch(GradeFiles::isOutput);
        List<SubmittedFile> files = arguments.stream()
                .filter(argument -> hasOnlyOutput || !GradeFiles.isOutput(argument))
                .<SubmittedFile>map(DiskFile::ofArgument)
                .toList();
        return scanFiles(files, List.of(), LooseRuns.group(files), Set.of());
    }

    /** @param directoryRunFiles the files that the caller grades as the run of their directory */
    private List<Finding> scanFiles(
            List<SubmittedFile> files,
            List<String> parent,
            List<Map<String, SubmittedFile>> looseRuns,
            Set<SubmittedFile> directoryRunFiles) {
        Set<SubmittedFile> runFiles = new HashSet<>(directoryRunFiles);
        Map<SubmittedFile, Map<String, SubmittedFile>> runsByFirstFile = new HashMap<>();
        for (Map<String, SubmittedFile> run : looseRuns) {
            runFiles.addAll(run.values());
            runsByFirstFile.put(run.values().iterator().next(), run);
        }

        List<Finding> findings = new ArrayList<>();
        for (SubmittedFile file : files) {
            List<String> path =
                    Stream.concat(parent.stream(), Stream.of(file.name())).toList();
            findings.add(scanOrReject(path, file, () -> {
                if (!runFiles.contains(file)) {
                    return scanFile(file, path);
                }

                Finding part = Finding.file(path, Finding.Kind.RUN_FILE, FileSignature.NONE, readReasons(file));
                return runsByFirstFile.containsKey(file) ? extractAndGrade(part, runsByFirstFile.get(file)) : part;
            }));
        }
        return findings;
    }

    /** Turns any failure into a rejection, so that one bad submission doesn't stop the scan. */
    private static Finding scanOrReject(List<String> path, SubmittedFile file, Callable<Finding> scan) {
        try {
            return scan.call();
        } catch (Exception e) {
            return Finding.rejected(path, unreadable(e), signatureOf(file));
        }
    }

    private static Remark unreadable(Exception e) {
        String reason = e instanceof IOException io && io.getMessage() != null ? OwnFiles.reason(io) : Cli.reason(e);
        return Remark.missing("unreadable", Cli.printable(reason));
    }

    private static String signatureOf(SubmittedFile file) {
        try {
            return file.type() == SubmittedFile.Type.REGULAR ? file.signature() : FileSignature.NONE;
        } catch (IOException e) {
            return FileSignature.NONE;
        }
    }

    private Finding scanFile(SubmittedFile file, List<String> path) throws IOException {
        if (file.type() == SubmittedFile.Type.DIRECTORY) {
            return scanDirectory(file, path);
        }
        if (file.type() == SubmittedFile.Type.REGULAR && isArchive(file.name())) {
            return scanArchive(file, path);
        }
        return Finding.file(path, Finding.Kind.OTHER_FILE, signatureOf(file), readReasons(file));
    }

    static boolean isArchive(String fileName) {
        return ARCHIVE.matcher(fileName).matches();
    }

    private List<WrittenReason> readReasons(SubmittedFile file) {
        if (file.type() != SubmittedFile.Type.REGULAR || !WrittenReasons.canContainReasons(file.name())) {
            return List.of();
        }

        try (InputStream in = new LimitedInput(file.open(), nestedLimit)) {
            return WrittenReasons.read(file.name(), in);
        } catch (IOException e) {
            return List.of(WrittenReason.unreadable(file.name()));
        }
    }

    private Finding scanDirectory(SubmittedFile directory, List<String> path) throws IOException {
        List<SubmittedFile> files = directory.children().stream()
                .filter(file -> !METADATA.matcher(file.name()).matches())
                .sorted(Comparator.comparing(SubmittedFile::name))
                .toList();
        List<SubmittedFile> runFiles = files.stream()
                .filter(file -> file.type() == SubmittedFile.Type.REGULAR && RunFiles.ALL.contains(file.name()))
                .toList();
        boolean hasMarker = containsAny(runFiles, RunFiles.RUN_MARKERS);

        // In a run directory, a file such as naive-ledger.jsonl is an extra file and not another run.
        List<SubmittedFile> looseFiles = files.stream()
                .filter(file ->
                        !hasMarker || CourseSystem.parseFlat(file.name()).isPresent())
                .toList();
        Finding finding =
                Finding.container(path, scanFiles(files, path, LooseRuns.group(looseFiles), Set.copyOf(runFiles)));

        boolean isRun = hasMarker || (containsAny(runFiles, RunFiles.EDITABLE) && !finding.containsRun());
        if (!isRun) {
            return finding;
        }
        if (directory.location().isPresent()) {
            return grade(finding, directory.location().get());
        }

        Map<String, SubmittedFile> filesByName = new HashMap<>();
        for (SubmittedFile file : runFiles) {
            if (filesByName.put(file.name(), file) != null) {
                return reject(finding, new IOException("it contains two files named " + file.name()));
            }
        }
        return extractAndGrade(finding, filesByName);
    }

    private static boolean containsAny(List<SubmittedFile> files, List<String> names) {
        return files.stream().anyMatch(file -> names.contains(file.name()));
    }

    /** The keys of the map must be names from {@link RunFiles#ALL}. */
    private Finding extractAndGrade(Finding finding, Map<String, SubmittedFile> filesByName) {
        try {
            return inTempDirectory(directory -> {
                Limit limit = new Limit(maxBytes);
                for (Map.Entry<String, SubmittedFile> file : filesByName.entrySet()) {
                    extract(file.getValue(), directory.resolve(file.getKey()), limit);
                }
                return grade(finding, directory);
            });
        } catch (IOException e) {
            return reject(finding, e);
        }
    }

    /** Keeps the findings below the run, because they can belong to other students. */
    private static Finding reject(Finding finding, IOException e) {
        return finding.withRun(GradedRun.rejected(unreadable(e), RunContent.of(FileSignature.NONE)), List.of());
    }

    private Finding grade(Finding finding, Path directory) {
        try {
            return finding.withRun(runReader.read(directory), WrittenReasons.addedToNotebooks(directory));
        } catch (IOException | RuntimeException e) {
            return finding.withRun(GradedRun.unreadable(directory, unreadable(e)), List.of());
        }
    }

    private Finding scanArchive(SubmittedFile archive, List<String> path) throws IOException {
        if (archiveDepth == MAX_ARCHIVE_DEPTH) {
            throw new IOException("its archives are nested more than " + MAX_ARCHIVE_DEPTH + " deep");
        }

        nestedLimit.use(maxBytes / ARCHIVES_PER_RUN_LIMIT);

        Limit outerLimit = nestedLimit;
        if (archiveDepth == 1) {
            nestedLimit = new Limit(NESTED_LIMIT_FACTOR * maxBytes);
        }

        archiveDepth++;
        try {
            return inTempDirectory(directory -> {
                Path file = archive.location().orElse(directory.resolve("archive"));
                if (archive.location().isEmpty()) {
                    extract(archive, file, new Limit(maxBytes));
                }
                return scanArchiveFile(archive, file, directory, path);
            });
        } finally {
            archiveDepth--;
            nestedLimit = outerLimit;
        }
    }

    /** The content decides the format, because students rename archives to satisfy an upload form. */
    private Finding scanArchiveFile(SubmittedFile archive, Path file, Path tempDirectory, List<String> path)
            throws IOException {
        if (TarArchive.isTar(file)) {
            Limit limit = new Limit(maxBytes);
            SubmittedFile root;
            try {
                root = TarArchive.extract(file, tempDirectory, limit);
            } finally {
                nestedLimit.use(limit.usedBytes());
            }
            return scanDirectory(root, path);
        }

        if (ZipArchive.isZip(file) || archive.name().matches("(?is).*\\.zip")) {
            try (ZipArchive zip = new ZipArchive(file)) {
                return scanDirectory(zip.root(), path);
            }
        }

        if (COMPRESSED_FILE.matcher(RunNames.fileName(archive.name())).matches()) {
            return Finding.file(path, Finding.Kind.OTHER_FILE, signatureOf(archive), List.of());
        }
        return Finding.rejected(path, Remark.missing("unsupported"), signatureOf(archive));
    }

    private void extract(SubmittedFile file, Path target, Limit limit) throws IOException {
        try (InputStream in = new LimitedInput(new LimitedInput(file.open(), nestedLimit), limit)) {
            Files.copy(in, target);
        }
    }

    /** Runs the scan with a temporary directory that only the current user can read, and then deletes it. */
    private static Finding inTempDirectory(TempDirectoryScan scan) throws IOException {
        Path tempDirectory = Files.createTempDirectory("kraft-lab-grade");
        try {
            return scan.run(tempDirectory);
        } finally {
            OwnFiles.delete(tempDirectory);
        }
    }
}
