package scripts.lib.checks.reported;

import java.io.BufferedInputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;

/** Finds the files that the rotation of a log may have created, such as app.log.1 or app-2026-01-05.0.log.gz. */
final class RotatedFiles {
    /** Identifies one version of a file. Renaming the file doesn't change it. */
    record Version(Object fileKey, long size, FileTime modified) {}

    record Entry(Path path, Version version) {
        long size() {
            return version.size;
        }

        boolean isCompressed() {
            return COMPRESSED_NAME.matcher(path.toString()).matches();
        }

        /** Returns the path without numbers and compression suffix. All rotated files of one log share it. */
        String namingScheme() {
            return path.toString().replaceFirst(SUFFIX + "$", "").replaceAll("\\d+", "#");
        }

        /** Returns the uncompressed content. */
        InputStream open() throws IOException {
            boolean isGzip = path.toString().endsWith(".gz");
            if (isCompressed() && !isGzip) {
                throw new IOException("only gzip compression is supported");
            }

            InputStream in = new BufferedInputStream(Files.newInputStream(path));
            try {
                return isGzip ? new GZIPInputStream(in) : in;
            } catch (IOException e) {
                in.close();
                throw e;
            }
        }
    }

    private static final String COMPRESSION = "\\.(?:gz|zip|bz2|xz|zst|lz4)";
    private static final Pattern COMPRESSED_NAME = Pattern.compile(".*" + COMPRESSION);

    /** Logback gives a file a temporary name while it compresses the file. */
    private static final String SUFFIX = "(?:" + COMPRESSION + "|\\d*\\.tmp)?";

    private static final String NUMBER = "[._-]\\d[\\d._:T-]*";
    private static final String DATE = "[._-]\\d{4}-\\d\\d-\\d\\d[\\d._:T-]*";

    private final Path directory;
    private final Pattern possibleName;
    private final Pattern certainName;

    RotatedFiles(Path log) {
        directory = log.toAbsolutePath().getParent();

        String name = log.getFileName().toString();
        int extensionStart = name.lastIndexOf('.') > 0 ? name.lastIndexOf('.') : name.length();
        String stem = Pattern.quote(name.substring(0, extensionStart));
        String extension = "(?:" + Pattern.quote(name.substring(extensionStart)) + ")?";
        String appended = Pattern.quote(name) + "(?:" + NUMBER + "|\\.old)";

        possibleName = Pattern.compile("(?:" + appended + "|" + stem + NUMBER + extension + ")" + SUFFIX);
        certainName = Pattern.compile("(?:" + appended + "|" + stem + DATE + extension + ")" + SUFFIX);
    }

    /** Returns false if the file could also be the log of another process, such as app-2.log next to app.log. */
    boolean isCertain(Entry entry) {
        return entry.path.getParent().equals(directory)
                && certainName.matcher(entry.path.getFileName().toString()).matches();
    }

    List<Entry> listCertain() throws IOException {
        return list().stream().filter(this::isCertain).toList();
    }

    /** Lists the possible files in the log's directory and its direct subdirectories, from the oldest to the newest. */
    List<Entry> list() throws IOException {
        List<Entry> entries = new ArrayList<>();
        for (File child : children(directory.toFile())) {
            for (File file : child.isDirectory() ? children(child) : List.of(child)) {
                if (possibleName.matcher(file.getName()).matches() && file.isFile()) {
                    versionOf(file.toPath()).ifPresent(version -> entries.add(new Entry(file.toPath(), version)));
                }
            }
        }

        entries.sort(
                Comparator.comparing((Entry entry) -> entry.version.modified).thenComparing(Entry::path));
        return entries;
    }

    private static List<File> children(File parent) {
        File[] files = parent.listFiles();
        return files == null ? List.of() : List.of(files);
    }

    /** Returns empty if the file doesn't exist. */
    static Optional<Version> versionOf(Path file) throws IOException {
        try {
            BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
            Object fileKey = Objects.requireNonNullElse(attributes.fileKey(), attributes.creationTime());
            return Optional.of(new Version(fileKey, attributes.size(), attributes.lastModifiedTime()));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
    }
}
