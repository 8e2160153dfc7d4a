package scripts.lib.teaching.grade;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;
import scripts.lib.core.os.ChecksumFile;

/**
 * Extracts runs from an untrusted zip file, one at a time. It extracts only known run files and nested zip files, and
 * limits their size. The caller chooses the destination, so an entry's path never determines where it is written.
 */
final class SafeZipExtractor implements Closeable {
    /** The largest runs have a few hundred megabytes of events. */
    static final long DEFAULT_MAX_BYTES = 1L << 30;

    private static final int MAX_ENTRIES = 100_000;
    private static final int BUFFER_BYTES = 1 << 16;
    private static final long BYTES_PER_MB = 1 << 20;

    /** Russian versions of Windows use this encoding for entry names that aren't in UTF-8. */
    private static final String DOS_CYRILLIC = "IBM866";

    private static final Set<String> EXTRACTED_FILES = new HashSet<>(RunFiles.RUN_MARKERS);

    static {
        EXTRACTED_FILES.addAll(RunFiles.IMMUTABLE);
        EXTRACTED_FILES.addAll(RunFiles.EDITABLE);
        EXTRACTED_FILES.add(ChecksumFile.FILE_NAME);
    }

    private final ZipFile zip;
    private final long maxBytes;

    /** Each key is a path that ends with a slash, or an empty string for the root. */
    private final SortedMap<String, List<ZipEntry>> filesByDirectory = new TreeMap<>();

    private final SortedMap<String, ZipEntry> nestedZipsByPath = new TreeMap<>();
    private final Set<String> topLevelDirectories = new TreeSet<>();

    /** Opens a zip file. The size limit applies separately to each extracted directory and each nested zip file. */
    SafeZipExtractor(Path file, long maxBytes) throws IOException {
        this.maxBytes = maxBytes;
        zip = open(file);
        if (zip.size() > MAX_ENTRIES) {
            zip.close();
            throw new ZipException("it has " + zip.size() + " files");
        }

        for (ZipEntry entry : Collections.list(zip.entries())) {
            index(entry);
        }
    }

    private static ZipFile open(Path file) throws IOException {
        try {
            return new ZipFile(file.toFile(), StandardCharsets.UTF_8);
        } catch (ZipException maybeNotUtf8) {
            Charset fallback =
                    Charset.isSupported(DOS_CYRILLIC) ? Charset.forName(DOS_CYRILLIC) : StandardCharsets.ISO_8859_1;
            return new ZipFile(file.toFile(), fallback);
        }
    }

    private void index(ZipEntry entry) {
        String path = entry.getName().replace('\\', '/').replaceFirst("^/+", "");
        boolean isMacMetadata = path.startsWith("__MACOSX/") || path.contains("/._");
        if (isMacMetadata || path.isEmpty()) {
            return;
        }

        if (path.contains("/")) {
            topLevelDirectories.add(firstSegment(path));
        }
        if (path.endsWith("/")) {
            return;
        }

        String directory = path.substring(0, path.lastIndexOf('/') + 1);
        String fileName = fileName(entry);
        if (fileName.toLowerCase(Locale.ROOT).endsWith(".zip")) {
            nestedZipsByPath.putIfAbsent(path, entry);
        } else if (EXTRACTED_FILES.contains(fileName)) {
            filesByDirectory
                    .computeIfAbsent(directory, key -> new ArrayList<>())
                    .add(entry);
        }
    }

    static String firstSegment(String path) {
        return path.split("/", 2)[0];
    }

    private static String fileName(ZipEntry entry) {
        String path = entry.getName().replace('\\', '/');
        return path.substring(path.lastIndexOf('/') + 1);
    }

    /** Returns the directories that contain any of the files. A parent comes before its subdirectories. */
    List<String> directoriesContaining(List<String> fileNames) {
        return filesByDirectory.entrySet().stream()
                .filter(directory -> directory.getValue().stream().anyMatch(file -> fileNames.contains(fileName(file))))
                .map(Map.Entry::getKey)
                .toList();
    }

    Set<String> nestedZips() {
        return nestedZipsByPath.keySet();
    }

    /** Returns all top-level directories, including directories without any run files. */
    Set<String> topLevelDirectories() {
        return topLevelDirectories;
    }

    /** Extracts the run files of one directory. The target directory must be empty. */
    void extractDirectory(String directory, Path target) throws IOException {
        long remainingBytes = maxBytes;
        for (ZipEntry file : filesByDirectory.get(directory)) {
            remainingBytes -= extract(file, target.resolve(fileName(file)), remainingBytes);
        }
    }

    void extractNestedZip(String path, Path targetFile) throws IOException {
        extract(nestedZipsByPath.get(path), targetFile, maxBytes);
    }

    /** Counts and returns the bytes actually written, because the entry's declared size can be false. */
    private long extract(ZipEntry entry, Path targetFile, long limitBytes) throws IOException {
        if (Files.exists(targetFile)) {
            throw new ZipException("it has two files of the name " + entry.getName());
        }

        byte[] buffer = new byte[BUFFER_BYTES];
        long totalBytes = 0;
        try (InputStream in = zip.getInputStream(entry);
                OutputStream out = Files.newOutputStream(targetFile)) {
            for (int count = in.read(buffer); count > 0; count = in.read(buffer)) {
                totalBytes += count;
                if (totalBytes > limitBytes) {
                    throw new ZipException("it unpacks to more than " + maxBytes / BYTES_PER_MB + " MB");
                }
                out.write(buffer, 0, count);
            }
        }
        return totalBytes;
    }

    @Override
    public void close() throws IOException {
        zip.close();
    }
}
